"""Prices and payments: their tables, their charts, and those of a strategy of one's own."""

import subprocess
import sys

import pytest
from conftest import ROOT
from price_auction import PriceAuction

import huddle

PAIR = {"nodes": {"A": {"type": "host"}, "B": {"type": "host"}}, "edges": [["A", "B"]]}


def test_the_last_prices_are_what_the_holders_pay():
    run = huddle.Scenario.load(ROOT / "scenarios" / "strategies" / "prices.yaml").run()
    last = run.table("prices").to_pandas().groupby("request").last()
    assert last["holder"].to_dict() == run.stitching
    payments = run.table("payments").to_pandas().set_index("node")
    assert payments["payment"].to_dict() == last.set_index("holder")["price"].to_dict()
    assert {"prices", "payments"} <= run.charts.keys()
    explained = subprocess.run(
        [sys.executable, "-m", "huddle", "explain", run.folder], capture_output=True, text=True, check=True
    )
    assert "dropped out at a price of" in " ".join(explained.stdout.split())


def test_prices_follow_the_new_auction_after_a_crash():
    events = [{"at": "1s", "crash": "A"}]
    run = huddle.Scenario(PAIR, scores=[[9], [4]], events=events).run(strategy="prices")
    assert run.table("prices").to_pandas()[["price", "holder"]].to_numpy().tolist()[-1] == [4, "B"]


def test_the_example_takes_costs_and_records_its_values():
    scenario = huddle.Scenario(PAIR, scores=[[-1, -4], [-5, -2]], capacity=1)
    run = scenario.run(strategy=PriceAuction())
    assert run.stitching == {0: "A", 1: "B"}
    table = run.table("prices").to_pandas()
    assert list(table.columns) == ["time_ms", "request", "price", "holder", "profit"]
    assert table["profit"].notna().all()
    assert "prices" in run.charts


LOTS = {"sold": {"type": "host", "reserve": 6}, "kept": {"type": "host", "reserve": 10}}


def test_a_reserve_is_the_least_that_a_holder_pays():
    run = huddle.Scenario(PAIR, LOTS, scores=[[9, 9], [4, 4]], bidding={"payment": "vcg"}).run()
    assert run.stitching == {"sold": "A"}
    assert (run.metrics["welfare"], run.metrics["revenue"]) == (3, 6)


def test_a_class_sees_the_reserves_and_pays_them_even_if_its_prices_are_lower():
    class Thrifty(huddle.Node):
        def start(self):
            assert self.reserves == {"sold": 6, "kept": 10}
            for request in self.bids:
                self.record(request, price=1)

        def receive(self, sender, message):
            pass

        def holders(self):
            return {"sold": "A"}

    scenario = huddle.Scenario(PAIR, LOTS, scores=[[9, 9], [4, 4]], bidding={"payment": "price"})
    assert scenario.run(strategy=Thrifty()).metrics["revenue"] == 6


def test_a_check_finds_the_range_of_prices_that_leave_no_trace_in_a_state():
    class Forgetful(huddle.Node):
        """A holds the lot, at the bid that it has heard last."""

        def start(self):
            if self.name != "A":
                self.send("A", self.bids["lot"])

        def receive(self, sender, message):
            self.record("lot", price=message)

        def holders(self):
            return {"lot": "A"}

    star = {"nodes": {name: {"type": "host"} for name in "ABC"}, "edges": [["A", "B"], ["A", "C"]]}
    lot = {"lot": {"type": "host"}}
    scenario = huddle.Scenario(star, lot, scores=[[9], [4], [6]], bidding={"payment": "price"})
    found = huddle.check(Forgetful(), scenario)
    assert found.proven
    assert found.payments["revenue"] == {"lowest": 4, "highest": 6}

    strict = huddle.Scenario(
        star, lot, scores=[[9], [4], [6]], bidding={"payment": "price"}, expect={"revenue": 6}
    )
    missed = huddle.check(Forgetful(), strict)
    assert not missed.proven
    assert strict.run(strategy=Forgetful(), schedule=missed.schedules[0]).metrics["revenue"] == 4


@pytest.mark.parametrize("values", [{"holder": 1}, {"price": float("nan")}, {"rank": float("inf")}])
def test_a_value_that_the_table_cannot_hold_is_refused(values):
    class Careless(PriceAuction):
        def start(self):
            self.record("0", **values)

    with pytest.raises(huddle.StrategyError, match="`record` cannot take"):
        huddle.Scenario(PAIR, scores=[[1], [2]]).run(strategy=Careless())

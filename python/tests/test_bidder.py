import copy
import dataclasses
import math
import os
import pickle
import random
import subprocess
import sys
from collections import Counter

import pytest
from conftest import EXAMPLES
from q_learner import QLearner

import huddle

# Only some runs of a scenario read `shading`.
pytestmark = pytest.mark.filterwarnings("ignore::huddle.ScenarioWarning")

FORMULA = "credits * shading"
LATENCY = {"latency": {"uniform": ["1ms", "20ms"]}}
PLACES = {"x": {"uniform": [0, 100]}, "y": {"uniform": [0, 100]}}


class Truthful(huddle.Bidder):
    def bid(self, lot):
        return lot.credits


class Shader(huddle.Bidder):
    def bid(self, lot):
        return lot.credits * self.attributes["shading"]


class Diarist(Shader):
    def __init__(self):
        self.bids, self.outcomes, self.calls = [], [], []

    def bid(self, lot):
        self.bids.append(lot)
        self.calls.append("bid")
        return super().bid(lot)

    def outcome(self, lot, won, payment):
        self.outcomes.append((lot, won, payment))
        self.calls.append("outcome")
        self.record(won=won)


def nodes(count=4, **attributes):
    drawn = {"shading": {"uniform": [0.5, 1.5]}, "value": {"uniform": [10, 90]}}
    pool = {"count": count, "type": "host", **attributes}
    return {"pools": {"n": pool}, "generate": {"topology": "ring"}, "attributes": drawn}


def auction(strategy="coalition", capacity=1, events=(), **bidding):
    lots = {"nodes": {"lot": {"type": "lot", "replicas": 3}}, "attributes": {"size": {"uniform": [1, 2]}}}
    return huddle.Scenario(
        nodes(),
        lots,
        {"lot": "host"},
        credits="value * request.size / 3",
        capacity=capacity,
        network=LATENCY,
        bidding={"strategy": strategy, **bidding},
        **({"events": list(events)} if events else {}),
    )


def robots(strategy, objective="reward", **sections):
    fleet = nodes(3, speed=1)
    fleet["attributes"] |= PLACES
    routes = {"objective": objective, **({"discount": 0.99} if objective == "reward" else {})}
    tasks = {"nodes": {"task": {"type": "task", "replicas": 9}}, "attributes": PLACES}
    return huddle.Scenario(
        fleet,
        tasks,
        {"task": "host"},
        credits="value",
        routes=routes,
        bidding={"strategy": strategy},
        **sections,
    )


def market(strategy, payment="vcg", jobs=None, **sections):
    jobs = jobs or {"job": {"demand": {"cpu": 1}, "worth": {"uniform": [20, 100]}}}
    return huddle.Scenario(
        nodes(cpu=3),
        resources={"cpu": {}},
        workload={"jobs": jobs, "arrivals": {"rate": 1}, "lifetime": "5s", "until": {"jobs": 60}},
        credits="-value * demand.cpu",
        bidding={"strategy": strategy, "payment": payment},
        **sections,
    )


def results(run, *tables):
    """All that a run has found. Only a run with bids of its own has utilities without a rule of payment."""
    keys = ["verdict", "messages", "stitching", "routes", "welfare", "makespan_ms", "distance", "jobs"]
    return [run.metrics.get(key) for key in keys], [run.table(name).to_pylist() for name in tables]


CENTRAL_ON_A_NODE = {"central": {"at": "n-0"}}
REQUESTS = ["coalition", "classic", "classic_sync", "cbba", "contract_net", "prices", "ascending"]
CASES = [
    *[(lambda name=name: auction(name), ()) for name in REQUESTS],
    *[(lambda name=name: robots(name), ()) for name in ["exchange", "cbba", "ssi"]],
    *[
        (lambda name=name: robots(name, mission={}), ["visits"])
        for name in ["exchange", "cbba", "nearest", "ssi", "central"]
    ],
    *[(lambda name=name: market(name), ["jobs"]) for name in ["central", CENTRAL_ON_A_NODE, "contract_net"]],
]


@pytest.mark.parametrize(("make", "tables"), CASES)
def test_a_class_gives_the_results_of_no_class_or_of_its_formula(make, tables):
    scenario = make()
    assert results(scenario.run(bidder=Truthful()), *tables) == results(scenario.run(), *tables)
    shaded = scenario.run(bidder=Shader())
    assert results(shaded, *tables) == results(scenario.run(bidder=FORMULA), *tables)


@pytest.mark.parametrize(
    ("strategy", "payment"), [("coalition", "first_price"), ("coalition", "vcg"), ("prices", "price")]
)
def test_the_outcomes_of_a_request_add_up_to_the_payments(strategy, payment):
    run = auction(strategy, capacity=2, payment=payment).run(bidder=Diarist())
    accounts = {row["node"]: row["payment"] for row in run.metrics["payments"]}
    for node, bidder in run.bidders.items():
        assert bidder.calls == ["bid"] * 3 + ["outcome"] * 3
        assert [lot for lot, *_ in bidder.outcomes] == bidder.bids
        held = {name for name, holder in run.stitching.items() if holder == node}
        assert {lot.name for lot, won, _ in bidder.outcomes if won} == held
        assert sum(paid for *_, paid in bidder.outcomes) == pytest.approx(accounts.get(node, 0), abs=1e-5)
    assert run.metrics["recorded"] == {"won": 0.25}


def test_a_bid_from_before_an_event_that_changes_the_credits_is_lost():
    change = {"at": "1s", "attributes": {"node": "n-1", "values": {"value": 900}}}
    run = auction(capacity=3, events=[change], payment="first_price").run(bidder=Diarist())
    assert [won for _, won, _ in run.bidders["n-1"].outcomes] == [False] * 3 + [True] * 3
    assert len(run.bidders["n-0"].bids) == 3


@pytest.mark.parametrize("strategy", ["central", "contract_net"])
def test_each_bid_on_a_job_has_one_outcome_and_those_that_win_are_the_awards(strategy):
    tasks = {"one": {"demand": {"cpu": 1}}, "two": {"demand": {"cpu": 1}}, "other": {"demand": {"cpu": 0.5}}}
    jobs = {
        "single": {"demand": {"cpu": 1}, "worth": 60},
        "trio": {"request": {"nodes": tasks}, "worth": 150},
    }
    faults = {"network": {**LATENCY, "loss": 0.2}, "events": [{"at": "20s", "lasts": "9s", "crash": "n-2"}]}
    run = market(strategy, jobs=jobs, **faults).run(bidder=Diarist())
    paid, value = Counter(), Counter()
    for node, bidder in run.bidders.items():
        assert Counter(lot for lot, *_ in bidder.outcomes) == Counter(set(bidder.bids))
        for lot, won, payment in bidder.outcomes:
            assert won or payment == 0
            paid[node, lot.job.id] += payment
            value[node, lot.job.id] += won * lot.count * lot.credits
    for award in run.table("awards").to_pylist():
        paid[award["node"], award["job"]] -= award["payment"]
        value[award["node"], award["job"]] -= award["value"]
    assert max(map(abs, [*paid.values(), *value.values()])) < 1e-4
    assert run.metrics["revenue"] < 0


def test_a_bidder_learns_each_outcome_before_the_next_job_and_sees_its_node():
    class Watcher(Diarist):
        def bid(self, lot):
            self.calls.append((self.name, self.now, self.free, lot.demand, lot.job.id, lot.job.worth))
            return super().bid(lot)

    changes = {
        "workload.jobs.job.worth": 500,
        "workload.arrivals": {"interval": "1s"},
        "workload.until.jobs": 2,
    }
    run = market("central").replace(changes).run(bidder=Watcher())
    winner = run.table("jobs")["nodes"][0].as_py()
    assert run.bidders[winner].calls == [
        *[(winner, 0, {"cpu": 3}, {"cpu": 1}, 0, 500), "bid", "outcome"],
        *[(winner, 1, {"cpu": 2}, {"cpu": 1}, 1, 500), "bid", "outcome"],
    ]


def test_bidders_go_on_in_the_next_run_and_a_dict_leaves_the_others_truthful():
    scenario = auction()
    first = scenario.run(bidder={"n-1": Diarist()})
    second = scenario.run(bidder=first.bidders)
    assert list(second.bidders) == ["n-1"]
    assert [len(run.bidders["n-1"].bids) for run in (first, second)] == [3, 6]
    with pytest.raises(ValueError, match="'n-9', which is no container node"):
        scenario.run(bidder={"n-9": Shader()})


def test_random_follows_the_seed_and_the_node():
    class Gambler(huddle.Bidder):
        def bid(self, lot):
            self.drawn = self.random.random()
            return self.drawn

    def drawn(seed, bidder):
        return [one.drawn for one in auction().run(seed, bidder=bidder).bidders.values()]

    used = auction().run(9, bidder=Gambler()).bidders
    assert drawn(1, Gambler()) == drawn(1, used)
    assert len({*drawn(1, Gambler()), *drawn(2, Gambler())}) == 8


def test_no_bid_leaves_a_request_node_to_others():
    class Picky(huddle.Bidder):
        def bid(self, lot):
            return lot.credits if (self.name, lot.name) == ("n-2", "lot-1") else None

    assert auction().run(bidder=Picky()).stitching == {"lot-1": "n-2"}


class Fails(huddle.Bidder):
    def __init__(self, method="bid", answer=None):
        self.method, self.answer = method, answer

    def bid(self, lot):
        return self.reply("bid", lot.credits, lot)

    def outcome(self, lot, won, payment):
        self.reply("outcome", None, lot)

    def reply(self, method, usual, lot):
        if method != self.method or self.name != "n-1" or (lot.job and lot.job.id < 5):
            return usual
        return 1 / 0 if self.answer is None else self.answer


@pytest.mark.parametrize(
    ("bidder", "message"),
    [
        (Fails(), "ZeroDivisionError"),
        (Fails("outcome"), "ZeroDivisionError"),
        (Fails(answer="much"), "it has returned 'much', expected a number or None"),
        (Fails(answer=math.nan), "it has returned NaN, expected a number within"),
    ],
)
@pytest.mark.parametrize("strategy", [None, "central", "contract_net"])
def test_a_failure_names_the_node_the_lot_and_the_time(bidder, message, strategy):
    scenario, lot = (market(strategy), r"`job` of job \d+") if strategy else (auction(), "`lot-1`")
    with pytest.raises(huddle.StrategyError, match=message) as raised:
        scenario.run(bidder=bidder)
    raised.match(rf"`Fails` failed at node `n-1` after [\d.]+ ms: in `{bidder.method}` for {lot}")
    assert (raised.value.time > 1) == (strategy is not None)


class Scorer(huddle.Bidder):
    def __init__(self, factor=1):
        self.factor = factor

    def score(self, task):
        return task.score * self.factor


@pytest.mark.parametrize("objective", ["reward", "makespan", "distance"])
@pytest.mark.parametrize("strategy", ["cbba", "nearest", "ssi"])
def test_the_built_in_score_changes_no_mission(strategy, objective):
    scenario = robots(strategy, objective, mission={})
    assert results(scenario.run(bidder=Scorer()), "visits") == results(scenario.run(), "visits")


@pytest.mark.parametrize("strategy", ["cbba", "ssi"])
def test_a_task_goes_to_the_robot_that_scores_it_highest(strategy):
    class Eager(huddle.Bidder):
        def score(self, task):
            return task.score + 1e6

    scenario = robots(strategy, "makespan", mission={"bundle": 9} if strategy == "cbba" else {})
    assert len(set(scenario.run().table("visits")["robot"].to_pylist())) > 1
    visits = scenario.run(bidder={"n-1": Eager()}).table("visits").to_pylist()
    assert {visit["robot"] for visit in visits if visit["outcome"] == "done"} == {"n-1"}


@pytest.mark.parametrize("objective", ["reward", "makespan", "distance"])
def test_an_idle_robot_takes_over_no_task_from_one_that_scores_it_higher(objective: str) -> None:
    class Shifted(huddle.Bidder):
        def __init__(self, shift: float) -> None:
            self.shift = shift

        def score(self, task: huddle.Lot) -> float:
            return task.score + self.shift

    class Fixed(Shifted):
        def score(self, task: huddle.Lot) -> float:
            return self.shift

    scenario = robots("ssi", objective, mission={})
    for bidders in [
        {"n-1": Shifted(1e6)},
        {"n-2": Shifted(-1e6), "n-0": Shifted(-1e6)},
        {"n-1": Fixed(3), "n-2": Fixed(2), "n-0": Fixed(1)},
    ]:
        visits = scenario.run(bidder=bidders).table("visits").to_pylist()
        assert {visit["robot"] for visit in visits if visit["outcome"] == "done"} == {"n-1"}


@pytest.mark.parametrize("strategy", ["cbba", "nearest"])
def test_a_robot_takes_the_task_that_it_scores_highest(strategy):
    class Eastward(huddle.Bidder):
        def score(self, task):
            return task.attributes["x"]

    scenario = huddle.Scenario(
        {"nodes": {"r": {"type": "t", "speed": 1, "x": 0, "y": 0}}},
        {name: {"type": "t", "x": x, "y": 0} for name, x in {"near": 1, "far": 50, "middle": 9}.items()},
        routes={"objective": "makespan"},
        mission={"bundle": 1} if strategy == "cbba" else {},
        bidding={"strategy": strategy},
    )
    assert scenario.run(bidder=Eastward()).table("visits")["task"].to_pylist() == ["far", "middle", "near"]


class Surveyor(huddle.Bidder):
    """Notes where its robot is, in each method."""

    def __init__(self):
        self.seen = []

    def note(self, method):
        self.seen.append((method, self.now, self.position(), self.route()))

    def score(self, task):
        self.note("score")
        return task.score

    def bid(self, lot):
        self.note("bid")
        return lot.credits

    def outcome(self, lot, won, payment):
        self.note("outcome")


@pytest.mark.parametrize("strategy", ["cbba", "nearest", "ssi"])
def test_a_bidder_in_a_mission_sees_where_its_robot_is_and_which_tasks_lie_ahead(strategy):
    tasks = {"a": {"x": 100}, "b": {"x": 110, "appears": "40s"}, "c": {"x": 150, "appears": "200s"}}
    scenario = huddle.Scenario(
        {"nodes": {"r": {"type": "t", "speed": 1, "x": 0, "y": 5}}},
        {name: {"type": "t", "y": 5, **task} for name, task in tasks.items()},
        routes={"objective": "reward", "discount": 0.999},
        mission={},
        bidding={"strategy": strategy},
    )
    bidder = scenario.run(bidder=Surveyor()).bidders["r"]
    assert bidder.attributes["x"] == 0
    for method, now, position, route in bidder.seen:
        x = min(now, 110) + max(now - 200, 0)
        assert position == pytest.approx((x, 5, 0), abs=1e-3)
        assert method == "score" or route == []
        assert "a" not in route or now <= 100
    assert {method for method, *_ in bidder.seen} == {"bid", "score", "outcome"}
    assert any(method == "score" and now >= 200 for method, now, *_ in bidder.seen)
    # Under `nearest`, a robot ranks tasks only when it has none.
    assert any(route[:1] == ["a"] for *_, route in bidder.seen) or strategy == "nearest"


def test_a_bidder_has_no_position_outside_a_mission():
    class Lost(huddle.Bidder):
        def bid(self, lot):
            return self.position()[0]

    with pytest.raises(huddle.StrategyError, match="the scenario has no `mission`"):
        robots("cbba").run(bidder=Lost())


class Typo(huddle.Bidder):
    def bids(self, lot):
        return lot.credits / 2


@pytest.mark.parametrize(
    "use",
    [
        lambda bidder: auction().run(bidder=bidder),
        lambda bidder: market("central").run(bidder={"n-0": Shader(), "n-1": bidder}),
        lambda bidder: huddle.compare(["cbba"], auction(), bidder=bidder),
        lambda bidder: huddle.sweep(auction(), {"bidding.bid": {"one": Shader(), "other": bidder}}),
        lambda bidder: huddle.check(None, auction(), bidder=bidder),
        lambda bidder: huddle.env(auction(), "n-0", others=bidder),
        lambda bidder: huddle.gym_env(auction(), "n-0", others=bidder),
    ],
)
def test_a_bidder_without_any_method_is_refused(use):
    with pytest.raises(TypeError, match=r"`Typo` has none of the methods .* did you mean `bid` for `bids`"):
        use(Typo())
    with pytest.raises(TypeError, match=r"write `def bid\(self, lot\)`"):
        use(huddle.Bidder())


def test_a_class_that_cannot_be_used_is_an_error_of_its_scenario_alone(tmp_path):
    (tmp_path / "mine.py").write_text(
        "import huddle\nclass Typo(huddle.Bidder):\n    def Score(self, task): ...\n"
        "class Fine(huddle.Bidder):\n    def bid(self, lot): return 1\n"
    )
    (tmp_path / "broken.py").write_text("\n1 / 0\n")
    names = {"a": "bid: 'mine.py:Typo'", "b": "strategy: 'broken.py:It'", "c": "bid: 'mine.py:Fine'"}
    for name, bidding in names.items():
        (tmp_path / f"{name}.yaml").write_text(
            f"version: 1\nname: {name}\ncontainer: {{nodes: {{A: {{type: a}}}}}}\nmapping: {{a: a}}\n"
            f"request: {{nodes: {{lot: {{type: a}}}}}}\nbidding: {{{bidding}}}\nexpect: {{welfare: 1}}\n"
        )
    files = [f"{name}.yaml" for name in names]
    for arguments, of_others in [
        (["validate", *files], "ok c.yaml"),
        (["test", *files], "1 expectation met"),
        (["test", "."], "1 expectation met"),
        (["run", *files], "2 of 3 scenarios cannot be run"),
    ]:
        line = [sys.executable, "-m", "huddle", *arguments]
        ended = subprocess.run(line, cwd=tmp_path, capture_output=True, encoding="utf-8", check=False)
        assert ended.returncode == 2
        told = ["a.yaml:6:16", "did you mean `score` for `Score`?", "b.yaml:6:21", "broken.py:2: 1 / 0"]
        for part in [*told, of_others]:
            assert part in ended.stdout + ended.stderr
    with pytest.raises(huddle.ScenarioError, match="none of the methods"):
        huddle.Scenario.load(tmp_path / "a.yaml")


# The bidder raises the signal itself, once. Unless that stops it, the program does not end in time.
INTERRUPTED = """
import huddle, signal, sys, threading, time
def interrupt_main():
    if hasattr(signal, "pthread_kill"):
        signal.pthread_kill(threading.main_thread().ident, signal.SIGINT)
    else:
        signal.raise_signal(signal.SIGINT)
class Endless(huddle.Bidder):
    calls = 0
    def bid(self, lot):
        Endless.calls += 1
        if Endless.calls == 9:
            interrupt_main()
        {body}
        return 1
scenario = huddle.Scenario(
    {{"generate": {{"topology": "ring", "nodes": 1000}}, "attributes": {{"type": {{"constant": "h"}}}}}},
    {{"nodes": {{"x": {{"type": "t", "replicas": {lots}}}}}}},
    {{"t": "h"}},
)
try:
    {call}
except KeyboardInterrupt:
    sys.exit(7 if Endless.calls < {lots} * 1000 else 1)
"""


@pytest.mark.parametrize(
    ("body", "lots", "call"),
    [
        ("pass", 2000, "scenario.run(bidder=Endless())"),
        ("time.sleep(0.01)", 30, "scenario.run(bidder=Endless())"),
        ("while Endless.calls == 9: pass", 30, "scenario.run(bidder=Endless())"),
        ("time.sleep(999 * (Endless.calls == 9))", 30, "scenario.run(bidder=Endless())"),
        ("while Endless.calls == 9: pass", 1, "huddle.compare(['cbba'], scenario, bidder=Endless())"),
        ("while Endless.calls == 9: pass", 1, "huddle.env(scenario, 'n999', others=Endless()).reset()"),
        ("time.sleep(0.01)", 30, "huddle.env(scenario, 'n999', others=Endless()).reset()"),
    ],
)
def test_one_ctrl_c_stops_bidders_on_another_thread(body, lots, call):
    program = INTERRUPTED.format(body=body, lots=lots, call=call)
    assert subprocess.run([sys.executable, "-c", program], timeout=120, check=False).returncode == 7


@pytest.mark.parametrize(
    ("make", "bidder", "message"),
    [
        (lambda: robots("exchange", "makespan"), Shader(), "a bid has no effect"),
        (lambda: robots("exchange", "distance"), FORMULA, "a bid has no effect"),
        (lambda: robots("cbba", "makespan", mission={}), Shader(), "a bid has no effect"),
        (lambda: robots("exchange", mission={}), Scorer(), "only counts in a mission under"),
        (auction, Scorer(), "only counts in a mission under one of `cbba`, `nearest`, `ssi`"),
        (lambda: auction("q_routing"), Shader(), "bids have no effect"),
        (lambda: auction("q_routing"), FORMULA, "bids have no effect"),
        (
            lambda: robots("nearest", mission={}).replace({"request.nodes.task.robots": 2}),
            Scorer(),
            "every task needs a team",
        ),
    ],
)
def test_a_bidder_without_an_effect_is_refused(make, bidder, message):
    with pytest.raises(huddle.ScenarioError, match=message):
        make().run(bidder=bidder)


@pytest.mark.parametrize("make", [auction, lambda: market("contract_net")])
def test_bidders_work_on_live_actors(make):
    scenario = make().replace({"run.runtime": "live"})
    if "workload" in scenario.to_yaml():
        scenario = scenario.replace({"workload.arrivals.rate": 200, "workload.lifetime": "5ms"})
    run = scenario.run(bidder=Diarist())
    assert all(len(one.bids) == len(one.outcomes) > 0 for one in run.bidders.values())
    assert run.metrics["recorded"]["won"] > 0


def test_studies_have_what_bidders_record_and_can_vary_them():
    scenario = auction(payment="first_price")
    runs = huddle.compare(["coalition", "cbba"], scenario, bidder=Diarist(), seeds=2).runs
    assert runs["recorded.won"].to_pylist() == [0.25] * 4
    varied = {"bidding.bid": {"true": Truthful(), "diary": Diarist(), "formula": FORMULA}}
    runs = huddle.sweep(scenario, varied).runs.to_pylist()
    assert [run["recorded.won"] for run in runs] == [None, 0.25, None]
    assert runs[0]["revenue"] != runs[1]["revenue"] == runs[2]["revenue"]


def test_a_check_proves_the_outcome_of_the_bids_on_a_request_and_refuses_jobs():
    small = {"container.pools.n.count": 3, "request.nodes.lot.replicas": 1}
    scenario = auction().replace(small)
    assert huddle.check(None, scenario, bidder=Shader()).proven
    with pytest.raises(huddle.StrategyError, match="ZeroDivisionError"):
        huddle.check(None, scenario, bidder=Fails())
    with pytest.raises(ValueError, match="a check cannot take that back"):
        huddle.check(None, market("contract_net"), bidder=Shader())


def test_a_scenario_names_a_class_from_its_own_folder_for_all_commands(tmp_path):
    (tmp_path / "mine.py").write_text(
        "import huddle\nclass Half(huddle.Bidder):\n    def bid(self, lot):\n"
        "        self.record(bid=lot.credits / 2)\n"
        "        return None if lot.name == 'other' else lot.credits / 2\n"
    )
    (tmp_path / "it.yaml").write_text(
        "version: 1\nname: it\ncontainer: {nodes: {A: {type: a}}}\nmapping: {a: a}\n"
        "request: {nodes: {lot: {type: a}, other: {type: a}}}\ncredits: 8\n"
        "bidding: {bid: 'mine.py:Half', payment: first_price}\nexpect: {revenue: 4, recorded: {bid: 4}}\n"
    )

    def command(*arguments):
        line = [sys.executable, "-m", "huddle", *map(str, arguments)]
        return subprocess.run(line, capture_output=True, encoding="utf-8", check=True).stdout

    file, output = tmp_path / "it.yaml", tmp_path / "output"
    assert "2 expectations met" in command("test", file)
    command("run", file, "--output", output)
    other = pickle.loads(pickle.dumps(huddle.Scenario.load(file)))
    assert other.run().bidders["A"].name == "A"
    (tmp_path / "mine.py").unlink()
    assert "its bidder has made no bid" in command("explain", *output.glob("it/seed*"), "other")


@pytest.mark.parametrize("is_repeatable", [True, False])
def test_explain_tells_nothing_of_bids_that_the_run_did_not_have(tmp_path, is_repeatable):
    (tmp_path / "mine.py").write_text(
        "import huddle, os\nclass Moody(huddle.Bidder):\n    def bid(self, lot):\n"
        "        return None if self.name in os.environ['DECLINES'] else self.random.random()\n"
    )
    (tmp_path / "it.yaml").write_text(
        "version: 1\nname: it\ncontainer: {nodes: {A: {type: a}, B: {type: a}}, edges: [[A, B]]}\n"
        "mapping: {a: a}\nrequest: {nodes: {lot: {type: a}}}\nbidding: {bid: 'mine.py:Moody'}\n"
    )

    def command(declines, *arguments):
        line, variables = [sys.executable, "-m", "huddle", *arguments], os.environ | {"DECLINES": declines}
        ended = subprocess.run(line, cwd=tmp_path, env=variables, capture_output=True, check=True)
        return (ended.stdout + ended.stderr).decode()

    command("-", "run", "it.yaml", "--seeds", "2", "--no-charts")
    for folder in (tmp_path / "output").glob("it/seed*"):
        told = command("-" if is_repeatable else "B", "explain", folder, "lot")
        assert "has made no bid" not in told
        assert ("its bidders now make other bids" in told) != is_repeatable
        assert "lot is held by" in told


@pytest.mark.parametrize(
    "event",
    [
        {"attributes": {"node": "A", "values": {"shading": 0.5}}},
        {"request": {"nodes": {"x": {"type": "lot", "size": 0.5}}}},
    ],
)
def test_a_bidder_is_asked_again_if_an_event_changes_what_it_sees(event):
    class Reader(Diarist):
        def bid(self, lot):
            return super().bid(lot) * lot.attributes["size"]

    hosts = {name: {"type": "host", "value": value, "shading": 1} for name, value in [("A", 10), ("B", 8)]}
    scenario = huddle.Scenario(
        {"nodes": hosts, "edges": [["A", "B"]]},
        {"nodes": {"x": {"type": "lot", "size": 1}}},
        {"lot": "host"},
        credits="value",
        bidding={"payment": "first_price"},
        events=[{"at": "1s", **event}],
    )
    run, expected = scenario.run(bidder=Reader()), scenario.run(bidder=f"{FORMULA} * request.size")
    assert (run.stitching, run.metrics["revenue"]) == (expected.stitching, expected.metrics["revenue"])
    paid = [payment for it in run.bidders.values() for _, won, payment in it.outcomes if won]
    assert paid == [run.metrics["revenue"]] != [10]


def test_the_outcomes_on_routes_add_up_to_the_utilities():
    run = robots("cbba").replace({"bidding.payment": "first_price"}).run(bidder=Diarist())
    for node, bidder in run.bidders.items():
        utility = sum(lot.credits - payment for lot, won, payment in bidder.outcomes if won)
        assert utility == pytest.approx(run.metrics["utility"][node], abs=1e-3)
    assert any(run.metrics["utility"].values())


@pytest.mark.parametrize("strategy", ["central", "contract_net"])
def test_a_job_that_all_bidders_decline_is_not_stranded(strategy):
    class Never(huddle.Bidder):
        def bid(self, lot):
            return None

    run = market(strategy).replace({"workload.when_full": "wait"}).run(bidder=Never())
    assert not [it for it in run.metrics["properties"] if it["ok"] is False]
    assert "4 whose bidder has declined" in str(run.metrics["unplaced"])


def test_a_robot_that_only_scores_learns_what_it_has_done():
    class Counting(huddle.Bidder):
        done = 0

        def score(self, task):
            return task.score

        def outcome(self, lot, won, payment):
            self.done += won

    run = robots("nearest", "makespan", mission={}).run(bidder=Counting())
    assert sum(it.done for it in run.bidders.values()) == 9


@dataclasses.dataclass(slots=True)
class Slotted(huddle.Bidder):
    factor: float

    def bid(self, lot):
        return lot.credits * self.factor


@dataclasses.dataclass(frozen=True)
class Frozen(huddle.Bidder):
    factor: float
    bid = Slotted.bid


@pytest.mark.parametrize("kind", [Slotted, Frozen])
def test_a_bidder_may_be_a_dataclass(kind):
    scenario = auction(payment="first_price")
    revenues = [scenario.run(bidder=it).metrics["revenue"] for it in (kind(0.5), "credits * 0.5")]
    assert revenues[0] == revenues[1]


def test_a_generator_of_its_own_is_kept():
    bidder = Truthful()
    bidder.random = random.Random(5)
    assert auction().run(bidder=bidder).bidders["n-0"].random.random() == random.Random(5).random()


def test_bidders_that_keep_lots_can_be_copied():
    run = market("contract_net").run(bidder=Diarist())
    for other in (copy.copy(run), pickle.loads(pickle.dumps(run))):
        kept, original = (it.bidders["n-0"].bids[0] for it in (other, run))
        assert (kept.credits, kept.demand, kept.job.id) == (
            original.credits,
            original.demand,
            original.job.id,
        )
        assert other.bidders["n-0"].outcomes[0][0] in other.bidders["n-0"].bids


def test_a_pickled_run_opens_without_the_classes_of_its_bidders(monkeypatch):
    run = auction().run(bidder=Truthful())
    pickled = pickle.dumps(run)
    monkeypatch.delattr(sys.modules[__name__], "Truthful")
    assert pickle.loads(pickled).table("timeline") == run.table("timeline")
    with pytest.raises(ValueError, match="cannot be pickled"):
        copy.copy(run).bidders  # noqa: B018


def price_in_a_plain_loop(is_second_price, seed, rounds):
    """The mean over the last tenth. This shares no code with Huddle."""
    draw, paid = random.Random(seed), []
    tables = [dict.fromkeys(range(1, 11), 100.0) for _ in "AB"]
    for number in range(1, rounds + 1):
        chance = 0.1 * math.exp(-number / 3000)
        prices = [draw.randint(1, 10) if draw.random() < chance else max(one, key=one.get) for one in tables]
        asked = [price + draw.random() / 1000 for price in prices]
        paid.append(max(asked) if is_second_price else min(asked))
        for table, price, own in zip(tables, prices, asked, strict=True):
            profit = paid[-1] - 0.5 if own == min(asked) else 0
            table[price] += 0.1 * (profit + 0.9 * max(table.values()) - table[price])
    return sum(paid[-rounds // 10 :]) / (rounds // 10)


@pytest.mark.parametrize(("payment", "prices"), [("first_price", (3, 10.01)), ("vcg", (1, 2))])
def test_q_learners_collude_under_the_first_price_as_in_a_plain_loop(payment, prices):
    scenario = huddle.Scenario.load(EXAMPLES / "q_learner.yaml").replace({"bidding.payment": payment})
    run = scenario.run(bidder=QLearner(), record="summary")
    for price in (-run.metrics["mean_payment"], price_in_a_plain_loop(payment == "vcg", 0, 20_000)):
        assert prices[0] <= price <= prices[1]


def test_the_learned_score_is_better_on_new_missions():
    from learned_score import learn, makespan

    unseen = range(1000, 1030)
    assert makespan(learn(range(10), rounds=2), unseen) < 0.97 * makespan(0, unseen)


def test_a_bidder_may_read_any_attribute_but_a_misspelt_key_is_refused(tmp_path, recwarn):
    (tmp_path / "mine.py").write_text(
        "import huddle\n\nclass Mine(huddle.Bidder):\n    def bid(self, lot): ...\n"
    )

    def scenario(**attributes):
        return huddle.Scenario(
            {"nodes": {"A": {"type": "host"}}},
            {"nodes": {"x": {"type": "lot", **attributes}}},
            {"lot": "host"},
            bidding={"bid": f"{tmp_path / 'mine.py'}:Mine"},
        )

    scenario(colour=3)
    assert not recwarn
    with pytest.raises(huddle.ScenarioError, match="did you mean `reserve`"):
        scenario(resreve=3)

"""Deadlines, patience and distances, as bidders and protocols in Python see them."""

import copy

import pytest

import huddle


def line(strategy="contract_net", **workload):
    """A user without capacity, and providers one and two hops away, with 5 ms for each hop."""
    return huddle.Scenario(
        container={
            "nodes": {"user": {"cpu": 0}, "near": {"cpu": 1, "cost": 3}, "far": {"cpu": 1, "cost": 2}},
            "edges": [["user", "near"], ["near", "far"]],
        },
        network={"latency": "5ms"},
        resources={"cpu": {}},
        workload={
            "jobs": {"job": {"demand": {"cpu": 1}, "entry": "user", "worth": 10}},
            "arrivals": {"interval": "1s"},
            "lifetime": "500ms",
            "until": {"jobs": 2},
            **workload,
        },
        credits="-cost",
        bidding={"strategy": strategy, "payment": "vcg"},
    )


class Notes(huddle.Bidder):
    def __init__(self):
        self.facts = set()
        self.outcomes = []

    def bid(self, lot):
        assert lot.price is None
        job = copy.deepcopy(lot).job
        self.facts.add((job.hops, job.latency, job.lifetime))
        return lot.credits

    def outcome(self, lot, won, payment):
        self.outcomes.append((won, payment, lot.price))


@pytest.mark.parametrize("strategy", ["central", {"central": {"at": "user"}}, "contract_net"])
def test_a_bidder_knows_its_distance_and_what_the_winner_pays(strategy):
    bidders = line(strategy).run(bidder=Notes()).bidders
    assert bidders["near"].facts == {(1, 5, 0.5)}
    assert bidders["far"].facts == {(2, 10, 0.5)}
    assert bidders["near"].outcomes == [(False, 0, -3)] * 2
    assert bidders["far"].outcomes == [(True, -3, -3)] * 2


def test_a_late_bid_loses_and_learns_the_price():
    run = line({"contract_net": {"deadline": "15ms"}}).run(bidder=Notes())
    assert run.bidders["near"].outcomes == [(True, -10, -10)] * 2
    assert run.bidders["far"].outcomes == [(False, 0, -10)] * 2


def test_a_lot_that_nobody_wins_has_no_price():
    jobs = {"job": {"demand": {"cpu": 1}, "worth": 1}}
    run = line(jobs=jobs, when_full="wait", patience="1s").run(bidder=Notes())
    assert set(run.bidders["near"].outcomes) == {(False, 0, None)}
    assert run.metrics["jobs"]["abandoned"] == 2


def test_the_loser_of_a_request_node_learns_its_price():
    class Learner(Notes):
        def bid(self, lot):
            return lot.credits

    scenario = huddle.Scenario(
        {"nodes": {"A": {}, "B": {}}, "edges": [["A", "B"]]}, scores=[[10], [8]], bidding={"payment": "vcg"}
    )
    assert scenario.run(bidder=Learner()).bidders["B"].outcomes == [(False, 0, 8)]


class Queue(huddle.JobNode):
    """Runs the jobs that arrive here one after the other, and again if they are interrupted."""

    def start(self):
        self.waiting = []

    def submit(self, job):
        self.waiting.append(job)
        self.ended(job)

    def interrupted(self, job):
        assert job.start_by is None
        self.run(job)

    def ended(self, job):
        self.record(abandoned=sum(map(self.is_abandoned, self.waiting)))
        self.waiting = [other for other in self.waiting if not self.run(other)]


def test_a_protocol_cannot_start_a_job_after_its_patience_but_can_start_it_again():
    scenario = huddle.Scenario(
        container={"nodes": {"A": {"cpu": 1}}},
        resources={"cpu": {}},
        workload={
            "jobs": {"job": {"demand": {"cpu": 1}}},
            "arrivals": {"interval": "1s"},
            "lifetime": "10s",
            "patience": "2s",
            "when_full": "wait",
            "until": {"jobs": 3},
        },
        events=[{"at": "5s", "crash": "A", "lasts": "1s", "memory": True}],
    )
    metrics = scenario.run(strategy=Queue()).metrics
    assert (metrics["jobs"]["finished"], metrics["jobs"]["abandoned"]) == (1, 2)
    assert metrics["recorded"] == {"abandoned": 2 / 4}

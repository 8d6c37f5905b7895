"""Classes in Python that plan routes."""

import pytest
from conftest import ROOT
from performance_impact import PerformanceImpact

import huddle

ROBOTS = ROOT / "scenarios" / "robots" / "robots.yaml"


@pytest.mark.parametrize("objective", ["reward", "distance", "makespan"])
def test_performance_impact_ends_with_valid_routes_under_each_objective(objective):
    scenario = huddle.Scenario.load(ROBOTS).replace({"routes.objective": objective, "expect": {}})
    for seed in range(3):
        run = scenario.run(seed=seed, strategy=PerformanceImpact())
        assert run.verdict == "converged"
        assert run.metrics["valid"]
        assert len(run.stitching) >= 8


class Batcher(huddle.Node):
    """Notes when it is flushed, and what it makes of a route."""

    batches_gossip = True

    def start(self):
        self.flushed = []
        self.after(0.004, "first")
        self.after(0.02, "second")

    def receive(self, sender, message):
        pass

    def flush(self):
        self.flushed.append(round(self.now, 6))

    def routes(self):
        is_as_expected = self.flushed == [0.01, 0.03] and self.route_score(["far"]) == (1, -5, -10)
        return {self.name: ["far"] if is_as_expected else []}


def test_a_class_is_flushed_once_for_each_gossip_interval_with_news_and_knows_the_objective():
    scenario = huddle.Scenario(
        container={"nodes": {"A": {"type": "robot", "x": 0, "y": 0, "speed": 2}}},
        request={"far": {"type": "robot", "x": 6, "y": 8}},
        routes={"objective": "makespan"},
        bidding={"gossip_interval": "10ms"},
    )
    run = scenario.run(strategy=Batcher())
    assert run.stitching == {"far": "A"}
    assert "do not reach" not in " ".join(run.metrics["notices"])

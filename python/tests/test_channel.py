"""Classes in Python on a shared radio channel."""

import json
from pathlib import Path

import pytest

import huddle

EXAMPLES = Path(__file__).parents[1] / "examples"


@pytest.fixture(autouse=True)
def in_a_new_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def pair(**network):
    """Two robots that hear each other, on either side of one task."""
    robots = {name: {"type": "r", "x": x, "y": 0, "speed": 1} for name, x in [("A", -10), ("B", 30)]}
    return huddle.Scenario(
        container={"nodes": robots, "range": 100},
        request={"nodes": {"dig": {"type": "t", "x": 0, "y": 0, "duration": 60}}},
        mapping={"t": "r"},
        routes={"objective": "makespan"},
        mission={"sensing": 0},
        network=network,
    )


class Lockstep(huddle.Node):
    """Both robots say at once that they go, and B gives way if it hears that."""

    gives_way = False

    def start(self):
        self.after(1, None)

    def receive(self, sender, message):
        if sender == self.name:
            self.broadcast("mine")
        else:
            self.gives_way = self.name == "B"

    def routes(self):
        return {self.name: [] if self.gives_way else list(self.bids)}


def test_a_collision_is_a_reason_for_a_duplicate_visit():
    assert pair().run(strategy=Lockstep()).metrics["duplicate_visits"] == 0

    run = pair(channel={}).run(strategy=Lockstep())
    assert (run.metrics["frame_collisions"], run.metrics["duplicate_visits"]) == (2, 1)
    visits = json.loads((run.folder / "mission.json").read_text())["visits"]
    assert visits[-1]["duplicate"]["cause"] == "collision"
    assert "the only message from A to B collided" in visits[-1]["duplicate"]["reason"]
    assert sum(run.table("channel")["collisions"].to_pylist()) == 2


def test_a_robot_knows_its_channel_and_its_queue():
    seen = []

    class Talker(huddle.Node):
        def start(self):
            if self.name == "A":
                self.broadcast(None)
                self.broadcast(None)
                self.after(0.5, "later")
                self.when_clear("clear")

        def receive(self, sender, message):
            if sender == self.name:
                seen.append((message, round(self.now), self.queued_frames(), self.channel_rate))

        def routes(self):
            return {self.name: list(self.bids)}

    # A frame takes about a second.
    pair(channel={"rate": "1kB/s", "overhead": 1000, "slot": "1us"}).run(strategy=Talker())
    assert seen == [("later", 0, 2, 1000), ("clear", 2, 0, 1000)]
    seen.clear()
    pair().run(strategy=Talker())
    assert seen == [("clear", 0, 0, None), ("later", 0, 0, None)]


@pytest.mark.parametrize(
    "example",
    [
        "mission_baselines.py:Hungarian",
        "mission_baselines.py:PerformanceImpact",
        "closest_first.py:ClosestFirst",
    ],
)
def test_the_examples_hardly_collide_although_they_start_together(example):
    places = {axis: {"uniform": [0, 500]} for axis in "xy"}
    scenario = huddle.Scenario(
        container={
            "pools": {"r": {"count": 6, "type": "r", "speed": 5}},
            "attributes": places,
            "range": 1000,
        },
        request={"nodes": {"t": {"type": "t", "replicas": 10, "duration": 5}}, "attributes": places},
        mapping={"t": "r"},
        routes={"objective": "makespan"},
        mission={},
        network={"channel": {}},
    )
    metrics = scenario.run(strategy=f"{EXAMPLES / example}").metrics
    assert metrics["tasks_done"] == 10
    assert metrics["frame_collisions"] <= 0.1 * metrics["messages"]

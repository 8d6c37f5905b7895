"""Classes in Python steer the robots of a mission."""

import copy
import pickle
import random
import runpy
from pathlib import Path

import pytest
from scipy.optimize import linear_sum_assignment

import huddle

ROOT = Path(__file__).parents[2]
MISSION = ROOT / "scenarios/missions/search-and-service.yaml"
BASELINES = ROOT / "python/examples/mission_baselines.py"

LINE = """
version: 1
name: line
container:
  nodes: {A: {type: r, x: 0, y: 0, speed: 1}, B: {type: r, x: 30, y: 0, speed: 1}}
  range: 10
request:
  nodes: {near: {type: t, x: 5, y: 0}, far: {type: t, x: 50, y: 0, appears: 2s}}
mapping: {t: r}
routes: {objective: makespan}
mission: {}
"""


@pytest.fixture
def line(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "line.yaml").write_text(LINE)
    return huddle.Scenario.load("line.yaml")


def test_a_robot_is_told_of_tasks_and_neighbours_when_and_where_it_happens(line):
    told = []

    class Alone(huddle.Node):
        def tell(self, what, name):
            if self.name == "A":
                told.append((round(self.now), round(self.position()[0]), what, name))

        def task_seen(self, name):
            self.tell("seen", name)

        def task_done(self, name):
            self.tell("done", name)

        def neighbour_up(self, name):
            self.tell("up", self.neighbours)

        def neighbour_down(self, name):
            self.tell("down", self.neighbours)

        def routes(self):
            return {"A": list(self.bids)}

    assert line.run(strategy=Alone()).metrics["tasks_done"] == 2
    assert told == [
        (0, 0, "seen", "near"),
        (2, 2, "seen", "far"),
        (5, 5, "done", "near"),
        (20, 20, "up", ("B",)),
        (40, 40, "down", ()),
    ]


def test_a_robot_cannot_head_for_a_task_of_which_it_does_not_know(line):
    class Prophet(huddle.Node):
        def routes(self):
            return {"A": ["far"]}

    with pytest.raises(huddle.StrategyError, match="does not know of the task `far`"):
        line.run(strategy=Prophet())


def test_the_example_does_all_tasks(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    summary = (
        huddle.Scenario.load(MISSION)
        .run(strategy=f"{ROOT}/python/examples/closest_first.py:ClosestFirst")
        .metrics
    )
    assert summary["tasks_done"] == 80
    assert 0 < summary["transmissions"] < summary["messages"]
    nearest = huddle.Scenario.load(MISSION).run(strategy="nearest").metrics
    assert summary["makespan_ms"] < 1.25 * nearest["makespan_ms"]


def test_a_robot_sees_no_loss_and_cannot_change_the_details_of_a_task(line):
    seen = []

    class Curious(huddle.Node):
        def task_seen(self, name):
            seen.append((self.links, self.open_tasks()[name]))

        def routes(self):
            return {}

    line.run(strategy=Curious())
    links, near = seen[0]
    assert links == {"B": {"latency": 0.001}}
    times = {"earliest": 0, "latest": None, "duration": 0}
    assert near == {"position": (5, 0, 0), **times, "robots": 1, "types": {}}
    assert pickle.loads(pickle.dumps(near)) == copy.deepcopy(near) == near
    with pytest.raises(TypeError, match="makes a copy"):
        near["duration"] = 1


def test_the_hungarian_method_of_the_example_agrees_with_scipy():
    assign = runpy.run_path(str(BASELINES))["assign"]
    dice = random.Random(1)
    for _ in range(200):
        rows = dice.randint(1, 6)
        width = rows + dice.randint(0, 3)
        costs = [[dice.randint(0, 9) for _ in range(width)] for _ in range(rows)]
        found, (_, best) = assign(costs), linear_sum_assignment(costs)
        assert len(set(found)) == rows
        assert sum(map(list.__getitem__, costs, found)) == sum(map(list.__getitem__, costs, best))


@pytest.mark.parametrize("name", ["Hungarian", "PerformanceImpact"])
def test_the_baselines_share_the_tasks_and_outlive_a_crash(name, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    text = LINE.replace("range: 10", "range: 100").replace("x: 50, y: 0, appears: 2s", "x: 50, y: 0")
    makespans = []
    for events in ("", "events: [{at: 12s, crash: B}]"):
        (tmp_path / "line.yaml").write_text(text + events)
        summary = huddle.Scenario.load("line.yaml").run(strategy=f"{BASELINES}:{name}").metrics
        assert (summary["tasks_done"], summary["duplicate_visits"]) == (2, 0)
        makespans.append(summary["makespan_ms"] / 1000)
    # Alone, `A` needs 50 s. After the crash, it waits until it has forgotten `B`.
    assert makespans[0] < 50 < makespans[1]


def scattered(seed, robots, tasks, /, **mission):
    """Robots that all hear each other, and tasks, at random places."""
    dice = random.Random(seed)

    def nodes(kind, count, **keys):
        places = ({axis: dice.randint(0, 1000) for axis in "xy"} for _ in range(count))
        return {f"{kind}{number}": {"type": kind, **keys, **it} for number, it in enumerate(places)}

    return huddle.Scenario(
        container={"nodes": nodes("r", robots, speed=5), "range": 1500},
        request={"nodes": nodes("t", tasks, duration=5)},
        mapping={"t": "r"},
        routes={"objective": "makespan"},
        mission=mission,
        network={"latency": "10ms"},
        run={"until": {"time": "900s"}},
    )


@pytest.mark.parametrize(("name", "bound"), [("Hungarian", 1.5), ("PerformanceImpact", 1.2)])
def test_the_baselines_finish_on_a_perfect_radio_in_about_the_time_of_cbba(name, bound):
    own = cbba = 0
    for seed in range(8):
        scenario = scattered(seed, 4, 10)
        run = scenario.run(strategy=f"{BASELINES}:{name}")
        assert (run.verdict, run.metrics["tasks_done"]) == ("completed", 10), seed
        own += run.metrics["makespan_ms"]
        cbba += scenario.run(strategy="cbba").metrics["makespan_ms"]
    assert own <= bound * cbba


@pytest.mark.parametrize("name", ["Hungarian", "PerformanceImpact"])
def test_the_baselines_pay_only_for_tasks_that_were_not_announced(name):
    # The robots see all tasks from the start, so the two missions differ only in what must be told.
    announced, discovered = (
        scattered(0, 3, 8, tasks=tasks, sensing=1500).run(strategy=f"{BASELINES}:{name}").metrics
        for tasks in ("announced", "discovered")
    )
    assert announced["makespan_ms"] == discovered["makespan_ms"]
    assert announced["bytes"] < 0.8 * discovered["bytes"]


def test_missions_are_swept_and_compared_without_an_optimum(line):
    swept = huddle.sweep(line, {"container.range": [10, 100]}, seeds=1)
    compared = huddle.compare(["nearest", "exchange"], line, seeds=1)
    for study in (swept, compared):
        assert study.to_pandas()["tasks_done"].tolist() == [2, 2]


def test_a_robot_sees_the_team_of_a_task_and_who_waits_there(line):
    seen = []

    class Helper(huddle.Node):
        def task_seen(self, name):
            if self.name == "A" and name in self.open_tasks():
                details = self.open_tasks()[name]
                seen.append((round(self.now), details["robots"], details["types"], self.waiting()))

        def routes(self):
            return {self.name: list(self.bids)}

    task = {"type": "t", "x": 5, "y": 0, "duration": 3, "robots": {"r": 2}}
    metrics = line.replace({"request": {"nodes": {"lift": task}}}).run(strategy=Helper()).metrics
    assert (metrics["tasks_done"], metrics["team_wait_ms"]) == (1, 10_000)
    assert seen[:2] == [(0, 2, {"r": 2}, []), (5, 2, {"r": 2}, ["A"])]


class Leftmost(huddle.Node):
    """Does the tasks in the order of their scores, by default from the left."""

    takes_scores = True

    def routes(self):
        tasks = self.open_tasks()
        scores = {name: self.task_score(name, -task["position"][0]) for name, task in tasks.items()}
        return {"A": sorted(scores, key=lambda name: -scores[name])}


class Contrary(huddle.Bidder):
    def score(self, task):
        return -task.score


def test_a_class_takes_the_score_of_a_bidder_if_it_says_so(line):
    done = []

    class Telling(Leftmost):
        def task_done(self, name):
            if self.name == "A":
                done.append(name)

    for bidder, first in [(None, "near"), (Contrary(), "far")]:
        done.clear()
        assert line.run(strategy=Telling(), bidder=bidder).metrics["tasks_done"] == 2
        assert done[0] == first

    class Silent(Leftmost):
        takes_scores = False

    with pytest.raises(huddle.ScenarioError, match="only counts in a mission under"):
        line.run(strategy=Silent(), bidder=Contrary())


def test_a_robot_gets_no_score_for_a_task_that_has_not_appeared(line):
    class Early(Leftmost):
        def start(self):
            self.task_score("far", 0)

    with pytest.raises(huddle.StrategyError, match="does not know of the task `far` yet"):
        line.run(strategy=Early())

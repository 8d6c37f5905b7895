"""Missions on maps, and with deliveries. networkx judges every distance and every arrival."""

import copy
import math
import os
import random
from itertools import combinations
from pathlib import Path

import networkx as nx
import pytest
from mission_judge import Judge, rows
from test_travel import point, random_floor

import huddle

MISSIONS = int(os.environ.get("HUDDLE_MISSIONS", 1000 if "HUDDLE_THOROUGH" in os.environ else 72))
# Many random missions have a task that no robot can do in time.
pytestmark = pytest.mark.filterwarnings("ignore::huddle.ScenarioWarning")
EXAMPLES = Path(__file__).parents[1] / "examples"
BUILT_IN = ["exchange", "cbba", "ssi", "nearest", "central"]
WITH_TEAMS = ["ssi", "nearest", "central"]
IN_PYTHON = ["ClosestFirst", "Hungarian", "PerformanceImpact"]


class Reckless(huddle.Node):
    """Changes its route at random moments, whether or not it has a way, the range or a load."""

    def start(self):
        self.dice, self.route = random.Random(self.name), []
        self.after(0, 30)

    def receive(self, sender, turns):
        self.route = self.dice.sample(sorted(self.bids), self.dice.randint(0, len(self.bids)))
        if turns:
            self.after(self.dice.uniform(0, 40), turns - 1)

    def routes(self):
        return {self.name: self.route}


@pytest.fixture
def strategies(monkeypatch):
    monkeypatch.syspath_prepend(EXAMPLES)
    import closest_first
    import mission_baselines

    classes = [
        closest_first.ClosestFirst,
        mission_baselines.Hungarian,
        mission_baselines.PerformanceImpact,
        Reckless,
    ]
    return {name: name for name in BUILT_IN} | {kind.__name__: kind() for kind in classes}


def random_streets(dice, is_connected):
    """A directed graph with bends, whose lengths have nothing to do with its coordinates."""
    streets = nx.DiGraph()
    nodes = [f"n{number}" for number in range(dice.randint(2, 25))]
    streets.add_nodes_from((node, {"x": dice.uniform(0, 99), "y": dice.uniform(0, 99)}) for node in nodes)
    edges = [dice.sample(nodes, 2) for _ in range(dice.randint(len(nodes), 3 * len(nodes)))]
    if is_connected:
        edges += zip(nodes, nodes[1:] + nodes[:1], strict=True)
    for start, end in edges:
        bends = [(dice.uniform(0, 99), dice.uniform(0, 99)) for _ in range(dice.choice([0, 0, 1, 3]))]
        corners = [point(streets, start), *bends, point(streets, end)]
        length = dice.choice([math.dist(corners[0], corners[-1]), dice.randint(0, 5), dice.uniform(0, 120)])
        geometry = "LINESTRING (" + ", ".join(f"{x} {y}" for x, y in corners) + ")"
        streets.add_edge(start, end, length=length, corners=corners, geometry=geometry)
    return streets


def random_map(dice, folder, is_connected=False):
    """What `routes.map` gets, the same as a graph, and a typical distance."""
    if dice.random() < 0.5:
        streets = random_streets(dice, is_connected)
        return streets, streets, 50
    source, floor = random_floor(dice, folder / "floor.map")
    for start, end, edge in floor.edges(data=True):
        edge["corners"] = [point(floor, start), point(floor, end)]
    if is_connected:
        floor = floor.subgraph(max(nx.strongly_connected_components(floor), key=len))
    return source, floor, 4 * source["cell"]


def random_mission(dice, source, graph, unit, strategy, *, has_limits):
    """The arguments of a scenario. Without limits, the first robot can do all tasks for one robot."""
    nodes = sorted(graph)

    def maybe(share, **attributes):
        return attributes if dice.random() < share else {}

    robots = {}
    for number in range(dice.randint(1, 5)):
        place = dice.choice(nodes)
        speed = unit / 50 * dice.choice([1, 1, 3, dice.uniform(0.5, 7)])
        end = dice.choice(sorted(nx.descendants(graph, place) | {place}))
        shift = maybe(0.3 * has_limits, earliest=dice.randint(0, 20), latest=dice.randint(30, 400))
        robots[f"r{number}"] = {
            "type": "robot",
            "place": place,
            "speed": speed,
            **shift,
            **maybe(0.2, end_place=end),
        }
    has_teams = strategy in WITH_TEAMS and len(robots) > 1 and dice.random() < 0.4
    tasks = {}
    for number in range(dice.randint(1, 12)):
        appears = dice.choice([0, dice.randint(0, 150)])
        window = maybe(
            0.25 * has_limits, earliest=appears + dice.randint(0, 50), latest=appears + dice.randint(50, 200)
        )
        team = maybe(0.4 * has_teams, robots=dice.randint(2, 2 + (len(robots) > 2)))
        tasks[f"t{number}"] = {
            "type": "robot",
            "place": dice.choice(nodes),
            "appears": appears,
            "duration": dice.choice([0, 2.5, 20]),
            **window,
            **(team or maybe(0.4, to_place=dice.choice(nodes))),
        }
    events = []
    for robot in list(robots)[1:]:
        at = f"{dice.randint(1, 150)}s"
        restart = {"lasts": f"{dice.randint(1, 60)}s", "memory": dice.random() < 0.5}
        faults = [{"at": at, "crash": robot, **restart}]
        if has_limits or not has_teams:
            faults += [{"at": at, "crash": robot}, {"at": at, "leave": robot}]
        events += [dice.choice(faults)] if dice.random() < 0.5 else []
    mission = {
        "sensing": unit * dice.choice([0, 0.25, 1]),
        "idle": dice.choice(["wait", "return", "explore"]),
    }
    if mission["sensing"] and dice.random() < 0.4:
        mission |= {"tasks": "discovered", "idle": "explore"}
    if has_limits and dice.random() < 0.2:
        x, y = point(graph, dice.choice(nodes))
        mission["area"] = {"x": [x - unit / 2, x + unit / 2], "y": [y - unit / 2, y + unit / 2]}
    objective = dice.choice([{"objective": "makespan"}, {"objective": "distance"}, {"discount": 0.99}])
    limit = maybe(0.3 * has_limits, max_length=unit * dice.choice([2, 5, dice.uniform(1, 9)]))
    channel = maybe(0.2, channel=dice.choice([{}, {"rate": "2kB/s"}]))
    return {
        "container": {"nodes": robots, "range": unit * dice.choice([0.25, 0.75, 100])},
        "request": tasks,
        "routes": {"map": source, "return": dice.random() < 0.3, **objective, **limit},
        "mission": mission,
        "events": events,
        "network": {
            "loss": dice.choice([0, 0, 0.3]),
            "latency": dice.choice(["0ms", "10ms", "1s"]),
            **channel,
        },
        "solvers": {"local_search": {"effort": 5}},
    }


@pytest.mark.parametrize("seed", range(MISSIONS))
def test_networkx_confirms_every_distance_and_arrival(seed, strategies, tmp_path):
    dice = random.Random(seed)
    name = list(strategies)[seed % len(strategies)]
    source, graph, unit = random_map(dice, tmp_path)
    settings = random_mission(dice, source, graph, unit, name, has_limits=True)
    if name not in BUILT_IN:
        # Their rounds go on for as long as a task seems possible.
        settings["run"] = {"until": {"time": "1000s"}}
    Judge(graph, settings, huddle.Scenario(**settings).run(strategy=strategies[name])).confirm()


@pytest.mark.parametrize("seed", range(MISSIONS // 2))
def test_all_tasks_get_done_if_all_have_a_way_whoever_crashes(seed, tmp_path):
    dice = random.Random(f"connected {seed}")
    strategy = BUILT_IN[seed % len(BUILT_IN)]
    source, graph, unit = random_map(dice, tmp_path, is_connected=True)
    settings = random_mission(dice, source, graph, unit, strategy, has_limits=False)
    run = huddle.Scenario(**settings).run(strategy=strategy)
    assert (run.verdict, run.metrics["tasks_done"]) == ("completed", len(settings["request"]))
    Judge(graph, settings, run).confirm()


class Lookout(Reckless):
    """Notes when neighbours come and go, and when it first sees each task."""

    def __init__(self):
        self.changes, self.seen = [], {}

    def neighbour_up(self, name):
        self.changes.append((self.now, name, True))

    def neighbour_down(self, name):
        self.changes.append((self.now, name, False))

    def task_seen(self, name):
        self.seen.setdefault(name, self.now)

    task_done = task_seen


@pytest.mark.parametrize("seed", range(MISSIONS // 6))
def test_radio_and_sensing_reach_in_straight_lines_from_the_paths(seed, tmp_path):
    dice = random.Random(f"lookout {seed}")
    source, graph, unit = random_map(dice, tmp_path)
    settings = random_mission(dice, source, graph, unit, "own", has_limits=False)
    reach = settings["container"]["range"] = unit * dice.choice([0.25, 0.6])
    settings |= {"events": [], "mission": {"tasks": "discovered", "sensing": reach, "idle": "explore"}}
    run = huddle.Scenario(**settings, run={"until": {"time": "300s"}}).run(strategy=Lookout())
    judge = Judge(graph, settings, run)
    for time in (dice.uniform(0, judge.end) for _ in range(300 * (judge.end > 0))):
        points = {robot: judge.at(robot, time)[0] for robot in judge.robots}
        for one, other in combinations(points, 2):
            changes = [is_up for at, name, is_up in run.nodes[one].changes if name == other and at <= time]
            if not math.isclose(distance := math.dist(points[one], points[other]), reach, rel_tol=1e-6):
                assert (changes[-1:] == [True]) == (distance < reach)
        for name, task in judge.tasks.items():
            for robot, here in points.items():
                if task["appears"] <= time and math.dist(here, point(graph, task["place"])) < reach * (
                    1 - 1e-6
                ):
                    assert run.nodes[robot].seen[name] <= time
    for robot in judge.robots:
        for name, time in run.nodes[robot].seen.items():
            moments = [judge.at(robot, time)[0]]
            moments += [it.point for it in judge.trajectories[robot] if abs(it.time - time) < 1e-8]
            assert (
                min(math.dist(it, point(graph, judge.tasks[name]["place"])) for it in moments) < reach + 1e-4
            )


def visits(run):
    return [
        (row["task"], row["robot"], row["outcome"], float(row["ended_ms"]))
        for row in rows(run.folder / "visits.csv")
    ]


def scaled(settings, factor):
    """The same mission with all lengths and speeds multiplied."""
    settings = copy.deepcopy(settings)
    streets = settings["routes"]["map"]
    for node in streets.nodes.values():
        node |= {axis: factor * node[axis] for axis in "xy"}
    for edge in streets.edges.values():
        edge["length"] *= factor
        edge["geometry"] = (
            "LINESTRING (" + ", ".join(f"{factor * x} {factor * y}" for x, y in edge["corners"]) + ")"
        )
    for robot in settings["container"]["nodes"].values():
        robot["speed"] *= factor
    for section, key in [("container", "range"), ("mission", "sensing"), ("routes", "max_length")]:
        if key in settings[section]:
            settings[section][key] *= factor
    for bounds in settings["mission"].get("area", {}).values():
        bounds[:] = [factor * bound for bound in bounds]
    return settings


@pytest.mark.parametrize("seed", range(MISSIONS // 6))
def test_times_stay_if_all_lengths_and_speeds_grow(seed):
    """Planners compare lengths in millionths. Sixty-fourths fit these, so equally long routes stay equal."""
    dice = random.Random(f"scale {seed}")
    strategy = BUILT_IN[seed % len(BUILT_IN)]
    streets = random_streets(dice, is_connected=False)
    for edge in streets.edges.values():
        edge["length"] = round(64 * edge["length"]) / 64
    settings = random_mission(dice, streets, streets, 50, strategy, has_limits=True)
    small, large = (huddle.Scenario(**it).run(strategy=strategy) for it in (settings, scaled(settings, 8)))
    assert visits(large) == visits(small)
    assert large.metrics["distance"] == 8 * small.metrics["distance"]


@pytest.mark.parametrize("seed", range(MISSIONS // 6))
def test_a_complete_graph_of_straight_edges_is_no_map_unless_a_robot_turns_on_its_way(seed):
    """`central` plans once if all tasks are there from the start, and so does a robot on its own."""
    dice = random.Random(f"complete {seed}")
    streets = nx.complete_graph([f"n{number}" for number in range(12)], nx.DiGraph)
    for node in streets.nodes.values():
        node |= {"x": dice.uniform(0, 99), "y": dice.uniform(0, 99)}
    settings = random_mission(dice, streets, streets, 50, "own", has_limits=False)
    settings |= {"events": [], "mission": {"idle": "wait"}}
    for task in settings["request"].values():
        task["appears"] = 0
    strategy = dice.choice(["central", "central", "nearest"])
    if strategy == "nearest":
        settings["container"]["nodes"] = {"r0": settings["container"]["nodes"]["r0"]}
    plain = copy.deepcopy(settings)
    del plain["routes"]["map"]
    for node in [*plain["container"]["nodes"].values(), *plain["request"].values()]:
        for prefix in ("", "end_", "to_"):
            if place := node.pop(f"{prefix}place", None):
                node[f"{prefix}x"], node[f"{prefix}y"] = point(streets, place)
    on_map, on_plane = (huddle.Scenario(**it).run(strategy=strategy) for it in (settings, plain))
    assert visits(on_map) == visits(on_plane)
    assert on_map.metrics["makespan_ms"] == on_plane.metrics["makespan_ms"]
    assert on_map.metrics["distance"] == pytest.approx(on_plane.metrics["distance"])


def ring():
    """The one-way ring a, b, c, and a dead end from c to d."""
    streets = nx.DiGraph()
    corners = {"a": (0, 0), "b": (10, 0), "c": (10, 10), "d": (20, 10)}
    streets.add_nodes_from((node, {"x": x, "y": y}) for node, (x, y) in corners.items())
    streets.add_weighted_edges_from([("a", "b", 20), ("b", "c", 4), ("c", "a", 8), ("c", "d", 16)], "length")
    return huddle.Scenario(
        container={"nodes": {"van": {"type": "robot", "place": "a", "speed": 2}}},
        request={
            "box": {"type": "robot", "place": "b", "to_place": "c"},
            "pit": {"type": "robot", "place": "d", "appears": 4},
        },
        routes={"map": streets, "discount": 0.99},
        mission={},
    )


def test_a_strategy_counts_the_rest_of_its_edge_and_knows_destinations():
    class Surveyor(huddle.Node):
        def task_seen(self, name):
            self.times = [self.travel_time(*trip) for trip in [("van", name), (name, "van"), ("a", "c")]]
            self.destinations = {task: it.get("destination") for task, it in self.open_tasks().items()}
            if name == "box":
                with pytest.raises(ValueError, match="a task or a place that it knows"):
                    self.travel_time("van", "pit")

        def routes(self):
            return {"van": list(self.bids)}

    van = ring().run(strategy=Surveyor()).nodes["van"]
    assert van.times == [6 + 10, math.inf, 12]
    assert van.destinations == {"box": (10, 10, 0), "pit": None}


def test_a_bidder_knows_travel_times_from_where_its_robot_is():
    class Surveyor(huddle.Bidder):
        def __init__(self):
            self.times = {}

        def bid(self, lot):
            self.times["start", lot.name] = self.travel_time(self.name, lot.name)
            return lot.credits

        def score(self, task):
            self.times.setdefault((self.now, task.name), self.travel_time(self.name, task.name))
            return task.score

        def outcome(self, lot, won, payment):
            self.times["end", lot.name] = self.travel_time(self.name, lot.name)

    times = ring().run(strategy="ssi", bidder=Surveyor()).bidders["van"].times
    assert (times["start", "box"], times["start", "pit"]) == (10, 20)
    assert (times["end", "box"], times["end", "pit"]) == (math.inf, 0)
    under_way = {
        now: time for (now, task), time in times.items() if task == "pit" and now not in ("start", "end")
    }
    first = min(under_way)
    assert 4 <= first < 10
    assert under_way[first] == pytest.approx(20 - first)

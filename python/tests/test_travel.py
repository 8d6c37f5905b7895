"""Planned routes on maps and in matrices. networkx judges every distance and every arrival."""

import math
import os
import random
from itertools import pairwise

import networkx as nx
import numpy as np
import pandas as pd
import pytest

import huddle

pytestmark = pytest.mark.filterwarnings("error")

PLANS = int(os.environ.get("HUDDLE_INSTANCES", 1000 if "HUDDLE_THOROUGH" in os.environ else 60))


def random_streets(dice):
    """A directed multigraph whose lengths have nothing to do with its coordinates."""
    streets = nx.MultiDiGraph()
    size = dice.randint(2, 25)
    streets.add_nodes_from(
        (node, {"x": dice.uniform(0, 99), "y": dice.uniform(0, 99)}) for node in range(size)
    )
    for _ in range(dice.randint(size, 4 * size)):
        length = dice.choice([{}, {"length": dice.randint(0, 3)}, {"length": dice.uniform(0, 300)}])
        streets.add_edge(dice.randrange(size), dice.randrange(size), **length)
    streets.add_edge(0, 1, length=150)
    judged = streets.copy()
    for start, end, values in judged.edges(data=True):
        values.setdefault("length", math.dist(*(point(streets, node) for node in (start, end))))
    return streets, judged


def random_floor(dice, file):
    width, height, cell = dice.randint(2, 9), dice.randint(2, 9), dice.choice([1, 0.25, 3])
    neighbours = dice.choice([4, 8])
    rows = ["".join(dice.choices(".GSE@T", [9, 1, 1, 1, 3, 1], k=width)) for _ in range(height)]
    rows[0] = ".." + rows[0][2:]
    file.write_text(f"type octile\nheight {height}\nwidth {width}\nmap\n" + "\n".join(rows))
    free = [(x, y) for y in range(height) for x in range(width) if rows[y][x] not in "@T"]
    judged = nx.DiGraph()
    judged.add_nodes_from((f"{x},{y}", {"x": x * cell, "y": y * cell}) for x, y in free)
    for x, y in free:
        for u, v in free:
            step = math.dist((x, y), (u, v))
            if 0 < step < (1.5 if neighbours == 8 else 1.1) and (x, v) in free and (u, y) in free:
                judged.add_edge(f"{x},{y}", f"{u},{v}", length=step * cell)
    return {"file": file, "cell": cell, "neighbours": neighbours}, judged


def point(graph, node):
    return graph.nodes[node]["x"], graph.nodes[node]["y"]


def random_place(dice, graph, prefix):
    """The attributes of a place, and the node that they must give."""
    node = dice.choice(list(graph))
    x, y = point(graph, node)
    way = dice.choice(["by name", "on the node", "beside it"])
    if way == "by name":
        return {f"{prefix}place": node}, node
    if way == "beside it":
        order = list(graph)
        parts = nx.strongly_connected_components(graph)
        core = max(parts, key=lambda part: (len(part), -min(map(order.index, part))))
        x, y = (one + dice.uniform(0.01, 0.17) for one in point(graph, dice.choice(sorted(core))))
        node = min(core, key=lambda other: math.dist((x, y), point(graph, other)))
    return {f"{prefix}x": x, f"{prefix}y": y}, node


def random_nodes(dice, graph, count, second, attributes):
    """Robots or tasks, and the one or two nodes of each. `second` is the prefix of a second place."""
    written, nodes = {}, {}
    for number in range(count):
        name = f"{second}{number}"
        places = [random_place(dice, graph, prefix) for prefix in ("", second)[: dice.choice([1, 1, 2])]]
        written[name] = {"type": "robot", **attributes()}
        for place, _ in places:
            written[name] |= place
        nodes[name] = [node for _, node in places]
    return written, nodes


@pytest.mark.parametrize("seed", range(PLANS))
def test_networkx_confirms_every_distance_and_arrival(seed, tmp_path):
    dice = random.Random(seed)
    source, graph = random_streets(dice) if seed % 2 else random_floor(dice, tmp_path / "floor.map")

    def times():
        earliest = dice.choice([0, 0, dice.randint(1, 50)])
        window = dice.choice([{}, {}, {"latest": earliest + dice.randint(5, 300)}])
        return {"earliest": earliest, "duration": dice.choice([0, 2.5]), **window}

    robots, starts = random_nodes(
        dice, graph, dice.randint(1, 4), "end_", lambda: {"speed": dice.uniform(0.5, 3)}
    )
    tasks, places = random_nodes(dice, graph, dice.randint(1, 9), "to_", times)
    run = huddle.Scenario(
        container={"nodes": robots, "edges": list(map(list, pairwise(robots)))},
        request=tasks,
        routes={
            "map": source,
            "time_unit": "s",
            "objective": dice.choice(["reward", "distance", "makespan"]),
        },
    ).run(strategy=dice.choice(["exchange", "cbba", "ssi"]))
    assert (run.verdict, run.metrics["valid"]) == ("converged", True)

    shortest = dict(nx.all_pairs_dijkstra_path_length(graph, weight="length"))

    def drive(robot, route):
        """The arrivals, the length and the end of a route; `None` if it is not feasible."""
        here, length, now, arrivals = starts[robot][0], 0, 0, []
        stops = [
            (node, task if first == 0 else None) for task in route for first, node in enumerate(places[task])
        ]
        for node, task in stops + [(end, None) for end in starts[robot][1:]]:
            if node not in shortest[here]:
                return None
            length += shortest[here][node]
            now += shortest[here][node] / robots[robot]["speed"]
            here = node
            if task is not None:
                arrivals.append(now)
                if now > tasks[task].get("latest", math.inf) + 1e-6:
                    return None
                now = max(now, tasks[task]["earliest"]) + tasks[task]["duration"]
        return arrivals, length, now

    routes = run.metrics["routes"]
    driven = {robot: drive(robot, route) for robot, route in routes.items()}
    for robot, (arrivals, _, _) in driven.items():
        assert [one["arrives_s"] for one in run.metrics["schedules"][robot]] == pytest.approx(
            arrivals, abs=1e-6
        )
    assert run.metrics["distance"] == pytest.approx(sum(length for _, length, _ in driven.values()))
    makespan = max((end for _, _, end in driven.values()), default=0)
    assert run.metrics["makespan_ms"] == pytest.approx(1e3 * makespan, abs=1e-3)
    for task in tasks.keys() - run.stitching.keys():
        for robot in robots:
            route = routes.get(robot, [])
            assert not any(drive(robot, [*route[:at], task, *route[at:]]) for at in range(len(route) + 1))


def one_trip(start, goal, **routes):
    return huddle.Scenario(
        container={"nodes": {"van": {"type": "robot", "place": start, "speed": 2}}},
        request={"stop": {"type": "robot", "place": goal}},
        routes=routes,
    )


def test_the_nodes_of_a_map_may_be_tuples_and_have_a_pos():
    floor = nx.grid_2d_graph(3, 4)
    nx.set_node_attributes(floor, {node: node for node in floor}, "pos")
    run = one_trip((0, 0), (2, 3), map=floor).run()
    assert run.metrics["distance"] == 5
    assert huddle.Scenario.load(run.folder / "scenario.yaml").run().metrics["distance"] == 5


def test_a_graph_of_osmnx_is_in_degrees():
    streets = nx.MultiDiGraph(crs="epsg:4326")
    streets.add_nodes_from([(1, {"x": 24.99, "y": 60.0}), (2, {"x": 25.0, "y": 60.0})])
    streets.add_edge(1, 2, osmid=[7, 8])
    assert one_trip(1, 2, map=streets).run().metrics["distance"] == pytest.approx(555.975, abs=0.01)


def test_matrices_come_from_arrays_data_frames_and_lists():
    cells = np.array([[0, 6.5], [np.inf, np.nan]])
    frame = pd.DataFrame(cells, index=["a", "b"], columns=["a", "b"])[["b", "a"]]
    for matrix, start, goal in [(cells, 0, 1), (frame, "a", "b"), ([[0, 6.5], [None, 0]], 0, 1)]:
        assert one_trip(start, goal, distances=matrix).run().metrics["makespan_ms"] == 3250
        assert one_trip(start, goal, times=matrix).run().metrics["makespan_ms"] == 6500
        assert one_trip(goal, start, distances=matrix).run().stitching == {}
    with pytest.raises(huddle.ScenarioError, match="not square"):
        one_trip(0, 1, distances=np.zeros((2, 3)))
    with pytest.raises(huddle.ScenarioError, match="a distance from 0"):
        one_trip(0, 1, distances=-cells)


def test_durations_keep_their_own_unit():
    minutes = np.array([[0, 4], ["NaT", 0]], dtype="timedelta64[m]")
    for matrix in [minutes, pd.DataFrame(minutes.astype("timedelta64[s]"))]:
        for unit in ["s", "h"]:
            assert one_trip(0, 1, times=matrix, time_unit=unit).run().metrics["makespan_ms"] == 240_000
        assert one_trip(1, 0, times=matrix).run().stitching == {}
    with pytest.raises(TypeError, match="give durations as `times`"):
        one_trip(0, 1, distances=minutes)
    with pytest.raises(TypeError, match="only numbers, or only durations"):
        one_trip(0, 1, times=pd.DataFrame({0: [0, 1], 1: pd.to_timedelta([4, 0], unit="s")}))


def test_the_attributes_of_edges_count_as_in_a_file():
    assert (
        one_trip(0, 1, map=nx.Graph([(0, 1, {"length_km": 2, "oneway": False})])).run().metrics["distance"]
        == 2000
    )
    with pytest.raises(huddle.ScenarioError, match="undirected"):
        one_trip(0, 1, map=nx.Graph([(0, 1, {"length": 2, "oneway": True})]))


def test_an_integer_is_a_node_even_if_a_task_has_its_name():
    class Asking(huddle.Bidder):
        def bid(self, lot):
            assert [self.travel_time(0, to) for to in (3, np.int64(3), "3")] == [15, 15, 5]
            with pytest.raises(ValueError, match="no node"):
                self.travel_time(0, 4)
            return 1

    street = nx.path_graph(4)
    nx.set_edge_attributes(street, 10, "length")
    run = huddle.Scenario(
        container={"nodes": {"van": {"type": "robot", "place": 0, "speed": 2}}},
        request={"3": {"type": "robot", "place": 1}},
        routes={"map": street},
    ).run(bidder=Asking())
    assert run.stitching == {"3": "van"}


class Surveyor(huddle.Node):
    """Notes some travel times, and takes all tasks whether or not there is a way."""

    def start(self):
        trips = [("van", "box"), ("box", "van"), ("a", "b"), ("box", "pit"), ("pit", "box")]
        self.times = [self.travel_time(*trip) for trip in trips]
        with pytest.raises(ValueError, match="neither this robot"):
            self.travel_time("van", "nowhere")

    def receive(self, sender, message):
        pass

    def routes(self):
        return {self.name: ["pit", "box"]}


def test_a_class_knows_travel_times_and_a_route_without_a_way_is_invalid():
    streets = nx.DiGraph()
    streets.add_weighted_edges_from([("a", "b", 2), ("b", "c", 4), ("c", "a", 8), ("c", "d", 16)], "length")
    run = huddle.Scenario(
        container={"nodes": {"van": {"type": "robot", "place": "a", "speed": 2}}},
        request={
            "box": {"type": "robot", "place": "b", "to_place": "c"},
            "pit": {"type": "robot", "place": "d"},
        },
        routes={"map": streets},
    ).run(strategy=Surveyor())
    assert run.nodes["van"].times == [1, 4, 1, 8, math.inf]
    assert not run.metrics["valid"]
    assert run.metrics["distance"] == 22
    assert "there is no way" in run.page()

"""Judges a mission on a map by its scenario, its tables and networkx alone. Times are in seconds."""

import csv
import json
import math
from bisect import bisect_left, bisect_right
from dataclasses import dataclass
from itertools import pairwise

import networkx as nx

#: Times are rounded to nanoseconds.
NANOSECOND = 1e-9
#: What such errors may add up to.
TICK = 1e-6


def is_close(one, other):
    return math.isclose(one, other, rel_tol=1e-9, abs_tol=TICK)


@dataclass
class Waypoint:
    time: float
    point: tuple[float, float]
    node: str
    distance: float


@dataclass
class Visit:
    task: str
    robot: str
    arrived: float
    started: float | None
    left: float | None
    ended: float
    outcome: str


def rows(file):
    with file.open(newline="") as table:
        return list(csv.DictReader(table))


def seconds(milliseconds):
    return float(milliseconds) / 1e3 if milliseconds not in ("", None) else None


class Judge:
    """`graph` has the shortest of parallel edges, each with its `length` and its `corners`."""

    def __init__(self, graph, settings, run):
        self.graph, self.settings, self.run = graph, settings, run
        self.robots, self.tasks = settings["container"]["nodes"], settings["request"]
        self.shortest = dict(nx.all_pairs_dijkstra_path_length(graph, weight="length"))
        self.trajectories = {robot: [] for robot in self.robots}
        for row in rows(run.folder / "trajectories.csv"):
            point = float(row["x"]), float(row["y"])
            waypoint = Waypoint(seconds(row["time_ms"]), point, row["place"], float(row["distance"]))
            self.trajectories[row["robot"]].append(waypoint)
        times = ("arrived_ms", "started_ms", "left_ms", "ended_ms")
        self.visits = [
            Visit(row["task"], row["robot"], *(seconds(row.get(key)) for key in times), row["outcome"])
            for row in rows(run.folder / "visits.csv")
        ]
        record = json.loads((run.folder / "mission.json").read_text())
        self.end = seconds(record["ended_ms"])
        names = [task["name"] for task in record["tasks"]]
        self.drawn = {robot["name"]: robot["trajectory"] for robot in record["robots"]}
        self.routes = {
            robot["name"]: [
                (seconds(time), [names[task] for task in route]) for time, route in robot["routes"]
            ]
            for robot in record["robots"]
        }

    def confirm(self):
        for robot in self.robots:
            self.follows_edges(robot)
            self.keeps_its_speed_and_limits(robot)
            self.takes_shortest_paths(robot)
            self.explores_where_it_can_return(robot)
            self.is_drawn_where_it_was(robot)
        for task in self.tasks:
            self.has_one_robot_or_team_at_a_time(task)
        for visit in self.visits:
            self.is_proper(visit)
        self.metrics_follow()
        self.reasons_hold()
        assert all(one["ok"] is not False for one in self.run.metrics["properties"])

    def way(self, start, end):
        return self.shortest[start].get(end, math.inf)

    def outages(self, robot):
        events = [
            event for event in self.settings["events"] if robot in (event.get("crash"), event.get("leave"))
        ]
        starts = [float(event["at"][:-1]) for event in events]
        return [
            (at, at + float(event.get("lasts", "infs")[:-1]))
            for at, event in zip(starts, events, strict=True)
        ]

    def at(self, robot, time):
        """The point of a robot, and how far it has driven."""
        trajectory = self.trajectories[robot]
        passed = bisect_right(trajectory, time, key=lambda it: it.time)
        one = trajectory[passed - 1]
        if passed == len(trajectory):
            return one.point, one.distance
        other = trajectory[passed]
        share = (time - one.time) / (other.time - one.time)
        return between(one.point, other.point, share), one.distance + share * (other.distance - one.distance)

    def next_nodes(self, robot, time):
        """The node at which a robot is at a time, or comes next; several if edges have no length."""
        trajectory = self.trajectories[robot]
        first = bisect_left(trajectory, time - NANOSECOND / 2, key=lambda it: it.time)
        if 0 < first < len(trajectory) and trajectory[first].time > time + NANOSECOND / 2:
            before, after = trajectory[first - 1 : first + 1]
            if before.node and before.node == after.node:
                return [Waypoint(time, before.point, before.node, before.distance)]
        nodes = [it for it in trajectory[first:] if it.node]
        return [it for it in nodes if it.time <= nodes[0].time + NANOSECOND / 2]

    def is_at(self, robot, time, node):
        return any(it.node == node and is_close(it.time, time) for it in self.next_nodes(robot, time))

    def is_on_edge(self, start, end, waypoint):
        edge = self.graph.edges[start.node, end]
        driven = waypoint.distance - start.distance
        if edge["length"] == 0:
            return driven < TICK and any(math.dist(it, waypoint.point) < TICK for it in edge["corners"])
        point = along(edge["corners"], driven / edge["length"])
        return driven <= edge["length"] + TICK and math.dist(point, waypoint.point) < 1e-4

    def follows_edges(self, robot):
        last, *others = self.trajectories[robot]
        assert (last.node, last.distance) == (self.robots[robot]["place"], 0)
        on_edge = []
        for waypoint in others:
            if not waypoint.node:
                on_edge.append(waypoint)
                continue
            node = self.graph.nodes[waypoint.node]
            assert waypoint.point == (node["x"], node["y"])
            if waypoint.node == last.node:
                assert (on_edge, waypoint.distance) == ([], last.distance)
            else:
                length = self.graph.edges[last.node, waypoint.node]["length"]
                assert is_close(waypoint.distance, last.distance + length)
                assert all(self.is_on_edge(last, waypoint.node, it) for it in on_edge)
                bends = self.graph.edges[last.node, waypoint.node]["corners"][1:-1]
                assert set(bends) <= {it.point for it in on_edge}
            last, on_edge = waypoint, []
        if on_edge:
            assert any(all(self.is_on_edge(last, end, it) for it in on_edge) for end in self.graph[last.node])

    def is_stranded(self, robot, time):
        return is_close(self.at(robot, time)[1], self.settings["routes"].get("max_length", math.inf))

    def keeps_its_speed_and_limits(self, robot):
        given = self.robots[robot]
        begins, ends = given.get("earliest", 0), given.get("latest", math.inf)
        for one, other in pairwise(self.trajectories[robot]):
            assert one.time <= other.time
            assert other.distance <= self.settings["routes"].get("max_length", math.inf) + TICK
            down = [
                (start, end) for start, end in self.outages(robot) if start < other.time and one.time < end
            ]
            if other.distance > one.distance * (1 + 1e-14):
                assert is_close(other.distance, one.distance + given["speed"] * (other.time - one.time))
                assert begins <= one.time <= other.time <= ends + TICK
                assert not down
            elif other.time > one.time + TICK and not one.node:
                # Nobody stops on an edge by choice.
                is_down = any(start <= one.time and other.time <= end + TICK for start, end in down)
                is_over = any(start <= one.time and end >= ends for start, end in down) or one.time >= ends
                assert is_down or is_over or self.is_stranded(robot, one.time)

    def takes_shortest_paths(self, robot):
        given = self.robots[robot]
        free = given.get("earliest", 0)
        for visit in (it for it in self.visits if it.robot == robot):
            assert visit.arrived >= free - TICK
            # It has headed for the task since that came to the front of its route.
            since = visit.arrived
            for time, route in reversed([it for it in self.routes[robot] if it[0] < visit.arrived]):
                if route[:1] != [visit.task]:
                    break
                since = time
            place = self.tasks[visit.task]["place"]
            turns = self.next_nodes(robot, max(since, free))
            arrivals = [it.time + self.way(it.node, place) / given["speed"] for it in turns]
            assert any(is_close(visit.arrived, arrival) for arrival in arrivals), (visit, arrivals)
            assert self.is_at(robot, visit.arrived, place)
            free = visit.ended

    def explores_where_it_can_return(self, robot):
        if self.settings["mission"].get("idle") != "explore" or self.end_of(robot):
            return
        for (since, route), (until, _) in pairwise([(0, []), *self.routes[robot], (math.inf, [])]):
            passed = [it for it in self.trajectories[robot] if it.node and since < it.time < until]
            if not route and passed:
                assert all(self.way(it.node, passed[0].node) < math.inf for it in passed)

    def is_drawn_where_it_was(self, robot):
        corners = [(time / 1e3, (x, y)) for time, x, y, _ in self.drawn[robot]]
        for (start, one), (end, other) in pairwise(corners):
            for share in (0.1, 0.5, 0.9) if end > start + TICK else ():
                point, _ = self.at(robot, start + share * (end - start))
                assert math.dist(point, between(one, other, share)) < 1e-4

    def has_one_robot_or_team_at_a_time(self, task):
        visits = [it for it in self.visits if it.task == task]
        size = self.tasks[task].get("robots", 1)
        assert sum(it.outcome == "done" for it in visits) in (0, size)
        holders = [it for it in visits if it.outcome in ("done", "interrupted")]
        if size > 1:
            return
        assert all(one.ended <= other.arrived and one.outcome != "done" for one, other in pairwise(holders))
        for visit in visits:
            has_come = [it for it in holders if it.arrived <= visit.arrived]
            if visit.outcome == "duplicate":
                assert any(it.outcome == "done" or visit.arrived <= it.ended for it in has_come)
            if visit.outcome == "late":
                assert visit.arrived >= self.tasks[task]["latest"]

    def is_proper(self, visit):
        task, robot = self.tasks[visit.task], self.robots[visit.robot]
        if visit.started is None:
            assert visit.outcome != "done"
            return
        opens = max(task.get("earliest", 0), task["appears"])
        assert opens - TICK <= visit.started <= task.get("latest", math.inf) + TICK
        if task.get("robots", 1) == 1:
            assert is_close(visit.started, max(visit.arrived, opens))
        loaded = visit.started + task["duration"]
        assert self.is_at(visit.robot, min(loaded, visit.ended), task["place"])
        destination = task.get("to_place", task["place"])
        trip = self.way(task["place"], destination)
        if visit.outcome == "done":
            assert is_close(visit.ended, loaded + trip / robot["speed"])
            assert self.is_at(visit.robot, visit.ended, destination)
            assert (visit.left is not None) == ("to_place" in task)
        if visit.left is not None:
            assert is_close(visit.left, loaded)
        if visit.left is not None and visit.outcome != "done":
            # A carrier cannot turn away.
            stops = [
                self.end,
                robot.get("latest", math.inf),
                *(start for start, _ in self.outages(visit.robot)),
            ]
            has_stopped = any(is_close(visit.ended, stop) for stop in stops)
            assert has_stopped or trip == math.inf or self.is_stranded(visit.robot, visit.ended)

    def end_of(self, robot):
        given = self.robots[robot]
        return given.get("end_place", given["place"] if self.settings["routes"].get("return") else None)

    def metrics_follow(self):
        metrics = self.run.metrics
        done = [visit for visit in self.visits if visit.outcome == "done"]
        assert metrics["tasks_done"] == len({visit.task for visit in done})
        assert metrics["duplicate_visits"] == sum(visit.outcome == "duplicate" for visit in self.visits)
        until = self.end
        if metrics["makespan_ms"] is not None:
            start = min(robot.get("earliest", 0) for robot in self.robots.values())
            until = start + metrics["makespan_ms"] / 1e3
            last = max(visit.ended for visit in done)
            assert until >= last - TICK
            if not any(map(self.end_of, self.robots)):
                assert is_close(until, last)
        distances = [self.at(robot, until)[1] for robot in self.robots]
        assert math.isclose(metrics["distance"], sum(distances), rel_tol=1e-9, abs_tol=1e-5)
        assert math.isclose(metrics["longest_distance"], max(distances), rel_tol=1e-9, abs_tol=1e-5)

    def has_way(self, robot, start, task):
        task = self.tasks[task]
        stops = [start, task["place"], task.get("to_place"), self.end_of(robot)]
        return all(self.way(one, other) < math.inf for one, other in pairwise(filter(None, stops)))

    def reasons_hold(self):
        for task, reason in self.run.metrics.get("not_done", {}).items():
            if self.tasks[task].get("robots", 1) > 1 or reason.startswith("had not appeared"):
                continue
            able = [
                robot for robot, given in self.robots.items() if self.has_way(robot, given["place"], task)
            ]
            if not reason.startswith("still on the route"):
                place = self.tasks[task]["place"]
                is_cut_off = all(self.way(it["place"], place) == math.inf for it in self.robots.values())
                assert reason.startswith("no robot can reach it:") == is_cut_off, reason
                assert all(" has no way from " in part for part in reason.split("; ")) == (not able), reason
            last = {robot: self.trajectories[robot][-1].node for robot in able}
            if reason.startswith("no way leads there"):
                assert any(not node or not self.has_way(robot, node, task) for robot, node in last.items())
            if reason.startswith("within reach"):
                assert any(not node or self.has_way(robot, node, task) for robot, node in last.items())


def between(one, other, share):
    return tuple(a + share * (b - a) for a, b in zip(one, other, strict=True))


def along(corners, share):
    """The point at some share of a polyline."""
    left = share * sum(math.dist(*piece) for piece in pairwise(corners))
    for one, other in pairwise(corners):
        if left < (length := math.dist(one, other)):
            return between(one, other, left / length)
        left -= length
    return corners[-1]

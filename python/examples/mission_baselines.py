"""Two baselines for missions: the decentralised Hungarian algorithm (DHBA), and performance impact (PI).

    huddle compare --with mission_baselines.py:Hungarian,cbba ../../scenarios/missions/search-and-service.yaml

DHBA is by S. Ismail and L. Sun (ICUAS 2017), and PI by W. Zhao, Q. Meng and P. W. H. Chung (IEEE Transactions
on Cybernetics 46(4), 2016). S. Nayak et al. compare them under a bad radio (IEEE RA-L 5(2), 2020). These
classes were not written from the full papers: DHBA follows the abstracts of the first and the last, and Jack
Roy's public code for the simulator SWARMS; PI follows a public `original_pi.py`. The rounds, and the time
after which a silent robot is forgotten, are choices of this file.
"""

import math
import random
from typing import Any

from performance_impact import Impact, Planner

import huddle

# When a robot wrote its row, and what it says there about each task.
Row = tuple[float, dict[str, Any]]
# The latest row of each robot, the open tasks that were not announced, and the closed ones.
News = tuple[dict[str, Row], dict[str, Any], list[str]]

# On a shared channel, the jitter leaves time for this many bytes of each robot nearby.
JITTER_BYTES = 2000

# Under PI, the impact of a task on which a robot has begun to work.
UNBEATABLE: Impact = (math.inf, 0.0, 0.0)


class Rounds(huddle.Node):
    """In each round, a robot plans from the rows of the others, and broadcasts all rows with its new one."""

    def __init__(self, period: float = 5.0, memory: float = 120.0) -> None:
        """Rounds are about `period` seconds apart. A row older than `memory` seconds no longer counts."""
        self.period = period
        self.memory = memory
        self.rows: dict[str, Row] = {}
        self.route: list[str] = []
        self.is_round_due = False
        self.waits_for_channel = False

    def plan(self, others: dict[str, dict[str, Any]]) -> dict[str, Any]:
        """Sets the route, and returns the robot's own row."""
        raise NotImplementedError

    def start(self) -> None:
        """Begins with the first round."""
        self.resume()

    def task_seen(self, name: str) -> None:
        """There is something to do again."""
        self.resume()

    def task_done(self, name: str) -> None:
        """Sets off for the next task without waiting for the round."""
        if name in self.route:
            self.replan()

    def neighbour_up(self, name: str) -> None:
        """The newcomer may not know that the work is done."""
        self.resume()

    def receive(self, sender: str, message: News | str) -> None:
        """Takes over later rows, or takes a step that it has put off."""
        if isinstance(message, str):
            if message == "round":
                self.hold_round()
            elif message == "jitter is over":
                self.when_clear("clear to send")
            else:
                self.waits_for_channel = False
                self.tell()
            return
        rows, open_tasks, closed_tasks = message
        known = self.open_tasks()
        self.learn(open_tasks, closed_tasks)
        for robot, row in rows.items():
            if robot not in self.rows or row[0] > self.rows[robot][0]:
                self.rows[robot] = row
        if self.open_tasks().keys() - known.keys():
            self.resume()

    def resume(self, delay: float = 0.0) -> None:
        """Starts the rounds again, if they have stopped."""
        if not self.is_round_due:
            self.is_round_due = True
            self.after(delay, "round")

    def hold_round(self) -> None:
        """Rounds go on for as long as the robot has a route, or knows a task that it could do."""
        self.replan()
        if self.channel_rate is None:
            self.tell()
        elif not self.waits_for_channel:
            # Robots that react to one event would all send at once, and collide (RFC 5148).
            self.waits_for_channel = True
            longest = (len(self.neighbours) + 2) * JITTER_BYTES / self.channel_rate
            self.after(random.Random(f"jitter {self.name} {self.now}").uniform(0, longest), "jitter is over")
        self.is_round_due = False
        if self.route or any(self.is_feasible([task]) for task in self.bids):
            # Robots that plan at one instant each yield to the other's old row, and then all take the free
            # tasks again, for ever. With a jitter, one of them is first.
            jitter = random.Random(f"{self.name} {self.now}").uniform(0.5, 1.5)
            self.resume(jitter * self.period)

    def tell(self) -> None:
        """Broadcasts what it knows at this moment, however long it has waited for the channel."""
        discovered = {} if self.tasks_are_announced else self.open_tasks()
        self.broadcast((self.rows, discovered, self.closed_tasks()))

    def replan(self) -> None:
        """Forgets the robots that have been silent for long, and plans."""
        self.rows = {robot: row for robot, row in self.rows.items() if self.now - row[0] <= self.memory}
        others = {robot: row for robot, (_, row) in self.rows.items() if robot != self.name}
        self.rows[self.name] = (self.now, self.plan(others))

    def routes(self) -> dict[str, list[str]]:
        """The route of this robot."""
        return {self.name: self.route}


def assign(costs: list[list[float]]) -> list[int]:
    """A column for each row, at the least total cost, by the Hungarian method. Columns may be left over."""
    columns = range(len(costs[0]))
    row_potentials = [0.0] * len(costs)
    potentials = [0.0 for _ in columns]
    holders: dict[int, int] = {}
    for new in range(len(costs)):
        # Dijkstra's algorithm finds the cheapest way to a free column, over those that are held.
        distances = [math.inf for _ in columns]
        previous: dict[int, int | None] = {}
        reached: dict[int, float] = {}
        row, column, distance = new, None, 0.0
        while True:
            for other in columns:
                through = distance + costs[row][other] - row_potentials[row] - potentials[other]
                if other not in reached and through < distances[other]:
                    distances[other], previous[other] = through, column
            column = min((it for it in columns if it not in reached), key=distances.__getitem__)
            distance = distances[column]
            if column not in holders:
                break
            reached[column] = distance
            row = holders[column]
        row_potentials[new] += distance
        for other, before in reached.items():
            row_potentials[holders[other]] += distance - before
            potentials[other] -= distance - before
        while (earlier := previous[column]) is not None:
            holders[column], column = holders[earlier], earlier
        holders[column] = new
    return sorted(holders, key=holders.__getitem__)


class Hungarian(Rounds):
    """DHBA: a row has a robot's distances to the tasks. Each robot solves the whole matrix for itself."""

    def plan(self, others: dict[str, dict[str, Any]]) -> dict[str, Any]:
        """Takes the one task that the best assignment gives to this robot."""
        if work := self.working_on():
            self.route = [work]
            return {work: 0.0}
        tasks = self.open_tasks()
        feasible = [it for it in self.bids if self.is_feasible([it])]
        own = {it: self.travel_time(self.name, it) * float(self.attributes["speed"]) for it in feasible}
        # All robots must order the matrix alike, so that they break ties alike.
        rows = dict(sorted({**others, self.name: own}.items()))
        # Staying idle costs more than any assignment, and a task that a robot cannot do costs even more.
        idle = 1 + sum(max(row.values(), default=0) for row in rows.values())
        costs = [[row.get(task, 2 * idle) for task in tasks] + [idle] * len(rows) for row in rows.values()]
        column = assign(costs)[list(rows).index(self.name)]
        self.route = list(tasks)[column : column + 1]
        return own


class PerformanceImpact(Rounds, Planner):
    """PI: a row has what each task adds to a robot's route. A task goes where it adds the least cost."""

    def __init__(
        self, period: float = 5.0, memory: float = 120.0, max_tasks: int = 5, max_removals: int = 5
    ) -> None:
        """A robot plans `max_tasks` ahead, and stops competing for a task that it has lost too often."""
        Rounds.__init__(self, period, memory)
        Planner.__init__(self, max_removals, max_tasks)

    def candidates(self) -> list[str]:
        """The tasks that it can do after its work."""
        return [task for task in self.bids if task != self.working_on()]

    def plan(self, others: dict[str, dict[str, Any]]) -> dict[str, Any]:
        """Revises what is left of its route."""
        tasks, work = self.open_tasks(), self.working_on()
        route = [task for task in self.route if task in tasks and task != work]
        while route and not self.is_feasible(route):
            route.pop()
        route = self.revise(route, others)
        begun = {work: UNBEATABLE} if work else {}
        self.route = [*begun, *route]
        return begun | self.impacts(route)

"""The performance impact algorithm (PI): a task goes to the robot whose route it burdens least.

    huddle compare --with performance_impact.py:PerformanceImpact,cbba ../../scenarios/robots/robots.yaml

After W. Zhao, Q. Meng and P. W. H. Chung, "A heuristic distributed task allocation method for multivehicle
multitask problems and its application to search and rescue scenario", IEEE Transactions on Cybernetics
46(4), 2016. A CBBA bid is fixed when a task joins the bundle. Here, a holder keeps telling what a task
adds to its whole present route, and gives up only the task on which it is beaten. Robots gossip their routes
with version numbers, in place of the paper's table of rules, and impacts follow the scenario's objective.
Under `makespan`, the cost is the paper's: the sum of the times at which tasks are served.
"""

import math
from collections import Counter
from collections.abc import Iterator
from typing import NamedTuple

import huddle

# A difference of two scores of routes. The greater one is better.
Impact = tuple[float, ...]
NOTHING: Impact = (0.0, 0.0, 0.0)

# A robot's version, and the tasks of its route, in order, each with its impact.
Entry = tuple[int, dict[str, Impact]]
# The best impact of each task on another robot's route, with that robot.
Rivals = dict[str, tuple[Impact, str]]


class Inclusion(NamedTuple):
    """A way to add a task to a route."""

    advantage: Impact
    task: str
    route: list[str]


def difference(one: Impact, other: Impact) -> Impact:
    """Subtracts criterion by criterion. Rounding errors must not decide between robots."""
    return tuple(round(own - theirs, 5) for own, theirs in zip(one, other, strict=True))


class Planner(huddle.Node):
    """The cost and the two phases of PI. `mission_baselines.py` uses them, too."""

    def __init__(self, max_removals: int = 5, max_tasks: float = math.inf) -> None:
        """A robot that has lost a task `max_removals` times stops competing for it, since PI can cycle."""
        self.max_removals = max_removals
        self.max_tasks = max_tasks
        self.removals: Counter[str] = Counter()

    def candidates(self) -> list[str]:
        """The tasks that it may include."""
        return list(self.bids)

    def revise(self, route: list[str], others: dict[str, dict[str, Impact]]) -> list[str]:
        """Removes the tasks that others do better by their impacts, and includes those that it does."""
        rivals: Rivals = {}
        for robot, impacts in others.items():
            for task, impact in impacts.items():
                rivals[task] = max(rivals.get(task, (impact, robot)), (impact, robot))
        # An inclusion changes the impacts of other tasks, so the two phases alternate until neither acts.
        while route != (changed := self.include(self.remove(list(route), rivals), rivals)):
            route = changed
        return route

    def score(self, route: list[str]) -> Impact | None:
        """How good a route is; `None` if it is not feasible."""
        score = self.route_score(route)
        if score is None or score[1] == 0:
            return score
        # A task delays the end of a long route no more than that of a short one, so the end alone would
        # let one robot take all tasks. In a sum over the tasks, a long route counts for more.
        credits, _, distance = score
        ends = ((self.route_score(route[: count + 1]) or score)[1] for count in range(len(route)))
        return credits, sum(ends), distance

    def impacts(self, route: list[str]) -> dict[str, Impact]:
        """What each task adds to the rest of a route: its removal performance impact."""
        score = self.score(route) or NOTHING
        impacts = {}
        for task in route:
            if self.removals[task] < self.max_removals:
                rest = [other for other in route if other != task]
                impacts[task] = difference(score, self.score(rest) or NOTHING)
            else:
                # Two robots can each yield to the other's outdated impacts, and then both take the free
                # tasks again, for ever. An impact that does not depend on the route ends that.
                impacts[task] = difference(self.score([task]) or NOTHING, NOTHING)
        return impacts

    def remove(self, route: list[str], rivals: Rivals) -> list[str]:
        """Gives up tasks one by one, first that on which it is beaten by most."""
        while beaten := [
            (difference(rivals[task][0], impact), task)
            for task, impact in self.impacts(route).items()
            if task in rivals and rivals[task] > (impact, self.name)
        ]:
            _, task = max(beaten)
            route.remove(task)
            self.removals[task] += 1
        return route

    def include(self, route: list[str], rivals: Rivals) -> list[str]:
        """Adds tasks one by one, first that on which it has the greatest advantage."""
        while len(route) < self.max_tasks and (best := max(self.inclusions(route, rivals), default=None)):
            route = best.route
        return route

    def inclusions(self, route: list[str], rivals: Rivals) -> Iterator[Inclusion]:
        """Yields each feasible insertion whose impact beats that of the task's holder, if it has one."""
        before = self.score(route) or NOTHING
        for task in self.candidates():
            if task in route or (task in rivals and self.removals[task] >= self.max_removals):
                continue
            to_beat = rivals[task][0] if task in rivals else NOTHING
            for position in range(len(route) + 1):
                longer = [*route[:position], task, *route[position:]]
                if score := self.score(longer):
                    advantage = difference(difference(score, before), to_beat)
                    if advantage > NOTHING:
                        yield Inclusion(advantage, task, longer)


class PerformanceImpact(Planner):
    """PI for planned routes: a robot plans whenever it has news, and gossips all routes."""

    batches_gossip = True
    views_are_local = True

    def __init__(self, max_removals: int = 5) -> None:
        """A robot that has lost a task so often stops competing for it."""
        super().__init__(max_removals)
        self.known: dict[str, Entry] = {}
        self.news: dict[str, Entry] = {}
        self.has_planned = False

    def receive(self, sender: str, message: dict[str, Entry]) -> None:
        """Takes over newer routes."""
        for robot, entry in message.items():
            if robot not in self.known or entry[0] > self.known[robot][0]:
                self.known[robot] = self.news[robot] = entry

    def flush(self) -> None:
        """Plans once for all news of a gossip interval, and passes it on."""
        if self.has_planned and not self.news:
            return
        self.has_planned = True
        version, before = self.known.get(self.name, (0, {}))
        others = {robot: impacts for robot, (_, impacts) in self.known.items() if robot != self.name}
        route = self.revise(list(before), others)
        if route != list(before):
            self.known[self.name] = self.news[self.name] = (version + 1, self.impacts(route))
        if self.news:
            self.broadcast(dict(sorted(self.news.items())))
            self.news = {}

    def routes(self) -> dict[str, list[str]]:
        """The route of this robot."""
        _, impacts = self.known.get(self.name, (0, {}))
        return {self.name: list(impacts)}

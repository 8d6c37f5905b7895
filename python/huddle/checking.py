"""Every order of messages, instead of some."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Any

from huddle.bidder import Bidders
from huddle.command import Folder, Strategies, Strategy, call, options
from huddle.scenario import Scenario


class Check:
    """What a check has found. It is true if the scenario is proven to converge, to a sound outcome."""

    def __init__(self, printed: Mapping[str, Any]):
        #: Everything that `huddle check --format json` prints.
        self.details: dict[str, Any] = dict(printed)
        #: `converges`, `disagreement`, `several_outcomes`, `endless`, `fails`, or `undecided` if there are
        #: too many states.
        self.finding: str = printed["finding"]
        #: Whether every order of messages was explored, and all end with the same stitching, which is
        #: valid, not empty without need, and meets `expect`. Prices may differ: see `payments`.
        self.proven: bool = printed["proven"]
        #: The hard conditions that an outcome breaks.
        self.violations: list[str] = printed["violations"]
        #: Where nodes pay their prices or standing bids, the `lowest` and the `highest` of the `revenue` and
        #: of what each of the `holders` pays, or why they were `not_checked`. Otherwise `None`.
        self.payments: dict[str, Any] | None = printed["payments"]
        #: The counterexample: what happens, step by step. There are two if their outcomes differ.
        self.steps: list[list[str]] = [schedule["steps"] for schedule in printed["schedules"]]
        #: The same as texts that `Scenario.run` replays.
        self.schedules = [Path(one["file"]).read_text(encoding="utf-8") for one in printed["schedules"]]

    def __bool__(self) -> bool:
        """Whether it is a proof."""
        return self.proven

    def __repr__(self) -> str:
        """The finding, and the counterexample if there is one."""
        lines = [f"<Check {self.finding}, {self.details['states']:,} states>"]
        if self.details["objection"]:
            lines.append(self.details["objection"])
        if self.payments and "revenue" in self.payments:
            lines.append("revenue from {lowest:g} to {highest:g}".format(**self.payments["revenue"]))
        elif self.payments:
            lines.append(f"payments not checked: {self.payments['not_checked']}")
        for steps in self.steps:
            lines += [f"{number}. {step}" for number, step in enumerate(steps, 1)]
        lines += [f"not valid: {violation}" for violation in self.violations]
        return "\n".join([*lines, *self.details["story"]])


def check(
    strategy: Strategy | None,
    scenario: Scenario,
    *,
    bidder: Bidders | None = None,
    losses: int = 0,
    crashes: int = 0,
    restarts: bool = False,
    false_alarms: int = 0,
    states: int | None = None,
    random: int | None = None,
    in_order: bool = False,
    progress: bool | None = None,
) -> Check:
    """Explores every order of messages in a small scenario, as `huddle check` does.

    `bidder` is as for `Scenario.run`. It makes its bids on a request once, before the search.
    `losses`, `crashes` and `false_alarms` allow so many of them in a run, at any time; with `restarts`,
    crashed nodes come back.
    `states` limits the search. If there are more, so many `random` schedules are tried.
    `in_order` delivers the messages between two nodes in the order in which they were sent.

    An exception in a strategy of your own is a counterexample, too.
    """
    known = Strategies()
    folder = Folder()
    name = None if strategy is None else known.add(strategy)
    arguments = [
        *options(format="json", output=folder.path, strategy=name, delivery="fifo" if in_order else None),
        *options(losses=losses, crashes=crashes or None, restarts=restarts, false_alarms=false_alarms),
        *options(max_states=states, random_schedules=random),
        *scenario._arguments(),
        *scenario._bidding(bidder, known),
    ]
    return Check(call("check", *arguments, strategies=known, progress=progress)[1])

"""Bidders: what one node bids, while a built-in strategy does all else."""

from __future__ import annotations

import copy
import difflib
import inspect
import random
from collections.abc import Hashable, Mapping
from functools import cached_property
from typing import Any, TypeAlias

from huddle._huddle import Lot, Seat

_METHODS = ("bid", "outcome", "score")


class Bidder:
    """Decides what one node bids. Derive a class from it, and write `bid`, and `outcome` to learn.

    Every container node gets a copy of the object that you pass as `bidder`, and the attributes that you
    set are its state. Take random numbers from `self.random`, so that the same seed gives the same run.

    >>> import huddle
    >>> class Shader(huddle.Bidder):
    ...     def bid(self, lot):
    ...         return lot.credits * 0.5
    >>> scenario = huddle.Scenario(
    ...     {"nodes": {"A": {}, "B": {}}, "edges": [["A", "B"]]},
    ...     scores=[[10], [8]],
    ...     bidding={"payment": "first_price"},
    ... )
    >>> scenario.run(bidder=Shader()).metrics["revenue"]
    5.0
    """

    _seat: Seat | None = None

    def bid(self, lot: Lot) -> float | None:
        """The bid on a lot; `None` for no bid.

        For a request, it is called once for each lot, before the auction. For jobs, it is called whenever
        the node bids.
        """
        return lot.credits

    def outcome(self, lot: Lot, won: bool, payment: float) -> None:
        """Is called once for each bid, with the same `lot`. A lot that is lost has a payment of 0.

        For a request, that is after the run. For a job, it is as soon as the job has started, or no award
        can come any more. `lot.price` is what the winner pays.
        """

    def score(self, task: Lot) -> float:
        """The number by which a robot in a mission ranks a task, in place of `task.score`.

        Higher is better.
        """
        return task.score

    @property
    def name(self) -> str:
        """The name of its node."""
        return self._node.name

    @property
    def attributes(self) -> dict[str, Any]:
        """The attributes of its node. In a mission, `x`, `y` and `z` stay those of the start."""
        return self._node.attributes

    @property
    def free(self) -> dict[str, float]:
        """What its node had free of each resource when it last bid."""
        return self._node.free

    @property
    def now(self) -> float:
        """The time of the run, in seconds."""
        return self._node.now

    def position(self) -> tuple[float, float, float]:
        """In a mission, where its robot is: at its start in `bid`, and where it has ended in `outcome`."""
        return self._node.position()

    def route(self) -> list[str]:
        """In a mission, the tasks that its robot is driving to, in order, with the one at which it is."""
        return self._node.route()

    def travel_time(self, a: Hashable, b: Hashable) -> float:
        """The seconds that its robot needs from `a` to `b`; `inf` if there is no way.

        Each is the name of a task, of a node of the map or a row of the matrix, or of the robot itself. That
        stands for its start, and in a mission for where it is, or where its work ends. What is no string,
        such as an integer, is always a node or a row.
        """
        return self._node.travel_time(a, b)

    @cached_property
    def random(self) -> random.Random:
        """A generator whose seed follows from that of the run, and differs between nodes."""
        generator = vars(self)["_generator"] = random.Random(self._node.seed)
        return generator

    def record(self, **numbers: float) -> None:
        """Notes numbers. The mean of all with one name is the metric `recorded.NAME`."""
        for name, number in numbers.items():
            self._node.record(name, number)

    @property
    def _node(self) -> Seat:
        if self._seat is None:
            raise AttributeError("a bidder has a node only in a run, so not yet in `__init__`")
        return self._seat

    def __getstate__(self) -> Any:
        """Its own attributes. A copy gets its node and its generator from its own run."""
        state = dict(vars(self))
        state.pop("_seat", None)
        if state.pop("_generator", None) is state.get("random"):
            state.pop("random", None)
        if not hasattr(self, "__slots__"):
            return state
        slots = inspect.getmembers(type(self), inspect.ismemberdescriptor)
        return state, {name: getattr(self, name) for name, _ in slots if hasattr(self, name)}


class _Kept:
    """The copy of a lot or of its job, with the same attributes."""

    def __init__(self, attributes: dict[str, Any]) -> None:
        vars(self).update(attributes)


def reduced(lot: Lot) -> tuple[type[_Kept], tuple[dict[str, Any]]]:
    """How to copy a lot."""
    names = ("name", "attributes", "demand", "credits", "count", "price", "score")
    attributes = {name: getattr(lot, name) for name in names if hasattr(lot, name)}
    of_job = ("id", "worth", "kind", "hops", "latency", "lifetime")
    job = lot.job and _Kept({name: getattr(lot.job, name) for name in of_job})
    return _Kept, (attributes | {"job": job},)


#: A bidder for all nodes, one for each of some nodes, or what a scenario has under `bidding.bid`.
Bidders: TypeAlias = "Bidder | Mapping[Any, Bidder] | str"


def by_name(bidders: Mapping[Hashable, Any], nodes: list[str], what: str) -> dict[str, Any]:
    """Objects by the names of their nodes. Raises `ValueError` for a node that the container lacks."""
    named = {str(node): one for node, one in bidders.items()}
    if unknown := sorted(named.keys() - set(nodes)):
        raise ValueError(f"`{what}` names {unknown[0]!r}, which is no container node")
    if not named:
        raise ValueError(f"`{what}` names no node")
    return named


def check_bidder(bidder: object) -> Bidder:
    """The object itself. Raises `TypeError` if it is no bidder, or one that would have no effect."""
    if not isinstance(bidder, Bidder):
        raise TypeError(f"a bidder is an object of a class derived from huddle.Bidder, not {bidder!r}")
    if any(_has_own(bidder, name) for name in _METHODS):
        return bidder
    hint = "write `def bid(self, lot)`, or name no bidder for true bids"
    for name in sorted(set(dir(bidder)) - set(dir(Bidder))):
        if meant := difflib.get_close_matches(name.lower(), _METHODS, n=1):
            hint = f"did you mean `{meant[0]}` for `{name}`?"
    raise TypeError(
        f"`{type(bidder).__name__}` has none of the methods `bid`, `outcome` and `score`, so it would have "
        f"no effect; {hint}"
    )


def _has_own(bidder: Bidder, method: str) -> bool:
    return getattr(getattr(bidder, method), "__func__", None) is not getattr(Bidder, method)


def methods_of(prototype: Bidder | dict[str, Bidder]) -> list[bool]:
    """Whether any of them bids, learns outcomes, and scores. One that only scores does not bid."""
    given = prototype.values() if isinstance(prototype, dict) else [prototype]
    bidders = [check_bidder(one) for one in given]
    bids, learns, scores = (any(_has_own(one, name) for one in bidders) for name in _METHODS)
    return [bids or not scores, learns, scores]


def seated(prototype: Bidder | dict[str, Bidder], seat: Seat) -> Bidder | None:
    """The bidder of a node; `None` if it bids its credits."""
    original = prototype.get(seat.name) if isinstance(prototype, dict) else prototype
    if original is None:
        return None
    bidder = copy.deepcopy(original)
    # Its class may be frozen.
    vars(bidder)["_seat"] = seat
    return bidder

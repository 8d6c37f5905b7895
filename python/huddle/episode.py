"""One run as an episode of an environment: it pauses at each bid of a learning node.

The simulator calls bidders, while an environment is called. So each episode runs on a thread of its own,
which waits in `bid` until the action comes. Only one of the two threads runs at a time.
"""

from __future__ import annotations

import math
import threading
from collections import defaultdict
from collections.abc import Callable
from numbers import Real
from queue import SimpleQueue
from typing import Any, NamedTuple, TypedDict

from huddle._huddle import Lot
from huddle.bidder import Bidder
from huddle.command import interrupt_nodes
from huddle.errors import StrategyError
from huddle.run import Run

#: Takes the place of an action when an episode is given up.
_STOP = object()

#: After Ctrl-C, how often the bidders of a run are interrupted, and the seconds in between.
_MAX_INTERRUPTS = 10
_INTERRUPT_INTERVAL = 0.05

#: Credits are whole millionths.
_DECIMALS = 6


class _GivenUpError(Exception):
    """Ends the run of an episode."""


class Turn(NamedTuple):
    """A node is about to bid."""

    node: str
    observation: Any


class Settlement(TypedDict):
    """What has come of the bid of one step."""

    #: Counts the steps of this node in the episode, from 0.
    step: int
    lot: str
    job: int | None
    #: `None` if the action was to make no bid.
    bid: float | None
    won: bool
    utility: float


class Episode:
    """One run, which tells of each turn, and then waits for its action."""

    def __init__(
        self, observe: Callable[[Bidder, Lot], Any], bid: Callable[[Lot, Any], float | None]
    ) -> None:
        self._observe = observe
        self._bid = bid
        self._turns: SimpleQueue[Turn | Run | BaseException] = SimpleQueue()
        self._actions: SimpleQueue[Any] = SimpleQueue()
        self._thread: threading.Thread | None = None
        self._steps: defaultdict[str, int] = defaultdict(int)
        #: The bids that await their outcome.
        self._open: dict[Lot, Settlement] = {}
        #: By node, those that it has not been told of.
        self._news: defaultdict[str, list[Settlement]] = defaultdict(list)
        #: By node and job, all that are settled.
        self._on_jobs: defaultdict[tuple[str, int], list[Settlement]] = defaultdict(list)
        #: What was wrong with an action. The simulator would blame the class of the bidder.
        self._mistake: str | None = None

    def start(self, run: Callable[[Bidder], Run]) -> None:
        """Lets `run` begin, which gets the bidder of the learning nodes."""

        def work() -> None:
            try:
                ended = run(Learner(self))
                self._correct(ended)
                self._turns.put(ended)
            except StrategyError as error:
                if self._mistake is not None:
                    error.args = (self._mistake,)
                self._turns.put(error)
            except BaseException as error:
                self._turns.put(error)

        self._thread = threading.Thread(target=work, name="huddle-episode", daemon=True)
        self._thread.start()

    def next_turn(self) -> Turn | Run | BaseException:
        """Waits for the next turn, or for how the run has ended. Ctrl-C gives the run up."""
        try:
            return self._turns.get()
        except KeyboardInterrupt:
            self._interrupt()
            raise

    def _interrupt(self) -> None:
        """Ends the run wherever it is. If that takes too long, it is left to end at its next turn."""
        thread, self._thread = self._thread, None
        self._actions.put(_STOP)
        for _ in range(_MAX_INTERRUPTS):
            if thread is None or not thread.is_alive():
                return
            interrupt_nodes(thread.ident)
            thread.join(_INTERRUPT_INTERVAL)

    def act(self, action: Any) -> None:
        """Answers the latest turn."""
        self._actions.put(action)

    def take_settled(self, node: str) -> list[Settlement]:
        """The bids of a node that were settled since this was last asked."""
        return self._news.pop(node, [])

    def stop(self) -> None:
        """Gives the run up, and waits for its thread."""
        self._actions.put(_STOP)
        # The collector of garbage may call this on any thread.
        if self._thread is not None and self._thread is not threading.current_thread():
            self._thread.join()

    def ask(self, node: Bidder, lot: Lot) -> float | None:
        """The bid of a learning node."""
        self._turns.put(Turn(node.name, self._observe(node, lot)))
        if (action := self._actions.get()) is _STOP:
            raise _GivenUpError
        bid = self._bid(lot, action)
        if isinstance(bid, Real) and math.isnan(bid):
            self._mistake = f"the action {action} of `{node.name}` gives the bid NaN, expected a number"
        job = None if lot.job is None else lot.job.id
        step = self._steps[node.name]
        self._steps[node.name] += 1
        self._open[lot] = Settlement(step=step, lot=lot.name, job=job, bid=bid, won=False, utility=0.0)
        if bid is None:
            # No outcome will come.
            self.settle(node.name, lot, won=False, payment=0)
        return bid

    def settle(self, node: str, lot: Lot, won: bool, payment: float) -> None:
        """Notes the outcome of a bid."""
        settled = self._open.pop(lot)
        if won:
            settled["won"] = True
            settled["utility"] = round(lot.count * lot.credits - payment, _DECIMALS)
        # The user may change what `info` has.
        self._news[node].append(settled.copy())
        if settled["job"] is not None:
            self._on_jobs[node, settled["job"]].append(settled)

    def _correct(self, run: Run) -> None:
        """Settles bids again whose jobs have not paid what was agreed.

        That is known only now: a job may pay for each second, be interrupted, or run twice.
        """
        if not self._on_jobs or "payments" not in run.metrics:
            return
        earned: defaultdict[tuple[str, int], float] = defaultdict(float)
        for award in run.table("awards").to_pylist():
            earned[award["node"], award["job"]] += _utility(award)
        for (node, job), bids in self._on_jobs.items():
            self._news[node] += _corrections(bids, earned.get((node, job), 0.0))


def _utility(award: dict[str, Any]) -> float:
    """What a row of the table `awards` has brought its node. Work has its cost also if it is not paid."""
    counts = award["cost_counts" if award["value"] < 0 else "worth_counts"]
    return float(award["value"] * counts - award["payment"] * award["counts"])


def _corrections(bids: list[Settlement], earned: float) -> list[Settlement]:
    """What must be added to the bids of one node on one job, so that they sum to what it has earned."""
    agreed = sum(bid["utility"] for bid in bids)
    # The parts of a payment are rounded one by one.
    if abs(earned - agreed) <= len(bids) * 10**-_DECIMALS:
        return []
    if round(agreed, _DECIMALS) == 0:
        # A second copy of a job starts on an earlier bid, which was taken for lost.
        shares = [(max(bids, key=lambda bid: (bid["won"], bid["step"])), 1.0)]
    else:
        shares = [(bid, bid["utility"] / agreed) for bid in bids if bid["utility"]]
    return [
        {**bid, "won": True, "utility": round(share * (earned - agreed), _DECIMALS)} for bid, share in shares
    ]


class Learner(Bidder):
    """The bidder of the learning nodes. Errors name its class."""

    def __init__(self, episode: Episode) -> None:
        self._episode = episode

    def __deepcopy__(self, known: dict[int, Any]) -> Learner:
        return Learner(self._episode)

    def bid(self, lot: Lot) -> float | None:
        """Waits for the next action."""
        return self._episode.ask(self, lot)

    def outcome(self, lot: Lot, won: bool, payment: float) -> None:
        """Passes the outcome on to the episode."""
        self._episode.settle(self.name, lot, won, payment)

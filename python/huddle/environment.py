"""A scenario as an environment of PettingZoo, in which each bid of a learning node is a step."""

from __future__ import annotations

import copy
import operator
import warnings
import weakref
from collections.abc import Callable, Hashable, Iterable, Mapping
from typing import Any

import numpy as np
from gymnasium.utils import EzPickle, seeding
from pettingzoo import AECEnv

from huddle import default_spaces, files
from huddle._huddle import Lot
from huddle.bidder import Bidder, by_name, check_bidder
from huddle.episode import Episode, Turn
from huddle.run import Run
from huddle.scenario import Scenario

#: Seeds and problems are drawn below this number, which JSON and floats still hold exactly.
_SEEDS = 2**53

#: An episode needs a step, so `reset` skips runs in which no learner bids, but at most this many.
_MAX_SKIPPED = 100

_RENDER_MODES = ["ansi", "human"]

METADATA = {"name": "huddle", "render_modes": _RENDER_MODES, "render_fps": 4, "is_parallelizable": False}


class Environment(AECEnv, EzPickle):  # type: ignore[misc]
    """See `huddle.env`. A copy is made from the arguments, so it has no episode and no seed."""

    metadata = METADATA

    def __init__(
        self,
        scenario: Scenario,
        learners: Iterable[Hashable] | None,
        others: Bidder | None,
        observation: tuple[Callable[[Bidder, Lot], Any] | None, Any],
        action: tuple[Callable[[Lot, Any], float | None] | None, Any],
        options: Mapping[str, Any] | None,
        render_mode: str | None,
    ) -> None:
        if render_mode not in (None, *_RENDER_MODES):
            raise ValueError(f'`render_mode` is {render_mode!r}, expected "ansi", "human" or None')
        plan = scenario._read_plan()
        nodes = plan.nodes()
        if isinstance(learners, str):
            learners = [learners]
        chosen: list[Hashable] = [*(nodes if learners is None else learners)]
        self.possible_agents: list[str] = list(by_name(dict.fromkeys(chosen), nodes, "learners"))
        EzPickle.__init__(self, scenario, chosen, others, observation, action, options, render_mode)
        self.render_mode = render_mode
        self.agents: list[str] = []
        #: Draws the seeds and the problems of episodes. Until `reset` seeds it, it differs between copies.
        self.np_random, _ = seeding.np_random()
        #: What `Scenario.run` takes as `seed` and `problem` for the latest episode.
        self.run_seed: int | None = None
        self.problem: int | None = None
        #: The result of the last episode that has ended.
        self.run: Run | None = None
        self._scenario = scenario
        self._has_problems = _has_problems(scenario)
        self._options = _known(options)
        self._rivals = _rivals(scenario, [node for node in nodes if node not in self.possible_agents], others)
        self._stop: Callable[[], object] = lambda: None
        self._observations: dict[str, Any] = {}
        self._earned: dict[str, float] = {}

        observe, seen = observation
        bid, chosen_from = action
        for function, space, names in (
            (observe, seen, "`observe` and `observation_space`"),
            (bid, chosen_from, "`bid` and `action_space`"),
        ):
            if (function is None) != (space is None):
                raise TypeError(f"{names} go together")
        self._unseen: Any
        if observe is None:
            observe = default_spaces.observe
            seen = default_spaces.observation_space(plan, self.possible_agents)
            self._unseen = np.zeros(seen.shape, np.float32)
        else:
            # A node that has not bid yet must have an observation, too.
            sampled = copy.deepcopy(seen)
            sampled.seed(0)
            self._unseen = sampled.sample()
        if bid is None:
            bid, chosen_from = default_spaces.action(plan)
        self._observe, self._bid = observe, bid
        self.observation_spaces = {agent: copy.deepcopy(seen) for agent in self.possible_agents}
        self.action_spaces = {agent: copy.deepcopy(chosen_from) for agent in self.possible_agents}

    def observation_space(self, agent: str) -> Any:
        """The space of what a node observes."""
        return self.observation_spaces[agent]

    def action_space(self, agent: str) -> Any:
        """The space of its actions."""
        return self.action_spaces[agent]

    def observe(self, agent: str) -> Any:
        """What a node has observed at its latest turn. Trainers keep it, so each call gives a new object."""
        return copy.deepcopy(self._observations.get(agent, self._unseen))

    def reset(self, seed: int | None = None, options: dict[str, Any] | None = None) -> None:
        """Begins a run on a new problem, unless the option `problem` fixes that.

        `seed` is that of this run, and seeds the generator that draws all later seeds and all problems.
        """
        if seed is not None:
            seed = operator.index(seed)
            self.np_random, _ = seeding.np_random(seed)
        self.begin_episode(seed, options)

    def begin_episode(self, seed: int | None, options: Mapping[str, Any] | None) -> None:
        """The same as `reset`, for a caller that has seeded `np_random` itself."""
        options = self._options | _known(options)
        for _ in range(_MAX_SKIPPED):
            drawn_seed, drawn_problem = self.np_random.integers(_SEEDS, size=2).tolist()
            problem = options.get("problem", drawn_problem) if self._has_problems else None
            self._start(drawn_seed if seed is None else seed, problem)
            turn = self._next_turn()
            if not isinstance(turn, Run):
                self._take(turn)
                return
            seed = None
        self.close()
        raise ValueError(
            f"none of the learners ({', '.join(self.possible_agents)}) has been asked for a bid in "
            f"{_MAX_SKIPPED} runs; a node bids only on work for which it has the type and the resources"
        )

    def _start(self, seed: int, problem: int | None) -> None:
        self.close()
        self.run_seed, self.problem = seed, problem
        self.agents = list(self.possible_agents)
        self._cumulative_rewards = dict.fromkeys(self.agents, 0.0)
        self.terminations = dict.fromkeys(self.agents, False)
        self.truncations = dict.fromkeys(self.agents, False)
        self._observations = {}
        self._earned = dict.fromkeys(self.agents, 0.0)
        self._skip_agent_selection = None

        # The thread must not refer to the environment, or that would never be collected.
        scenario, rivals, learners = self._scenario, self._rivals, self.possible_agents

        def run(learner: Bidder) -> Run:
            bidders = rivals | dict.fromkeys(learners, learner)
            return scenario.run(seed, bidder=bidders, problem=problem, record="metrics", progress=False)

        self._episode = Episode(self._observe, self._bid)
        self._stop = weakref.finalize(self, self._episode.stop)
        self._episode.start(run)

    def step(self, action: Any) -> None:
        """Lets the selected node bid, and the run go on until the next bid."""
        if not self.agents:
            raise RuntimeError("no episode is running; call `reset`")
        agent = self.agent_selection
        if self.terminations[agent] or self.truncations[agent]:
            self._was_dead_step(action)
            return
        self._cumulative_rewards[agent] = 0.0
        self._episode.act(action)
        self._take(self._next_turn())

    def _next_turn(self) -> Turn | Run | BaseException:
        try:
            return self._episode.next_turn()
        except KeyboardInterrupt:
            # Another step would answer a turn that nobody has seen.
            self.agents = []
            raise

    def _take(self, turn: Turn | Run | BaseException) -> None:
        """Selects the node whose turn it is, or ends the episode."""
        if isinstance(turn, Turn):
            self.agent_selection = turn.node
            self._observations[turn.node] = turn.observation
            self._reward([turn.node])
        else:
            self._stop()
            self.agent_selection = self.agents[0]
            self._reward(self.agents)
            is_cut = isinstance(turn, BaseException) or self._is_cut_short(turn)
            (self.truncations if is_cut else self.terminations).update(dict.fromkeys(self.agents, True))
            if isinstance(turn, BaseException):
                raise turn
            self.run = turn
        if self.render_mode == "human":
            self.render()

    def _reward(self, agents: list[str]) -> None:
        """Tells these nodes of their settled bids.

        A node is told only at its turn, so `last()` and parallel wrappers both show each bid exactly once.
        An `info` without news is empty: SuperSuit lets that of a reset overwrite the last one of an episode,
        and TorchRL makes tensors of all keys that a reset gives.
        """
        self.rewards = dict.fromkeys(self.agents, 0.0)
        self.infos: dict[str, dict[str, Any]] = {agent: {} for agent in self.agents}
        for agent in agents:
            if settled := self._episode.take_settled(agent):
                self.infos[agent]["settled"] = settled
                self.rewards[agent] = sum(bid["utility"] for bid in settled)
                self._earned[agent] += self.rewards[agent]
        self._accumulate_rewards()

    def _is_cut_short(self, run: Run) -> bool:
        """Whether a limit on time or messages has ended the run, and not the end of its work."""
        plan = self._scenario._read_plan()
        return run.verdict == "exhausted" or plan.has_jobs_after_time_limit(run.metrics["seed"])

    def render(self) -> str | None:
        """Whose turn it is, and what each node has earned. The `run` of an episode has charts and a page."""
        if self.render_mode is None:
            warnings.warn("`render` shows nothing without a `render_mode`", stacklevel=2)
            return None
        agent = self.agent_selection if self.agents else None
        if agent is None or self.terminations[agent] or self.truncations[agent]:
            text = "no node bids"
        else:
            text = f"{agent} observes {self._observations[agent]}"
        text += "".join(f"; {node} has earned {amount:g}" for node, amount in self._earned.items())
        if self.render_mode == "ansi":
            return text
        print(text)
        return None

    def close(self) -> None:
        """Gives up the episode, and waits for its thread to end."""
        self._stop()
        self.agents = []


def _has_problems(scenario: Scenario) -> bool:
    """Whether `Scenario.run` takes a `problem`."""
    try:
        scenario._require_problems()
    except ValueError:
        return False
    return True


def _known(options: Mapping[str, Any] | None) -> dict[str, Any]:
    """Warns of unknown options. PettingZoo's tests require that they are accepted."""
    for name in set(options or ()) - {"problem"}:
        warnings.warn(f"the option {name!r} has no effect; the only one is 'problem'", stacklevel=4)
    return dict(options or {})


def _rivals(scenario: Scenario, nodes: list[str], others: Bidder | None) -> dict[str, Bidder]:
    """The bidders of the nodes that do not learn: `others`, or else what the scenario says."""
    plan = scenario._read_plan()
    if others is not None and not nodes:
        raise ValueError("`others` has no effect, since all nodes learn; say which ones do, in `learners`")
    if others is None and nodes:
        if plan.bid_formula not in (None, "credits"):
            raise ValueError(
                "the other nodes of an environment cannot bid by the formula of `bidding.bid`; write it as a "
                '`Bidder` and pass that as `others`, or use `scenario.replace({"bidding.bid": "credits"})`'
            )
        if named := plan.classes[1:]:
            others = check_bidder(files.load(named[0])[0]())
    return {} if others is None else dict.fromkeys(nodes, check_bidder(others))

"""The environment of one learning node, as one of Gymnasium."""

from __future__ import annotations

import copy
import operator
from typing import Any

import gymnasium

from huddle.environment import METADATA, Environment
from huddle.run import Run


class GymEnvironment(gymnasium.Env[Any, Any]):
    """See `huddle.gym_env`. A copy is made from the arguments, so it has no episode and no seed."""

    def __init__(self, turns: Environment) -> None:
        """`turns` has one learner."""
        self._turns = turns
        [node] = turns.possible_agents
        # Vector environments write to it.
        self.metadata = copy.deepcopy(METADATA)
        self.render_mode = turns.render_mode
        self.observation_space = turns.observation_space(node)
        self.action_space = turns.action_space(node)

    def __reduce__(self) -> tuple[Any, ...]:
        return type(self), (copy.copy(self._turns),)

    @property
    def run(self) -> Run | None:
        """The result of the last episode that has ended."""
        return self._turns.run

    @property
    def run_seed(self) -> int | None:
        """What `Scenario.run` takes as `seed` for the latest episode."""
        return self._turns.run_seed

    @property
    def problem(self) -> int | None:
        """What it takes as `problem`."""
        return self._turns.problem

    def reset(
        self, *, seed: int | None = None, options: dict[str, Any] | None = None
    ) -> tuple[Any, dict[str, Any]]:
        """Begins a run, as `reset` of `huddle.env` does, and returns the first observation."""
        seed = None if seed is None else operator.index(seed)
        super().reset(seed=seed)
        self._turns.np_random = self.np_random
        self._turns.begin_episode(seed, options)
        observation, *_, info = self._turns.last()
        return observation, info

    def step(self, action: Any) -> tuple[Any, float, bool, bool, dict[str, Any]]:
        """Bids, and lets the run go on until the next bid of the node."""
        turns = self._turns
        if not turns.agents or any(turns.terminations.values()) or any(turns.truncations.values()):
            raise gymnasium.error.ResetNeeded("no episode is running; call `reset`")
        turns.step(action)
        observation, reward, terminated, truncated, info = turns.last()
        return observation, reward, terminated, truncated, info

    def render(self) -> Any:
        """What the node observes, and what it has earned."""
        return self._turns.render()

    def close(self) -> None:
        """Gives up the episode, and waits for its thread to end."""
        self._turns.close()

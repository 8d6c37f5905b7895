"""The ways into the environments, which need PettingZoo and Gymnasium."""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterable, Mapping
from typing import TYPE_CHECKING, Any

from huddle._huddle import Lot
from huddle.bidder import Bidder
from huddle.scenario import Scenario

if TYPE_CHECKING:
    from huddle.environment import Environment
    from huddle.gym_environment import GymEnvironment


def env(
    scenario: Scenario,
    learners: Iterable[Hashable] | None = None,
    *,
    others: Bidder | None = None,
    observe: Callable[[Bidder, Lot], Any] | None = None,
    observation_space: Any = None,
    bid: Callable[[Lot, Any], float | None] | None = None,
    action_space: Any = None,
    options: Mapping[str, Any] | None = None,
    render_mode: str | None = None,
) -> Environment:
    """A scenario as an AEC environment of PettingZoo. An episode is a run, and a step is one bid.

    `learners` are the nodes that are agents, by default all. The rest bid as `others`, or else as the class
    that the scenario names, or else their credits.
    `observe(node, lot)` gives what a node sees, in `observation_space`. By default, that is an array of the
    true credits, the worth of the job or 0, and then the demand and what is free of each resource, which is
    -1 if it is unlimited.
    `bid(lot, action)` gives the bid for an action of `action_space`. By default, in a market whose jobs have
    a worth, 0 asks the cost and 1 the worth. Elsewhere, the action is a factor from 0 to 2 on the credits.
    `options` are the defaults for those of `reset`. Each episode has a new random problem, unless
    `{"problem": 3}` fixes it, or `{"problem": None}` keeps that of the scenario.
    `render_mode` is `"ansi"`, `"human"` or `None`.

    The reward of a node is its utility: the true credits of what it wins, less its payments. It can come
    steps after the bid. `info["settled"]` then lists the bids that it is for, each as a dict with `step`,
    `lot`, `job`, `bid`, `won` and `utility`.

    Raises `ImportError` without the extra `pettingzoo`.
    """
    try:
        from huddle.environment import Environment
    except ModuleNotFoundError as error:
        raise ImportError("environments need PettingZoo: pip install 'huddle-sim[pettingzoo]'") from error
    observation, action = (observe, observation_space), (bid, action_space)
    return Environment(scenario, learners, others, observation, action, options, render_mode)


def gym_env(
    scenario: Scenario,
    node: Hashable,
    *,
    others: Bidder | None = None,
    observe: Callable[[Bidder, Lot], Any] | None = None,
    observation_space: Any = None,
    bid: Callable[[Lot, Any], float | None] | None = None,
    action_space: Any = None,
    options: Mapping[str, Any] | None = None,
    render_mode: str | None = None,
) -> GymEnvironment:
    """A scenario as an environment of Gymnasium, in which one node learns. All else is as for `env`."""
    if isinstance(node, (list, set)):
        raise TypeError(f"`node` is {node!r}, expected one node; `huddle.env` takes several")
    turns = env(
        scenario,
        [node],
        others=others,
        observe=observe,
        observation_space=observation_space,
        bid=bid,
        action_space=action_space,
        options=options,
        render_mode=render_mode,
    )
    from huddle.gym_environment import GymEnvironment

    return GymEnvironment(turns)

"""What a learning node observes and how it acts, unless the user says otherwise."""

from __future__ import annotations

import math
import warnings
from collections.abc import Callable
from typing import Any

import numpy as np
from gymnasium.spaces import Box

from huddle._huddle import Lot, Plan
from huddle.bidder import Bidder

#: What is observed of a resource without a limit. One infinite input makes all weights of a network NaN.
_UNLIMITED = -1.0


def observe(node: Bidder, lot: Lot) -> Any:
    """The true credits, the worth of the job or 0, and then the demand and what is free of each resource."""
    job = lot.job
    free = (_UNLIMITED if math.isinf(amount) else amount for amount in node.free.values())
    return np.array([lot.credits, (job and job.worth) or 0, *lot.demand.values(), *free], dtype=np.float32)


def observation_space(plan: Plan, learners: list[str]) -> Box:
    """The space of `observe`. All learners have the same one, as vector environments need."""
    low, high = np.array(plan.bounds(learners), dtype=np.float32).T
    # A node that has not bid yet observes zeros.
    low, high = np.minimum(low, 0), np.maximum(high, 0)
    resources = (len(low) - 2) // 2
    low[2 + resources :] = _UNLIMITED
    # Wrappers that normalise divide by the width.
    high[low == high] = 1
    return Box(low, high, dtype=np.float32)


def action(plan: Plan) -> tuple[Callable[[Lot, Any], float], Box]:
    """What makes a bid of an action, and the space of actions."""
    if plan.is_market_with_worth:
        return _between_cost_and_worth, Box(0, 1, (1,), np.float32)
    return _factor_on_credits, Box(0, 2, (1,), np.float32)


def _factor_on_credits(lot: Lot, action: Any) -> float:
    return lot.credits * _clipped(action, 2)


def _between_cost_and_worth(lot: Lot, action: Any) -> float:
    cost = -lot.credits
    worth = None if lot.job is None else lot.job.worth
    # A job without a worth accepts any ask. One that is worth less than the cost is not served at a loss.
    highest = cost + abs(cost) if worth is None else max(worth, cost)
    return -(cost + _clipped(action, 1) * (highest - cost))


def _clipped(action: Any, high: float) -> float:
    """The number in an action, within its space, as under PettingZoo's `ClipOutOfBoundsWrapper`."""
    number = float(np.asarray(action, dtype=float).item())
    if number < 0 or number > high:
        warnings.warn(f"an action is outside of its space, from 0 to {high}, and is clipped", stacklevel=1)
        return min(max(number, 0), high)
    return number

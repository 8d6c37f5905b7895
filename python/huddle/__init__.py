"""Huddle: nodes that bid on work and agree by gossip alone.

- `Scenario`: a problem, from a networkx graph or a file; `Scenario.run` runs it.
- `Node`: the base class of your own strategies; `JobNode`: that of your own protocols for jobs.
- `Bidder`: bids of your own under the built-in strategies; `env`, `gym_env`: environments to learn them.
- `compare`, `sweep`, `check`: many runs, and every order of messages.

docs/reference/python.md lists them, and docs/tutorials/python-strategy.md has examples.
"""

import os

from huddle._huddle import Job, JobNode, Lot, Node
from huddle.bidder import Bidder
from huddle.charts import Chart
from huddle.checking import Check, check
from huddle.errors import Diagnostic, ScenarioError, ScenarioWarning, StrategyError
from huddle.learning import env, gym_env
from huddle.run import Run
from huddle.scenario import Scenario, diff, nshare, same, share, where
from huddle.study import Study, compare, sweep

# Python limits recursion as if each thread had a large stack. Strategies run on threads that Rust starts.
os.environ.setdefault("RUST_MIN_STACK", str(16 << 20))

__all__ = [
    "Bidder",
    "Chart",
    "Check",
    "Diagnostic",
    "Job",
    "JobNode",
    "Lot",
    "Node",
    "Run",
    "Scenario",
    "ScenarioError",
    "ScenarioWarning",
    "StrategyError",
    "Study",
    "check",
    "compare",
    "diff",
    "env",
    "gym_env",
    "nshare",
    "same",
    "share",
    "sweep",
    "where",
]

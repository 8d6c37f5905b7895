"""Calls the commands of the program within this process."""

from __future__ import annotations

import json
import re
import sys
import time
from collections.abc import Mapping, Sequence
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, TypeAlias

from huddle import _huddle
from huddle._huddle import Node

#: A strategy: an object of your own class, or the name of one that `huddle compare --help` lists. `compare`
#: also takes settings with it: `classic:bid_boost=2`.
Strategy: TypeAlias = "Node | str"

#: Shorter work shows no progress, in seconds.
_PATIENCE = 1.0


class Folder:
    """A folder for results. Without a path, it lasts as long as this object."""

    def __init__(self, path: str | Path | None = None):
        if path is None:
            self._temporary = TemporaryDirectory(prefix="huddle-")
            path = self._temporary.name
        self.path = Path(path)


class Strategies:
    """The strategies of one command: names for objects, and texts as they are."""

    def __init__(self) -> None:
        self.own: dict[str, Node] = {}

    def add(self, strategy: Strategy, name: str | None = None) -> str:
        """Returns the name by which the command knows a strategy."""
        if isinstance(strategy, str):
            return strategy
        if not isinstance(strategy, Node) or type(strategy) is Node:
            raise TypeError(
                f"a strategy is a name, or an object of a class derived from huddle.Node, not {strategy!r}"
            )
        name = name or type(strategy).__name__
        if not re.fullmatch(r"\w[\w. -]*", name):
            raise ValueError(
                f"{name!r} cannot name a strategy: use letters, digits, `_`, `.`, `-` and blanks"
            )
        if self.own.setdefault(name, strategy) is not strategy:
            raise ValueError(f"two strategies are called {name}")
        return name


def call(
    *arguments: object, strategies: Strategies | None = None, progress: bool | None = None
) -> tuple[int, dict[str, Any]]:
    """Runs a command, and returns its exit code and the object that it prints as JSON, if any.

    `progress` says whether long work shows its progress; by default, it does on a terminal and in a notebook.
    """
    own = list((strategies or Strategies()).own.items())
    show = _Progress() if (_is_watched() if progress is None else progress) else None
    try:
        code, text = _huddle.call(["huddle", *map(str, arguments)], own, show)
    finally:
        if show is not None:
            show.close()
    # A scenario that repeats its run prints a line for each.
    return code, json.loads(text.splitlines()[0]) if text.startswith("{") else {}


def options(**values: object) -> list[str]:
    """An option for each value that is neither `None` nor false: `false_alarms=1` is `--false-alarms=1`."""
    named = {name.replace("_", "-"): value for name, value in values.items()}
    given = {name: value for name, value in named.items() if value is not None and value is not False}
    return [f"--{name}" if value is True else f"--{name}={value}" for name, value in given.items()]


def yaml(value: object) -> str:
    """A value as the option `--set` takes it. A text is taken as it is, such as `3ms`."""
    return value if isinstance(value, str) else json.dumps(value, default=scalar, ensure_ascii=False)


def scalar(value: Any) -> Any:
    """The number in a scalar of numpy."""
    if hasattr(value, "item"):
        return value.item()
    raise TypeError(f"a scenario cannot contain {value!r}")


def settings(values: Mapping[str, object]) -> list[str]:
    """Options that set fields of a scenario."""
    return [f"--set={field}={yaml(value)}" for field, value in values.items()]


def seed_options(seeds: int | range | Sequence[int]) -> list[str]:
    """The options for a number of seeds, or for a range of them."""
    if isinstance(seeds, int):
        return [f"--seeds={seeds}"]
    if not seeds or list(seeds) != list(range(seeds[0], seeds[0] + len(seeds))):
        raise ValueError(
            f"seeds must be a number of runs, or follow each other as in range(30), not {seeds!r}"
        )
    return [f"--seeds={len(seeds)}", f"--seed={seeds[0]}"]


def _is_watched() -> bool:
    return "ipykernel" in sys.modules or sys.stderr.isatty()


class _Progress:
    """A bar of tqdm, which also suits notebooks."""

    def __init__(self) -> None:
        self._begun = time.monotonic()
        self._bar: Any = None

    def __call__(self, runs: tuple[int, int] | None, text: str) -> None:
        if time.monotonic() < self._begun + _PATIENCE:
            return
        done, total = runs or (0, 1)
        if self._bar is None:
            from tqdm.auto import tqdm

            self._bar = tqdm(initial=done, total=total, leave=False, unit="run")
        self._bar.update(done - self._bar.n)
        if total == 1:
            self._bar.set_description_str(text)

    def close(self) -> None:
        if self._bar is not None:
            self._bar.close()

"""What can go wrong, besides `ValueError` for other input and `OSError` for what the system refuses."""

from __future__ import annotations

from typing import NamedTuple


class Diagnostic(NamedTuple):
    """One mistake in a scenario."""

    file: str
    #: Counts from 1; `None` if it concerns the whole file.
    line: int | None
    #: Counts from 1, in characters.
    column: int | None
    #: The path of the field, such as `conditions[2].gt.node`.
    field: str
    message: str
    #: What would fit.
    hint: str | None


class ScenarioWarning(UserWarning):
    """Something that may be a mistake in a scenario, such as that jobs of a table were left out."""


class ScenarioError(ValueError):
    """A scenario has mistakes: all of them at once."""

    def __init__(
        self, text: str, diagnostics: list[tuple[str, int | None, int | None, str, str, str | None]]
    ):
        super().__init__(text)
        self.diagnostics = [Diagnostic(*diagnostic) for diagnostic in diagnostics]

    def __reduce__(self) -> tuple[type, tuple[object, ...]]:
        """Lets it come back from another process."""
        return type(self), (str(self), self.diagnostics)


class StrategyError(RuntimeError):
    """A strategy of your own raised an exception, which is the cause of this one."""

    def __init__(self, text: str, node: str, time: float, schedule: str | None):
        super().__init__(text)
        #: The name of the container node at which it happened.
        self.node = node
        #: The simulated time in seconds.
        self.time = time
        #: A schedule that leads to it, for `Scenario.run`; `None` for runs with faults and for very long
        #: ones. It keeps the order of events, but not their times.
        self.schedule = schedule

    def __reduce__(self) -> tuple[type, tuple[object, ...]]:
        """Lets it come back from another process."""
        return type(self), (str(self), self.node, self.time, self.schedule)

"""Many runs, and what they show."""

from __future__ import annotations

import re
import shutil
from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path
from typing import TYPE_CHECKING, Any

from huddle.command import (
    File,
    Folder,
    Strategies,
    Strategy,
    call,
    line,
    options,
    seed_options,
    settings,
    yaml,
)
from huddle.run import read_table
from huddle.scenario import Scenario

if TYPE_CHECKING:
    import pandas as pd
    import pyarrow as pa

#: Values of a field: a list, or a text such as `1..2/0.05`.
Values = Iterable[Any] | str


class Study:
    """The runs of a comparison or a sweep. In a notebook, it shows itself as a chart."""

    def __init__(self, printed: Mapping[str, Any], folder: Folder, labels: Mapping[str, str]):
        self._study = File(folder, Path(printed["output"]) / "study.json", printed["study"])
        self._labels = labels
        #: Everything in `study.json`: the variants with means and 95% intervals, and the contrasts between
        #: them.
        self.summary: dict[str, Any] = printed["study"]

    @property
    def folder(self) -> Path:
        """The folder with the files that `huddle compare` writes: see docs/guide/output.md.

        Raises `ValueError` if a later study has replaced them.
        """
        return self._study.path.parent

    @property
    def runs(self) -> pa.Table:
        """A row for each run, as Arrow: the seed, what varies, the verdict, and every metric."""
        import pyarrow as pa

        with self._study.beside() as folder:
            table = read_table(folder, "runs")
        for column in {"contender", "bidding.strategy"}.intersection(table.column_names):
            names = [self._labels.get(name, name) for name in table.column(column).to_pylist()]
            table = table.set_column(table.column_names.index(column), column, pa.array(names, pa.string()))
        return table

    def to_pandas(self) -> pd.DataFrame:
        """`runs` as a data frame of pandas."""
        return self.runs.to_pandas()

    def figure(
        self,
        file: str | Path,
        metric: str,
        *,
        width: float = 88,
        letters: float = 8,
        names: Mapping[str, str] | None = None,
    ) -> Path:
        """Writes the panel of one metric for a paper: a PDF or SVG file.

        `width` is in millimetres, `letters` is their size in points.
        `names` gives fields, metrics and values other names: `{"network.loss": "lost messages"}`.

        Raises `ValueError` if the study has no such metric.
        """
        file = Path(file)
        kind = file.suffix.removeprefix(".") or "pdf"
        # The command knows a strategy by its own name, and the user by its label.
        own = {label: name for name, label in self._labels.items()}
        renamed = {**self._labels, **{own.get(old, old): new for old, new in (names or {}).items()}}
        scratch = Folder()
        copy = shutil.copytree(self.folder, scratch.path / "study")
        arguments = options(metric=metric, width=f"{width}mm", letters=letters, format=kind)
        arguments += [f"--name={old}={new}" for old, new in renamed.items() if old != new]
        before = set(copy.iterdir())
        call("figure", *arguments, copy / "study.json", progress=False)
        [written] = set(copy.iterdir()) - before
        file.parent.mkdir(parents=True, exist_ok=True)
        return Path(shutil.move(written, file))

    def _repr_html_(self) -> str:
        chart = self.folder / "study.svg"
        return chart.read_text(encoding="utf-8") if chart.exists() else f"<pre>{self!r}</pre>"

    def __repr__(self) -> str:
        """How many runs it has."""
        return f"<Study {self.summary['name']}: {self.summary['runs']:,} runs>"


def compare(
    strategies: Mapping[str, Strategy] | Sequence[Strategy],
    scenario: Scenario,
    *,
    seeds: int | range | None = None,
    problems: int | None = None,
    output: str | Path | None = None,
    progress: bool | None = None,
) -> Study:
    """Runs several strategies or solvers on the same problems with the same seeds, as `huddle compare` does.

    `strategies` gives each a name: `{"mine": Loudest(), "cbba": "cbba"}`; a list names them after their
    classes.
    With `problems`, so many containers are drawn from the scenario.
    `seeds` is a number of runs, or a range. The default is 20, or 1 on each of several problems.

    Raises `StrategyError` if a strategy of your own raises an exception.
    """
    known, folder = Strategies(), Folder(output)
    labels = _labels(strategies, known)
    arguments = options(format="json", output=folder.path, problems=problems) + scenario._arguments()
    # A comma in the settings of a contender stands in brackets, so this list can be split again.
    arguments += [f"--with={','.join(labels)}", *([] if seeds is None else seed_options(seeds))]
    return Study(call("compare", *arguments, strategies=known, progress=progress)[1], folder, labels)


def sweep(
    scenario: Scenario,
    vary: Mapping[str, Values],
    *,
    strategy: Strategy | None = None,
    seeds: int | range = 1,
    problems: int | None = None,
    output: str | Path | None = None,
    resume: bool | None = None,
    progress: bool | None = None,
) -> Study:
    """Runs a scenario with many values of its fields: `{"network.loss": [0, 0.1, 0.2]}`.

    It does what `huddle sweep` does.
    Every combination runs with so many `seeds`, on so many `problems`. Under the field `bidding.strategy`,
    the values are strategies, or a dict that gives each a name.
    `resume` keeps the runs that an earlier sweep has left in `output`. It is the default unless there are
    strategies of your own, since nobody can tell whether these have changed.

    Raises `StrategyError` if a strategy of your own raises an exception.
    """
    known, labels, folder = Strategies(), {}, Folder(output)
    arguments = options(format="json", output=folder.path, problems=problems)
    levels = {}
    for field, values in vary.items():
        if isinstance(values, str):
            levels[field] = values
        elif field == "bidding.strategy":
            labels = _labels(values, known)
            levels[field] = ",".join(labels)
        elif isinstance(values, Mapping):
            raise TypeError(f'the values of `{field}` must be a list, or a range such as "0..5/1"')
        else:
            levels[field] = ",".join(_level(scenario._named(value, field)) for value in values)
    # A value such as `+5` depends on what `replace` has set, so that must not be dropped.
    replaced = [field for field, text in levels.items() if not re.search(r"(^|,)\s*\+", text)]
    arguments += scenario._arguments(without=replaced) + seed_options(seeds)
    name = "-".join([scenario.name, "by", *(field.rpartition(".")[2] for field in vary)])
    if strategy is not None:
        if "bidding.strategy" in vary:
            raise ValueError("`bidding.strategy` varies, so `strategy` would not run; list it there")
        chosen = known.add(strategy)
        name += f"-with-{chosen}"
        # As in `run`, the scenario's own strategy keeps its parameters.
        if chosen != scenario._strategy or "bidding" in vary:
            arguments += settings([("bidding.strategy", chosen)])
    # Sweeps of other fields or strategies have other folders, so that none replaces this one.
    arguments += options(name=re.sub(r"[^\w.-]+", "_", name))
    arguments += [f"--vary={field}={text}" for field, text in levels.items()]
    # A class that is named by its file may import others, which can change too.
    has_own = bool(known.own) or any(".py:" in text for text in [*arguments, scenario._strategy])
    arguments += options(fresh=has_own if resume is None else not resume)
    _, printed = call("sweep", *arguments, strategies=known, progress=progress)
    return Study(printed, folder, labels)


def _level(value: object) -> str:
    """A value in a list with commas. A name that has a comma gets quotes."""
    is_name = isinstance(value, str) and "," in value and not value.lstrip().startswith(tuple("{[\"'"))
    return line(value) if is_name else yaml(value)


def _labels(strategies: Iterable[Any], known: Strategies) -> dict[str, str]:
    """Adds strategies to those that are known. Returns what the user calls each, by its name in commands."""
    if isinstance(strategies, str):
        raise TypeError(f"expected a list of strategies, such as [{strategies!r}]")
    labels = {}
    named = strategies.items() if isinstance(strategies, Mapping) else [(None, one) for one in strategies]
    for label, strategy in named:
        label = None if label is None else str(label)
        name = known.add(strategy, label)
        if name in labels:
            raise ValueError(f"the strategy {name} is listed twice")
        labels[name] = label or name
    return labels

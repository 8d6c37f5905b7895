"""Many runs, and what they show."""

from __future__ import annotations

import html
import json
import os
import re
import shutil
from collections.abc import Iterable, Mapping, Sequence
from datetime import timedelta
from pathlib import Path
from typing import TYPE_CHECKING, Any

from huddle import _huddle
from huddle.bidder import Bidders
from huddle.charts import Chart, read_charts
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
from huddle.experiment import Executor, Experiment
from huddle.run import read_table
from huddle.scenario import Scenario

if TYPE_CHECKING:
    import pandas as pd
    import pyarrow as pa

#: Values of a field: a list, or a text such as `1..2/0.05`.
Values = Iterable[Any] | str


class Study:
    """The runs of a comparison or a sweep. It prints as its table; a notebook also shows its chart."""

    def __init__(
        self,
        printed: Mapping[str, Any],
        folder: Folder,
        labels: Mapping[str, str],
        scenarios: Sequence[Scenario],
    ):
        self._study = File(folder, Path(printed["output"]) / "study.json", printed["study"])
        # The results name a strategy in a file without the folders of an absolute path.
        shown = [str(value) for values in printed["study"]["fields"].values() for value in values]
        self._labels = {
            max((one for one in shown if name.endswith(os.sep + one)), key=len, default=name)
            if os.path.isabs(name)
            else name: label
            for name, label in labels.items()
        }
        self._scenarios = [scenario.name for scenario in scenarios]
        #: Everything in `study.json`: the variants with means and 95% intervals, and the contrasts between
        #: them.
        self.summary: dict[str, Any] = printed["study"]

    @property
    def folder(self) -> Path:
        """The folder with the files that `huddle compare` writes: see docs/reference/output.md.

        Raises `ValueError` if a later study has replaced them.
        """
        return self._study.path.parent

    @property
    def runs(self) -> pa.Table:
        """A row for each run, as Arrow: the seed, what varies, the verdict, and every metric.

        `optimality` needs a valid run and a proven optimum; a run that never settles has no cost.
        """
        import pyarrow as pa

        with self._study.beside() as folder:
            table = read_table(folder, "runs")
        for column in {"contender", "bidding.strategy"}.intersection(table.column_names):
            names = [self._labels.get(name, name) for name in table.column(column).to_pylist()]
            table = table.set_column(table.column_names.index(column), column, pa.array(names, pa.string()))
        if "scenario" in table.column_names:
            # The files of scenarios that were made in Python are temporary.
            problems_each = self.summary["problems"] // len(self._scenarios)
            names = [self._scenarios[problem // problems_each] for problem in table["problem"].to_pylist()]
            table = table.set_column(table.column_names.index("scenario"), "scenario", pa.array(names))
        return table

    @property
    def charts(self) -> dict[str, Chart]:
        """Its charts by name: `study`, and `ecdf` if one field varies."""
        with self._study.beside() as folder:
            return read_charts(folder)

    def to_pandas(self) -> pd.DataFrame:
        """`runs` as a data frame of pandas."""
        return self.runs.to_pandas()

    def figure(
        self,
        file: str | Path,
        metric: str,
        *,
        width: float = 88,
        font_size: float = 8,
        names: Mapping[str, str] | None = None,
    ) -> Path:
        """Writes the panel of one metric for a paper: a PDF, PNG or SVG file.

        `width` is in millimetres, `font_size` in points.
        `names` gives fields, metrics and values other names: `{"network.loss": "lost messages"}`.

        Raises `ValueError` if the study has no such metric.
        """
        file = Path(file)
        kind = file.suffix.removeprefix(".") or "pdf"
        # The command knows a strategy by its own name, and the user by its label.
        own = {label: name for name, label in self._labels.items()}
        renamed = {**self._labels, **{own.get(old, old): new for old, new in (names or {}).items()}}
        scratch = Folder()
        copy = scratch.path
        shutil.copy(self.folder / "study.json", copy)
        arguments = options(metric=metric, width=f"{width}mm", font_size=font_size, format=kind)
        arguments += [f"--rename={old}={new}" for old, new in renamed.items() if old != new]
        before = set(copy.iterdir())
        call("figure", *arguments, copy / "study.json", progress=False)
        [written] = set(copy.iterdir()) - before
        file.parent.mkdir(parents=True, exist_ok=True)
        return Path(shutil.move(written, file))

    def _repr_html_(self) -> str:
        chart = self.charts.get("study")
        return f"<pre>{html.escape(repr(self))}</pre>{chart.svg if chart else ''}"

    def __repr__(self) -> str:
        """What the command prints: the conclusions, the table of means, and notes."""
        variants = [{**one, "name": self._labelled(one["name"])} for one in self.summary["variants"]]
        conclusions = [self._labelled(sentence) for sentence in self.summary["conclusions"]]
        return _huddle.screen(json.dumps({**self.summary, "variants": variants, "conclusions": conclusions}))

    def _labelled(self, text: str) -> str:
        """A text with the labels of strategies in place of their names."""
        short_names: dict[str, str] = self.summary.get("short_names", {})
        labels = {short_names.get(name, name): label for name, label in self._labels.items() if label != name}
        if not labels:
            return text
        names = "|".join(map(re.escape, labels))
        # `classic` is not the beginning of `classic_sync` or `classic:bid_boost=2`.
        return re.sub(rf"(?<!\S)({names})(?=[:,;]?(\s|$))", lambda found: labels[found[1]], text)


def compare(
    strategies: Mapping[str, Strategy] | Sequence[Strategy],
    scenario: Scenario | Sequence[Scenario],
    *,
    bidder: Bidders | None = None,
    seeds: int | range | None = None,
    problems: int | None = None,
    exact_limit: float | timedelta = 60,
    executor: Executor | None = None,
    tasks: int = 32,
    output: str | Path | None = None,
    progress: bool | None = None,
) -> Study:
    """Runs several strategies or solvers on the same problems with the same seeds, as `huddle compare` does.

    `strategies` gives each a name: `{"mine": Loudest(), "cbba": "cbba"}`; a list names them after their
    classes.
    `scenario` can be a list. With `problems`, so many containers are generated from each scenario.
    `bidder` is as for `Scenario.run`. Each run begins with new copies of it.
    `seeds` is a number of runs, or a range. The default is 20, or 1 on each of several problems.
    `exact_limit` is the most seconds that the search for the optimum of a problem takes.
    With an `executor`, its workers do the runs, split into so many `tasks`. It can be any
    `concurrent.futures.Executor`, or one of submitit. The results are those of a single process.

    Raises `StrategyError` if a strategy of your own raises an exception.
    """
    scenarios = _scenarios(scenario)
    known = Strategies()
    labels = _labels(strategies, known)
    # A comma in the settings of a contender stands in brackets, so this list can be split again.
    arguments = [f"--with={','.join(labels)}", *_exact_limit(exact_limit, scenarios)]
    # Without `--problems`, the command would make a study of each scenario.
    arguments += options(problems=1 if problems is None and len(scenarios) > 1 else problems)
    if seeds is not None:
        arguments += seed_options(seeds)
    arguments += scenarios[0]._bidding(bidder, known)
    experiment = Experiment("compare", scenarios, known, arguments)

    scratch = Folder()
    journals = []
    if executor is not None:
        journals = experiment.distribute(executor, tasks, scratch.path, resume=False, progress=progress)
    folder = Folder(output)
    printed = experiment.run(folder, [f"--journal={journal}" for journal in journals], progress)
    return Study(printed, folder, labels, scenarios)


def sweep(
    scenario: Scenario | Sequence[Scenario],
    vary: Mapping[str, Values],
    *,
    strategy: Strategy | None = None,
    bidder: Bidders | None = None,
    seeds: int | range = 1,
    problems: int | None = None,
    exact_limit: float | timedelta | None = 60,
    executor: Executor | None = None,
    tasks: int = 32,
    output: str | Path | None = None,
    resume: bool | None = None,
    progress: bool | None = None,
) -> Study:
    """Runs a scenario, or a list of them, with many values of its fields: `{"network.loss": [0, 0.1, 0.2]}`.

    It does what `huddle sweep` does.
    Every combination runs with so many `seeds`, on so many `problems`. Under the field `bidding.strategy`,
    the values are strategies, or a dict that gives each a name.
    Under `bidding.bid`, such a dict can have bidders.
    `bidder`, `exact_limit`, `executor` and `tasks` are as for `compare`. With `exact_limit=None`, no
    optimum is searched, and runs have no `optimality`.
    `resume` keeps the runs that an earlier sweep has left in `output`. It is the default unless there are
    classes of your own, since nobody can tell whether these have changed.

    Raises `StrategyError` if a strategy of your own raises an exception.
    """
    scenarios = _scenarios(scenario)
    first = scenarios[0]
    known = Strategies()
    labels = {}
    levels = {}
    for field, values in vary.items():
        if isinstance(values, str):
            levels[field] = values
        elif field == "bidding.strategy":
            labels = _labels(values, known)
            levels[field] = ",".join(labels)
        elif field == "bidding.bid" and isinstance(values, Mapping):
            nodes = first._read_plan().nodes()
            bidders = (known.add_bidder(one, nodes, str(label)) for label, one in values.items())
            levels[field] = ",".join(map(_level, bidders))
        elif isinstance(values, Mapping):
            raise TypeError(f'the values of `{field}` must be a list, or a range such as "0..5/1"')
        else:
            levels[field] = ",".join(_level(first._named(value, field)) for value in values)
    arguments = options(problems=problems) + seed_options(seeds) + _exact_limit(exact_limit, scenarios)
    arguments += [f"--vary={field}={text}" for field, text in levels.items()]

    # Sweeps of other scenarios, fields or strategies have other folders, so that none replaces this one.
    name = first.name if len(scenarios) == 1 else f"{first.name}-and-{len(scenarios) - 1}-more"
    name += "-by-" + "-".join(field.rpartition(".")[2] for field in vary)
    if strategy is not None:
        if "bidding.strategy" in vary:
            raise ValueError("`bidding.strategy` varies, so `strategy` would not run; list it there")
        chosen = known.add(strategy)
        name += f"-with-{chosen}"
        # As in `run`, the scenario's own strategy keeps its parameters.
        if any(chosen != one._classes[0] for one in scenarios) or "bidding" in vary:
            arguments += settings([("bidding.strategy", chosen)])
    if bidder is not None and "bidding.bid" in vary:
        raise ValueError("`bidding.bid` varies, so `bidder` would not bid; list it there")
    arguments += first._bidding(bidder, known)
    name = _huddle.folder_name(name)
    arguments += options(name=name)

    if resume is None:
        # A class that is named by its file may import others, which can change too.
        texts = [*arguments, *(name for one in scenarios for name in one._classes)]
        resume = not known.own and not any(".py:" in text for text in texts)
    # A value such as `+5` depends on what `replace` has set, so that must not be dropped.
    varied = [field for field, text in levels.items() if not re.search(r"(^|,)\s*\+", text)]
    experiment = Experiment("sweep", scenarios, known, arguments, varied)
    folder = Folder(output)
    if executor is None:
        printed = experiment.run(folder, options(fresh=not resume), progress)
    else:
        journals = experiment.distribute(executor, tasks, folder.path / name, resume, progress)
        merging = options(merge=True, format="json", output=folder.path)
        _, printed = call("sweep", *merging, *journals, progress=False)
    return Study(printed, folder, labels, scenarios)


def _scenarios(given: Scenario | Iterable[Scenario]) -> list[Scenario]:
    scenarios = list(given) if isinstance(given, Iterable) else [given]
    if not scenarios or not all(isinstance(one, Scenario) for one in scenarios):
        raise TypeError(f"expected a huddle.Scenario or a list of them, not {given!r}")
    return scenarios


def _exact_limit(seconds: float | timedelta | None, scenarios: Sequence[Scenario]) -> list[str]:
    """Only a request has an optimum; the commands refuse this option for jobs and missions."""
    if seconds is None or not all(scenario._has_optimum for scenario in scenarios):
        return []
    return options(exact_limit=yaml(seconds) if isinstance(seconds, timedelta) else f"{seconds:f}s")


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

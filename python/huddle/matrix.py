"""Scores from a NumPy array, a sparse array or a data frame, as the table that `request.scores` names."""

from __future__ import annotations

import csv
import io
import math
from array import array
from collections.abc import Hashable, Sequence
from typing import Any

from huddle import _huddle

_BIDS = ["bidder", "item", "value"]

_NO_MATRIX = "`scores` must be a data frame, or an array with rows and columns"
_INFINITE = "`scores` has inf, but scores are gains: `-inf` forbids a pair"


def write_scores(
    file: io.StringIO, scores: Any, nodes: Sequence[str], requests: Sequence[Hashable], has_formula: bool
) -> tuple[list[Hashable], dict[str, Any]]:
    """Writes a matrix as a table. Returns the request nodes of its columns, and its `request.layout`.

    The columns of an array are the `requests`, or else numbered. Its rows get no names, so that they
    stand for the container nodes in order. `nodes` are their names, if the scenario lists them.
    """
    if hasattr(scores, "tocoo"):
        return _write_sparse(file, scores, nodes, requests, has_formula), {"bids": _BIDS}
    is_frame = hasattr(scores, "columns") and hasattr(scores, "index")
    if is_frame:
        numbers, height, width = _numbers(scores.to_numpy(dtype=float, na_value=math.nan), has_formula)
    else:
        numbers, height, width = _numbers(scores, has_formula)
    columns: list[Hashable] = list(scores.columns if is_frame else requests or range(width))
    if width != len(columns):
        raise ValueError(f"`scores` has {width} columns for {len(columns)} request nodes")
    file.write(",".join(map(quoted, ["", *columns])) + "\n")
    names = scores.index if is_frame else [""] * height
    for name, row in zip(names, _huddle.score_rows(numbers, width), strict=True):
        file.write(f"{quoted(name)},{row}\n")
    return columns, {"header": True, "row_names": True}


def _numbers(scores: Any, has_formula: bool) -> tuple[bytes, int, int]:
    """All scores as doubles, row by row, and the numbers of rows and of columns."""
    if hasattr(scores, "astype") and getattr(scores, "ndim", 0) == 2 and 0 not in scores.shape:
        doubles = scores.astype(float)
        if hasattr(doubles, "filled"):
            doubles = doubles.filled(math.nan)
        if not has_formula and (doubles == math.inf).any():
            raise ValueError(_INFINITE)
        return doubles.tobytes(), *doubles.shape

    rows = scores.tolist() if hasattr(scores, "tolist") else scores
    is_table = isinstance(rows, Sequence) and rows and all(isinstance(row, (list, tuple)) for row in rows)
    if not (is_table and rows[0]):
        raise TypeError(_NO_MATRIX)
    width = len(rows[0])
    for row in rows:
        if len(row) != width:
            raise ValueError(f"`scores` has rows with {width} and with {len(row)} columns")
    numbers = array("d", (_number(score, has_formula) for row in rows for score in row))
    return numbers.tobytes(), len(rows), width


def _write_sparse(
    file: io.StringIO, scores: Any, nodes: Sequence[str], requests: Sequence[Hashable], has_formula: bool
) -> list[Hashable]:
    """Writes a row for each stored entry. As in SciPy's matchings, any other pair is forbidden."""
    if len(scores.shape) != 2 or 0 in scores.shape:
        raise TypeError(_NO_MATRIX)
    height, width = scores.shape
    rows = list(nodes or map(str, range(height)))
    columns: list[Hashable] = list(requests or range(width))
    if height != len(rows):
        raise ValueError(f"`scores` has {height} rows for {len(rows)} container nodes")
    if width != len(columns):
        raise ValueError(f"`scores` has {width} columns for {len(columns)} request nodes")

    # The first row and column mention every node in its order, also one without a bid.
    cells: dict[tuple[int, int], float | str] = {(0, column): "forbidden" for column in range(width)}
    cells |= {(row, 0): "forbidden" for row in range(height)}
    entries = scores.tocoo(copy=True)
    entries.sum_duplicates()
    for row, column, score in zip(entries.row.tolist(), entries.col.tolist(), entries.data, strict=True):
        number = _number(score, has_formula)
        cells[row, column] = number if math.isfinite(number) else "forbidden"
    table = csv.writer(file, quoting=csv.QUOTE_NONNUMERIC)
    table.writerow(_BIDS)
    table.writerows([rows[row], str(columns[column]), cell] for (row, column), cell in cells.items())
    return columns


def _number(score: Any, has_formula: bool) -> float:
    number = math.nan if score is None else float(score)
    if number == math.inf and not has_formula:
        raise ValueError(_INFINITE)
    return number


def quoted(name: Hashable) -> str:
    """A name as a cell of a table."""
    return '"' + str(name).replace('"', '""') + '"'

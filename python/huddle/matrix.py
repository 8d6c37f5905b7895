"""Scores from a NumPy array or a data frame, as the table that `request.scores` names."""

from __future__ import annotations

import csv
import math
from collections.abc import Hashable, Sequence
from pathlib import Path
from typing import Any


def write_scores(file: Path, scores: Any, requests: Sequence[Hashable], has_formula: bool) -> list[Hashable]:
    """Writes a matrix as a table, and returns the request nodes of its columns.

    The columns of an array are the `requests`, or else numbered. Its rows get no names, so that they
    stand for the container nodes in order.
    """
    is_frame = hasattr(scores, "columns") and hasattr(scores, "index")
    if is_frame:
        rows = scores.to_numpy(dtype=float, na_value=math.nan).tolist()
    else:
        # A masked array has `None` for what is masked.
        rows = scores.tolist() if hasattr(scores, "tolist") else scores
    if not (isinstance(rows, Sequence) and rows and all(isinstance(row, (list, tuple)) for row in rows)):
        raise TypeError("`scores` must be a data frame, or an array with rows and columns")
    columns: list[Hashable] = list(scores.columns if is_frame else requests or range(len(rows[0])))
    names = scores.index if is_frame else [""] * len(rows)
    with file.open("w", encoding="utf-8", newline="") as stream:
        table = csv.writer(stream, quoting=csv.QUOTE_NONNUMERIC)
        table.writerow(["node", *map(str, columns)])
        for name, row in zip(names, rows, strict=True):
            if len(row) != len(columns):
                raise ValueError(f"`scores` has {len(row)} columns for {len(columns)} request nodes")
            table.writerow([str(name), *(_cell(score, has_formula) for score in row)])
    return columns


def _cell(score: Any, has_formula: bool) -> float | str:
    number = math.nan if score is None else float(score)
    if number == math.inf and not has_formula:
        raise ValueError("`scores` has inf, but scores are gains: `-inf` forbids a pair")
    return number if math.isfinite(number) else "forbidden"

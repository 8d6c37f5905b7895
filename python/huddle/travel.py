"""Maps from networkx graphs, and matrices from arrays and data frames, as the files that `routes` names."""

from __future__ import annotations

import json
import math
import re
from collections.abc import Mapping
from numbers import Real
from typing import Any

from huddle.command import Folder
from huddle.matrix import quoted

#: The attributes of robots and tasks that name a node of a map, or a row of a matrix.
PLACES = ("place", "end_place", "to_place")

_OF_NODES = ("x", "y", "z", "latitude", "longitude", "lat", "lon", "lng")

#: Parts of the names of all attributes of edges that are read, or refused if an edge has no length.
_OF_EDGES = re.compile("len|geometry|one.?way|weight|dist|cost|time", re.IGNORECASE)


def with_files(routes: Mapping[str, Any], folder: Folder) -> dict[str, Any]:
    """The section `routes`, with a file of the folder in place of each graph, array and data frame."""
    section = dict(routes)
    if hasattr(section.get("map"), "edges"):
        section["map"] = folder.hold("map.json", _node_link(section["map"]))
    for key in ("distances", "times"):
        if hasattr(section.get(key), "shape") or isinstance(section.get(key), (list, tuple)):
            section[key] = folder.hold(f"{key}.csv", _table(key, section[key]))
    return section


def _node_link(graph: Any) -> str:
    """A graph as node-link JSON, with a line for each node and edge."""
    name = {node: str(node) for node in graph.nodes}
    if len(set(name.values())) < len(name):
        raise ValueError("two nodes of the map have the same name when they are written as text")
    nodes = []
    for node, values in graph.nodes(data=True):
        position = dict(zip("xyz", values.get("pos", ()), strict=False))
        nodes.append({"id": name[node], **_selected({**position, **values}, _OF_NODES)})
    keys = {key for *_, values in graph.edges(data=True) for key in values if isinstance(key, str)}
    of_edges = tuple(sorted(filter(_OF_EDGES.search, keys)))
    edges = [
        {"source": name[start], "target": name[end], **_selected(values, of_edges)}
        for start, end, values in graph.edges(data=True)
    ]
    head = json.dumps({"directed": graph.is_directed(), "graph": {"crs": str(graph.graph.get("crs", ""))}})
    node_lines, edge_lines = (",\n".join(map(json.dumps, items)) for items in (nodes, edges))
    return f'{head[:-1]},\n"nodes": [\n{node_lines}],\n"edges": [\n{edge_lines}]}}\n'


def _selected(values: Mapping[str, Any], keys: tuple[str, ...]) -> dict[str, float | str]:
    """Some attributes, each as a finite number or as text. That of a shape is its well-known text."""
    given = {key: values[key] for key in keys if values.get(key) is not None}
    return {key: float(value) if _is_number(value) else str(value) for key, value in given.items()}


def _is_number(value: Any) -> bool:
    return isinstance(value, Real) and not isinstance(value, bool) and math.isfinite(value)


def _table(key: str, matrix: Any) -> str:
    """A matrix as a table with the names of its rows and columns, which an array has by their numbers."""
    if hasattr(matrix, "tocoo"):
        raise TypeError(f"`{key}` cannot be sparse; give an array that has `inf` where there is no way")
    is_frame = hasattr(matrix, "columns")
    types = matrix.dtypes if is_frame else [getattr(matrix, "dtype", None)]
    has_durations = any(getattr(one, "kind", "") == "m" for one in types)
    if has_durations:
        values = _in_seconds(key, matrix.to_numpy() if is_frame else matrix)
    else:
        values = matrix.to_numpy(dtype=float, na_value=math.nan) if is_frame else matrix
    rows = values.tolist() if hasattr(values, "tolist") else values
    if not (isinstance(rows, (list, tuple)) and rows and all(hasattr(row, "__len__") for row in rows)):
        raise TypeError(f"`{key}` must be a file, a data frame, or an array with rows and columns")
    names = matrix.index if is_frame else range(len(rows))
    columns = matrix.columns if is_frame else range(len(rows[0]))
    lines = [",".join(map(quoted, ["seconds" if has_durations else "place", *columns]))]
    for name, row in zip(names, rows, strict=True):
        lines.append(",".join([quoted(name), *("" if cell is None else str(cell) for cell in row)]))
    return "\n".join(lines) + "\n"


def _in_seconds(key: str, durations: Any) -> Any:
    """An array of durations as one of numbers, in which `NaT` is `nan`."""
    if key != "times":
        raise TypeError(f"`{key}` takes numbers; give durations as `times`")
    if "[" not in str(durations.dtype):
        raise TypeError("`times` takes only numbers, or only durations with a unit, as in `timedelta64[s]`")
    return durations / durations.dtype.type(1, "s")

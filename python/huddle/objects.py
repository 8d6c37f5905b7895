"""What Huddle must know of the objects in messages and in the state of a node."""

from __future__ import annotations

import sys
from functools import reduce
from numbers import Real
from types import BuiltinFunctionType, CodeType, FunctionType, MethodType, ModuleType
from typing import Any


def plain(value: Any) -> Any:
    """A number or container of the same size, such as the tuple in a `namedtuple`; else the object itself."""
    if isinstance(value, Real):
        return 0
    if type(value).__module__ == "numpy" and type(value).__name__ in ("bool", "bool_"):
        return False
    if getattr(value, "__dict__", None):
        return value
    if isinstance(value, (str, bytes)):
        return value.encode() if isinstance(value, str) else bytes(memoryview(value))
    if isinstance(value, dict):
        return [*value.items()]
    return [*value] if isinstance(value, (tuple, list, set, frozenset)) else value


def parts(function: Any) -> tuple[Any, ...] | None:
    """All that tells a function or a method from others; `None` for other objects that can be called.

    Raises `ValueError` if it keeps something that can change. Python does not copy functions, so all states
    of a check would share that.
    """
    if isinstance(function, MethodType):
        return function.__func__, function.__self__
    if isinstance(function, FunctionType):
        # A wrapper takes the name of another function, so the name alone may not tell.
        module, name = sys.modules.get(function.__module__), function.__qualname__
        if reduce(lambda owner, part: getattr(owner, part, None), name.split("."), module) is function:
            return function.__module__, name
        cells = [cell.cell_contents for cell in function.__closure__ or ()]
        kept = (*cells, *(function.__defaults__ or ()), *(function.__kwdefaults__ or {}).values())
        return function.__module__, name, _constant(function.__code__), _constant(kept)
    if not isinstance(function, BuiltinFunctionType):
        return None
    owner = None if isinstance(function.__self__, ModuleType) else function.__self__
    return function.__module__, function.__qualname__, _constant(owner)


def _constant(value: Any) -> Any:
    if isinstance(value, CodeType):
        return value.co_code, value.co_names, _constant(value.co_consts)
    if isinstance(value, (tuple, frozenset)):
        return (tuple if isinstance(value, tuple) else frozenset)(map(_constant, value))
    if not (value is None or isinstance(value, (int, float, str, bytes, type))):
        raise ValueError(f"a function keeps {value!r}, which can change")
    return value

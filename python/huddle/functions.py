"""What a check must know of a function in the state of a node, besides its name."""

from __future__ import annotations

from types import CodeType, FunctionType, MethodType, ModuleType
from typing import Any


def parts(function: Any) -> tuple[Any, ...]:
    """All that tells it from other functions of the same name.

    Raises `ValueError` if it keeps something that can change. Python does not copy functions, so all states
    of a check would share that.
    """
    if isinstance(function, MethodType):
        return function.__func__, function.__self__
    if isinstance(function, FunctionType):
        if "<" not in function.__qualname__:
            return ()
        cells = [cell.cell_contents for cell in function.__closure__ or ()]
        kept = (*cells, *(function.__defaults__ or ()), *(function.__kwdefaults__ or {}).values())
        return _constant(function.__code__), _constant(kept)
    owner = getattr(function, "__self__", None)
    return () if isinstance(owner, ModuleType) else (_constant(owner),)


def _constant(value: Any) -> Any:
    if isinstance(value, CodeType):
        return value.co_code, value.co_names, _constant(value.co_consts)
    if isinstance(value, (tuple, frozenset)):
        return (tuple if isinstance(value, tuple) else frozenset)(map(_constant, value))
    if not (value is None or isinstance(value, (int, float, str, bytes, type))):
        raise ValueError(f"a function keeps {value!r}, which can change")
    return value

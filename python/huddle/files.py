"""Loads strategies from files, for names such as `mine.py:Loudest`."""

from __future__ import annotations

import importlib.util
import inspect
import sys
from pathlib import Path

from huddle._huddle import Node
from huddle.command import warn_of_shared_state


def load(name: str) -> tuple[type[Node], str, list[tuple[str, bool | int | float]]]:
    """Returns the class, one line about it, and its arguments with their defaults.

    Raises whatever the file raises, and `TypeError` if the class is no strategy or cannot be made without
    arguments.
    """
    file, _, class_name = name.rpartition(":")
    found = getattr(_module(Path(file).resolve()), class_name, None)
    if not (isinstance(found, type) and issubclass(found, Node)):
        raise TypeError(f"{file} has no class {class_name} that derives from huddle.Node")
    warn_of_shared_state(found)
    arguments = inspect.signature(found).parameters.values()
    required = [one.name for one in arguments if one.default is one.empty and one.kind < one.VAR_POSITIONAL]
    if required:
        raise TypeError(f"{class_name} needs defaults for its arguments: {', '.join(required)}")
    defaults = [(one.name, one.default) for one in arguments if isinstance(one.default, (bool, int, float))]
    about = (inspect.getdoc(found) if found.__doc__ else None) or f"a strategy in {file}"
    return found, about.splitlines()[0], defaults


def _module(file: Path) -> object:
    """The module of a file. Its neighbours can be imported, as in a script."""
    known = sys.modules.get(file.stem)
    if known is not None and getattr(known, "__file__", None) == str(file):
        return known
    # `pickle` finds the classes of messages by the name of their module.
    name = file.stem if known is None else f"{file.stem}_{abs(hash(file)):x}"
    spec = importlib.util.spec_from_file_location(name, file)
    if spec is None or spec.loader is None or not file.is_file():
        raise FileNotFoundError(f"there is no file {file}")
    module = importlib.util.module_from_spec(spec)
    sys.modules[name] = module
    sys.path.insert(0, str(file.parent))
    try:
        spec.loader.exec_module(module)
    except BaseException:
        del sys.modules[name]
        raise
    finally:
        sys.path.remove(str(file.parent))
    return module

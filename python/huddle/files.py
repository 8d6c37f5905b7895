"""Loads strategies and bidders from files, for names such as `mine.py:Loudest`."""

from __future__ import annotations

import inspect
import sys
import threading
import traceback
import zlib
from pathlib import Path
from types import ModuleType

from huddle._huddle import Node
from huddle.bidder import Bidder
from huddle.command import IMPORTED, check_class

# What each file said when it was loaded last.
_SOURCES: dict[Path, bytes] = {}

# A module is in `sys.modules` before it is complete.
_LOADING = threading.RLock()


def load(name: str) -> tuple[type[Node | Bidder], str, list[tuple[str, bool | int | float]]]:
    """Returns the class, one line about it, and its arguments with their defaults.

    Raises whatever the file raises, and `TypeError` if the class is of neither kind or cannot be made without
    arguments.
    """
    file, _, class_name = name.rpartition(":")
    with _LOADING:
        found = getattr(_module(Path(file).resolve()), class_name, None)
    if not (isinstance(found, type) and issubclass(found, (Node, Bidder))):
        raise TypeError(f"{file} has no class {class_name} that derives from huddle.Node or huddle.Bidder")
    check_class(found)
    arguments = inspect.signature(found).parameters.values()
    required = [one.name for one in arguments if one.default is one.empty and one.kind < one.VAR_POSITIONAL]
    if required:
        raise TypeError(f"{class_name} needs defaults for its arguments: {', '.join(required)}")
    defaults = [(one.name, one.default) for one in arguments if isinstance(one.default, (bool, int, float))]
    about = (inspect.getdoc(found) if found.__doc__ else None) or f"a strategy in {file}"
    return found, about.splitlines()[0], defaults


def describe(error: BaseException) -> tuple[str, str | None]:
    """Why a class could not be loaded, and the part of the traceback that is the user's, as two lines."""
    frames = traceback.extract_tb(error.__traceback__)
    own = (frame for frame in frames if Path(frame.filename).parent != Path(__file__).parent)
    places = [f"{frame.filename}:{frame.lineno}: {frame.line}" for frame in own if frame.line]
    reason = " ".join(f"{type(error).__name__}: {error}".split())
    return reason, f"raised at {', then '.join(places)}" if places else None


def _module(file: Path) -> object:
    """The module of a file as it is now. Its neighbours can be imported, as in a script."""
    if not file.is_file():
        raise FileNotFoundError(f"there is no file {file}")
    source = file.read_bytes()
    known = sys.modules.get(file.stem)
    is_same_file = getattr(known, "__file__", None) == str(file)
    # What the user has imported is only known to be up to date if the file has not changed since.
    if is_same_file and file.stat().st_mtime < IMPORTED:
        _SOURCES.setdefault(file, source)
    if is_same_file and _SOURCES.get(file) == source:
        return known
    # `pickle` finds the classes of messages by the name of their module.
    name = file.stem if known is None or is_same_file else f"{file.stem}_{zlib.crc32(bytes(file)):08x}"
    module = ModuleType(name)
    module.__file__ = str(file)
    sys.modules[name] = module
    sys.path.insert(0, str(file.parent))
    try:
        # Not through `importlib`, whose cache misses changes within the same second.
        exec(compile(source, file, "exec", dont_inherit=True), vars(module))
    except BaseException:
        del sys.modules[name]
        raise
    finally:
        sys.path.remove(str(file.parent))
    _SOURCES[file] = source
    return module

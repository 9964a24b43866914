"""Keeps scripts that run at the same time from writing the same files."""

from __future__ import annotations

import contextlib
import fcntl
import pathlib
from collections.abc import Iterator

from .console import ScriptError, say


@contextlib.contextmanager
def locked(path: pathlib.Path, work: str) -> Iterator[None]:
    """Holds a lock on the file. The name of the work, such as "build", tells the user what they are waiting for."""
    try:
        path.parent.mkdir(parents=True, exist_ok=True)
        lock = open(path, "w")
    except OSError as error:
        raise ScriptError(f"Can't write to {path.parent}: {error.strerror}.") from error
    with lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            say(f"Waiting for another {work} ...")
            fcntl.flock(lock, fcntl.LOCK_EX)
        yield

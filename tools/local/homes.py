"""Finds the user's home directory, also under sudo, in a service and in a container."""

from __future__ import annotations

import os
import pathlib
import pwd


def home() -> pathlib.Path:
    """Returns HOME, or else the passwd entry's home. A user with neither gets /, as in Docker."""
    return pathlib.Path(os.environ.get("HOME") or _passwd_home() or "/")


def home_for_writing() -> pathlib.Path:
    """Returns root's own home if HOME is another user's, as after `sudo -E`.

    That user couldn't write to the directories that root would create in their home.
    """
    if os.geteuid() == 0 and _belongs_to_other_than_root(home()):
        own = _passwd_home()
        if own and os.access(own, os.W_OK):
            return pathlib.Path(own)
    return home()


def expand(pattern: str) -> str:
    """Expands a leading ~/. Without a home, os.path.expanduser would leave a path in the working directory."""
    return str(home() / pattern[2:]) if pattern.startswith("~/") else pattern


def _belongs_to_other_than_root(directory: pathlib.Path) -> bool:
    try:
        return directory.stat().st_uid != 0
    except OSError:
        return False


def _passwd_home() -> str | None:
    try:
        directory = pwd.getpwuid(os.geteuid()).pw_dir
    except KeyError:
        return None
    return directory if os.path.isabs(directory) else None

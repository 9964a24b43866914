"""Finds Python and Maven, and says how to install what is missing."""

from __future__ import annotations

import glob
import os
import pathlib
import re
import shutil
import subprocess
import sys
from collections.abc import Iterator

from . import INSTALL_FOLDER, homes
from .console import ScriptError

TOOLS = pathlib.Path(__file__).resolve().parent.parent
# The folder with the Maven wrapper, under the name mvn.
WRAPPER = TOOLS / "maven"
CACHED_JDK = INSTALL_FOLDER / "jdk" / "home"
CACHED_PYTHON = INSTALL_FOLDER / "python" / "python3"
# parent/pom.xml requires the same version.
OLDEST_MAVEN = (3, 8)

# These are ranges of minor versions of Python 3.
ANY_PYTHON = range(9, 100)
# The pinned packages need Python 3.12 or 3.13.
PYTHON_3_12_OR_3_13 = range(12, 14)


def missing(*programs: str) -> ScriptError:
    """Returns one error for all programs. tools/missing knows their names."""
    return ScriptError(_output("/bin/sh", str(TOOLS / "missing"), *programs).strip())


def has_maven(environment: dict[str, str]) -> bool:
    """Returns whether the installed Maven is new enough."""
    found = re.search(r"Apache Maven (\d+)\.(\d+)", _output("mvn", "-B", "--version", environment=environment))
    return found is not None and (int(found[1]), int(found[2])) >= OLDEST_MAVEN


def find_python(versions: range) -> str | None:
    """Returns a Python that can create virtual environments."""
    return next((python for python in _pythons() if is_python(python, versions)), None)


def is_python(program: str, versions: range) -> bool:
    minor = _output(program, "-c", "import sys, venv, ensurepip; print(sys.version_info.minor)").strip()
    return minor.isdigit() and int(minor) in versions


def _pythons() -> Iterator[str]:
    for minor in (13, 12, 14, 11, 10, 9):
        found = shutil.which(f"python3.{minor}")
        if found:
            yield found
        # pyenv's commands on PATH work only for activated versions.
        pyenv = os.environ.get("PYENV_ROOT", homes.expand("~/.pyenv"))
        yield from sorted(glob.glob(f"{pyenv}/versions/3.{minor}.*/bin/python3.{minor}"))
        yield from glob.glob(f"/opt/homebrew/bin/python3.{minor}")
    yield sys.executable
    # A virtual environment looks for the standard library beside the path that created it.
    yield str(CACHED_PYTHON.resolve())


def _output(*command: str, environment: dict[str, str] | None = None) -> str:
    """Returns what a command prints, or an empty text if it fails."""
    try:
        return subprocess.run(command, check=True, capture_output=True, text=True, timeout=60, env=environment).stdout
    except (OSError, subprocess.SubprocessError):
        return ""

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
OLDEST_MAVEN = (3, 10)
# The version in .python-version. LocalStack, SAM CLI and checkov can't be installed with a newer one yet.
PYTHON_VERSION = "3.14"


def missing(*programs: str) -> ScriptError:
    """Returns one error for all programs. tools/missing knows their names."""
    return ScriptError(_output("/bin/sh", str(TOOLS / "missing"), *programs).strip())


def has_maven(environment: dict[str, str]) -> bool:
    """Returns whether the installed Maven is new enough."""
    found = re.search(r"Apache Maven (\d+)\.(\d+)", _output("mvn", "-B", "--version", environment=environment))
    return found is not None and (int(found[1]), int(found[2])) >= OLDEST_MAVEN


def find_python() -> str | None:
    """Returns a Python that can create the virtual environments of the servers and linters."""
    return next(filter(is_python, _pythons()), None)


def is_python(program: str | pathlib.Path) -> bool:
    version = _output(str(program), "-c", "import sysconfig, venv, ensurepip; print(sysconfig.get_python_version())")
    return version.strip() == PYTHON_VERSION


def _pythons() -> Iterator[str]:
    name = f"python{PYTHON_VERSION}"
    found = shutil.which(name)
    if found:
        yield found
    # pyenv's commands on PATH work only for activated versions.
    pyenv = os.environ.get("PYENV_ROOT", homes.expand("~/.pyenv"))
    yield from sorted(glob.glob(f"{pyenv}/versions/{PYTHON_VERSION}.*/bin/{name}"))
    yield f"/opt/homebrew/bin/{name}"
    yield sys.executable
    # A virtual environment looks for the standard library beside the path that created it.
    yield str(CACHED_PYTHON.resolve())


def _output(*command: str, environment: dict[str, str] | None = None) -> str:
    """Returns what a command prints, or an empty text if it fails."""
    try:
        return subprocess.run(command, check=True, capture_output=True, text=True, timeout=60, env=environment).stdout
    except (OSError, subprocess.SubprocessError):
        return ""

"""Runs package managers without root, for tools/install and for the JDK and Python."""

from __future__ import annotations

import os
import pathlib
import shutil
import subprocess
import tempfile
from collections.abc import Mapping, Sequence

from . import without_credentials
from .console import ScriptError

REQUIREMENTS = pathlib.Path(__file__).resolve().parent.parent / "requirements"
PIP_INSTALL = ("--disable-pip-version-check", "install", "--quiet", "--no-input", "--no-compile", "--no-deps", "--require-hashes")


def find_conda() -> str | None:
    return next(filter(None, map(shutil.which, ("micromamba", "mamba", "conda"))), None)


def conda_create(prefix: pathlib.Path, *packages: str) -> pathlib.Path:
    """Installs packages from conda-forge into a new environment, and returns its directory."""
    conda = find_conda()
    if not conda:
        raise ScriptError("micromamba, mamba and conda aren't on PATH.")
    call([conda, "create", "--yes", "--quiet", "--prefix", prefix, "--override-channels", "--channel", "conda-forge", *packages])
    return prefix


def apt_unpack(package: str, folder: pathlib.Path) -> None:
    """Unpacks a package of Debian or Ubuntu with its missing dependencies. This starts no service."""
    with tempfile.TemporaryDirectory(prefix=".new-apt-", dir=folder.parent) as name:
        work = pathlib.Path(name)
        for directory in ("lists", "archives"):
            (work / directory / "partial").mkdir(parents=True)
        apt = ["apt-get", "--yes", "-o", f"Dir::State::lists={work}/lists", "-o", f"Dir::Cache={work}",
               "-o", "Debug::NoLocking=1"]
        call([*apt, "update"])
        call([*apt, "install", "--download-only", "--reinstall", "--no-install-recommends", package])
        for archive in work.glob("archives/*.deb"):
            call(["dpkg-deb", "--extract", archive, folder])


def call(command: Sequence[object], environment: Mapping[str, str] = os.environ) -> None:
    words = [str(word) for word in command]
    # Standard input can contain the unseal keys for ./vault-snapshot.
    run = subprocess.run(words, env=without_credentials(environment), stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                         stderr=subprocess.STDOUT, text=True)
    if run.returncode != 0:
        raise ScriptError(f"This command failed with exit code {run.returncode}: {' '.join(words)}\n{run.stdout.strip()}")

"""Installs a JDK or Python into the cache, for machines that have no suitable one."""

from __future__ import annotations

import importlib.util
import pathlib
import platform
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Callable

from . import INSTALL_FOLDER, installers, locks, prerequisites
from .console import ScriptError, say
from .prerequisites import PYTHON_VERSION

# Debian and Fedora keep the system's CAs here in Java's format.
SYSTEM_TRUST_STORES = ("/etc/ssl/certs/java/cacerts", "/etc/pki/java/cacerts")


def install_jdk(version: int, works: Callable[[pathlib.Path], bool]) -> pathlib.Path:
    """Returns the JDK's home directory."""
    home = _install(f"JDK {version}", prerequisites.CACHED_JDK, works, {
        "conda-forge": lambda folder: _with_system_cas(
            installers.conda_create(folder / "conda", f"openjdk={version}") / "lib/jvm"),
        "Eclipse Temurin": lambda folder: _with_system_cas(_temurin(folder))})
    say("SAM and Maven don't find this JDK by themselves. To build the function, run: tools/with-jdk sam build")
    return home


def provide_python() -> str:
    """Returns the Python for the servers and linters, and installs it if needed."""
    return prerequisites.find_python() or str(_install(
        f"Python {PYTHON_VERSION}", prerequisites.CACHED_PYTHON, prerequisites.is_python, {
            "conda-forge": lambda folder: installers.conda_create(folder / "conda", f"python={PYTHON_VERSION}") / "bin/python3",
            "uv": _python_from_uv}).resolve())


def _install(title: str, link: pathlib.Path, works: Callable[[pathlib.Path], bool],
             sources: dict[str, Callable[[pathlib.Path], pathlib.Path]]) -> pathlib.Path:
    """Uses the first source that works. The link is created last, so that nobody uses an incomplete installation."""
    folder = link.parent
    failures = []
    with locks.locked(INSTALL_FOLDER / f".{folder.name}.lock", "installation"):
        # Another script may have installed it while this one waited.
        if works(link):
            return link
        say(f"Found no usable {title}. Installing it into {folder} ...")
        for name, source in sources.items():
            shutil.rmtree(folder, ignore_errors=True)
            try:
                folder.mkdir()
                installed = source(folder)
                if not works(installed):
                    raise ScriptError(f"{installed} isn't a working {title}.")
                link.symlink_to(installed)
                say(f"Installed {title} ({name}).")
                return link
            except (ScriptError, OSError, subprocess.SubprocessError) as error:
                failures.append(f"- {name}: {error}")
    raise ScriptError("\n".join([f"{title} can't be installed.", *failures, str(prerequisites.missing(folder.name))]))


def _with_system_cas(home: pathlib.Path) -> pathlib.Path:
    """Behind a company's TLS proxy, Maven can't download anything with the JDK's own CAs."""
    system = next(filter(pathlib.Path.is_file, map(pathlib.Path, SYSTEM_TRUST_STORES)), None)
    if system:
        own = home / "lib/security/cacerts"
        own.unlink()
        own.symlink_to(system)
    return home


def _temurin(folder: pathlib.Path) -> pathlib.Path:
    # Imported here, because urllib would slow down every start of ./vault-snapshot.
    from . import pinned_jdk

    return pathlib.Path(pinned_jdk.unpack_for(platform.system(), platform.machine(), folder))


def _python_from_uv(folder: pathlib.Path) -> pathlib.Path:
    with tempfile.TemporaryDirectory(dir=folder) as name:
        work = pathlib.Path(name)
        installers.call([*_pip(work), *installers.PIP_INSTALL, "--only-binary=:all:", "--target", work / "uv",
                         "-r", installers.REQUIREMENTS / "uv.txt"])
        # uv contains the hash of each Python build. With --no-bin, it leaves ~/.local/bin alone.
        installers.call([work / "uv/bin/uv", "python", "install", "--no-bin", "--no-cache", "--system-certs",
                         "--install-dir", folder, PYTHON_VERSION])
    for python in folder.glob(f"cpython-{PYTHON_VERSION}.*/bin/python{PYTHON_VERSION}"):
        return python
    raise ScriptError(f"uv installed no Python into {folder}.")


def _pip(work: pathlib.Path) -> list[object]:
    """Returns the command for pip. By default, Python on Debian and Ubuntu has neither pip nor ensurepip."""
    if importlib.util.find_spec("ensurepip"):
        installers.call([sys.executable, "-m", "venv", work / "venv"])
        return [work / "venv/bin/python", "-m", "pip"]
    if importlib.util.find_spec("pip"):
        return [sys.executable, "-m", "pip"]
    if shutil.which("apt-get"):
        installers.apt_unpack("python3-pip-whl", work / "pip")
        for wheel in work.glob("pip/usr/share/python-wheels/pip-*.whl"):
            return [sys.executable, wheel / "pip"]
    raise ScriptError(f"{sys.executable} has no pip to install uv with.")

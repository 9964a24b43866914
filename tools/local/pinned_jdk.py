"""Downloads the JDKs that tools/requirements/jdk.txt pins."""

import pathlib
import subprocess

from . import downloads
from .console import ScriptError

PINS = pathlib.Path(__file__).resolve().parent.parent / "requirements" / "jdk.txt"


def unpack(folder, pins=PINS):
    """Unpacks each JDK into the folder. Returns their folders."""
    return [_unpack(folder, *pin) for pin in _read(pins)]


def unpack_for(system, machine, folder):
    """Unpacks the JDK for one platform into the folder, and returns its home directory."""
    for expected_hash, url in _read(PINS):
        if f"_{machine.replace('x86_64', 'x64')}_{system.lower()}_" in url:
            return _unpack(folder, expected_hash, url)
    raise ScriptError(f"{PINS.name} has no JDK for {system} on {machine}.")


def _read(pins):
    return [line.split() for line in pins.read_text().splitlines() if not line.startswith("#")]


def _unpack(folder, expected_hash, url):
    archive = downloads.fetch(url, expected_hash, folder)
    home = folder / archive.name.removesuffix(".tar.gz")
    home.mkdir()
    subprocess.run(["tar", "-xzf", archive, "-C", home, "--strip-components=1"], check=True)
    archive.unlink()
    return home

"""Downloads the JDKs that tools/requirements/jdk.txt pins."""

import hashlib
import pathlib
import shutil
import subprocess
import urllib.request

from .console import ScriptError, say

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
    archive = folder / url.rsplit("/", 1)[1]
    say(f"Downloading {url} ...")
    try:
        with urllib.request.urlopen(url, timeout=60) as response, open(archive, "wb") as file:
            shutil.copyfileobj(response, file)
    except OSError as error:
        raise ScriptError(f"{url} can't be downloaded: {error}") from error
    actual_hash = hashlib.sha256(archive.read_bytes()).hexdigest()
    if actual_hash != expected_hash:
        raise ScriptError(f"{url} has the SHA-256 {actual_hash}, not {expected_hash} as in {PINS.name}. Don't use it.")
    home = folder / archive.name.removesuffix(".tar.gz")
    home.mkdir()
    subprocess.run(["tar", "-xzf", archive, "-C", home, "--strip-components=1"], check=True)
    archive.unlink()
    return home

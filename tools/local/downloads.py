"""Downloads files whose hashes this repository pins."""

import hashlib
import pathlib
import shutil
import urllib.request

from .console import ScriptError, say


def fetch(url: str, expected_hash: str, folder: pathlib.Path) -> pathlib.Path:
    download = folder / url.rsplit("/", 1)[1]
    say(f"Downloading {url} ...")
    try:
        with urllib.request.urlopen(url, timeout=60) as response, open(download, "wb") as file:
            shutil.copyfileobj(response, file)
    except OSError as error:
        raise ScriptError(f"{url} can't be downloaded: {error}") from error
    actual_hash = hashlib.sha256(download.read_bytes()).hexdigest()
    if actual_hash != expected_hash:
        raise ScriptError(f"{url} has the SHA-256 {actual_hash}, not the pinned {expected_hash}. Don't use it.")
    return download

"""Creates the CLI's start-up cache, a class data sharing (CDS) archive.

JDK 25's AOT cache is about as fast, but before 25.0.4, Java runs its old classes after the jar has changed (JDK-8377932).
"""

from __future__ import annotations

import errno
import os
import pathlib
import subprocess
import tempfile
import zlib

from . import console, java_runtime

JAVA_OPTIONS = pathlib.Path(__file__).resolve().parents[2] / "cli/src/main/assembly/java-options"


def create(cache: pathlib.Path, java: list[str], jar: str, classes: str, cwd: pathlib.Path | None = None) -> None:
    """Writes the cache atomically. This runs none of the CLI's code, so the cache can't contain its data."""
    with tempfile.TemporaryDirectory(dir=cache.parent) as name:
        work = pathlib.Path(name)
        (work / "classes").write_text(classes)
        # Java uses the cache only with the same garbage collector. The options turn off the log, which explains a failure.
        java_runtime.call([*java, f"@{JAVA_OPTIONS}", "-Xlog:all=warning", "-Xshare:dump", "-cp", jar,
                           f"-XX:SharedClassListFile={work}/classes", f"-XX:SharedArchiveFile={work}/cache"],
                          cwd=cwd, stdin=subprocess.DEVNULL)
        with (work / "cache").open("rb") as written:
            os.fsync(written.fileno())
        (work / "cache").replace(cache)


def provide(java: pathlib.Path, options: list[str], jar: pathlib.Path) -> list[str]:
    """Creates the cache for a newly built jar or a new JDK. Returns the JVM options that use it, or none if it's unavailable."""
    try:
        identity = [(str(file.resolve()), file.stat().st_mtime_ns, file.stat().st_size) for file in (java, jar)]
        cache = jar.with_name(f"start-up-{zlib.crc32(ascii(identity).encode()):08x}.jsa")
        if not cache.exists():
            _create_once(cache, java, options, jar)
        # Unless it verifies the checksums, Java crashes on a damaged cache.
        return [f"-XX:SharedArchiveFile={cache}", "-XX:+VerifySharedSpaces"] if cache.stat().st_size else []
    except OSError:
        return []


def _create_once(cache: pathlib.Path, java: pathlib.Path, options: list[str], jar: pathlib.Path) -> None:
    # The empty file keeps concurrent commands from doing the same work, and later ones from repeating a failure.
    cache.touch(exist_ok=False)
    try:
        # Imported here, because its HTTP server would slow down every start.
        from . import sample_runs

        console.say("Creating the start-up cache for this build ...")
        for other in set(cache.parent.glob("start-up-*.jsa")) - {cache}:
            if other.stat().st_mtime < jar.stat().st_mtime:
                other.unlink()
        classes = sample_runs.loaded_classes([str(java.absolute()), *options, "-jar", str(jar)])
        create(cache, [str(java)], str(jar), classes)
    except (OSError, subprocess.SubprocessError, console.ScriptError) as error:
        # The error of a full disk has no path.
        is_disk_full = isinstance(error, OSError) and error.errno == errno.ENOSPC
        cause = f"Can't create {cache}: {os.strerror(errno.ENOSPC)}." if is_disk_full else error
        console.say(f"{cause}\nWarning: Without the cache, commands start more slowly. To retry, delete {cache}.")
    except KeyboardInterrupt:
        cache.unlink()
        raise

"""Makes the Java runtime of the release archives."""

import subprocess

from .console import ScriptError

# The JDK's tools end before its optimising compiler pays off.
QUICK = ("-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC")


def create(runtime, jdk, modules, emulator):
    """Creates a runtime for the JDK's processor. The emulator runs programs for this processor."""
    call([*emulator, jdk / "bin" / "jlink", *QUICK, "--add-modules", modules, "--strip-java-debug-attributes",
          "--no-header-files", "--no-man-pages", "--output", runtime])


def find_modules(jdk, jar):
    """Returns the names of the Java modules that the jar needs."""
    return call([jdk / "bin" / "jdeps", *QUICK, "--multi-release", "25", "--ignore-missing-deps", "--print-module-deps", jar])


def call(command, **options):
    """Runs a command and returns what it prints."""
    result = subprocess.run(command, capture_output=True, text=True, **options)
    if result.returncode != 0:
        raise ScriptError(f"This command failed: {' '.join(map(str, command))}\n{result.stdout}{result.stderr}".rstrip())
    return result.stdout.strip()

"""Finds a JDK 25 and Maven."""

import glob
import os
import pathlib
import re
import shutil

from . import prerequisites, without_credentials

JAVA_VERSION = 25

# Package managers and installers put JDKs into these folders.
INSTALL_LOCATIONS = (
    "/usr/lib/jvm/*",
    "/usr/java/*",
    "/opt/java/*",
    "/opt/*jdk*",
    "~/.sdkman/candidates/java/*",
    "~/.jdks/*",
    "~/.local/share/mise/installs/java/*",
    "~/.asdf/installs/java/*",
    "/Library/Java/JavaVirtualMachines/*/Contents/Home",
    "~/Library/Java/JavaVirtualMachines/*/Contents/Home",
    "/opt/homebrew/opt/openjdk*/libexec/openjdk.jdk/Contents/Home",
    "/usr/local/opt/openjdk*/libexec/openjdk.jdk/Contents/Home",
    "/home/linuxbrew/.linuxbrew/opt/openjdk*/libexec",
)


def find_jdk():
    """Returns the folder of a JDK 25."""
    home = _find()
    if not home:
        raise prerequisites.missing("jdk")
    return home


def environment(with_servers=False):
    """Returns the environment variables for Maven. One error names all that is missing.

    JAVA_HOME is a JDK 25, and mvn on PATH is new enough. with_servers also requires the Python for the local servers.
    """
    home = _find()
    variables = {**os.environ, "JAVA_HOME": str(home or "")}
    missing = [] if home else ["jdk"]
    if with_servers and not prerequisites.find_python(prerequisites.PYTHON_3_12_OR_3_13):
        missing.append("python")
    # Without a JDK, an installed Maven doesn't start.
    if not (prerequisites.has_maven(without_credentials(variables)) if home else shutil.which("mvn")):
        variables["PATH"] = f"{prerequisites.WRAPPER}{os.pathsep}{variables.get('PATH', os.defpath)}"
        # Without unzip, the wrapper downloads another file, and reports that its hash is wrong.
        if not shutil.which("unzip"):
            missing.append("unzip")
    if missing:
        raise prerequisites.missing(*missing)
    return variables


def _find():
    return next((home for home in _candidates() if _version(home) == JAVA_VERSION), None)


def _candidates():
    if os.environ.get("JAVA_HOME"):
        yield pathlib.Path(os.environ["JAVA_HOME"])
    toolchains = pathlib.Path.home() / ".m2" / "toolchains.xml"
    if toolchains.is_file():
        yield from map(pathlib.Path, re.findall(r"<jdkHome>\s*([^<]+?)\s*</jdkHome>", toolchains.read_text()))
    java = shutil.which("java")
    if java:
        yield pathlib.Path(java).resolve().parent.parent
    for pattern in INSTALL_LOCATIONS:
        yield from map(pathlib.Path, sorted(glob.glob(os.path.expanduser(pattern)), reverse=True))


def _version(home):
    """Returns the major version of a JDK, or None. Apple's stubs in /usr/bin have no release file, and a JRE has no compiler."""
    try:
        found = re.search(r'(?m)^JAVA_VERSION="(\d+)', (home / "release").read_text(errors="replace"))
    except OSError:
        return None
    return int(found.group(1)) if found and os.access(home / "bin" / "javac", os.X_OK) else None

"""Finds a JDK 25 and Maven."""

import glob
import os
import pathlib
import re
import shutil

from . import CACHE_IN_HOME, console, homes, prerequisites, runtimes, without_credentials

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
    """Returns the folder of a JDK 25, and installs one if there is none."""
    return _find() or runtimes.install_jdk(JAVA_VERSION, _is_suitable)


def environment(with_servers=False):
    """Returns the environment variables for Maven: JAVA_HOME is a JDK 25, and mvn on PATH is new enough.

    with_servers also provides the Python for the local servers.
    """
    home = str(find_jdk())
    # ~/.mavenrc can replace JAVA_HOME. Maven's toolchains plugin then finds the JDK through the second variable.
    variables = {**os.environ, "JAVA_HOME": home, f"JAVA{JAVA_VERSION}_HOME": home}
    if not prerequisites.has_maven(without_credentials(variables)):
        console.check_file_modes()
        variables["PATH"] = f"{prerequisites.WRAPPER}{os.pathsep}{variables.get('PATH', os.defpath)}"
        # The wrapper installs Maven here. By default, it uses HOME, even if that is another user's.
        variables.setdefault("MAVEN_USER_HOME", str(homes.home_for_writing() / ".m2"))
        # Without unzip, the wrapper downloads another file, and reports that its hash is wrong.
        if not shutil.which("unzip"):
            raise prerequisites.missing("unzip")
    if with_servers:
        runtimes.provide_python()
    return variables


def _find():
    return next(filter(_is_suitable, _candidates()), None)


def _is_suitable(home):
    return _version(home) == JAVA_VERSION


def _candidates():
    if os.environ.get("JAVA_HOME"):
        yield pathlib.Path(os.environ["JAVA_HOME"])
    yield from _maven_toolchains()
    java = shutil.which("java")
    if java:
        yield pathlib.Path(java).resolve().parent.parent
    for pattern in INSTALL_LOCATIONS:
        yield from map(pathlib.Path, sorted(glob.glob(homes.expand(pattern)), reverse=True))
    yield prerequisites.CACHED_JDK
    # After `sudo -E`, root has its own cache, but doesn't need to download the JDK that the user has.
    yield homes.home() / CACHE_IN_HOME / "jdk" / "home"


def _maven_toolchains():
    try:
        toolchains = (homes.home() / ".m2" / "toolchains.xml").read_text(errors="replace")
    except OSError:
        return []
    return map(pathlib.Path, re.findall(r"<jdkHome>\s*([^<]+?)\s*</jdkHome>", toolchains))


def _version(home):
    """Returns the major version of a JDK, or None. Apple's stubs in /usr/bin have no release file, and a JRE has no compiler."""
    try:
        found = re.search(r'(?m)^JAVA_VERSION="(\d+)', (home / "release").read_text(errors="replace"))
    except OSError:
        return None
    return int(found.group(1)) if found and os.access(home / "bin" / "javac", os.X_OK) else None

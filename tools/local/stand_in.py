"""Makes an image from this machine's programs, for machines that can't pull the real one."""

import os
import pathlib
import re
import shutil
import subprocess
from collections.abc import Iterable, Mapping

from . import docker
from .console import ScriptError, say

COMMANDS = ("bash", "cat", "chmod", "cp", "env", "ls", "mkdir", "mv", "rm", "sleep", "test")
# Native code that a program loads later may need these.
LIBRARIES = ("libstdc++.so.6", "libgcc_s.so.1", "libz.so.1", "libresolv.so.2", "libpthread.so.0", "libdl.so.2", "librt.so.1")


def add_system(root: pathlib.Path) -> None:
    """Adds the usual folders, a shell and its commands."""
    for folder in ("usr/local/bin", "usr/bin", "tmp", "etc", "proc", "sys", "dev", "opt"):
        (root / folder).mkdir(parents=True)
    (root / "tmp").chmod(0o1777)
    (root / "bin").symlink_to("usr/bin")
    for command in COMMANDS:
        shutil.copy(shutil.which(command) or command, root / "usr" / "bin" / command)
    (root / "usr" / "bin" / "sh").symlink_to("bash")
    (root / "etc" / "passwd").write_text("root:x:0:0:root:/root:/bin/bash\nsbx_user1051:x:993:990::/home:/bin/bash\n")


def add_script(file: pathlib.Path, content: str) -> None:
    file.write_text(content)
    file.chmod(0o755)


def add_file(root: pathlib.Path, path: str) -> None:
    """Copies a file of this machine to the same path in the image."""
    target = root / path.lstrip("/")
    target.parent.mkdir(parents=True, exist_ok=True)
    shutil.copy(path, target)


def add_libraries(root: pathlib.Path, binaries: Iterable[pathlib.Path]) -> None:
    """Copies the shared libraries of these files and of the commands. Each keeps its path, so that the loader finds it."""
    # This ignores missing libraries. Only window systems need them.
    output = subprocess.run(["ldd", *(root / "usr" / "bin").glob("*"), *binaries], capture_output=True, text=True).stdout
    needed = set(re.findall(r"(?:=> |^\s*)(/\S+) \(", output, re.MULTILINE))
    installed = subprocess.run(["ldconfig", "-p"], capture_output=True, text=True,
                               env={**os.environ, "PATH": f"{os.environ['PATH']}:/usr/sbin:/sbin"}).stdout
    for name in LIBRARIES:
        needed.update(re.findall(rf"{re.escape(name)} .*=> (\S+)", installed)[:1])
    for library in sorted(path for path in needed if not path.startswith(str(root))):
        add_file(root, library)
    # Without its cache, the loader misses libraries outside the standard folders, such as those of a newer GCC.
    add_file(root, "/etc/ld.so.cache")


def import_into_docker(root: pathlib.Path, image: str, environment: Mapping[str, str], *instructions: str) -> None:
    """Makes the folder an image. The instructions are those of a Dockerfile."""
    changes = [*(f"ENV {name}={value}" for name, value in environment.items()), *instructions,
               f"LABEL {docker.STAND_IN_LABEL}=true"]
    command = ["docker", "import", *[word for change in changes for word in ("--change", change)], "-", image]
    say(f"Importing {image}")
    with subprocess.Popen(["tar", "-C", root, "--owner=0", "--group=0", "-c", "."], stdout=subprocess.PIPE) as tar:
        done = subprocess.run(command, stdin=tar.stdout, capture_output=True, text=True)
    if tar.returncode != 0 or done.returncode != 0:
        raise ScriptError(f"docker import failed: {done.stderr.strip()}")

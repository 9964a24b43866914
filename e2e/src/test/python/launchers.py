"""Stand-ins for a built clone and a release archive, which any user can run. Run ./vault-snapshot once before."""

import os
import pathlib
import pwd
import shutil
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[4]
sys.path.insert(0, str(ROOT / "tools"))

from local import jdk  # noqa: E402

# A user without a passwd entry, as in many containers.
STRANGER = min(set(range(54321, 55000)) - {entry.pw_uid for entry in pwd.getpwall()})


def copy_archive_launcher(folder: pathlib.Path) -> pathlib.Path:
    for name, mode in (("java-options", 0o644), ("vault-snapshot", 0o755)):
        shutil.copyfile(ROOT / "cli/src/main/assembly" / name, folder / name).chmod(mode)
    return folder / "vault-snapshot"


class LauncherTestCase(unittest.TestCase):
    """Gives each test an empty directory, and both launchers."""

    def setUp(self) -> None:
        temporary = tempfile.TemporaryDirectory(prefix="any host ")
        self.addCleanup(temporary.cleanup)
        self.folder = pathlib.Path(temporary.name).resolve()
        self.folder.chmod(0o755)
        self.addCleanup(os.umask, os.umask(0o022))
        self.variables = {"PATH": os.environ["PATH"], "JAVA_HOME": str(jdk.find_jdk()), "HOME": str(self.directory("home")),
                          "AWS_EC2_METADATA_DISABLED": "true"}
        self.clone = self._create_clone()
        self.archive = self._create_archive()
        self.launchers = (self.clone, self.archive)

    def _create_clone(self) -> pathlib.Path:
        clone = self.directory("clone")
        for name in ("vault-snapshot", "mvnw", "pom.xml", "cli/pom.xml", "parent/pom.xml", "cli/src/main/assembly/java-options"):
            (clone / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy2(ROOT / name, clone / name)
        shutil.copytree(ROOT / "tools", clone / "tools")
        subprocess.run(["chmod", "-R", "a+rX", clone], check=True)
        built = max((ROOT / "target").glob("*-cli.jar"), key=os.path.getmtime)
        self.jar = pathlib.Path(shutil.copyfile(built, self.directory("clone/target") / built.name))
        return clone / "vault-snapshot"

    def _create_archive(self) -> pathlib.Path:
        archive = self.directory("archive")
        shutil.copyfile(self.jar, archive / "vault-snapshot.jar")
        (archive / "runtime").symlink_to(self.variables["JAVA_HOME"])
        return copy_archive_launcher(archive)

    def require_other_user(self) -> None:
        if os.geteuid() != 0:
            self.skipTest("needs root, to run as another user")
        # Root's PATH can lead to a Python in its home.
        self.variables["PATH"] = "/usr/local/bin:/usr/bin:/bin"
        probe = 'python3 -c "" && test -x "$JAVA_HOME/bin/java" && test -x "$0"'
        if self.call("sh", "-c", probe, self.archive, user=STRANGER).returncode != 0:
            self.skipTest("needs a Python, a JDK and a temporary directory that another user can use")

    def directory(self, name: str, owner: int | None = None, mode: int = 0o755) -> pathlib.Path:
        directory = self.folder / name
        directory.mkdir(parents=True, exist_ok=True)
        directory.chmod(mode)
        if owner is not None:
            os.chown(directory, owner, owner)
        return directory

    def script(self, name: str, text: str) -> pathlib.Path:
        file = self.folder / name
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text if text.startswith("#!") else f"#!/bin/sh\n{text}\n")
        file.chmod(0o755)
        return file

    def with_full_disk(self, directory: pathlib.Path) -> list[str | pathlib.Path]:
        """Returns the start of a command for which the directory has the same files, but no free space."""
        fill = ('cd "$0" && mount -t tmpfs -o size=$(($(du -sk . | cut -f1) + 64))k tmpfs "$0" && cp -a . "$0" && cd "$OLDPWD" '
                '|| exit; cat /dev/zero >"$0/filler" 2>/dev/null; exec "$@"')
        command: list[str | pathlib.Path] = ["unshare", "--mount", "sh", "-c", fill, directory]
        if not shutil.which("unshare") or self.call(*command, "true").returncode != 0:
            self.skipTest("needs root on Linux, to mount a small disk")
        return command

    def call(self, *command: str | pathlib.Path, user: int | None = None, cwd: pathlib.Path | None = None, typed: str = "",
             **variables: str | pathlib.Path | None) -> subprocess.CompletedProcess[str]:
        """Runs a command. A variable whose value is None is unset."""
        environment = {name: str(value) for name, value in {**self.variables, **variables}.items() if value is not None}
        return subprocess.run(command, cwd=cwd or self.folder, env=environment, input=typed, capture_output=True, text=True,
                              user=user, group=user, extra_groups=None if user is None else [], timeout=600)

    def assert_exit_code(self, expected: int, result: subprocess.CompletedProcess[str]) -> str:
        """Returns the command's output."""
        output = result.stdout + result.stderr
        self.assertEqual(expected, result.returncode, output)
        self.assertNotIn("Traceback", output)
        return output

"""Tests that the launchers start on any host, or say why they can't."""

import json
import os
import pathlib
import shutil
import subprocess
import sys
import unittest

from launchers import ROOT, STRANGER, LauncherTestCase

VERSION = r"^vault-snapshot \S+\n$"
# What Maven prints if its mirror refuses a library.
REFUSED_LIBRARY = """\
[INFO] BUILD FAILURE
[ERROR] Failed to execute goal on project app: Could not transfer artifact example:library:jar:1: status: 403 -> [Help 1]
[ERROR]\x20
[ERROR] To see the full stack trace of the errors, re-run Maven with the -e switch.
[ERROR] For more information about the errors and possible solutions, please read the following articles:
[ERROR] [Help 1] http://cwiki.apache.org/confluence/display/MAVEN/DependencyResolutionException
"""
# Prints the cache and the JDK of the scripts. The argument replaces root's home in its passwd entry.
PRINT_CACHE = """
import pwd, sys
pwd.getpwuid = lambda uid: pwd.struct_passwd(("root", "x", 0, 0, "", sys.argv[1], ""))
from local import INSTALL_FOLDER, jdk
jdk.INSTALL_LOCATIONS = ()
print(INSTALL_FOLDER, jdk._find(), sep="\\n")
"""


class LauncherTest(LauncherTestCase):
    def test_user_without_a_usable_home_can_run(self) -> None:
        self.require_other_user()
        for launcher in self.launchers:
            for home in (self.directory("unreadable", mode=0o700), None, ""):
                with self.subTest(launcher=launcher, home=home):
                    # Without JAVA_HOME, the clone's launcher looks for a JDK in the home directory.
                    result = self.call(launcher, "--version", user=STRANGER, HOME=home, JAVA_HOME=None,
                                       PATH=f"{self.variables['JAVA_HOME']}/bin:{self.variables['PATH']}")
                    self.assertRegex(result.stdout, VERSION, result.stderr)

    def test_launchers_pass_the_same_options(self) -> None:
        self.use_java('printf "%s\\n" "$@"')
        arguments = (self.call(launcher).stdout.splitlines() for launcher in self.launchers)
        clone, archive = ([pathlib.Path(word[1:]).read_text() for word in words if word.startswith("@")] for words in arguments)
        self.assertEqual(clone, archive)
        self.assertIn("-XX:-UsePerfData", clone[0])

    def test_java_that_cannot_run_is_exit_code_3(self) -> None:
        # As for a Java that needs glibc, on Alpine.
        self.use_java("#!/missing/loader\n")
        shells = [[shell, str(self.archive)] for shell in ("sh", "bash", "zsh") if shutil.which(shell)]
        for command in ([str(self.clone)], *shells):
            with self.subTest(command):
                self.assertIn("bin/java", self.assert_failed(self.call(*command)))

    @unittest.skipUnless(sys.platform == "linux", "needs ulimit -v")
    def test_command_runs_in_2_gb_of_address_space(self) -> None:
        samples = ROOT / "src/test/resources/openable"
        keys = "\n".join(json.loads((samples / "shares.json").read_text())["unseal_keys_b64"])
        for launcher in self.launchers:
            with self.subTest(launcher):
                result = self.call("sh", "-c", 'ulimit -v 2000000 && exec "$@"', "-", launcher, "kv", "get", "secret/app/db",
                                   "--snapshot", samples / "snapshot.snap", typed=keys)
                self.assertIn("third", self.assert_exit_code(0, result))

    @unittest.skipUnless(sys.platform == "linux", "needs ulimit -v")
    def test_java_that_cannot_start_is_exit_code_3(self) -> None:
        for launcher in self.launchers:
            for setting in ("ulimit -v 300000", "export JAVA_TOOL_OPTIONS=-Xmx1k"):
                with self.subTest(launcher=launcher, setting=setting):
                    result = self.call("sh", "-c", f'{setting} && exec "$0" --version', launcher)
                    self.assertIn("Java can't start", self.assert_failed(result))

    def test_missing_jar_is_exit_code_3(self) -> None:
        self.archive.with_name("vault-snapshot.jar").unlink()
        self.assertIn("can't read", self.assert_failed(self.call(self.archive)))

    def test_missing_options_are_exit_code_3(self) -> None:
        for launcher, options in ((self.clone, "cli/src/main/assembly/java-options"), (self.archive, "java-options")):
            with self.subTest(launcher):
                (launcher.parent / options).unlink()
                self.assertIn("java-options", self.assert_failed(self.call(launcher)))

    def test_unreadable_jar_is_exit_code_3(self) -> None:
        self.require_other_user()
        for launcher, jar in ((self.clone, self.jar), (self.archive, self.archive.with_name("vault-snapshot.jar"))):
            with self.subTest(launcher):
                jar.chmod(0o600)
                self.assertIn(jar.name, self.assert_failed(self.call(launcher, user=STRANGER)))

    def test_deleted_working_directory_is_exit_code_3(self) -> None:
        for launcher in self.launchers:
            with self.subTest(launcher):
                result = self.call("sh", "-c", 'rmdir "$PWD" && exec "$0" --version', launcher, cwd=self.directory("deleted"))
                # The shell itself complains about getcwd, before it reads the launcher.
                ours = [line for line in self.assert_failed(result).splitlines() if "getcwd" not in line]
                self.assertRegex("\n".join(ours), r"\A.*working directory.*deleted.*\Z")

    def test_incomplete_clone_is_exit_code_3(self) -> None:
        (self.clone.parent / "tools/local/console.py").unlink()
        self.assertEqual(1, len(self.assert_failed(self.call(self.clone)).splitlines()))

    def test_refused_library_is_named(self) -> None:
        self.jar.unlink()
        self.use_maven(f"cat <<'END'\n{REFUSED_LIBRARY}END\nexit 1")
        output = self.assert_failed(self.call(self.clone))
        self.assertIn("example:library:jar:1: status: 403\n", output)
        self.assertNotIn("Help 1", output)

    @unittest.skipUnless(os.path.exists("/dev/full"), "needs /dev/full")
    def test_full_disk_leaves_the_old_jar(self) -> None:
        self.use_maven("echo Compiling")
        os.utime(self.jar, (0, 0))
        (self.jar.parent / "build.log").symlink_to("/dev/full")
        result = self.call(self.clone, "--version")
        self.assertRegex(result.stdout, VERSION, result.stderr)
        self.assertRegex(result.stderr, "build.log: No space left on device.\n.*Using the old jar")
        with self.subTest("standard error is on that disk too"):
            self.assertRegex(self.call("sh", "-c", '"$0" --version 2>/dev/full', self.clone).stdout, VERSION)

    def test_full_disk_is_reported_with_its_paths(self) -> None:
        # The start-up cache is created from runs with these snapshots.
        samples = "src/test/resources/openable"
        shutil.copytree(ROOT / samples, self.clone.parent / samples)
        self.use_maven("echo Compiling")
        os.utime(self.jar, (0, 0))
        output = self.assert_exit_code(0, self.call(*self.with_full_disk(self.jar.parent), self.clone, "--version"))
        self.assertRegex(output, r"(?s)build\.log: No space left.*\.jsa: No space left")
        self.assertNotIn("Errno", output)

    def test_with_jdk_survives_a_mavenrc(self) -> None:
        # Maven's script reads ~/.mavenrc like this, and its toolchains plugin tries each JAVA*_HOME.
        (self.folder / "home/.mavenrc").write_text("export JAVA_HOME=/older\n")
        self.use_maven('. "$HOME/.mavenrc"; env | grep "^JAVA.*_HOME="')
        found = self.assert_exit_code(0, self.call(self.clone.parent / "tools/with-jdk", "mvn", "package"))
        self.assertIn(f"={self.variables['JAVA_HOME']}\n", found)

    def test_root_keeps_its_cache_out_of_another_users_home(self) -> None:
        self.require_other_user()
        own, users, roots = self.directory("root"), self.directory("user", STRANGER), self.directory("workspace")
        (self.folder / "link").symlink_to(users)
        for home, passwd_home, expected in ((users, own, own), (self.folder / "link", own, own), (roots, own, roots),
                                            (users, self.folder / "missing", users)):
            with self.subTest(home=home, passwd_home=passwd_home):
                self.assertEqual(f"{expected}/.cache/vault-snapshot-lambda", self.cache_and_jdk(home, passwd_home)[0])

    def test_root_finds_the_jdk_in_the_users_cache(self) -> None:
        self.require_other_user()
        home = self.directory("user", STRANGER)
        cached = self.directory("user/.cache/vault-snapshot-lambda/jdk") / "home"
        cached.symlink_to(self.variables["JAVA_HOME"])
        self.assertEqual(str(cached), self.cache_and_jdk(home, self.directory("root"))[1])

    def cache_and_jdk(self, home: pathlib.Path, passwd_home: pathlib.Path) -> list[str]:
        result = self.call(sys.executable, "-B", "-c", PRINT_CACHE, passwd_home, cwd=ROOT / "tools", HOME=home, JAVA_HOME=None,
                           PATH="")
        return self.assert_exit_code(0, result).splitlines()

    def use_java(self, script: str) -> None:
        home = self.script("jdk/bin/java", script).parent.parent
        self.script("jdk/bin/javac", "")
        (home / "release").write_text('JAVA_VERSION="25"\n')
        self.variables["JAVA_HOME"] = str(home)
        (self.archive.parent / "runtime").unlink()
        (self.archive.parent / "runtime").symlink_to(home)

    def use_maven(self, script: str) -> None:
        maven = self.script("bin/mvn", f'[ "$2" = --version ] && exec echo Apache Maven 3.10.3\n{script}')
        self.variables["PATH"] = f"{maven.parent}:{self.variables['PATH']}"

    def assert_failed(self, result: subprocess.CompletedProcess[str]) -> str:
        self.assertEqual("", result.stdout)
        return self.assert_exit_code(3, result)

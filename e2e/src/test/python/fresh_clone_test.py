"""Tests what a new user meets in a fresh clone, also on a machine that lacks some programs."""

import os
import pathlib
import runpy
import shutil
import subprocess
import sys
import tempfile
import unittest
import zipfile
from unittest import mock

ROOT = pathlib.Path(__file__).resolve().parents[4]
sys.path.insert(0, str(ROOT / "tools"))

from local import INSTALL_FOLDER, jdk, prerequisites, python_lint, results  # noqa: E402


class FreshCloneTest(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)

    def test_missing_python_is_explained(self) -> None:
        for script in ("demo", "drill", "test", "vault-snapshot"):
            with self.subTest(script):
                result = self.call(str(ROOT / script), PATH=str(self.folder))
                self.assertEqual(3 if script == "vault-snapshot" else 1, result.returncode)
                self.assertRegex(result.stderr, "(?s)apt install python3.*dnf install.*brew install")

    def test_only_old_maven_is_replaced_by_the_wrapper(self) -> None:
        for version, folder in (("3.6.3", prerequisites.WRAPPER), ("3.10.0", self.folder)):
            for name in ("mvn", "unzip"):
                self.write(name, f"#!/bin/sh\necho Apache Maven {version}\n").chmod(0o755)
            with self.subTest(version), mock.patch.dict(os.environ, PATH=f"{self.folder}:{os.environ['PATH']}"):
                self.assertEqual(str(folder / "mvn"), shutil.which("mvn", path=jdk.environment()["PATH"]))

    @unittest.skipUnless(shutil.which("unzip"), "the wrapper needs unzip")
    def test_wrapper_runs_maven(self) -> None:
        result = self.call(str(prerequisites.WRAPPER / "mvn"), "--version", JAVA_HOME=str(jdk.find_jdk()))
        self.assertIn("Apache Maven 3.10", result.stdout, result.stderr)

    def test_jar_of_an_interrupted_build_is_replaced(self) -> None:
        self.copy_poms()
        self.write("target/classes/vaultsnapshot/Any.class", "")
        self.call("mvn", "-B", "jar:jar", **jdk.environment())
        jar = self.folder / "target/vault-snapshot-lambda.jar"
        os.truncate(jar, jar.stat().st_size // 2)
        result = self.call("mvn", "-B", "jar:jar", **jdk.environment())
        self.assertTrue(zipfile.is_zipfile(jar), result.stdout)

    def test_maven_says_why_it_skips_the_tests(self) -> None:
        self.copy_poms()
        for options, exit_code in (((), 0), (("-f", "parent"), 1)):
            result = self.call("mvn", "-B", "validate", *options, **jdk.environment())
            self.assertIn("src/test/.aws-sam is missing, so this build skips all tests", result.stdout)
            self.assertEqual(exit_code, result.returncode)

    def test_sam_validates_the_template(self) -> None:
        for name in ("template.yaml", "src/test/resources/samconfig.toml"):
            shutil.copy(ROOT / name, self.folder)
        result = self.call(str(INSTALL_FOLDER / "linters/bin/python"), "-m", "samcli", "validate", "--lint",
                           SAM_CLI_TELEMETRY="0")
        self.assertEqual(0, result.returncode, result.stdout + result.stderr)

    @unittest.skipUnless(shutil.which("git"), "needs Git")
    def test_git_ignores_secrets_and_backups(self) -> None:
        shutil.copy(ROOT / ".gitignore", self.folder)
        self.call("git", "init")
        ignored = ["secret.json", "env.json", "20261217T060000Z-before-restore.snap", "cli/target/a", "e2e/target/a"]
        tracked = ["env.example.json", "src/test/resources/openable/new.snap", "cli/src/test/resources/foreign/new.snap"]
        result = self.call("git", "check-ignore", *ignored, *tracked)
        self.assertEqual(ignored, result.stdout.split())

    def test_only_tests_for_other_machines_may_be_skipped(self) -> None:
        for reason, passes in (("Assumption failed: Needs Linux, for script", True), ("Assumption failed: later", False)):
            self.write("TEST-a.xml", f"""<testsuite><testcase classname="A" name="a"/>
                <testcase classname="A" name="b"><skipped>TestAbortedException: {reason}</skipped></testcase></testsuite>""")
            counts = results.count(self.folder)
            self.assertEqual((1, passes), (counts.passed, counts.all_passed))

    def test_installed_launchers_start(self) -> None:
        install = runpy.run_path(str(ROOT / "tools/install"))["install"]
        # Each Python environment has the launcher pip, so this test needs no package.
        with mock.patch.dict(install.__globals__, INSTALL_FOLDER=self.folder, pip=mock.Mock()):
            install("linters", "fingerprint")
        self.assertIn(str(self.folder / "linters"), self.call(str(self.folder / "linters/bin/pip"), "--version").stdout)

    def test_new_scripts_need_type_annotations(self) -> None:
        shell_and_python = "\n".join((ROOT / "demo").read_text().splitlines()[:3])
        for name, header in (("python", "#!/usr/bin/env python3"), ("both", shell_and_python)):
            self.write(name, f"{header}\ndef main(arguments):\n    pass\n")
        self.write("shell", '#!/bin/sh\nexec python3 -m http.server "$@"\n')
        for name, command in python_lint.commands(self.folder).items():
            with self.subTest(name):
                self.assertEqual([str(self.folder / "both"), str(self.folder / "python")], command[-2:])
                self.assertRegex(self.call(*command).stdout, "missing a type annotation|Missing type annotation")

    def copy_poms(self) -> None:
        for module in (".", "cli", "e2e", "parent"):
            self.write(f"{module}/pom.xml", (ROOT / module / "pom.xml").read_text())

    def write(self, name: str, text: str) -> pathlib.Path:
        (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
        (self.folder / name).write_text(text)
        return self.folder / name

    def call(self, *command: str, **variables: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(command, cwd=self.folder, env={**os.environ, **variables}, capture_output=True, text=True)

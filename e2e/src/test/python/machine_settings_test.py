"""Tests that a machine's settings for Java, Git and unpacking change no result. Run ./vault-snapshot once before."""

import json
import os
import pathlib
import random
import shutil
import subprocess
import sys
import tempfile
import unittest

from launchers import copy_archive_launcher

ROOT = pathlib.Path(__file__).resolve().parents[4]
sys.path.insert(0, str(ROOT / "tools"))

from local import INSTALL_FOLDER, jdk  # noqa: E402

# tools/long-tests sets this.
RUNS_ALL_VARIANTS = os.environ.get("SCRIPT_VARIANTS") == "all"
VARIABLES = ("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")
SNAPSHOTS = ROOT / "src/test/resources/openable"
COMPANY_OPTIONS = (
    "-verbose:gc",
    "-XX:StartFlightRecording",
    "-XX:+PrintGCDetails -XX:+UseGCLogFileRotation -XX:NumberOfGCLogFiles=5 -XX:GCLogFileSize=10M",
    "-XX:+PrintCommandLineFlags",
    "-Xlog:gc*",
    "-XX:+UseG1GC -XX:MaxGCPauseMillis=200 -XX:+UseStringDeduplication",
    "-Xms64m -Xmx512m -XX:+ExitOnOutOfMemoryError",
    "-XX:+UseContainerSupport -XX:MaxRAMPercentage=75",
    "-Dfile.encoding=ISO-8859-1 -Duser.language=tr -Duser.timezone=Asia/Tokyo",
    "-Dhttps.proxyHost=proxy.invalid -Dhttps.proxyPort=3128 -Dhttp.nonProxyHosts='localhost|*.corp'",
)
REMOVED = ("-verbose", "-verbose:gc", '"-verbose:gc"', "-Xlog:gc*", '-Xlog:gc:file="/var/my logs/gc.log"', "-Xloggc:gc.log",
           "-XX:+PrintFlagsFinal", "-XX:+UseG1GC", "'-XX:+UseParallelGC'", "-XX:+AggressiveHeap", "--show-version")
KEPT = ("-Xmx1g", "-XX:+UseGCOverheadLimit", "-XX:-PrintWarnings", "-javaagent:agent.jar", "-Dglob=*", "-Dlog=-Xlog",
        '-Djavax.net.ssl.trustStore="/etc/my  company/cacerts"', "-Dhttp.proxyPassword='a\" -verbose $HOME `id` \\'",
        '"-Dnote=it\'s -XX:+UseG1GC"', '-Dempty=""', "-Dname=müller%s\u3000-Xlog")


class MachineSettingsTest(unittest.TestCase):
    environment: dict[str, str]

    @classmethod
    def setUpClass(cls) -> None:
        cls.environment = jdk.environment()

    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)

    def test_output_has_only_what_the_command_prints(self) -> None:
        keys = "\n".join(json.loads((SNAPSHOTS / "shares.json").read_text())["unseal_keys_b64"])
        read = ["kv", "get", "secret/app/db", "--snapshot", str(SNAPSHOTS / "snapshot.snap")]
        for turn, launcher in enumerate((ROOT / "vault-snapshot", self.archive_launcher())):
            as_json = self.call(launcher, *read, "--json", typed=keys).stdout
            self.assertIn("third", as_json)
            for index, options in enumerate(COMPANY_OPTIONS):
                if not RUNS_ALL_VARIANTS and index % 2 != turn:
                    continue
                with self.subTest(launcher=launcher, options=options):
                    everywhere = dict.fromkeys(VARIABLES, options)
                    field = self.call(launcher, *read, "--field", "password", typed=keys, variables=everywhere)
                    self.assertEqual("third", field.stdout)
                    if RUNS_ALL_VARIANTS or index < 2:
                        in_one = {VARIABLES[index % len(VARIABLES)]: options}
                        self.assertEqual(as_json, self.call(launcher, *read, "--json", typed=keys, variables=in_one).stdout)

    def test_other_options_stay_in_their_variables_as_typed(self) -> None:
        java = "#!/bin/sh\necho 'openjdk version \"25\"'; echo \"$*\"\n"
        java += "".join(f"printenv {name} || true\n" for name in VARIABLES)
        home = self.folder / "jdk"
        self.write(home / "release", 'JAVA_VERSION="25"\n')
        for name in ("java", "javac"):
            self.write(home / "bin" / name, java).chmod(0o755)
        clone = self.copy_project()
        self.write(clone / "target/vault-snapshot-lambda-1-cli.jar", "")
        archive = copy_archive_launcher(self.write(self.folder / "vault-snapshot.jar", "").parent)
        for seed in range(20):
            chance = random.Random(seed)
            typed = {name: chance.choices(REMOVED + KEPT, k=chance.randrange(6)) for name in VARIABLES}
            variables = {name: "".join(chance.choice((" ", "  ", "\t", "\n")) + option for option in options)
                         for name, options in typed.items()}
            expected = [" ".join(option for option in options if option in KEPT) for options in typed.values()]
            for launcher in (clone / "vault-snapshot", archive):
                with self.subTest(launcher=launcher, seed=seed):
                    started = self.call(launcher, variables={**variables, "JAVA_HOME": str(home)}, check=False)
                    _, arguments, *received = started.stdout.splitlines()
                    self.assertEqual([options for options in expected if options], received)
                    self.assertNotIn("proxyPassword", arguments)

    def test_builds_work_with_the_users_collector(self) -> None:
        clone = self.copy_project()
        # Compiling the real code would take minutes.
        for file, member in (("src/main/java/vaultsnapshot/core/Sample", "int field;"),
                             ("src/test/java/vaultsnapshot/core/SampleTest", "@org.junit.jupiter.api.Test void passes() {}"),
                             ("cli/src/main/java/vaultsnapshot/cli/Main", 'void main() { IO.println("started"); }')):
            *_, package, name = file.split("/")
            self.write(clone / f"{file}.java", f"package vaultsnapshot.{package}; final class {name} {{ {member} }}")
        variables = {"JAVA_TOOL_OPTIONS": "-XX:+UseG1GC -verbose:gc", "SAM_CLI_TELEMETRY": "0"}
        with self.subTest("the first ./vault-snapshot"):
            self.assertEqual("started\n", self.call(clone / "vault-snapshot", variables=variables).stdout)
        with self.subTest("a build never writes into the jar, which an interruption would leave damaged"):
            jar = next((clone / "target").glob("*-cli.jar"))
            os.link(jar, self.folder / "previous.jar")
            os.utime(jar, (0, 0))
            self.assertEqual("started\n", self.call(clone / "vault-snapshot", variables=variables).stdout)
            self.assertNotEqual(0, jar.stat().st_mtime)
            self.assertEqual(0, (self.folder / "previous.jar").stat().st_mtime)
        if not RUNS_ALL_VARIANTS:
            return
        with self.subTest("sam build"):
            shutil.copy(ROOT / "src/test/resources/samconfig.toml", clone)
            self.call(INSTALL_FOLDER / "linters/bin/python", "-m", "samcli", "build", variables=variables, cwd=clone)
        with self.subTest("mvn test"):
            tested = self.call("mvn", "-B", "test", "-Dspotless.check.skip=true", variables=variables, cwd=clone)
            self.assertIn("Tests run: 1, Failures: 0", tested.stdout)

    @unittest.skipUnless(shutil.which("git"), "needs Git")
    def test_clone_with_autocrlf_has_the_same_bytes(self) -> None:
        origin = self.copy_project()
        self.write(origin / "cli/src/test/resources/recorded.txt", "from Windows\r\nand from Linux\n")
        git = ["git", "-c", "core.autocrlf=true", "-c", "user.name=test", "-c", "user.email=test@example.com"]
        for arguments in (["init"], ["add", "."], ["commit", "--no-gpg-sign", "-m", "All files"], ["clone", ".", "../clone"]):
            self.call(*git, *arguments, cwd=origin)

        clone = self.folder / "clone"
        files = self.call("git", "ls-files", cwd=clone).stdout.splitlines()
        self.assertEqual([], [file for file in files if (clone / file).read_bytes() != (origin / file).read_bytes()])
        self.assertIn("usage: ./demo", self.call(clone / "demo", "--help").stdout)

    def test_zip_without_file_modes_gets_a_chmod_that_works(self) -> None:
        project = self.copy_project()
        for file in project.rglob("*"):
            file.chmod(0o755 if file.is_dir() else 0o644)
        programs = self.folder / "without Maven"
        programs.mkdir()
        (programs / "unzip").touch(0o755)

        advice = ""
        for script in ("demo", "drill", "test", "tools/long-tests", "vault-snapshot"):
            with self.subTest(script):
                result = self.call(sys.executable, project / script, variables={"PATH": str(programs)}, check=False)
                self.assertEqual(3 if script == "vault-snapshot" else 1, result.returncode)
                self.assertNotIn("Traceback", result.stderr)
                advice = (result.stdout + result.stderr).splitlines()[-1].partition(" Run: ")[2]
                self.assertIn("chmod", advice)

        self.call("sh", "-c", advice)
        scripts = [file for file in project.rglob("*") if file.is_file() and not file.suffix and ".ci" not in file.parts
                   and file.read_bytes().startswith(b"#!")]
        self.assertEqual([], [script for script in scripts if not os.access(script, os.X_OK)])

    def archive_launcher(self) -> pathlib.Path:
        """Returns the launcher of a stand-in for an archive for Linux."""
        (self.folder / "vault-snapshot.jar").symlink_to(max((ROOT / "target").glob("*-cli.jar"), key=os.path.getmtime))
        (self.folder / "runtime").symlink_to(jdk.find_jdk())
        return copy_archive_launcher(self.folder)

    def copy_project(self) -> pathlib.Path:
        """Copies all files but the Java code, and the service lists that name its classes."""
        project = self.folder / "my project"
        shutil.copytree(ROOT, project, ignore=shutil.ignore_patterns(".git", "target", "java", "services"))
        shutil.rmtree(project / ".aws-sam", ignore_errors=True)
        return project

    def write(self, file: pathlib.Path, text: str) -> pathlib.Path:
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_bytes(text.encode())
        return file

    def call(self, *command: str | pathlib.Path, variables: dict[str, str] | None = None, typed: str = "",
             cwd: pathlib.Path | None = None, check: bool = True) -> subprocess.CompletedProcess[str]:
        result = subprocess.run(command, cwd=cwd or self.folder, env={**self.environment, **(variables or {})}, input=typed,
                                capture_output=True, text=True)
        if check:
            self.assertEqual(0, result.returncode, result.stdout + result.stderr)
        return result

#!/usr/bin/env python3
"""Tests the project's scripts. Run ./vault-snapshot before, because the tests use its jar."""

import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
import zipfile
from unittest import mock

from launchers import copy_archive_launcher

sys.dont_write_bytecode = True
ROOT = pathlib.Path(__file__).resolve().parents[4]
SAMCONFIG = ROOT / "src/test/resources/samconfig.toml"
sys.path.insert(0, str(ROOT / "tools"))

from local import INSTALL_FOLDER, console, docker, jdk, pinned_jdk, pinned_libraries, program  # noqa: E402


class ScriptsTest(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)

    def test_each_command_has_help(self):
        for command in ("demo", "drill", "test", "vault-snapshot", "bench/run", "tools/fuzz", "tools/install", "tools/release",
                        "tools/long-tests"):
            with self.subTest(command):
                self.assertIn("usage:", run(ROOT / command, "--help").stdout.lower())

    def test_weekly_workflow_runs_every_part_of_the_long_tests(self):
        parts = run(ROOT / "tools/long-tests", "--help").stdout.partition("{")[2].partition("}")[0]
        self.assertIn(f"part: [{parts.replace(',', ', ')}]", (ROOT / ".github/workflows/weekly.yml").read_text())

    def test_vault_snapshot_runs_the_old_jar_if_it_cannot_build(self):
        project = self.copy_project()
        (project / "target").mkdir()
        for jar in (ROOT / "target").glob("*-cli.jar"):
            shutil.copy2(jar, project / "target")
        os.utime(project / "pom.xml")
        without_maven = {**os.environ, "JAVA_HOME": str(jdk.find_jdk()), "PATH": ""}
        self.assert_runs_old_jar(project, without_maven, "for the Maven wrapper")
        # Even root can't write to a folder as if it was a file.
        (project / "target" / "build.log").mkdir()
        self.assert_runs_old_jar(project, os.environ, "Can't write")

    def test_simultaneous_commands_share_one_build(self):
        project = self.copy_project()
        jar = max((ROOT / "target").glob("*-cli.jar"), key=os.path.getmtime)
        write_script(self.folder / "bin/mvn", f"""case "$*" in
            *package) sleep 3; cp '{jar}' target/ ;;
            *) echo Apache Maven 3.10.99 ;;
            esac""")
        environment = {**os.environ, "PATH": f"{self.folder / 'bin'}{os.pathsep}{os.environ['PATH']}"}

        results = console.run_together(*[lambda: run(project / "vault-snapshot", "--version", env=environment)] * 2)

        self.assertEqual(1, sum("Building ..." in result.stderr for result in results))
        for result in results:
            self.assertRegex(result.stdout, r"^\S+ \d+\.\d+\.\d+\n$")

    def test_each_shipped_source_outdates_the_jar(self):
        project = self.copy_project()
        write_script(self.folder / "bin/mvn", "echo Apache Maven 3.10.99")
        environment = {**os.environ, "JAVA_HOME": str(self.fake_jdk("")), "PATH": f"{self.folder / 'bin'}:{os.environ['PATH']}"}
        jar = project / "target/vault-snapshot-lambda-1-cli.jar"
        jar.parent.mkdir()
        jar.touch()
        built = jar.stat().st_mtime
        for source in ("pom.xml", "parent/pom.xml", "cli/pom.xml", "src/main/assembly", "cli/src/main/assembly", "README.md"):
            with self.subTest(source):
                os.utime(project / source, (built + 1, built + 1))
                started = run(project / "vault-snapshot", env=environment)
                os.utime(project / source, (built, built))
                self.assertEqual(source != "README.md", "Building ..." in started.stderr)

    def assert_runs_old_jar(self, project, environment, warning):
        result = run(sys.executable, project / "vault-snapshot", "--version", env=environment)
        self.assertRegex(result.stdout, r"^\S+ \d+\.\d+\.\d+\n$")
        self.assertIn(warning, result.stderr)
        self.assertIn("Using the old jar", result.stderr)

    def test_jdk_needs_a_release_file_and_a_compiler(self):
        for missing in ("release", "bin/javac"):
            home = self.fake_jdk("")
            write_script(home / "bin/javac", "echo javac 25")
            with self.subTest(missing), mock.patch.dict(os.environ, JAVA_HOME=str(home)):
                self.assertEqual(home, jdk.find_jdk())
                (home / missing).unlink()
                with mock.patch.object(jdk, "_candidates", return_value=[home]):
                    self.assertIsNone(jdk._find())

    def test_only_the_command_gets_credentials(self):
        project = self.copy_project()
        tools = self.fake_jdk('echo "$VAULT_TOKEN" "$@"')
        write_script(tools / "mvn", f"env >> '{project}/maven-environment'; [ $2 = --version ] && exec echo Apache Maven 3.10.0\n"
                                    "touch target/vault-snapshot-lambda-1-cli.jar")
        secrets = dict.fromkeys(("VAULT_TOKEN", "BAO_TOKEN", "AWS_SECRET_ACCESS_KEY"), "canary")
        environment = {**os.environ, **secrets, "JAVA_HOME": str(tools), "PATH": f"{tools}:{os.environ['PATH']}"}
        started = run(project / "vault-snapshot", "list", env=environment)
        self.assertRegex(started.stdout, "^canary .*-jar .* list\n$")
        self.assertNotIn("canary", (project / "maven-environment").read_text())

    def test_names_with_umlauts_work_without_utf8_locale(self):
        jar = max((ROOT / "target").glob("*-cli.jar"))
        folder = self.folder / "größe"
        folder.mkdir()
        copy_archive_launcher(folder)
        (folder / "vault-snapshot.jar").symlink_to(jar)
        snapshot = folder / "märz.snap"
        shutil.copy(ROOT / "src/test/resources/openable/snapshot.snap", snapshot)
        environment = {**os.environ, "JAVA_HOME": str(jdk.find_jdk()), "LC_ALL": "POSIX"}
        for script in (ROOT / "vault-snapshot", folder / "vault-snapshot"):
            with self.subTest(script):
                self.assertIn("märz.snap", run(script, "verify", snapshot, env=environment).stdout)

    def test_crashes_write_no_memory_to_disk(self):
        jdk_home = self.fake_jdk("""echo 'openjdk version "25.0.1"' $(cat "${1#@}"); ulimit -c""")
        (self.folder / "vault-snapshot.jar").touch()
        for script in (ROOT / "vault-snapshot", copy_archive_launcher(self.folder)):
            with self.subTest(script):
                started = run("sh", "-c", 'ulimit -Sc "$(ulimit -Hc)"; "$0" list', script,
                              env={**os.environ, "JAVA_HOME": str(jdk_home)})
                self.assertRegex(started.stdout, "-XX:-CreateCoredumpOnCrash .*\n0\n$")

    @unittest.skipUnless(sys.platform == "linux", "needs the stat of Linux")
    def test_documented_secret_is_readable_only_by_its_owner(self):
        write_script(self.folder / "vault", "echo canary")
        write_script(self.folder / "aws", "stat --format=%a secret.json; cat secret.json")
        (self.folder / "vault-ca.pem").write_text("certificate")
        section = (ROOT / "docs/setup/manual-setup.md").read_text().split("\n## ")[2]
        commands = "".join(re.findall("```sh\n(.*?)```", section, re.DOTALL))
        environment = {**os.environ, "PATH": f"{self.folder}:{os.environ['PATH']}"}
        stored = subprocess.run(["bash", "-ec", f"umask 022; {commands} umask"], cwd=self.folder, env=environment,
                                capture_output=True, text=True, check=True).stdout
        self.assertRegex(stored, r'(?s)^600\n.*"secret_id": "canary".*"ca_cert": "certificate".*\n0022\n$')

    def test_maven_refuses_wrong_checksums(self):
        project = self.copy_project()
        artifact = self.folder / "repository/example/parent/1/parent-1.pom"
        artifact.parent.mkdir(parents=True)
        coordinates = "<modelVersion>4.0.0</modelVersion><groupId>example</groupId><version>1</version>"
        artifact.write_text(f"<project>{coordinates}<artifactId>parent</artifactId><packaging>pom</packaging></project>")
        artifact.with_name("parent-1.pom.sha1").write_text("0" * 40)
        (project / "pom.xml").write_text(
            f"<project>{coordinates}<artifactId>child</artifactId><packaging>pom</packaging>"
            "<parent><groupId>example</groupId><artifactId>parent</artifactId><version>1</version><relativePath/></parent>"
            f"<repositories><repository><id>local</id><url>file://{self.folder}/repository</url></repository></repositories>"
            "</project>")
        settings = self.folder / "settings.xml"
        settings.write_text("<settings/>")
        built = subprocess.run(["mvn", "-B", "-s", settings, "-gs", settings, f"-Dmaven.repo.local={self.folder}/cache",
                                "validate"], cwd=project, capture_output=True, text=True, env=jdk.environment())
        self.assertIn("Checksum validation failed", built.stdout)
        self.assertNotEqual(0, built.returncode)

    def test_command_contains_the_licences_of_its_libraries(self):
        with zipfile.ZipFile(max((ROOT / "target").glob("*-cli.jar"))) as jar:
            licences = jar.read("META-INF/LICENSE.txt").decode()
        self.assertIn("Apache License", licences)
        self.assertIn("QOS.ch", licences, "SLF4J's licence is missing")

    def test_release_refuses_a_jdk_with_another_hash(self):
        (self.folder / "jdk.tar.gz").write_text("not the pinned JDK")
        pins = self.folder / "jdk.txt"
        pins.write_text(f"{'0' * 64}  file://{self.folder}/jdk.tar.gz\n")
        unpacked = self.folder / "unpacked"
        unpacked.mkdir()
        with self.assertRaisesRegex(console.ScriptError, "Don't use it"):
            pinned_jdk.unpack(unpacked, pins)

    def test_release_refuses_a_library_with_another_hash(self):
        jar = self.folder / pinned_libraries.PINS.read_text().split()[-1]
        jar.write_text("not the pinned library")
        with self.assertRaisesRegex(console.ScriptError, f"(?s)don't use them.*{jar.name}"):
            pinned_libraries.check([jar])

    def test_badly_formatted_code(self):
        project = self.copy_project()
        code = project / "src/test/java/vaultsnapshot/FormatTest.java"
        code.parent.mkdir(parents=True)
        for module in ("", "cli"):
            (project / module / "target/classes").mkdir(parents=True)
        code.write_text("package vaultsnapshot;\nfinal class FormatTest {\n@org.junit.jupiter.api.Test void passes() {}}\n")
        self.assertIn("1 passed, 0 failed", run(project / "test", "FormatTest").stdout)
        run(project / "test", "--format")
        self.assertIn("\n  @org.junit.jupiter.api.Test\n", code.read_text())

    def fake_jdk(self, java):
        home = self.folder / "jdk"
        write_script(home / "bin/javac", "exit 1")
        (home / "release").write_text('JAVA_VERSION="25.0.1"\n')
        write_script(home / "bin/java", java)
        return home

    def copy_project(self):
        """Copies all files but the Java code, and the service lists that name its classes.

        The sample snapshots stay behind too, or the launcher would spend most of a test on its start-up cache.
        """
        project = self.folder / "project"
        omitted = {".git", "target", "java", "services", "openable"}
        shutil.copytree(ROOT, project, ignore=lambda folder, names: omitted & set(names))
        shutil.rmtree(project / ".aws-sam", ignore_errors=True)
        return project


@unittest.skipUnless(sys.platform == "linux", "only the archives for Linux contain Java")
class ReleaseTest(unittest.TestCase):
    """Uses the archives as people do who have neither Java nor the source code."""

    @classmethod
    def setUpClass(cls):
        run(*re.search("(?m)^ *tools/release.*", (ROOT / "docs/setup/archive.md").read_text()).group().split(), cwd=ROOT)
        folder = tempfile.TemporaryDirectory(prefix="größe mit Leerzeichen ")
        cls.addClassCleanup(folder.cleanup)
        cls.folder = pathlib.Path(folder.name)
        cls.archive = next((ROOT / "target/release").glob("*-linux-*.tar.gz"))
        run("tar", "-xzf", cls.archive, "-C", cls.folder)
        cls.unpacked = next(cls.folder.iterdir())
        cls.programs = cls.folder / "programs"
        cls.programs.mkdir()
        for name in ("sh", "dirname", "readlink"):
            (cls.programs / name).symlink_to(shutil.which(name))
        (cls.programs / "vault-snapshot").symlink_to(cls.unpacked / "vault-snapshot")

    def test_backup_and_recovery_without_java(self):
        run(jdk.find_jdk() / "bin/java", "-XX:TieredStopAtLevel=1", *program.options(),
            "vaultsnapshot.programs.release.TryArchive", self.programs, env={**os.environ, "LC_ALL": "C.UTF-8"})

    @unittest.skipUnless((INSTALL_FOLDER / "opentofu/conda/plugins").is_dir() and (INSTALL_FOLDER / "vault/bin/vault").exists(),
                         "needs: tools/install opentofu vault")
    def test_terraform_module(self):
        run(jdk.find_jdk() / "bin/java", "-XX:TieredStopAtLevel=1", *program.options(),
            "vaultsnapshot.programs.release.TryModule", self.archive)

    def test_command_runs_without_java(self):
        snapshots = ROOT / "src/test/resources/openable"
        keys = json.loads((snapshots / "shares.json").read_text())["unseal_keys_b64"]
        # With -Xshare:on, Java fails if it can't use the start-up cache.
        environment = {"PATH": str(self.programs), "JDK_JAVA_OPTIONS": "-Xshare:on"}
        result = subprocess.run(
            ["vault-snapshot", "kv", "get", "secret/app/db", "--field", "password", "--snapshot", snapshots / "snapshot.snap"],
            input="\n".join(keys), capture_output=True, text=True, env=environment)
        self.assertEqual("third", result.stdout, result.stderr)

    def test_runtime_trusts_mozillas_cas_only(self):
        """The JDK of this machine can also trust private ones."""
        trusted = run(jdk.find_jdk() / "bin/keytool", "-list", "-rfc", "-storepass", "none", "-keystore",
                      self.unpacked / "runtime/lib/security/cacerts").stdout
        mozilla = pathlib.Path(run(INSTALL_FOLDER / "linters/bin/python", "-m", "certifi").stdout.strip()).read_text()
        self.assertGreater(len(certificates(mozilla)), 100)
        self.assertEqual(certificates(mozilla), certificates(trusted))

    def test_sam_build_keeps_the_packaged_function(self):
        project = self.folder / "project"
        project.mkdir()
        for name in ("template.yaml", "function.zip"):
            shutil.copy(self.unpacked / name, project)
        shutil.copy(SAMCONFIG, project)
        subprocess.run([INSTALL_FOLDER / "linters/bin/python", "-m", "samcli", "build"], cwd=project, check=True,
                       capture_output=True, env={**os.environ, "SAM_CLI_TELEMETRY": "0"})
        built = project / ".aws-sam/build"
        packages = re.findall("CodeUri: (.*)", (built / "template.yaml").read_text())
        self.assertEqual([project / "function.zip"] * 2, [(built / package).resolve() for package in packages])

    def test_samconfig_of_a_clone_deploys_without_a_build(self):
        names = re.findall('(?m)^template = "(.*)"', SAMCONFIG.read_text())
        self.assertTrue(names)
        for name in names:
            template = self.unpacked / name
            packages = re.findall("CodeUri: (.*)", template.read_text())
            self.assertEqual([self.unpacked / "function.zip"] * 2, [(template.parent / path).resolve() for path in packages])

    def test_pages_link_only_to_what_the_archive_has(self):
        self.assertEqual((ROOT / "README.md").read_text(), (self.unpacked / "README.md").read_text())
        links = [page.parent / link for page in self.unpacked.rglob("*.md") if "runtime" not in page.parts
                 for link in re.findall(r"]\(([^)#:]+)[)#]", page.read_text())]
        self.assertEqual([], [str(link) for link in links if not link.exists()])

    def test_hash_check_covers_every_pinned_library(self):
        pinned = re.findall(r"(?m)^\w+  (.*\.jar)$", pinned_libraries.PINS.read_text())
        self.assertEqual(sorted(pinned), sorted(jar.name for jar in pinned_libraries.find_shipped()))

    def test_sbom_and_notices_name_every_library(self):
        sbom = json.loads((self.unpacked / "sbom.cdx.json").read_text())
        self.assertEqual("vault-snapshot-lambda", sbom["metadata"]["component"]["name"])
        components = sbom["components"]
        pinned = re.findall(r"(?m)^\w+  (.*?)(?:-linux-\w+)?\.jar$", pinned_libraries.PINS.read_text())
        self.assertEqual(set(pinned), {f"{each['name']}-{each['version']}" for each in components})
        notices = (self.unpacked / "THIRD-PARTY.txt").read_text()
        for name in ("AWS-LC", *(f"{each['name']}:{each['version']}" for each in components)):
            self.assertIn(name, notices)
        self.assertIn(b"META-INF/maven/software.amazon.awssdk/s3/pom.properties", (self.unpacked / "vault-snapshot.jar").read_bytes())

    def test_tab_completes_commands(self):
        script = 'source "$1"; COMP_WORDS=(vault-snapshot rec); COMP_CWORD=1; _complete_vault-snapshot; echo "${COMPREPLY[@]}"'
        self.assertEqual("recover\n", run("bash", "-c", script, "bash", self.unpacked / "completion").stdout)

    def test_old_java_is_refused(self):
        home = self.folder / "old"
        write_script(home / "bin/java", """echo 'openjdk version "21.0.5"'""")
        launcher = self.folder / "vault-snapshot"
        copy_archive_launcher(self.folder)
        (self.folder / "vault-snapshot.jar").touch()
        environment = {"PATH": f"{home}/bin:{os.environ['PATH']}", "JAVA_HOME": str(home)}
        result = subprocess.run([launcher, "list"], capture_output=True, text=True, env=environment)
        self.assertEqual(3, result.returncode)
        self.assertIn("vault-snapshot needs Java 25", result.stderr)


class DockerTest(unittest.TestCase):
    """Only .ci/run may install packages, or create images with official names."""

    def test_missing_engine_is_not_installed(self):
        with mock.patch.object(docker, "start_engine", side_effect=AssertionError):
            with docker.engine({**os.environ, "DOCKER_HOST": "unix:///missing"}, in_ci=False) as problem:
                self.assertIn("sudo apt install docker.io", problem)

    def test_docker_option_fails_without_an_engine(self):
        result = subprocess.run([ROOT / "test", "--docker"], capture_output=True, text=True,
                                env={**os.environ, "DOCKER_HOST": "unix:///missing"})
        self.assertEqual(1, result.returncode)
        self.assertIn("Can't connect to the Docker engine", result.stdout)

    def test_lambda_image_has_the_architecture_of_the_template(self):
        architecture = docker.LAMBDA_IMAGE.rsplit("-", 1)[1]
        self.assertEqual([architecture], re.findall(r"(?s) Architecture:.*?Default: (\w+)", (ROOT / "template.yaml").read_text()))

    def test_missing_image_is_not_replaced(self):
        succeeds = mock.patch.object(docker, "succeeds", side_effect=lambda command, *_: command[1] == "version")
        with succeeds, mock.patch.object(docker, "run", side_effect=AssertionError):
            with docker.engine(dict(os.environ), in_ci=False) as problem:
                self.assertIn("docker pull localstack/localstack:", problem)


def certificates(text):
    """Returns the certificates in a text with PEM blocks."""
    blocks = re.findall("-----BEGIN CERTIFICATE-----(.*?)-----END", text, re.DOTALL)
    return {re.sub(r"\s", "", block) for block in blocks}


def write_script(path, commands):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(f"#!/bin/sh\n{commands}\n")
    path.chmod(0o755)


def run(*command, env=None, cwd=None):
    """Runs a command that must succeed."""
    result = subprocess.run(command, capture_output=True, text=True, env=env, cwd=cwd)
    if result.returncode != 0:
        raise AssertionError(f"{command} failed:\n{result.stdout}{result.stderr}")
    return result


if __name__ == "__main__":
    unittest.main()

"""Tests the set-up on a machine without a suitable JDK or Python. Only uv is really downloaded; a directory mirrors the rest."""

import hashlib
import io
import json
import os
import pathlib
import platform
import shutil
import subprocess
import sys
import tempfile
import unittest
from unittest import mock

ROOT = pathlib.Path(__file__).resolve().parents[4]
sys.path.insert(0, str(ROOT / "tools"))

from local import console, installers, jdk, pinned_jdk, prerequisites, runtimes  # noqa: E402


class RuntimesTest(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name).resolve()
        self.cache = self.folder / "cache"
        self.conda: str | None = None
        self.output = io.StringIO()
        self.addCleanup(mock.patch.stopall)
        mock.patch("sys.stdout", self.output).start()
        mock.patch.object(runtimes, "INSTALL_FOLDER", self.cache).start()
        mock.patch.object(prerequisites, "CACHED_JDK", self.cache / "jdk/home").start()
        mock.patch.object(prerequisites, "CACHED_PYTHON", self.cache / "python/python3").start()
        mock.patch.object(prerequisites, "_pythons", list).start()
        mock.patch.object(jdk, "_candidates", list).start()
        mock.patch.object(installers, "find_conda", side_effect=lambda: self.conda).start()
        mock.patch.object(platform, "system", lambda: "Linux").start()
        self.script("packages/lib/jvm/bin/javac", "")
        self.script("packages/lib/jvm/lib/security/cacerts", "")
        self.script("packages/bin/python3", "echo 3.14")
        self.jdk = self.folder / "packages/lib/jvm"
        (self.jdk / "release").write_text('JAVA_VERSION="25"\n')
        self.mirror_temurin()

    def test_conda_installs_each_once_and_gets_no_credentials(self) -> None:
        self.conda = self.script("conda", f'cd "{self.folder}"; echo "$*$VAULT_TOKEN" >> calls; cp -R packages "$5"')
        with mock.patch.dict(os.environ, VAULT_TOKEN="canary"), mock.patch.object(prerequisites, "has_maven"):
            for _ in range(2):
                self.assertEqual(str(self.cache / "jdk/home"), jdk.environment(with_servers=True)["JAVA_HOME"])
        calls = [line.split("--override-channels ")[1] for line in (self.folder / "calls").read_text().splitlines()]
        self.assertEqual(["--channel conda-forge openjdk=25", "--channel conda-forge python=3.14"], calls)
        self.assertIn(f"Installing it into {self.cache}/jdk", self.output.getvalue())
        self.assertIn("tools/with-jdk sam build", self.output.getvalue())

    def test_temurin_matches_the_processor(self) -> None:
        for machine, name in (("x86_64", "_x64_"), ("aarch64", "_aarch64_")):
            with mock.patch.object(platform, "machine", return_value=machine):
                self.assertIn(name, jdk.find_jdk().resolve().name)
            shutil.rmtree(self.cache)

    def test_temurin_replaces_a_failed_conda_installation(self) -> None:
        self.conda = self.script("conda", 'mkdir "$5"; exit 1')
        with mock.patch.object(platform, "machine", return_value="x86_64"):
            self.assertIn("_x64_", jdk.find_jdk().resolve().name)
        self.assertFalse((self.cache / "jdk/conda").exists())

    def test_jdk_trusts_the_cas_of_the_system(self) -> None:
        stores = (str(self.folder / "missing"), self.script("cacerts", "company CA"))
        with mock.patch.object(runtimes, "SYSTEM_TRUST_STORES", stores), mock.patch.object(platform, "machine", lambda: "x86_64"):
            self.assertIn("company CA", (jdk.find_jdk() / "lib/security/cacerts").read_text())

    def test_altered_download_is_not_installed(self) -> None:
        for archive in self.folder.glob("*.tar.gz"):
            archive.write_bytes(archive.read_bytes() + b"\0")
        with mock.patch.object(platform, "machine", return_value="x86_64"):
            self.assertRaisesRegex(console.ScriptError, "Don't use it", jdk.find_jdk)
        self.assertFalse(prerequisites.CACHED_JDK.exists())

    def test_macos_without_conda_gets_advice(self) -> None:
        with mock.patch.object(platform, "system", return_value="Darwin"):
            self.assertRaisesRegex(console.ScriptError, "(?s)no JDK for Darwin.*brew install openjdk@25", jdk.find_jdk)

    @unittest.skipUnless(sys.platform == "linux", "the mirror has only a Python for Linux")
    def test_uv_installs_python(self) -> None:
        self.script("python/bin/python3.14", "echo 3.14")
        (self.folder / "python/lib/python3.14").mkdir(parents=True)
        (self.folder / "python/lib/python3.14/_sysconfigdata__linux.py").write_text(
            "# system configuration generated and used by the sysconfig module\nbuild_time_vars = {}\n")
        sha256, url = self.publish(self.folder / "python", "python")
        (self.folder / "index.json").write_text(json.dumps({f"cpython-3.14.0-linux-{platform.machine()}-gnu": {
            "name": "cpython", "arch": {"family": platform.machine()}, "os": "linux", "libc": "gnu",
            "major": 3, "minor": 14, "patch": 0, "url": url, "sha256": sha256}}))
        with mock.patch.dict(os.environ, UV_PYTHON_DOWNLOADS_JSON_URL=str(self.folder / "index.json")):
            python = runtimes.provide_python()
        self.assertIn(self.cache / "python", pathlib.Path(python).parents)

    def test_with_jdk_sets_java_home_and_path(self) -> None:
        java = self.script("packages/lib/jvm/bin/java", "")
        self.script("mvn", "echo Apache Maven 3.10.0")
        (self.folder / "java").symlink_to(java)
        result = subprocess.run([sys.executable, ROOT / "tools/with-jdk", "/bin/sh", "-c", 'echo "$JAVA_HOME"; command -v javac'],
                                env={"HOME": str(self.folder), "PATH": str(self.folder)}, capture_output=True, text=True)
        self.assertEqual(f"{self.jdk}\n{self.jdk}/bin/javac\n", result.stdout, result.stderr)

    def mirror_temurin(self) -> None:
        """Keeps the real file names, because they identify the platform."""
        names = [url.rsplit("/", 1)[1].removesuffix(".tar.gz") for _, url in pinned_jdk._read(pinned_jdk.PINS)]
        pins = self.folder / "jdk.txt"
        pins.write_text("\n".join(" ".join(self.publish(self.jdk, name)) for name in names))
        mock.patch.object(pinned_jdk, "PINS", pins).start()

    def publish(self, directory: pathlib.Path, name: str) -> tuple[str, str]:
        archive = pathlib.Path(shutil.make_archive(str(self.folder / name), "gztar", directory.parent, directory.name))
        return hashlib.sha256(archive.read_bytes()).hexdigest(), archive.as_uri()

    def script(self, name: str, commands: str) -> str:
        file = self.folder / name
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(f"#!/bin/sh\n{commands}\n")
        file.chmod(0o755)
        return str(file)

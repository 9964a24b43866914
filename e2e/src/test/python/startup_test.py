"""Tests how ./vault-snapshot starts the JVM. Run it once before, because the tests use its jar."""

import os
import pathlib
import runpy
import shutil
import subprocess
import sys
import tempfile
import time
import unittest
from unittest import mock

from launchers import copy_archive_launcher

ROOT = pathlib.Path(__file__).resolve().parents[4]
sys.path.insert(0, str(ROOT / "tools"))

from local import jdk, sample_runs, startup_cache  # noqa: E402

CACHED = "vaultsnapshot.cli.Main source: shared objects file"


class StartupTest(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)
        self.java = jdk.find_jdk() / "bin/java"
        self.jar = self.folder / "vault-snapshot.jar"
        shutil.copy(max((ROOT / "target").glob("*-cli.jar")), self.jar)

    def test_launcher_uses_the_cache(self) -> None:
        # The launcher doesn't look into this file. Unlike JDK_JAVA_OPTIONS, the variable overrides its -Xlog:disable.
        (self.folder / "options").write_text("-Xlog:class+load:stderr")
        result = subprocess.run([ROOT / "vault-snapshot", "--version"], capture_output=True, text=True,
                                env={**os.environ, "_JAVA_OPTIONS": f"-XX:VMOptionsFile={self.folder}/options"})
        self.assertRegex(result.stdout, r"^vault-snapshot \S+\n$")
        self.assertTrue(CACHED in result.stderr)

    def test_stale_cache_is_ignored_and_replaced(self) -> None:
        stale = self.provide()
        os.utime(self.jar, (0, time.time() + 2))
        self.assertFalse(self.starts_from_cache(stale))
        self.assertTrue(self.starts_from_cache(self.provide()))
        self.assertEqual(1, len(list(self.folder.glob("*.jsa"))))

    def test_truncated_cache_is_ignored(self) -> None:
        self.provide()
        cache = next(self.folder.glob("*.jsa"))
        cache.chmod(0o600)
        os.truncate(cache, cache.stat().st_size // 2)
        self.assertFalse(self.starts_from_cache(self.provide()))

    def test_cache_with_a_zeroed_tail_is_ignored(self) -> None:
        self.provide()
        cache = next(self.folder.glob("*.jsa"))
        cache.chmod(0o600)
        size = cache.stat().st_size
        os.truncate(cache, size // 2)
        os.truncate(cache, size)
        self.assertFalse(self.starts_from_cache(self.provide()))
        launcher = self.archive_launcher()
        (self.folder / "runtime/lib/start-up-cache.jsa").symlink_to(cache)
        subprocess.run([launcher, "-V"], check=True, capture_output=True, cwd=self.folder)

    def test_users_garbage_collector_does_not_conflict(self) -> None:
        options = runpy.run_path(str(ROOT / "vault-snapshot"))["java_options"]()
        launcher = self.archive_launcher()
        for collector in ("G1", "Parallel", "Z"):
            with self.subTest(collector), mock.patch.dict(os.environ, JAVA_TOOL_OPTIONS=f"-XX:+Use{collector}GC"):
                subprocess.run([self.java, *options, "-jar", self.jar, "-V"], check=True, capture_output=True)
                subprocess.run([launcher, "-V"], check=True, capture_output=True)
                self.assertNotEqual([], self.provide())

    def test_unwritable_directory_is_skipped(self) -> None:
        with mock.patch.object(pathlib.Path, "touch", side_effect=PermissionError):
            self.assertEqual([], self.provide())

    def test_failure_is_not_repeated(self) -> None:
        self.assertEqual([], self.provide(OSError("No space left on device")))
        self.assertEqual([], self.provide())

    def test_interrupted_creation_is_repeated(self) -> None:
        self.assertRaises(KeyboardInterrupt, self.provide, KeyboardInterrupt())
        self.assertNotEqual([], self.provide())

    def test_sample_runs_get_nothing_from_the_user(self) -> None:
        with mock.patch.dict(os.environ, HOME="/canary", VAULT_TOKEN="canary", AWS_PROFILE="canary"):
            seen = sample_runs.loaded_classes(["sh", "-c", "{ env; pwd; } > classes"])
        self.assertIn("VAULT_TOKEN=none", seen)
        self.assertFalse("canary" in seen or os.getcwd() in seen.splitlines())

    @unittest.skipUnless(sys.platform == "linux", "needs the mount flags of Linux")
    def test_c2_is_disabled_only_with_native_crypto(self) -> None:
        java_options = runpy.run_path(str(ROOT / "vault-snapshot"))["java_options"]
        for system, machine, flags, disabled in (("linux", "x86_64", 0, True), ("linux", "x86_64", os.ST_NOEXEC, False),
                                                 ("linux", "aarch64", 0, False), ("darwin", "x86_64", 0, False)):
            with mock.patch("sys.platform", system), mock.patch("os.uname") as uname, mock.patch("os.statvfs") as mount:
                uname().machine, mount().f_flag = machine, flags
                self.assertEqual(disabled, "-XX:TieredStopAtLevel=1" in java_options(), (system, machine, flags))

    def archive_launcher(self) -> str:
        (self.folder / "runtime/lib").mkdir(parents=True)
        (self.folder / "runtime/bin").symlink_to(self.java.parent)
        return str(copy_archive_launcher(self.folder))

    def provide(self, failure: BaseException | None = None) -> list[str]:
        with mock.patch.object(sample_runs, "loaded_classes", return_value="vaultsnapshot/cli/Main", side_effect=failure):
            return startup_cache.provide(self.java, [], self.jar)

    def starts_from_cache(self, options: list[str]) -> bool:
        command = [self.java, "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xlog:class+load", *options, "-jar", self.jar, "-V"]
        return CACHED in subprocess.run(command, check=True, capture_output=True, text=True).stdout

"""Tests that a run finds its token and keeps its backup under sudo, nohup and a service's user, against a real OpenBao."""

import http.client
import http.server
import json
import os
import pathlib
import pwd
import re
import shutil
import socket
import subprocess
import tempfile
import threading
import time
import urllib.request
from typing import Any

from launchers import STRANGER, LauncherTestCase

from local import INSTALL_FOLDER

BAO = os.environ.get("BAO_BINARY") or str(INSTALL_FOLDER / "openbao/bao")
STATE = ".local/state/vault-snapshot"


class Server:
    """A single node with Raft and one secret."""

    def __init__(self, folder: str) -> None:
        with socket.socket() as api, socket.socket() as raft:
            api.bind(("127.0.0.1", 0))
            raft.bind(("127.0.0.1", 0))
            listener, cluster = (f"127.0.0.1:{each.getsockname()[1]}" for each in (api, raft))
        self.address = f"http://{listener}"
        self.token = ""
        config = pathlib.Path(folder, "config.json")
        config.write_text(json.dumps({
            "api_addr": self.address, "cluster_addr": f"https://{cluster}",
            "storage": {"raft": {"path": folder, "node_id": "one", "performance_multiplier": "1"}},
            "listener": {"tcp": {"address": listener, "cluster_address": cluster, "tls_disable": True}}}))
        self.process = subprocess.Popen([BAO, "server", f"-config={config}"], env={"HOME": folder, "PATH": os.environ["PATH"]},
                                        stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)

    def initialize(self) -> None:
        self.request("sys/seal-status")
        created = json.loads(self.request("sys/init", {"secret_shares": 1, "secret_threshold": 1}))
        self.key, self.token = created["keys_base64"][0], created["root_token"]
        self.request("sys/unseal", {"key": self.key})
        self.request("sys/mounts/kv", {"type": "kv"})
        self.request("kv/app", {"value": "old"})
        self.snapshot = self.request("sys/storage/raft/snapshot")

    def value(self) -> str:
        return str(json.loads(self.request("kv/app"))["data"]["value"])

    def request(self, path: str, body: dict[str, Any] | None = None) -> bytes:
        """Retries until the node has started and is active."""
        request = urllib.request.Request(f"{self.address}/v1/{path}", json.dumps(body).encode() if body else None,
                                         {"X-Vault-Token": self.token})
        deadline = time.monotonic() + 180
        while True:
            try:
                with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=180) as response:
                    return bytes(response.read())
            except OSError:
                if time.monotonic() > deadline or self.process.poll() is not None:
                    raise
                time.sleep(0.2)

    def stop(self) -> None:
        self.process.kill()
        self.process.wait()


class ProxyWithoutSnapshots(http.server.BaseHTTPRequestHandler):
    """Forwards requests to the server, but responds to the download of a snapshot with status 500."""

    def forward(self) -> None:
        status, content = 500, b'{"errors": ["no snapshot today"]}'
        if self.path != "/v1/sys/storage/raft/snapshot":
            connection = http.client.HTTPConnection(SafetyCopyTest.server.address.removeprefix("http://"))
            body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            connection.request(self.command, self.path, body, dict(self.headers))
            response = connection.getresponse()
            status, content = response.status, response.read()
            connection.close()
        self.send_response_only(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(content)))
        self.send_header("Connection", "close")
        self.end_headers()
        self.wfile.write(content)

    do_GET = do_POST = do_PUT = forward  # noqa: N815


class SafetyCopyTest(LauncherTestCase):
    server: Server

    @classmethod
    def setUpClass(cls) -> None:
        folder = tempfile.TemporaryDirectory()
        cls.addClassCleanup(folder.cleanup)
        cls.server = Server(folder.name)
        cls.addClassCleanup(cls.server.stop)
        cls.server.initialize()

    def setUp(self) -> None:
        super().setUp()
        self.snapshot = self.folder / "old.snap"
        self.snapshot.write_bytes(self.server.snapshot)
        self.variables.update(VAULT_ADDR=self.server.address, VAULT_TOKEN=self.server.token)

    def test_restore_refuses_a_directory_that_the_user_cannot_read(self) -> None:
        self.require_other_user()
        for launcher in self.launchers:
            with self.subTest(launcher):
                # Java keeps no performance counters for a user without a name.
                result = self.restore(launcher, user=pwd.getpwnam("nobody").pw_uid, cwd=self.directory("private", mode=0o700))
                self.assertIn("Run the command in a writable directory", self.assert_exit_code(3, result))
                self.assertEqual("new", self.server.value())

    def test_recover_works_in_a_directory_that_the_user_cannot_read(self) -> None:
        self.require_other_user()
        home = self.directory("user", STRANGER)
        self.recover(self.archive, user=STRANGER, cwd=self.directory("private", mode=0o700), HOME=home)
        self.assertEqual(1, backups(home))

    def test_restore_keeps_its_backup_in_a_directory_that_cannot_be_listed(self) -> None:
        self.require_other_user()
        drop_box = self.directory("drop box", mode=0o733)
        self.assert_exit_code(0, self.restore(self.archive, user=STRANGER, cwd=drop_box))
        self.assertEqual(1, len(list(drop_box.glob("*-before-restore.snap"))))

    def test_restore_under_nohup_survives_a_hangup(self) -> None:
        # The CLI runs the token helper, so the signal arrives after the launcher has ended.
        helper = self.script("helper", f"kill -HUP $PPID; echo {self.server.token}")
        (self.folder / "home/.vault").write_text(f'token_helper = "{helper}"\n')
        for launcher in self.launchers:
            with self.subTest(launcher):
                self.assert_exit_code(0, self.restore("nohup", launcher, VAULT_TOKEN=None))
                self.assertEqual("old", self.server.value())

    def test_restore_syncs_its_backup_before_it_writes(self) -> None:
        self.assert_exit_code(0, self.restore(*self.strace(), self.archive))
        synced = self.synced_before("/v1/sys/storage/raft/snapshot")
        self.assertRegex(synced, f"-before-restore.snap\n{re.escape(str(self.folder))}\n")

    def test_recover_syncs_its_backup_before_it_writes(self) -> None:
        self.recover(*self.strace(), self.archive)
        synced = self.synced_before("/v1/kv/app")
        run = next((self.folder / "home" / STATE).iterdir())
        self.assertIn(f"{run}/before.snap\n{run}\n", synced)
        for new_directory in (run, *run.parents[:3]):
            self.assertIn(f"{new_directory.parent}\n", synced)

    def test_run_and_backup_go_on_if_the_file_system_refuses_to_sync(self) -> None:
        self.recover(*self.strace("--inject=fsync:error=EINVAL"), self.archive)
        self.assertEqual(1, backups(self.folder / "home"))
        self.assertEqual(1, len(list(self.folder.glob(f"home/{STATE}/*/revert.txt"))))

    def test_restore_stops_if_the_disk_loses_its_backup(self) -> None:
        self.assert_exit_code(3, self.restore(*self.strace("--inject=fsync:error=EIO"), self.archive))
        self.assertEqual("new", self.server.value())

    def test_root_keeps_its_state_out_of_another_users_home(self) -> None:
        self.require_other_user()
        for launcher in self.launchers:
            with self.subTest(launcher):
                home = self.directory(f"{launcher.parent.name} user", STRANGER)
                own = self.directory(f"{launcher.parent.name} root")
                (home / ".vault-token").write_text(self.server.token)
                self.recover(launcher, HOME=home, VAULT_TOKEN=None, JDK_JAVA_OPTIONS=passwd_home(own))
                self.assertEqual([".vault-token"], os.listdir(home))
                self.assertEqual(1, backups(own))

    def test_root_uses_the_users_home_if_its_own_fails(self) -> None:
        self.require_other_user()
        home, own = self.directory("user", STRANGER), self.directory("root")
        # Root seems to have the right to write here, but can't create anything.
        (self.directory("root/.local/state") / "vault-snapshot").symlink_to("/proc/self")
        self.recover(self.archive, HOME=home, JDK_JAVA_OPTIONS=passwd_home(own))
        self.assertEqual(1, backups(home))

    def test_root_keeps_using_its_state_directory_in_another_users_home(self) -> None:
        self.require_other_user()
        home, own = self.directory("volume", STRANGER), self.directory("root")
        state = self.directory(f"volume/{STATE}")
        self.recover(self.archive, HOME=home, JDK_JAVA_OPTIONS=passwd_home(own))
        self.assertEqual((1, 0), (backups(home), backups(own)))
        with self.subTest("but not the user's"):
            os.chown(state, STRANGER, STRANGER)
            self.recover(self.archive, HOME=home, JDK_JAVA_OPTIONS=passwd_home(own))
            self.assertEqual((1, 1), (backups(home), backups(own)))

    def test_root_stays_out_of_the_users_home_if_the_server_fails(self) -> None:
        self.require_other_user()
        home, own = self.directory("user", STRANGER), self.directory("root")
        proxy = http.server.ThreadingHTTPServer(("127.0.0.1", 0), ProxyWithoutSnapshots)
        self.addCleanup(proxy.server_close)
        threading.Thread(target=proxy.serve_forever, daemon=True).start()
        self.addCleanup(proxy.shutdown)
        output = self.recover(self.archive, exit_code=3, HOME=home, JDK_JAVA_OPTIONS=passwd_home(own),
                              VAULT_ADDR=f"http://127.0.0.1:{proxy.server_port}")
        self.assertRegex(output, "The backup failed.*no snapshot today")
        self.assertEqual([], os.listdir(home))

    def test_warning_names_the_directory_that_failed_last(self) -> None:
        self.require_other_user()
        home, own = self.directory("user", STRANGER), self.directory("root")
        output = self.recover(*self.strace("--inject=fsync:error=EIO"), self.archive, exit_code=3, HOME=home,
                              JDK_JAVA_OPTIONS=passwd_home(own))
        self.assertIn(f"Couldn't write to '{home / STATE}'", output)

    def test_root_uses_the_users_home_if_its_own_is_full(self) -> None:
        self.require_other_user()
        home, own = self.directory("user", STRANGER), self.directory("root")
        self.recover(*self.with_full_disk(own), self.archive, HOME=home, JDK_JAVA_OPTIONS=passwd_home(own))
        self.assertEqual(1, backups(home))

    def test_restore_inside_the_history_uses_the_users_home_if_roots_is_full(self) -> None:
        self.require_other_user()
        home, own, history = self.directory("user", STRANGER), self.directory("root"), self.directory("history")
        shutil.copy(self.snapshot, history)
        result = self.call(*self.with_full_disk(own), self.archive, "restore", "newest", "--history", ".",
                           "--confirm", "127.0.0.1", cwd=history, typed=self.server.key + "\n", HOME=home,
                           JDK_JAVA_OPTIONS=passwd_home(own))
        self.assert_exit_code(0, result)
        self.assertEqual(1, len(list(home.glob(f"{STATE}/*-before-restore.snap"))))

    def test_xdg_state_home_wins_over_roots_own_home(self) -> None:
        self.require_other_user()
        home, own = self.directory("user", STRANGER), self.directory("root")
        self.recover(self.archive, HOME=home, XDG_STATE_HOME=home / ".local/state", JDK_JAVA_OPTIONS=passwd_home(own))
        self.assertEqual(1, backups(home))

    def test_login_is_found_without_home(self) -> None:
        home = self.folder / "home"
        (home / ".vault-token").write_text(self.server.token)
        for launcher in self.launchers:
            with self.subTest(launcher):
                result = self.call(launcher, "raft", "peers", HOME=None, VAULT_TOKEN=None, JDK_JAVA_OPTIONS=passwd_home(home))
                self.assertIn("leader", self.assert_exit_code(0, result))

    def test_user_without_a_home_runs_no_helper_from_the_working_directory(self) -> None:
        self.require_other_user()
        ran = self.directory("shared", mode=0o777) / "ran"
        helper = self.script("helper", f"touch '{ran}'")
        (self.directory("?") / ".vault").write_text(f'token_helper = "{helper}"\n')
        (self.directory("?/.aws") / "config").write_text("[default]\ncredential_process = ./helper\n")
        self.variables.update(AWS_REGION="eu-central-1", AWS_ENDPOINT_URL=self.server.address, SNAPSHOT_BUCKET="bucket",
                              CLUSTER_NAME="one")
        for launcher in self.launchers:
            for command, missing in ((["raft", "peers"], "vault login"), (["list"], "AWS")):
                with self.subTest(launcher=launcher, command=command):
                    result = self.call(launcher, *command, user=STRANGER, HOME=None, VAULT_TOKEN=None)
                    self.assertIn(missing, result.stderr)
                    self.assertFalse(ran.exists())

    def test_user_without_a_home_still_gets_a_backup(self) -> None:
        self.require_other_user()
        work = self.directory("work", STRANGER)
        self.recover(self.clone, user=STRANGER, cwd=work, HOME=None)
        self.assertEqual(1, len(list(work.rglob("before.snap"))))

    def restore(self, *launcher: str | pathlib.Path, **options: Any) -> subprocess.CompletedProcess[str]:  # noqa: ANN401
        self.server.request("kv/app", {"value": "new"})
        return self.call(*launcher, "restore", self.snapshot, "--confirm", "127.0.0.1", typed=self.server.key + "\n", **options)

    def recover(self, *launcher: str | pathlib.Path, exit_code: int = 0, **options: Any) -> str:  # noqa: ANN401
        self.server.request("kv/app", {"value": "new"})
        result = self.call(*launcher, "recover", "kv/app", "--snapshot", self.snapshot, "--overwrite", "--yes",
                           typed=self.server.key + "\n", **options)
        output = self.assert_exit_code(exit_code, result)
        self.assertEqual("old" if exit_code == 0 else "new", self.server.value())
        return output

    def strace(self, *options: str) -> list[str]:
        """Returns the start of a command that records the calls of fsync, and the requests."""
        command = ["strace", "-f", "--seccomp-bpf", "-y", "-s60", "-o", f"{self.folder}/trace", "--trace=fsync,write", *options]
        if not shutil.which("strace") or self.call(*command, "true").returncode != 0:
            self.skipTest("needs strace")
        return command

    def synced_before(self, path: str) -> str:
        """Returns a line for each file and directory that was synced before the first write to this path of Vault."""
        before, _ = re.split(f'"(?:POST|PUT) {path}', (self.folder / "trace").read_text(), maxsplit=1)
        return "".join(f"{file}\n" for file in re.findall(r"fsync\(\d+<(.*?)>", before))


def passwd_home(directory: pathlib.Path) -> str:
    """Returns the Java option that stands in for a passwd entry, so that no test uses a real home."""
    return f"'-Duser.home={directory}'"


def backups(home: pathlib.Path) -> int:
    return len(list(home.glob(f"{STATE}/*/before.snap")))

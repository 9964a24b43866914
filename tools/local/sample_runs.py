"""Finds the classes that the CLI loads, by running it on sample data."""

from __future__ import annotations

import contextlib
import http.server
import json
import os
import pathlib
import socketserver
import subprocess
import tempfile
import threading
from collections.abc import Iterator

SNAPSHOTS = pathlib.Path(__file__).resolve().parent.parent.parent / "src/test/resources/openable"
TIMEOUT_SECONDS = 120
# Java loads these only if threads happen to contend. Listing them always keeps the release archives reproducible.
CONTENTION_CLASSES = (
    "java/util/concurrent/ConcurrentHashMap$CounterCell",
    "java/util/concurrent/atomic/Striped64$Cell",
    "java/util/concurrent/locks/AbstractQueuedSynchronizer$ExclusiveNode",
)

BUCKET_LISTING = b"""<ListBucketResult xmlns="http://s3.amazonaws.com/doc/2006-03-01/">
<Contents><Key>c/20260101T000000Z.json</Key><Size>1</Size><LastModified>2026-01-01T00:00:00Z</LastModified></Contents>
<Contents><Key>c/20260101T000000Z.snap</Key><Size>1</Size><LastModified>2026-01-01T00:00:00Z</LastModified></Contents>
</ListBucketResult>"""


def loaded_classes(cli: list[str]) -> str:
    """Returns the classes in the format of -XX:SharedClassListFile."""
    snapshot = str(SNAPSHOTS / "snapshot.snap")
    found: set[str] = set(CONTENTION_CLASSES)
    with _fake_servers() as port:
        for scheme, arguments in (
                ("http", ["--help"]),
                ("http", ["list"]),
                ("http", ["kv", "get", "secret/app/db", "--snapshot", snapshot]),
                ("http", ["diff", str(SNAPSHOTS / "before-disable.snap"), snapshot]),
                # The servers don't use TLS, so these commands fail. But they load most of the classes for TLS.
                ("https", ["list"]),
                ("https", ["recover", "secret/app/db", "--snapshot", snapshot])):
            found.update(line.split(" id: ")[0] for line in _run([*cli, *arguments], f"{scheme}://127.0.0.1:{port}"))
    # The lines with @cp are different in each run.
    return "\n".join(sorted(line for line in found if not line.startswith(("#", "@cp"))))


def _run(command: list[str], server: str) -> list[str]:
    """An empty home and working directory keep the user's credentials and samconfig.toml out of the run."""
    keys = json.loads((SNAPSHOTS / "shares.json").read_text())["unseal_keys_b64"]
    with tempfile.TemporaryDirectory() as home:
        environment = {
            "PATH": os.environ.get("PATH", os.defpath), "HOME": home, "LC_ALL": "C.UTF-8",
            "JDK_JAVA_OPTIONS": "-XX:DumpLoadedClassList=classes -Duser.home=.",
            "SNAPSHOT_BUCKET": "bucket", "CLUSTER_NAME": "c", "S3_PATH_STYLE": "true",
            "AWS_ENDPOINT_URL": server, "AWS_ENDPOINT_URL_S3": server, "AWS_EC2_METADATA_DISABLED": "true",
            "AWS_REGION": "eu-central-1", "AWS_ACCESS_KEY_ID": "none", "AWS_SECRET_ACCESS_KEY": "none",
            "VAULT_ADDR": server, "VAULT_TOKEN": "none"}
        subprocess.run(command, cwd=home, env=environment, input="\n".join(keys), text=True, capture_output=True,
                       timeout=TIMEOUT_SECONDS)
        return pathlib.Path(home, "classes").read_text().splitlines()


@contextlib.contextmanager
def _fake_servers() -> Iterator[int]:
    """Answers all requests to S3 and Vault with the listing of a bucket."""
    with _Server(("127.0.0.1", 0), _BucketListing) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield server.server_address[1]
        server.shutdown()


class _Server(socketserver.ThreadingTCPServer):
    """Unlike HTTPServer, this doesn't look up its own host name, which can wait for DNS."""

    daemon_threads = True

    def handle_error(self, request: object, client_address: object) -> None:
        """Ignores clients that end the connection because they expect TLS."""


class _BucketListing(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self) -> None:
        self.do_HEAD()
        self.wfile.write(BUCKET_LISTING)

    def do_HEAD(self) -> None:
        self.send_response(200)
        self.send_header("Content-Length", str(len(BUCKET_LISTING)))
        self.send_header("ETag", '"none"')
        self.send_header("Last-Modified", "Thu, 01 Jan 2026 00:00:00 GMT")
        self.end_headers()

    def log_message(self, format: str, *args: object) -> None:
        pass

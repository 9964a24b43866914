"""Makes a Java runtime in which the vault-snapshot command starts quickly."""

import contextlib
import http.server
import json
import os
import pathlib
import subprocess
import tempfile
import threading

from .console import ScriptError

SNAPSHOTS = pathlib.Path(__file__).resolve().parent.parent.parent / "src/test/resources/openable"

# A start-up cache contains the absolute path of its jar. This path doesn't depend on the folder of the build.
JAR = "/proc/self/cwd/vault-snapshot.jar"

# The JDK's tools end before its optimising compiler pays off.
QUICK = ("-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC")

BUCKET_LISTING = b"""<ListBucketResult xmlns="http://s3.amazonaws.com/doc/2006-03-01/">
<Contents><Key>c/20260101T000000Z.json</Key><Size>1</Size><LastModified>2026-01-01T00:00:00Z</LastModified></Contents>
<Contents><Key>c/20260101T000000Z.snap</Key><Size>1</Size><LastModified>2026-01-01T00:00:00Z</LastModified></Contents>
</ListBucketResult>"""


def create(runtime, jdk, modules, emulator):
    """Creates a runtime for the JDK's processor. The emulator runs programs for this processor."""
    call([*emulator, jdk / "bin" / "jlink", *QUICK, "--add-modules", modules, "--strip-java-debug-attributes",
          "--no-header-files", "--no-man-pages", "--output", runtime])


def find_modules(jdk, jar):
    """Returns the names of the Java modules that the jar needs."""
    return call([jdk / "bin" / "jdeps", *QUICK, "--multi-release", "25", "--ignore-missing-deps", "--print-module-deps", jar])


def add_cache(folder, classes, emulator):
    """Adds the start-up cache, which contains these classes in the form that the JVM needs in memory."""
    with tempfile.NamedTemporaryFile("w") as file:
        file.write(classes)
        file.flush()
        # Java uses the cache only with the same garbage collector.
        call([*emulator, folder / "runtime/bin/java", "-XX:+UseSerialGC", "-Xshare:dump", "-cp", JAR,
              f"-XX:SharedClassListFile={file.name}", f"-XX:SharedArchiveFile={folder}/runtime/lib/start-up-cache.jsa"],
             cwd=folder)


def find_used_classes(command):
    """Runs the command several times, and returns a list of the classes that it uses."""
    with _fake_servers() as port, tempfile.NamedTemporaryFile() as file:
        found = set()
        for scheme, arguments in (
                ("http", ["list"]),
                # The servers don't use TLS, so these commands fail. But they load most of the classes for TLS.
                ("https", ["list"]),
                ("https", ["recover", "secret/app/db", "--snapshot", SNAPSHOTS / "snapshot.snap"])):
            _run_command(command, arguments, f"{scheme}://127.0.0.1:{port}", file.name)
            found.update(map(_without_number, pathlib.Path(file.name).read_text().splitlines()))
        # The lines with @cp are different in each run.
        return "\n".join(sorted(line for line in found if not line.startswith(("#", "@cp"))))


def _run_command(command, arguments, server, list_file):
    keys = json.loads((SNAPSHOTS / "shares.json").read_text())["unseal_keys_b64"]
    environment = {
        "PATH": os.environ["PATH"], "JDK_JAVA_OPTIONS": f"-XX:DumpLoadedClassList={list_file}",
        "SNAPSHOT_BUCKET": "bucket", "CLUSTER_NAME": "c", "S3_PATH_STYLE": "true", "AWS_ENDPOINT_URL_S3": server,
        "AWS_REGION": "eu-central-1", "AWS_ACCESS_KEY_ID": "none", "AWS_SECRET_ACCESS_KEY": "none",
        "VAULT_ADDR": server, "VAULT_TOKEN": "none"}
    subprocess.run([command, *arguments], env=environment, input="\n".join(keys), text=True, capture_output=True)


def _without_number(line):
    return line.split(" id: ")[0]


@contextlib.contextmanager
def _fake_servers():
    """Answers all requests to S3 and Vault with the listing of a bucket."""
    with _Server(("127.0.0.1", 0), _BucketListing) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield server.server_port
        server.shutdown()


class _Server(http.server.ThreadingHTTPServer):
    def handle_error(self, request, client_address):
        """Ignores clients that end the connection because they expect TLS."""


class _BucketListing(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self):
        self.do_HEAD()
        self.wfile.write(BUCKET_LISTING)

    def do_HEAD(self):
        self.send_response(200)
        self.send_header("Content-Length", str(len(BUCKET_LISTING)))
        self.send_header("ETag", '"none"')
        self.send_header("Last-Modified", "Thu, 01 Jan 2026 00:00:00 GMT")
        self.end_headers()

    def log_message(self, *_):
        pass


def call(command, **options):
    """Runs a command and returns what it prints."""
    result = subprocess.run(command, capture_output=True, text=True, **options)
    if result.returncode != 0:
        raise ScriptError(f"This command failed: {' '.join(map(str, command))}\n{result.stdout}{result.stderr}".rstrip())
    return result.stdout.strip()

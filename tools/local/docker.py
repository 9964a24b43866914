"""Provides a Docker engine and the images for the tests."""

import contextlib
import os
import pathlib
import platform
import shutil
import subprocess
import tempfile
import time

from . import INSTALL_FOLDER
from .console import ScriptError, run, say, tail

ROOT = pathlib.Path(__file__).resolve().parent.parent.parent
LOGS = ROOT / "target"
LOCALSTACK_IMAGE = "localstack/localstack:4.14.0"
# SAM CLI runs the architecture in template.yaml, even on an ARM host.
LAMBDA_IMAGE = "public.ecr.aws/lambda/java:25-x86_64"
STAND_IN_LABEL = "vault-snapshot.stand-in"
START_TIMEOUT_SECONDS = 60
NO_ENGINE = ("Can't connect to the Docker engine. Start Docker Desktop, or run 'sudo systemctl start docker'. "
             "If it isn't installed, run 'sudo apt install docker.io' first.")


@contextlib.contextmanager
def engine(environment, in_ci):
    """Checks the Docker engine, pulls the images, and adds variables for the tests to the environment.

    Only in CI, it installs and starts a missing engine, and builds stand-ins for images that can't be pulled.
    Yields an empty string, or the reason why the tests can't use Docker.
    """
    with contextlib.ExitStack() as stack:
        try:
            if not is_running(environment):
                if not in_ci:
                    raise ScriptError(NO_ENGINE)
                environment["DOCKER_HOST"] = stack.enter_context(start_engine())
                environment["TESTCONTAINERS_HOST_OVERRIDE"] = "localhost"
            provide(LOCALSTACK_IMAGE, "localstack-image", environment, in_ci)
            provide(LAMBDA_IMAGE, "sam-image", environment, in_ci)
        except ScriptError as error:
            yield str(error)
            return
        yield ""


@contextlib.contextmanager
def start_engine():
    """Starts an engine with its own socket and data folder. Containers publish their ports only on 127.0.0.1."""
    if platform.system() != "Linux" or os.geteuid() != 0:
        raise ScriptError("The Docker engine can only be started by root on Linux.")
    path = os.environ["PATH"] + ":/usr/sbin:/sbin"
    if not shutil.which("dockerd", path=path):
        install_engine()
    # The path of a Unix socket can have only about 100 characters.
    folder = tempfile.mkdtemp(prefix="docker-", dir="/run")
    host = f"unix://{folder}/docker.sock"
    log = LOGS / "dockerd.log"
    say("Starting a Docker engine ...")
    with open(log, "w") as out:
        process = subprocess.Popen(
            ["dockerd", f"--host={host}", f"--data-root={INSTALL_FOLDER}/docker", f"--exec-root={folder}/exec",
             f"--pidfile={folder}/pid", "--ip=127.0.0.1"],
            stdin=subprocess.DEVNULL, stdout=out, stderr=subprocess.STDOUT, env={**os.environ, "PATH": path},
            start_new_session=True)
    try:
        wait_until_running(process, host, log)
        yield host
    finally:
        process.terminate()
        process.wait()
        shutil.rmtree(folder, ignore_errors=True)


def install_engine():
    if not shutil.which("apt-get"):
        raise ScriptError("Docker can only be installed with apt-get.")
    # With RUNLEVEL=1, the package doesn't start its own engine.
    environment = {**os.environ, "DEBIAN_FRONTEND": "noninteractive", "RUNLEVEL": "1"}
    log = LOGS / "docker-install.log"
    run("Updating the package list", ["apt-get", "-q", "update"], log, environment)
    run("Installing docker.io", ["apt-get", "-q", "-y", "install", "--no-install-recommends", "docker.io"], log, environment)


def wait_until_running(process, host, log):
    deadline = time.monotonic() + START_TIMEOUT_SECONDS
    while not is_running({**os.environ, "DOCKER_HOST": host}):
        if process.poll() is not None or time.monotonic() > deadline:
            raise ScriptError(f"The Docker engine didn't start. The end of {log}:\n{tail(log)}")
        time.sleep(0.2)


def provide(image, builder, environment, in_ci):
    """Pulls an image. If that fails in CI, builds a stand-in for it with the script tools/<builder>."""
    if not has_image(image, environment) and not pull(image, environment):
        if not in_ci:
            raise ScriptError(f"Pull the missing image with 'docker pull {image}'.")
        run(f"Building a stand-in for {image}", [ROOT / "tools" / builder], LOGS / f"{builder}.log", environment)
    labels = subprocess.run(["docker", "image", "inspect", "--format", "{{json .Config.Labels}}", image],
                            capture_output=True, text=True, env=environment)
    if STAND_IN_LABEL in labels.stdout:
        # Testcontainers would pull its helper image Ryuk from the same registry.
        environment["TESTCONTAINERS_RYUK_DISABLED"] = "true"
        # SAM CLI would ask it for a newer image.
        environment["SAM_SKIP_PULL_IMAGE"] = "true"


def is_running(environment):
    # Don't use 'docker info': it can exit with 0 although no engine is running.
    return succeeds(["docker", "version", "--format", "{{.Server.Version}}"], 30, environment)


def has_image(image, environment=None):
    return succeeds(["docker", "image", "inspect", image], 30, environment)


def pull(image, environment):
    say(f"Pulling {image} ...")
    return succeeds(["docker", "pull", "--quiet", image], 600, environment)


def succeeds(command, timeout, environment):
    try:
        result = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, timeout=timeout, env=environment)
        return result.returncode == 0
    except (OSError, subprocess.TimeoutExpired):
        return False

"""Prepares a run of `sam local invoke`."""

import os

from . import INSTALL_FOLDER, console, docker, jdk, program, without_credentials

BUILT_TEMPLATE = program.ROOT / ".aws-sam" / "build" / "template.yaml"


def prepare_local_invoke() -> None:
    """Provides SAM CLI and Lambda's image, and builds the function if its sources have changed."""
    environment = jdk.environment(with_servers=True)
    if not docker.is_running(environment):
        raise console.ScriptError(docker.NO_ENGINE)
    docker.provide(docker.LAMBDA_IMAGE, "sam-image", os.environ, in_ci=False)
    program.install("linters", title="Installing SAM CLI")
    if program.is_outdated(BUILT_TEMPLATE, program.ROOT / "template.yaml"):
        console.run("Running sam build", [INSTALL_FOLDER / "linters" / "bin" / "python", "-m", "samcli", "build"],
                    program.TARGET / "sam-build.log", {**without_credentials(environment), "SAM_CLI_TELEMETRY": "0"},
                    program.ROOT)

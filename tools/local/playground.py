"""The shell of ./demo --shell. Playground.java runs its servers."""

from __future__ import annotations

import json
import os
import shutil
import signal
import subprocess

from . import console

# Any other variable could lead to a real cluster or account, or make a program run the user's code.
INHERITED = ("COLORTERM", "LANG", "LC_ALL", "LC_CTYPE", "NO_COLOR", "TERM", "TERMINFO", "TZ", "USER")
FOR_SERVERS = (*INHERITED, "PATH", "TMPDIR")
WITHOUT_AWS = {"AWS_CONFIG_FILE": os.devnull, "AWS_SHARED_CREDENTIALS_FILE": os.devnull, "AWS_EC2_METADATA_DISABLED": "true"}
# Playground.java gives the shell the same directories.
SYSTEM_PATH = "/usr/bin:/bin"


def environments(home: str) -> list[dict[str, str]]:
    """Returns the variables with which the server's program must run: as the server, and as the shell's vault command."""
    return [_inherit(FOR_SERVERS), {**_inherit(INHERITED), "HOME": home, "PATH": SYSTEM_PATH}]


def run(java: list[str]) -> None:
    """Starts the servers, runs bash until it ends, and waits until the servers' data is deleted."""
    bash = shutil.which("bash")
    if not bash:
        raise console.ScriptError("--shell needs bash. Install it, or add it to your PATH.")
    # In their own session, the servers don't get the terminal's Ctrl-C. They stop when their standard input
    # closes, which also happens if this script is killed.
    servers = subprocess.Popen([*java, "vaultsnapshot.programs.demo.Playground"], env={**_inherit(FOR_SERVERS), **WITHOUT_AWS},
                               stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, start_new_session=True)
    try:
        variables = next((line for line in servers.stdout or () if line.startswith("{")), None)
        if not variables:
            raise console.ScriptError("The playground didn't start. The error is above.")
        _run_shell(bash, {**_inherit(INHERITED), **json.loads(variables)})
    finally:
        servers.communicate()
    console.say("Stopped the playground, and deleted its data.")


def _run_shell(bash: str, environment: dict[str, str]) -> None:
    # Unlike SIG_IGN, a handler isn't inherited, so Ctrl-C still stops the shell's commands.
    signal.signal(signal.SIGINT, lambda number, frame: None)
    shell = subprocess.Popen([bash, "--noprofile", "--norc", "-i"], env=environment, cwd=environment["HOME"])
    try:
        shell.wait()
    finally:
        # If this script was told to stop, bash passes the signal on to its jobs.
        shell.send_signal(signal.SIGHUP)


def _inherit(names: tuple[str, ...]) -> dict[str, str]:
    return {name: os.environ[name] for name in names if name in os.environ}

"""Runs long commands. Prints their progress, and writes their output to log files."""

import concurrent.futures
import os
import pathlib
import re
import shlex
import signal
import subprocess
import sys
import threading
import time

from . import java_variables

ROOT = pathlib.Path(__file__).resolve().parent.parent.parent
SCRIPTS = "bench cli/src/main/assembly/vault-snapshot demo drill mvnw test tools vault-snapshot"
PROGRESS_INTERVAL_SECONDS = 20
LOG_TAIL_LINES = 40
# Maven prints this advice after errors.
MAVEN_ADVICE = ("[ERROR] [Help ", "-e switch", "-X switch", "For more information about", "mvn spotless:apply")
# Maven appends this to the line that gives the cause.
MAVEN_HELP_LINK = re.compile(r" -> \[Help \d+]$")

# Signals interrupt only the main thread. It stops the commands of the others.
_running = set()
_stopping = threading.Event()


class ScriptError(Exception):
    """Stops the script. The message says what failed and, if known, how to fix it."""


def check_file_modes():
    """Some programs unpack a zip file without its file modes, and then no script can start another."""
    if not all(os.access(ROOT / script, os.X_OK) for script in ("mvnw", "tools/install", "tools/maven/mvn", "tools/missing")):
        raise ScriptError(f"The project's scripts aren't executable. Run: cd {shlex.quote(str(ROOT))} && chmod -R +x {SCRIPTS}")


def say(text=""):
    # A single write, so that the lines of several threads don't mix.
    print(f"{text}\n", end="", flush=True)


def run(title, command, log, env=None, cwd=None, on_line=None):
    """Runs a command and raises ScriptError if it fails.

    on_line gets each line of the output and returns the text to print, or None.
    """
    code = run_unchecked(title, command, log, env, cwd, on_line)
    if code != 0:
        raise ScriptError(f"{title} failed with exit code {code}. The end of {log}:\n{tail(log)}")


def run_unchecked(title, command, log, env=None, cwd=None, on_line=None):
    """Runs a command like run(), but returns its exit code."""
    say(f"{title} ...")
    started = time.monotonic()
    ended = threading.Event()
    with _create(log) as out:
        threading.Thread(target=_print_progress, args=(title, started, ended), daemon=True).start()
        try:
            code = _write_output([str(word) for word in command], out, env, cwd, on_line)
        finally:
            ended.set()
    say(f"{title}: {'done' if code == 0 else 'failed'} after {time.monotonic() - started:.0f} s")
    return code


def run_together(*steps):
    """Calls functions at the same time, and returns their results. An exception or Ctrl-C stops the commands of all."""
    with concurrent.futures.ThreadPoolExecutor(len(steps)) as threads:
        try:
            return [done.result() for done in concurrent.futures.as_completed(map(threads.submit, steps))]
        except BaseException:
            _stopping.set()
            for process in list(_running):
                _stop_group(process)
            raise


def tail(log):
    return "\n".join(log.read_text(errors="replace").splitlines()[-LOG_TAIL_LINES:])


def maven_errors(log):
    """Returns the errors in a Maven log, or its end if it has none. The compiler's warnings are errors, too."""
    lines = [MAVEN_HELP_LINK.sub("", line) for line in log.read_text(errors="replace").splitlines()]
    errors = [line for line in lines
              if line.startswith(("[ERROR] ", "[WARNING] /")) and not any(advice in line for advice in MAVEN_ADVICE)]
    return "\n".join(errors[:LOG_TAIL_LINES]) or tail(log)


def _create(log):
    try:
        log.parent.mkdir(parents=True, exist_ok=True)
        # With a buffer, a full disk would fail again when the file is closed.
        return open(log, "wb", buffering=0)
    except OSError as error:
        raise ScriptError(f"Can't write {log}: {error.strerror}.") from error


def _append(out, line):
    try:
        out.write(line.encode())
    except OSError as error:
        raise ScriptError(f"Can't write {out.name}: {error.strerror}.") from error


def _write_output(command, out, env, cwd, on_line):
    # In a new session, Ctrl-C reaches only this script, which then stops the whole process group.
    process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                               text=True, errors="replace", env=env, cwd=cwd, start_new_session=True)
    _running.add(process)
    try:
        if _stopping.is_set():
            raise KeyboardInterrupt
        for line in process.stdout:
            _append(out, line)
            text = on_line(line) if on_line else None
            if text:
                say(text)
        return process.wait()
    finally:
        _stop_group(process)
        _running.remove(process)


def _stop_group(process):
    """Stops the process and all its children that still run."""
    if process.poll() is None:
        _signal_group(process, signal.SIGTERM)
        try:
            process.wait(timeout=15)
        except subprocess.TimeoutExpired:
            pass
    _signal_group(process, signal.SIGKILL)
    process.wait()


def _signal_group(process, number):
    try:
        os.killpg(process.pid, number)
    except (ProcessLookupError, PermissionError):
        # macOS reports EPERM for a group that contains only zombies.
        pass


def _print_progress(title, started, ended):
    while not ended.wait(PROGRESS_INTERVAL_SECONDS):
        say(f"{title}: {time.monotonic() - started:.0f} s ...")


def run_main(main, name, failure_code=1):
    """Runs main and exits with its result. Prints a ScriptError without a traceback.

    SIGTERM and SIGHUP stop the script like Ctrl-C, so that it cleans up. The Java programs that it starts don't get
    the user's logging options and garbage collector.
    """
    def interrupt(number, frame):
        raise KeyboardInterrupt

    for number in (signal.SIGTERM, signal.SIGHUP):
        # nohup ignores SIGHUP. With a handler here, the program that replaces this process would die of it.
        if signal.getsignal(number) != signal.SIG_IGN:
            signal.signal(number, interrupt)
    java_variables.remove_logging_and_collector(os.environ)
    try:
        sys.exit(_explaining_file_modes(main))
    except ScriptError as error:
        say(f"{name}: {error}")
        sys.exit(failure_code)
    except KeyboardInterrupt:
        say(f"{name}: stopped")
        sys.exit(130)


def _explaining_file_modes(main):
    try:
        return main()
    except PermissionError:
        check_file_modes()
        raise

"""Finds the Python files that ruff and mypy check."""

from __future__ import annotations

import pathlib
import re

from . import INSTALL_FOLDER

ROOT = pathlib.Path(__file__).resolve().parent.parent.parent
# Some scripts begin as shell scripts, to say what to install if Python is missing.
PYTHON_HEADER = re.compile(rb"#!/usr/bin/env python|#!/bin/sh\n((#|'eval' ).*\n)*'eval' .*exec python3 ")
# These have no type annotations. Don't add to this list.
UNCHECKED = (
    "demo", "drill", "test", "vault-snapshot", "bench/recover", "bench/run",
    "src/test/python/lambda_host.py", "e2e/src/test/python/scripts_test.py",
    "tools/fuzz", "tools/install", "tools/localstack-image", "tools/picture", "tools/release", "tools/sam-image",
    *(f"tools/local/{name}.py" for name in (
        "__init__", "console", "docker", "java_runtime", "jdk", "pinned_jdk", "pinned_libraries", "program", "results",
        "template_check")),
)
# ./vault-snapshot imports from tools/local, and must also start with the system's Python: from cron, or on any host in an outage.
OLD_PYTHON_SETTING = "per-file-target-version={'**/tools/local/*.py'='py39'}"


def commands(root: pathlib.Path = ROOT) -> dict[str, list[str]]:
    """Returns the command of each linter."""
    files = [str(file) for file in _files(root)]
    python = str(INSTALL_FOLDER / "python-linters" / "bin" / "python")
    return {
        "ruff": [python, "-m", "ruff", "check", "--no-cache", "--isolated", "--target-version=py314", "--line-length=130",
                 "--select=E,F,W,B,I,UP,ANN", "--config", f"src=['{root}/tools']", "--config", OLD_PYTHON_SETTING, *files],
        "mypy": ["env", f"MYPYPATH={root}/tools", python, "-m", "mypy", "--strict", "--allow-untyped-calls",
                 "--follow-imports=silent", "--scripts-are-modules", f"--cache-dir={root}/target/mypy", *files],
    }


def _files(root: pathlib.Path) -> list[pathlib.Path]:
    folders = (".ci", "bench", "src/test/python", "cli/src/test/python", "e2e/src/test/python", "tools")
    candidates = [*root.glob("*"), *(file for folder in folders for file in (root / folder).rglob("*"))]
    return sorted(file for file in candidates if _is_python(file) and file.relative_to(root).as_posix() not in UNCHECKED)


def _is_python(file: pathlib.Path) -> bool:
    if not file.is_file() or file.suffix:
        return file.suffix == ".py"
    return PYTHON_HEADER.match(file.read_bytes()) is not None

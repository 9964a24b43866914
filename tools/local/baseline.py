"""The benchmarks' --baseline option."""

from __future__ import annotations

import argparse
import pathlib


def add_option(parser: argparse.ArgumentParser) -> None:
    """Adds the option. Its parsed value is a list of options for the benchmark's JVM."""
    parser.add_argument("--baseline", type=_java_options, default=[], metavar="JAR", help="also measure another CLI jar")


def _java_options(name: str) -> list[str]:
    jar = pathlib.Path(name)
    if not jar.is_file():
        raise argparse.ArgumentTypeError("must be an existing jar file")
    return [f"-Dbaseline={jar.resolve()}"]

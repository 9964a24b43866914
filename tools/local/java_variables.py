"""Removes the options from Java's environment variables that would change a script's result.

cli/src/main/assembly/vault-snapshot has the same rule, for the release archives.
"""

from __future__ import annotations

import re
from collections.abc import MutableMapping

VARIABLES = ("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")
# Java splits a variable at whitespace outside quotes, and knows no escapes.
OPTION = re.compile(r"""(?:"[^"]*"|'[^']*'|\S)+""", re.ASCII)
# Java logs to standard output, among the secrets. Its flight recorder crashes with the start-up cache.
LOGGING = r"(-verbose|--show-version|-Xlog|-XX:\+Print|-XX:.*GCLogFile|-XX:StartFlightRecording).*"
# Java refuses to start with a collector besides the one that we choose.
COLLECTOR = r"""-XX:\+Use.*GC["']?|-XX:\+AggressiveHeap.*"""
LOGGING_OR_COLLECTOR = re.compile(f"""["']?({LOGGING}|{COLLECTOR})""", re.DOTALL)


def remove_logging_and_collector(environment: MutableMapping[str, str]) -> None:
    """The other options stay in their variables, because ps would show a proxy's password on the command line."""
    for name in VARIABLES:
        options = OPTION.findall(environment.pop(name, ""))
        kept = [option for option in options if not LOGGING_OR_COLLECTOR.fullmatch(option)]
        if kept:
            environment[name] = " ".join(kept)

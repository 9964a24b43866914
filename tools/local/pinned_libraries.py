"""Compares the libraries in the release archives with their hashes in this repository.

Maven only compares a download with a hash from the same server.
"""

import hashlib
import pathlib
import re

from . import java_runtime, jdk, program
from .console import ScriptError

PINS = program.ROOT / "tools/requirements/libraries.txt"


def find_shipped():
    """Returns the jars from which Maven builds the function and the command."""
    listing = program.TARGET / "libraries"
    listing.unlink(missing_ok=True)
    java_runtime.call([*program.MAVEN, *program.SHIPPED_MODULES, "-q", "-Pprebuilt", "test-compile", "dependency:list",
                       "-DoutputAbsoluteArtifactFilename", f"-DoutputFile={listing}", "-DappendOutput",
                       "-DexcludeArtifactIds=vault-snapshot-lambda"],
                      cwd=program.ROOT, env=program.without_credentials(jdk.environment()))
    jars = sorted(set(re.findall(r":(?:compile|runtime):(/.*\.jar)", listing.read_text())))
    if not jars:
        raise ScriptError(f"The libraries can't be checked, because Maven listed none in {listing}.")
    # The function also contains the crypto library for ARM, which Maven unpacks without listing it as a dependency.
    jars += [jar.replace("-linux-x86_64.jar", "-linux-aarch_64.jar") for jar in jars if jar.endswith("-linux-x86_64.jar")]
    return [pathlib.Path(jar) for jar in jars]


def check(jars):
    pinned = PINS.read_text().splitlines()
    found = [f"{hashlib.sha256(jar.read_bytes()).hexdigest()}  {jar.name}" for jar in jars]
    unknown = [line for line in found if line not in pinned]
    if unknown:
        raise ScriptError("These libraries aren't the pinned ones. If you changed their versions in parent/pom.xml, replace "
                          f"their lines in {PINS}. Otherwise, don't use them:\n" + "\n".join(unknown))

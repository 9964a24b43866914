"""Writes the SBOM and the third-party notices of the release archives."""

import os
import pathlib
import re
import shutil
import zipfile

from . import console, downloads, jdk, program, without_credentials

# The crypto provider links AWS-LC statically, but neither its POM nor its jar has that library's license.
AWS_LC = "AWS-LC v1.47.0"
AWS_LC_LICENSE = "https://raw.githubusercontent.com/aws/aws-lc/b596787531313454fd538f7d207a63d34b072963/LICENSE"
AWS_LC_LICENSE_SHA256 = "82ab898f12d8bdc18d0c3892e6b89a35f4862fdcb301952ff56c47c6acdd6826"


def add_to(folder: pathlib.Path, jar: pathlib.Path, for_publishing: bool) -> None:
    """Only an archive for publishing gets AWS-LC's whole license, so that a local build needs no access to GitHub."""
    console.run("Listing the libraries", ["mvn", "-B", "-Pthird-party", "cyclonedx:makeBom", "license:add-third-party"],
                program.TARGET / "third-party.log", without_credentials(jdk.environment()), program.ROOT)
    shutil.copy(program.TARGET / "bom.json", folder / "sbom.cdx.json")
    with zipfile.ZipFile(jar) as content:
        if AWS_LC.encode() not in content.read("com/amazon/corretto/crypto/provider/version.properties"):
            raise console.ScriptError(f"The crypto provider no longer contains {AWS_LC}. Update {os.path.relpath(__file__)}.")
        own_notices = content.read("META-INF/LICENSE.txt").decode(errors="replace")
    parts = [(program.TARGET / "THIRD-PARTY.txt").read_text(encoding="utf-8"),
             f"Amazon Corretto Crypto Provider contains {AWS_LC}, which includes code from BoringSSL and OpenSSL.\n"
             f"Its copyright notices and licenses: {AWS_LC_LICENSE}"]
    if for_publishing:
        parts.append(downloads.fetch(AWS_LC_LICENSE, AWS_LC_LICENSE_SHA256, program.TARGET).read_text(encoding="utf-8"))
    parts.append(re.sub("(?m)^# (Aggregated on |META-INF/).*\n", "", own_notices))
    (folder / "THIRD-PARTY.txt").write_text("\n\n".join(part.strip() for part in parts) + "\n", encoding="utf-8")

"""Writes the SBOM and the third-party notices of the release archives."""

import json
import os
import pathlib
import re
import zipfile
from typing import Any

from . import console, downloads, jdk, program, without_credentials

# The crypto provider links AWS-LC statically, but neither its POM nor its jar has that library's license.
AWS_LC = "AWS-LC v1.47.0"
AWS_LC_LICENSE = "https://raw.githubusercontent.com/aws/aws-lc/b596787531313454fd538f7d207a63d34b072963/LICENSE"
AWS_LC_LICENSE_SHA256 = "82ab898f12d8bdc18d0c3892e6b89a35f4862fdcb301952ff56c47c6acdd6826"


def add_to(folder: pathlib.Path, jar: pathlib.Path, for_publishing: bool) -> None:
    """Only an archive for publishing gets AWS-LC's whole license, so that a local build needs no access to GitHub."""
    command = [*program.MAVEN, *program.SHIPPED_MODULES, "-Pprebuilt,third-party", "test-compile"]
    console.run("Listing the libraries", command, program.TARGET / "third-party.log", without_credentials(jdk.environment()),
                program.ROOT)
    sbom = json.loads((program.TARGET / "bom.json").read_text(encoding="utf-8"))
    _name_after_the_product(sbom)
    (folder / "sbom.cdx.json").write_text(json.dumps(sbom, indent=2) + "\n", encoding="utf-8")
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


def _name_after_the_product(sbom: dict[str, Any]) -> None:
    """Maven describes the CLI, with the function as one of its libraries. The archive ships both, as vault-snapshot-lambda."""
    cli = sbom["metadata"]["component"]
    product = next(component for component in sbom["components"] if component["group"] == cli["group"])
    sbom["components"].remove(product)
    sbom["metadata"]["component"] = {**cli, **{key: product[key] for key in ("bom-ref", "name", "description", "purl")}}

    uses = {entry["ref"]: entry["dependsOn"] for entry in sbom["dependencies"]}
    uses[product["bom-ref"]] += [library for library in uses.pop(cli["bom-ref"]) if library != product["bom-ref"]]
    sbom["dependencies"] = [{"ref": name, "dependsOn": libraries} for name, libraries in uses.items()]

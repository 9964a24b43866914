"""Code that the project's scripts share."""

import pathlib

# This folder is outside the project, because `sam build` copies the whole project folder.
INSTALL_FOLDER = pathlib.Path.home() / ".cache" / "vault-snapshot-lambda"


def without_credentials(environment):
    """Returns the variables for downloaded tools, which must not see tokens and AWS credentials."""
    return {name: value for name, value in environment.items()
            if name in ("VAULT_BINARY", "BAO_BINARY") or not name.startswith(("VAULT_", "BAO_", "AWS_"))}

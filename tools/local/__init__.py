"""Code that the project's scripts share."""

from . import homes

CACHE_IN_HOME = ".cache/vault-snapshot-lambda"
# This folder is outside the project, because `sam build` copies the whole project folder.
INSTALL_FOLDER = homes.home_for_writing() / CACHE_IN_HOME


def without_credentials(environment):
    """Returns the variables for downloaded tools, which must not see tokens and AWS credentials."""
    return {name: value for name, value in environment.items()
            if name in ("VAULT_BINARY", "BAO_BINARY") or not name.startswith(("VAULT_", "BAO_", "AWS_"))}

package vaultsnapshot.cli;

import vaultsnapshot.config.Environment;
import vaultsnapshot.config.Login;
import vaultsnapshot.config.Secret;
import vaultsnapshot.config.VaultSettings;
import vaultsnapshot.config.VaultVariables;
import vaultsnapshot.errors.InvalidInputException;
import vaultsnapshot.terminal.CommandContext;
import vaultsnapshot.terminal.Deadlines;
import vaultsnapshot.vault.VaultClient;
import vaultsnapshot.vault.VaultSession;
import vaultsnapshot.vault.http.VaultException;

/** Reaches the cluster at {@code VAULT_ADDR} with the user's token. */
final class ClusterLogin {
  private ClusterLogin() {}

  /** Checks the variables and creates a client, which the caller closes. */
  static VaultClient connect(CommandContext context) throws InvalidInputException {
    Environment environment = context.environment();
    VaultVariables.token(environment);
    VaultSettings settings = VaultVariables.settings(environment);
    environment.problems().throwIfAny("Settings");
    return new VaultClient(settings, Deadlines.transfer());
  }

  static Secret token(CommandContext context) {
    return new Secret(VaultVariables.token(context.environment()));
  }

  /** Returns a session with the active node. */
  static VaultSession logIn(CommandContext context, VaultClient vault)
      throws VaultException, InterruptedException {
    return vault.login(vault.findActiveNode(), new Login.Token(token(context)));
  }
}

package vaultsnapshot.cli.options;

import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.cli.terminal.Deadlines;
import vaultsnapshot.core.config.Environment;
import vaultsnapshot.core.config.Login;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.config.VaultSettings;
import vaultsnapshot.core.config.VaultVariables;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.http.VaultException;

/** Reaches the cluster at {@code VAULT_ADDR} with the user's token. */
public final class ClusterLogin {
  private ClusterLogin() {}

  /** Checks the variables and creates a client, which the caller closes. */
  public static VaultClient connect(CommandContext context) throws InvalidInputException {
    Environment environment = context.environmentWithToken();
    VaultVariables.token(environment);
    VaultSettings settings = VaultVariables.settings(environment);
    environment.problems().throwIfAny("Configuration error");
    return new VaultClient(settings, Deadlines.transfer());
  }

  public static Secret token(CommandContext context) throws InvalidInputException {
    return new Secret(VaultVariables.token(context.environmentWithToken()));
  }

  /** Returns a session with the active node. */
  public static VaultSession logIn(CommandContext context, VaultClient vault)
      throws InvalidInputException, VaultException, InterruptedException {
    return vault.login(vault.findActiveNode(), new Login.Token(token(context)));
  }
}

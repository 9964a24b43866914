package vaultsnapshot.cli.options;

import java.io.IOException;
import java.time.Duration;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.context.Deadlines;
import vaultsnapshot.core.config.Environment;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.config.VaultSettings;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.secret.Login;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.http.RateLimitWait;
import vaultsnapshot.recovery.gate.ClientPause;
import vaultsnapshot.recovery.tasks.ParallelCalls;
import vaultsnapshot.vault.ConcurrencyLimit;
import vaultsnapshot.vault.LeaderWait;
import vaultsnapshot.vault.LogicalApi;
import vaultsnapshot.vault.VaultVariables;

/** Connects to the cluster at {@code VAULT_ADDR} with the user's Vault token. */
public final class ClusterLogin {
  private static final Duration MAX_QUOTA_WAIT = Duration.ofMinutes(1);

  private ClusterLogin() {}

  /** Creates a client that retries after rate limits, but not in a pause. The caller closes it. */
  public static VaultClient newRetryingClient(CommandContext context) throws InvalidInputException {
    return newRetryingClient(context, ParallelCalls.DEFAULT_THREADS);
  }

  /** Creates a retrying client that sends at most {@code parallelism} data requests at once. */
  public static VaultClient newRetryingClient(CommandContext context, int parallelism)
      throws InvalidInputException {
    VaultClient vault = newClient(context).withThrottle(new ConcurrencyLimit(parallelism));
    Secret token = token(context);
    Runnable onRateLimit =
        () ->
            context.printStderr(
                "A Vault rate limit quota is slowing this command down. Each rejected request is retried for up to %d s."
                    .formatted(MAX_QUOTA_WAIT.toSeconds()));
    return vault.withRateLimitWait(
        new RateLimitWait(
            MAX_QUOTA_WAIT, node -> isPaused(LogicalApi.of(vault, node, token, "")), onRateLimit));
  }

  /** A pause rejects requests like any other quota, but leaves the quota settings readable. */
  private static boolean isPaused(LogicalApi api) {
    try {
      return ClientPause.readCurrent(api).isPresent();
    } catch (IOException unreadable) {
      return false;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Creates a client that doesn't wait out rate limits, for end-pause. The caller closes it. */
  public static VaultClient newClient(CommandContext context) throws InvalidInputException {
    return new VaultClient(requireSettings(context), Deadlines.forTransfer());
  }

  private static VaultSettings requireSettings(CommandContext context)
      throws InvalidInputException {
    Environment environment = context.environmentWithToken();
    VaultVariables.readToken(environment); // Adds a missing token to the problems.
    VaultSettings settings = VaultVariables.readSettings(environment);
    environment.problems().throwIfAny("Configuration error");
    return settings;
  }

  public static Secret token(CommandContext context) throws InvalidInputException {
    return new Secret(VaultVariables.readToken(context.environmentWithToken()));
  }

  public static VaultSession openSession(CommandContext context, VaultClient vault)
      throws IOException, InterruptedException {
    return vault.login(
        awaitLeader(context, vault::findActiveNodeOrDiagnose), new Login.Token(token(context)));
  }

  public static <T> T awaitLeader(CommandContext context, IoSupplier<T> search)
      throws IOException, InterruptedException {
    return LeaderWait.REAL_TIME.search(
        search,
        () ->
            context.printStderr(
                "The cluster seems to have no leader. Waiting up to %d s for an election."
                    .formatted(LeaderWait.TIMEOUT.toSeconds())));
  }
}

package vaultsnapshot.recovery.gate;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.cluster.RateLimits;
import vaultsnapshot.vault.LogicalApi;

/** Prepares a run of {@code recover} or {@code undo} for the quotas that its token can read. */
public final class QuotaCheck {
  private QuotaCheck() {}

  /**
   * Fails if another run has paused the cluster. Otherwise, the run's later requests avoid tripping
   * a blocking quota, and their errors don't blame a pause.
   */
  public static void run(LogicalApi root) throws IOException, InterruptedException {
    Optional<Map<String, JsonObject>> quotas = ClientPause.requireNotPaused(root);
    if (quotas.isEmpty()) {
      // A token may be able to read the quotas, but not their configuration.
      quotas = tryReadQuotas(root);
    }
    if (quotas.isPresent() && !ClientPause.hasPauseQuotas(quotas.get())) {
      quotas.get().values().forEach(quota -> RateLimits.avoidTripping(quota, root));
      root.sender().rateLimitWait().ruleOutPause();
    }
  }

  private static Optional<Map<String, JsonObject>> tryReadQuotas(LogicalApi root)
      throws IOException, InterruptedException {
    try {
      return Optional.of(
          RateLimits.readQuotas(root, RateLimits.listQuotaPaths(root), /* connections= */ 1));
    } catch (VaultException quotasUnreadable) {
      return Optional.empty();
    }
  }
}

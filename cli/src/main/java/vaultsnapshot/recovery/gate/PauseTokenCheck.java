package vaultsnapshot.recovery.gate;

import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.core.vault.http.VaultOperation;
import vaultsnapshot.core.vault.login.TokenStatus;
import vaultsnapshot.recovery.cluster.PermissionCheck;
import vaultsnapshot.recovery.cluster.RateLimits;
import vaultsnapshot.vault.StatusApi;

/** Checks that a token can begin a pause, and can also end it. */
public final class PauseTokenCheck {
  private static final Duration MIN_TOKEN_TTL = Duration.ofMinutes(15);

  private PauseTokenCheck() {}

  /** Returns the token's display name. */
  public static String require(VaultSession session, RateLimits original)
      throws IOException, InterruptedException {
    try {
      return check(session, original);
    } catch (VaultException.RateLimited rejection) {
      ClientPause.requireNoRivalPause(session);
      throw rejection;
    }
  }

  private static String check(VaultSession session, RateLimits original)
      throws IOException, InterruptedException {
    TokenStatus token =
        new StatusApi(session)
            .readUnlessRefused(VaultOperation.LOOK_UP_TOKEN)
            .map(TokenStatus::fromJson)
            .orElse(TokenStatus.UNKNOWN);
    // Reject batch tokens, which have no cubbyhole. The pause's restore needs a cubbyhole marker to
    // detect that it has completed.
    if (token.isBatch()) {
      throw new ExplainedException(
          "Your token is a batch token, but this command needs a service token. Log in with a role or user whose token_type is 'service'.");
    }
    if (token.hasUseLimit() || (token.expires() && token.ttl().compareTo(MIN_TOKEN_TTL) < 0)) {
      throw new ExplainedException(
          "Your token expires too soon or has a use limit. This command blocks clients briefly, and needs a valid token to unblock them. Use a token with at least %d minutes of TTL left and no use limit."
              .formatted(MIN_TOKEN_TTL.toMinutes()));
    }

    PermissionCheck.require(session, "update", PermissionCheck.SNAPSHOT_PATH);
    PermissionCheck.require(session, "update", RateLimits.CONFIG_PATH);
    for (String path : original.quotasByApiPath().keySet()) {
      PermissionCheck.require(session, "update", path);
    }
    // One added quota stands for all, which a policy covers with a wildcard.
    PermissionCheck.require(session, "update", PauseQuotas.GATE.getFirst());
    PermissionCheck.require(session, "delete", PauseQuotas.GATE.getFirst());
    return token.displayName().orElse("unknown");
  }

  /** Returns the capabilities that ending a pause needs, by API path. */
  public static Map<String, List<String>> capabilitiesToEnd(RateLimits original) {
    Map<String, List<String>> capabilities = new TreeMap<>();
    capabilities.put(RateLimits.CONFIG_PATH, List.of("read", "update"));
    capabilities.put(RateLimits.QUOTAS_PATH, List.of("list"));
    for (String path : original.quotasByApiPath().keySet()) {
      capabilities.put(path, List.of("read", "update"));
    }
    for (String path : PauseQuotas.allAdded(/* loginMountCount= */ 1)) {
      capabilities.put(path, List.of("read", "delete"));
    }
    return capabilities;
  }

  /** Returns the names of the parameters that the writes at a pause's end can send. */
  public static Set<String> endParameterNames(RateLimits original) {
    Set<String> names = new HashSet<>(original.config().keySet());
    original.quotasByApiPath().values().forEach(quota -> names.addAll(quota.keySet()));
    names.addAll(List.of(ClientPause.EXEMPT_PATHS_FIELD, ClientPause.RESPONSE_HEADERS_FIELD));
    return names;
  }
}

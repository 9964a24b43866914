package vaultsnapshot.core.vault;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.discovery.ActiveNode;
import vaultsnapshot.core.vault.http.RateLimitWait;
import vaultsnapshot.core.vault.http.RequestSender;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.core.vault.http.VaultOperation;
import vaultsnapshot.core.vault.http.VaultRequest;
import vaultsnapshot.core.vault.http.VaultResponse;
import vaultsnapshot.core.vault.login.SessionEndResult;
import vaultsnapshot.core.vault.login.TokenStatus;
import vaultsnapshot.core.vault.login.VaultToken;

/** Sends requests with one token to the active node. They time out at the client's deadline. */
public record VaultSession(VaultClient client, ActiveNode node, VaultToken token) {

  public VaultSession withDeadline(Instant deadline) {
    return new VaultSession(client.withDeadline(deadline), node, token);
  }

  public VaultSession withTimeout(Duration timeout) {
    return withDeadline(Instant.now().plus(timeout));
  }

  public VaultSession withRateLimitWait(RateLimitWait wait) {
    return new VaultSession(client.withRateLimitWait(wait), node, token);
  }

  public VaultSession withNode(ActiveNode activeNode) {
    return new VaultSession(client, activeNode, token);
  }

  /** Takes a path without {@code /v1/}. Returns values such as "read", "root" or "deny". */
  public List<String> readCapabilities(String path) throws VaultException, InterruptedException {
    VaultRequest request =
        request(VaultOperation.CAPABILITIES).withBody(Json.of("paths", List.of(path)));
    List<String> capabilities =
        Json.textList(client.sender().sendForJson(node.address(), request), path);
    if (capabilities.isEmpty()) {
      throw VaultOperation.CAPABILITIES.missingContentError(node.address(), "list for " + path);
    }
    return capabilities;
  }

  public boolean hasCapability(String capability, String path)
      throws VaultException, InterruptedException {
    return !Collections.disjoint(readCapabilities(path), List.of("root", capability));
  }

  /** Returns a download, which you must close. This takes minutes if the database is large. */
  public SnapshotDownload startDownload() throws VaultException, InterruptedException {
    VaultRequest request = request(VaultOperation.SNAPSHOT);
    RequestSender sender = client.sender();
    Duration stallTimeout = sender.settings().timeouts().idle();
    return sender.send(
        node.address(), request, response -> new SnapshotDownload(response, stallTimeout));
  }

  /** If the token has a use limit, this request consumes one use. */
  public TokenStatus lookUpToken() throws VaultException, InterruptedException {
    return TokenStatus.fromJson(send(VaultOperation.LOOK_UP_TOKEN).requireData());
  }

  /**
   * Revokes a token from a login. Renews a supplied token instead, so that it doesn't expire before
   * the next backup. Works even if this thread was interrupted.
   */
  public SessionEndResult revokeOrRenew() throws InterruptedException {
    boolean wasInterrupted = Thread.interrupted();
    try {
      return switch (token.kind()) {
        case FROM_USER, STORED -> renewIfNeeded();
        case BATCH ->
            new SessionEndResult.NoNeedToRevoke(
                "Vault can't revoke batch tokens; they expire on their own, so no action is needed.");
        case SERVICE, USE_LIMITED -> revoke();
      };
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /**
   * Skips a use-limited token, as renewing costs a use. Only the function's setup check shows the
   * texts, so they assume a token from Secrets Manager.
   */
  private SessionEndResult renewIfNeeded() throws InterruptedException {
    try {
      TokenStatus status = lookUpToken();
      if (status.hasUseLimit() || !status.expires()) {
        return new SessionEndResult.NoNeedToRevoke(
            "The token comes from the Secrets Manager secret. Every backup reuses the token, so the function doesn't revoke it.");
      }
    } catch (VaultException lookupFailure) {
      // Renew anyway, because the token's policy may allow renew-self but not lookup-self.
    }
    try {
      send(VaultOperation.RENEW).requireSuccess();
      return new SessionEndResult.NoNeedToRevoke(
          "The token comes from the Secrets Manager secret. Each run renews the token instead of revoking it, because the next backup reuses it.");
    } catch (VaultException failure) {
      return new SessionEndResult.RenewalFailed(failure.getMessage());
    }
  }

  /** Retries a failure at the current active node, because the leader may have changed. */
  private SessionEndResult revoke() throws InterruptedException {
    Instant now = Instant.now();
    // Leave half of the time for the retry.
    Duration halfRemaining = Duration.between(now, client.sender().deadline()).dividedBy(2);
    SessionEndResult result = withDeadline(now.plus(halfRemaining)).revokeAtNode();
    if (result instanceof SessionEndResult.RevocationFailed) {
      try {
        ActiveNode leader = client.findActiveNode();
        boolean isSameCluster = leader.clusterId().equals(node.clusterId());
        return isSameCluster ? withNode(leader).revokeAtNode() : result;
      } catch (VaultException noActiveNode) {
        // Report the first attempt's result, which says why the revocation failed.
      }
    }
    return result;
  }

  private SessionEndResult revokeAtNode() throws InterruptedException {
    try {
      send(VaultOperation.REVOKE).requireSuccess();
      return new SessionEndResult.Revoked();
    } catch (VaultException failure) {
      return token.kind() == VaultToken.Kind.USE_LIMITED && !failure.canRetry()
          ? new SessionEndResult.NoNeedToRevoke(
              "Vault revokes the token automatically when it reaches its use limit.")
          : new SessionEndResult.RevocationFailed(failure.getMessage());
    }
  }

  /** Sends a request with the token, and returns the response, whatever its status. */
  public VaultResponse send(VaultOperation operation) throws VaultException, InterruptedException {
    return client.sender().send(node.address(), request(operation));
  }

  private VaultRequest request(VaultOperation operation) {
    return VaultRequest.of(operation).withToken(token.value(), token.origin());
  }
}

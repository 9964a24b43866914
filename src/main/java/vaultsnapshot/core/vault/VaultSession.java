package vaultsnapshot.core.vault;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongConsumer;
import vaultsnapshot.core.archive.ArchiveVerifier;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.archive.UnpackedArchive;
import vaultsnapshot.core.archive.VerifiedSnapshot;
import vaultsnapshot.core.stream.CopyingInputStream;
import vaultsnapshot.core.stream.ProgressInputStream;
import vaultsnapshot.core.stream.StagedFile;
import vaultsnapshot.core.tasks.BoundedCall;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.discovery.ActiveNode;
import vaultsnapshot.core.vault.http.ActiveNodePin;
import vaultsnapshot.core.vault.http.OpenResponse;
import vaultsnapshot.core.vault.http.RateLimitWait;
import vaultsnapshot.core.vault.http.RequestSender;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.core.vault.http.VaultOperation;
import vaultsnapshot.core.vault.http.VaultRequest;
import vaultsnapshot.core.vault.http.VaultResponse;
import vaultsnapshot.core.vault.login.RevocationResult;
import vaultsnapshot.core.vault.login.TokenStatus;
import vaultsnapshot.core.vault.login.VaultToken;

/** Sends requests with one token to the active node. They time out at the client's deadline. */
public record VaultSession(VaultClient vault, ActiveNode node, VaultToken token) {

  /** Returns the same session with another deadline. */
  public VaultSession until(Instant deadline) {
    return new VaultSession(vault.until(deadline), node, token);
  }

  /** Returns the same session with a deadline that is this long from now. */
  public VaultSession within(Duration limit) {
    return until(Instant.now().plus(limit));
  }

  public VaultSession with(RateLimitWait wait) {
    return new VaultSession(vault.with(wait), node, token);
  }

  /** Returns the same session at another node, which has become active since. */
  public VaultSession at(ActiveNode active) {
    return new VaultSession(vault, active, token);
  }

  /**
   * Returns a session whose requests reach only the node that is active at the first of them. See
   * {@link ActiveNodePin}.
   */
  public VaultSession pinned() {
    return new VaultSession(vault.pinnedTo(Optional.of(new ActiveNodePin())), node, token);
  }

  public VaultSession unpinned() {
    return new VaultSession(vault.pinnedTo(Optional.empty()), node, token);
  }

  public boolean isPinned() {
    return vault.sender().pin().isPresent();
  }

  /** Opens the connections for this many simultaneous requests in advance. */
  public void openConnections(int count) throws IOException, InterruptedException {
    if (count == 0) {
      return;
    }
    // An unread response occupies its connection, so the next request needs another.
    try (OpenResponse unread =
        vault
            .sender()
            .send(node.address(), VaultRequest.of(VaultOperation.SEAL_STATUS), open -> open)) {
      openConnections(count - 1);
      unread.read();
    }
  }

  /** Returns the API for Raft peers and restores. */
  public RaftApi raft() {
    return new RaftApi(vault.sender(), node.address(), token);
  }

  /** Like {@link VaultClient#data}, at the active node. */
  public DataApi data(String namespace) {
    return new DataApi(vault.sender(), node.address(), token, namespace);
  }

  /**
   * Returns the response's {@code data}, or empty if the path doesn't exist or Vault denies the
   * request.
   */
  public Optional<JsonObject> read(VaultOperation operation)
      throws VaultException, InterruptedException {
    VaultResponse response = send(operation);
    return isRefused(response) ? Optional.empty() : Optional.of(response.requireData());
  }

  /**
   * Returns the method and path of each in-flight request on the node, by its ID. Returns nothing
   * before Vault 1.10, or if the token may not see them.
   */
  public Optional<Map<String, String>> runningRequests()
      throws VaultException, InterruptedException {
    VaultResponse response = send(VaultOperation.RUNNING_REQUESTS);
    if (isRefused(response)) {
      return Optional.empty();
    }
    JsonObject all =
        response.requireSuccess().json().orElseThrow(() -> response.lacks("JSON object"));
    Map<String, String> requests = new HashMap<>();
    for (String id : all.keySet()) {
      JsonObject request = Json.objectOrEmpty(all, id);
      requests.put(
          id,
          Json.text(request, "request_method").orElse("")
              + " "
              + Json.text(request, "request_path").orElse("").replaceFirst("^/v1/", ""));
    }
    return Optional.of(requests);
  }

  /** Returns the node's metrics, or nothing if it doesn't show them to this token. */
  public Optional<JsonObject> metrics() throws VaultException, InterruptedException {
    VaultResponse response = send(VaultOperation.METRICS);
    return isRefused(response) ? Optional.empty() : response.requireSuccess().json();
  }

  /** Returns the time of the node's clock, in whole seconds. */
  public Optional<Instant> serverTime() throws VaultException, InterruptedException {
    return vault
        .sender()
        .send(node.address(), VaultRequest.of(VaultOperation.HEALTH))
        .json()
        .flatMap(health -> Json.wholeNumber(health, "server_time_utc"))
        .map(Instant::ofEpochSecond);
  }

  private static boolean isRefused(VaultResponse response) {
    return response.hasErrors() && response.status() / 100 == 4 && response.status() != 429;
  }

  /**
   * Returns the token's capabilities on {@code path} (without {@code /v1/}), such as {@code read},
   * {@code root} or {@code deny}.
   */
  public List<String> capabilities(String path) throws VaultException, InterruptedException {
    VaultRequest request =
        request(VaultOperation.CAPABILITIES).withBody(Json.of("paths", List.of(path)));
    List<String> names = Json.texts(vault.sender().sendForJson(node.address(), request), path);
    if (names.isEmpty()) {
      throw VaultOperation.CAPABILITIES.missing(node.address(), "list for " + path);
    }
    return names;
  }

  /** Returns whether the token has a capability, such as {@code update}, on this path. */
  public boolean may(String capability, String path) throws VaultException, InterruptedException {
    return !Collections.disjoint(capabilities(path), List.of("root", capability));
  }

  /**
   * Requests a snapshot and waits for the response headers. This takes minutes if the database is
   * large.
   *
   * @return the download, which you must close
   */
  public SnapshotDownload download() throws VaultException, InterruptedException {
    VaultRequest request = request(VaultOperation.SNAPSHOT);
    RequestSender sender = vault.sender();
    Duration stall = sender.settings().timeouts().stall();
    return sender.send(node.address(), request, open -> new SnapshotDownload(open, stall));
  }

  /**
   * Downloads a snapshot and verifies it.
   *
   * @param onBytes receives the number of bytes so far
   */
  public VerifiedSnapshot downloadTo(OutputStream out, LongConsumer onBytes)
      throws IOException, InterruptedException {
    return download(
        onBytes, archive -> ArchiveVerifier.verify(new CopyingInputStream(archive, out)));
  }

  /**
   * Like {@link #downloadTo}, but unpacks the snapshot into an empty file, which the caller closes.
   */
  public UnpackedArchive unpackTo(StagedFile file, LongConsumer onBytes)
      throws IOException, InterruptedException {
    return download(onBytes, archive -> new UnpackedArchive(archive, file));
  }

  @FunctionalInterface
  private interface Reader<T> {
    T read(InputStream archive) throws IOException;
  }

  private <T> T download(LongConsumer onBytes, Reader<T> reader)
      throws IOException, InterruptedException {
    try (SnapshotDownload download = download()) {
      InputStream archive = new ProgressInputStream(download, onBytes);
      return BoundedCall.run(
          () -> reader.read(archive), vault.sender().deadline(), download::abort);
    } catch (DamagedArchiveException damaged) {
      throw damaged.ofRunningCluster();
    }
  }

  /** Reads how long the token will work. This uses up one of its uses if they are limited. */
  public TokenStatus tokenStatus() throws VaultException, InterruptedException {
    return TokenStatus.read(send(VaultOperation.LOOK_UP_TOKEN).requireData());
  }

  /**
   * Revokes a token that comes from a login. Renews a token that the user supplied, so that it
   * doesn't expire before the next backup. Works even if this thread was interrupted.
   */
  public RevocationResult end() throws InterruptedException {
    boolean wasInterrupted = Thread.interrupted();
    try {
      return switch (token.kind()) {
        case GIVEN, STORED -> renew();
        case BATCH ->
            new RevocationResult.NotNeeded(
                "Vault can't revoke batch tokens; they expire on their own, so no action is needed.");
        case SERVICE, LIMITED -> revoke();
      };
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private RevocationResult renew() throws InterruptedException {
    try {
      TokenStatus status = tokenStatus();
      if (status.isLimited() || !status.expires()) {
        return new RevocationResult.NotNeeded(
            "The token comes from the Secrets Manager secret. Every backup reuses the token, so the function doesn't revoke it.");
      }
    } catch (VaultException unknown) {
      // The token's policy may allow only the renewal.
    }
    try {
      send(VaultOperation.RENEW).requireSuccess();
      return new RevocationResult.NotNeeded(
          "The token comes from the Secrets Manager secret. Each run renews the token instead of revoking it, because the next backup reuses it.");
    } catch (VaultException failure) {
      return new RevocationResult.NotRenewed(failure.getMessage());
    }
  }

  /**
   * Revokes the token. After a failure, retries at the current active node, because the leader may
   * have changed.
   */
  private RevocationResult revoke() throws InterruptedException {
    Instant now = Instant.now();
    Duration half = Duration.between(now, vault.sender().deadline()).dividedBy(2);
    RevocationResult result = until(now.plus(half)).revokeAtNode();
    if (result instanceof RevocationResult.Failed) {
      try {
        ActiveNode active = vault.findActiveNode();
        return active.clusterId().equals(node.clusterId()) ? at(active).revokeAtNode() : result;
      } catch (VaultException notFound) {
        // The first result says why the revocation failed.
      }
    }
    return result;
  }

  private RevocationResult revokeAtNode() throws InterruptedException {
    try {
      send(VaultOperation.REVOKE).requireSuccess();
      return new RevocationResult.Revoked();
    } catch (VaultException failure) {
      return token.kind() == VaultToken.Kind.LIMITED && !failure.canRetry()
          ? new RevocationResult.NotNeeded(
              "Vault revokes the token automatically when it reaches its use limit.")
          : new RevocationResult.Failed(failure.getMessage());
    }
  }

  private VaultResponse send(VaultOperation operation) throws VaultException, InterruptedException {
    return vault.sender().send(node.address(), request(operation));
  }

  private VaultRequest request(VaultOperation operation) {
    return VaultRequest.of(operation).withToken(token.value(), token.origin());
  }
}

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

  /**
   * Returns a copy of this session that sends its requests to {@code active}, for use after the
   * active node has changed.
   */
  public VaultSession at(ActiveNode active) {
    return new VaultSession(vault, active, token);
  }

  /**
   * Returns a copy of this session whose requests all go to one node: the node that is active when
   * the copy sends its first request. They don't follow a change of leader. See {@link
   * ActiveNodePin}.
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

  /**
   * Opens this many connections in advance and leaves them in the pool, so that later concurrent
   * requests don't have to connect first.
   */
  public void openConnections(int count) throws IOException, InterruptedException {
    if (count == 0) {
      return;
    }
    // Leave the response unread during the recursive call. It occupies its connection, which forces
    // the next request to use another connection.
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

  /**
   * Returns the API that reads and writes data at the active node with this session's token. See
   * {@link VaultClient#data}.
   */
  public DataApi data(String namespace) {
    return new DataApi(vault.sender(), node.address(), token, namespace);
  }

  /**
   * Sends a request, and returns the response's {@code data} object. Returns empty if Vault refuses
   * the request with a 4xx status other than 429, as for an unknown path or a missing permission.
   */
  public Optional<JsonObject> read(VaultOperation operation)
      throws VaultException, InterruptedException {
    VaultResponse response = send(operation);
    return isRefused(response) ? Optional.empty() : Optional.of(response.requireData());
  }

  /**
   * Returns the node's in-flight requests, as a map from request ID to a text such as "PUT
   * secret/app". Returns empty before Vault 1.10, or if the token may not see them.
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

  /**
   * Returns the node's {@code sys/metrics}, or empty if the node refuses to show them to this
   * token.
   */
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
   * Downloads a snapshot to {@code out}, and verifies it on the way.
   *
   * @param onBytes the callback that receives the number of bytes downloaded so far
   */
  public VerifiedSnapshot downloadTo(OutputStream out, LongConsumer onBytes)
      throws IOException, InterruptedException {
    return download(
        onBytes, archive -> ArchiveVerifier.verify(new CopyingInputStream(archive, out)));
  }

  /**
   * Downloads and verifies a snapshot, and unpacks it into {@code file}. The file must be empty,
   * and the caller closes it.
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

  /**
   * Looks up the token's expiry and use limit. If the token has a use limit, this request consumes
   * one use.
   */
  public TokenStatus tokenStatus() throws VaultException, InterruptedException {
    return TokenStatus.read(send(VaultOperation.LOOK_UP_TOKEN).requireData());
  }

  /**
   * Ends the session. Revokes the token if it comes from a login. If the user supplied the token,
   * renews it instead, so that it doesn't expire before the next backup. Works even if this thread
   * was interrupted.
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
      // Try the renewal anyway, because the token's policy may allow renew-self but not
      // lookup-self.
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
        // No active node was found. Report the first attempt's result, which says why the
        // revocation failed.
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

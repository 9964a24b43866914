package vaultsnapshot.vault;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.http.RequestSender;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.core.vault.http.VaultException.Outcome;
import vaultsnapshot.core.vault.http.VaultOperation;
import vaultsnapshot.core.vault.http.VaultRequest;
import vaultsnapshot.core.vault.http.VaultResponse;
import vaultsnapshot.core.vault.login.VaultToken;

/**
 * Vault's Raft API: lists and removes peers, and restores snapshots.
 *
 * <p>Requests that change the cluster are sent only once. If Vault doesn't respond, check the
 * cluster before you send them again.
 */
public record RaftApi(RequestSender sender, URI node, VaultToken token) {
  /**
   * The number of bytes at the end of a snapshot archive that are sure to contain its checksums. A
   * server that has received none of these bytes can't restore the snapshot. A server that has
   * received some of them might, because OpenBao restores an archive that lacks only its last few
   * bytes.
   */
  public static final int ARCHIVE_END_BYTES = 8_192;

  private static final String MARKER_FIELD = "restore";

  /** Returns the API at the session's active node, with the session's token. */
  public static RaftApi of(VaultSession session) {
    return new RaftApi(session.client().sender(), session.node().address(), session.token());
  }

  /** Returns all members of the cluster, including those that are down. */
  public List<RaftPeer> listPeers() throws VaultException, InterruptedException {
    VaultRequest request = request(CliOperations.RAFT_CONFIGURATION);
    return RaftPeer.parseAll(sender.sendForJson(node, request))
        .orElseThrow(
            () -> CliOperations.RAFT_CONFIGURATION.missingContentError(node, "list of servers"));
  }

  /**
   * Removes a server. Vault also reports success if it doesn't know the server. Unless the
   * exception is an {@link UnclearChangeException}, a failure has changed nothing.
   */
  public void removePeer(String nodeId) throws IOException, InterruptedException {
    JsonObject body = Json.of("server_id", nodeId);
    ClusterChange.send(sender, node, request(CliOperations.REMOVE_PEER).withBody(body));
  }

  /**
   * Restores a snapshot. The node responds after it has checked the snapshot, but before it has
   * applied it.
   *
   * @param snapshot the snapshot archive, which is read once, on another thread
   * @param force whether to use snapshot-force, which also accepts a snapshot that was taken with
   *     another seal or other unseal keys
   * @throws UnclearChangeException if the node may have received the complete snapshot, but didn't
   *     respond
   * @throws VaultException if the request failed, and the cluster wasn't changed
   * @throws IOException if the archive couldn't be read
   */
  public void restore(InputStream snapshot, long sizeBytes, boolean force)
      throws IOException, InterruptedException {
    upload(snapshot, sizeBytes, force, /* wroteMarker= */ false);
  }

  /**
   * Like {@link #restore}, for a caller that has written a {@linkplain #writeMarker marker}.
   *
   * @throws UnclearChangeException if the archive's end was sent, and the upload wasn't refused
   * @throws VaultException if the upload was incomplete or refused. A proxy may have sent a
   *     complete upload twice, so only {@link #hasMarker} then shows that the cluster wasn't
   *     changed
   */
  public void restoreAfterMarker(InputStream snapshot, long sizeBytes, boolean force)
      throws IOException, InterruptedException {
    upload(snapshot, sizeBytes, force, /* wroteMarker= */ true);
  }

  private void upload(InputStream snapshot, long sizeBytes, boolean force, boolean wroteMarker)
      throws IOException, InterruptedException {
    VaultRequest request = request(force ? CliOperations.FORCE_RESTORE : CliOperations.RESTORE);
    RestoreBody body = new RestoreBody(snapshot, sizeBytes);
    UploadResponseReader reader = new UploadResponseReader();
    try {
      BooleanSupplier isBodyUnread = () -> body.sentBytes() == 0;
      sender.upload(node, request, body, reader, isBodyUnread).requireSuccess();
    } catch (VaultException failure) {
      if (body.readFailure().isPresent()) {
        throw body.readFailure().get();
      }

      // Once the archive's end is sent, the node may restore it whatever the error says, unless the
      // response is a refusal. With a marker, the caller can check whether it did, so any other
      // failure counts as unknown. Without a marker, the failure keeps its outcome.
      if (wroteMarker && body.sentBytes() > Math.max(0, sizeBytes - ARCHIVE_END_BYTES)) {
        failure.setOutcome(reader.wasRefused(failure) ? Outcome.REFUSED : Outcome.UNKNOWN);
      }
      if (failure.outcome() != Outcome.UNKNOWN) {
        throw failure;
      }

      // The response doesn't show the outcome, so infer it from how much was sent.
      long sentBytes = body.sentBytes();
      if (sentBytes == 0) {
        throw failure.setOutcome(Outcome.NOT_SENT);
      }
      if (sentBytes > sizeBytes - ARCHIVE_END_BYTES) {
        throw new UnclearChangeException(
            failure,
            "The snapshot may have been restored despite the error. Repeat the restore only if the cluster doesn't have the snapshot's data. In that case, first check the request body limit and the timeout of any gateway in front of Vault. A listener also drops its response if the upload takes longer than its http_write_timeout");
      }
      throw new VaultException.CutOff(
          "%s. The upload was cut off after %s of %s bytes, so nothing was restored. If it failed within seconds, check the request body limit of any gateway in front of Vault, and Vault's rate limit quotas. Otherwise, increase http_read_timeout in the listener's configuration, and http_write_timeout if it is set, for example to 30m"
              .formatted(failure.getMessage(), sentBytes, sizeBytes),
          failure);
    }
  }

  /**
   * Writes a marker into the token's cubbyhole, to detect the end of a restore. A restore replaces
   * all data, so once {@link #hasMarker} returns false, the node has applied the snapshot.
   */
  public void writeMarker(String value) throws VaultException, InterruptedException {
    sender
        .send(node, request(CliOperations.WRITE_MARKER).withBody(Json.of(MARKER_FIELD, value)))
        .requireSuccess();
  }

  public boolean hasMarker(String value) throws VaultException, InterruptedException {
    VaultResponse response = sender.send(node, request(CliOperations.READ_MARKER));
    // A 403 also means that the marker is gone: the restored snapshot doesn't contain the token.
    if (response.isNotFound() || (response.status() == 403 && response.hasVaultErrors())) {
      return false;
    }
    return Json.text(response.requireData(), MARKER_FIELD).equals(Optional.of(value));
  }

  private VaultRequest request(VaultOperation operation) {
    return VaultRequest.of(operation).withToken(token.value());
  }
}

package vaultsnapshot.core.vault;

import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import vaultsnapshot.core.stream.BulkReadInputStream;
import vaultsnapshot.core.vault.http.ConnectionErrorMapper;
import vaultsnapshot.core.vault.http.OpenResponse;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.core.vault.http.VaultOperation;

/**
 * A running snapshot download. Vault holds a read lock during the download, and can't be sealed
 * until it ends. So read fast, and always close the download.
 *
 * <p>A server that fails halfway can still end the response normally, with status 200
 * (hashicorp/vault#13130). Only the archive's content shows whether it is complete.
 */
public final class SnapshotDownload extends BulkReadInputStream {
  private final OpenResponse response;
  private final InputStream in;
  private final Duration idleTimeout;
  private long bytesRead;

  /** Throws if the response is an error or isn't a gzip archive. */
  SnapshotDownload(OpenResponse response, Duration idleTimeout) throws IOException {
    if (response.status() != 200) {
      throw response.readAndClose().toException();
    }
    String contentType = response.header("Content-Type").orElse("");
    if (contentType.contains("html")) {
      throw response.notFromVaultError("a web page");
    }
    if (!contentType.contains("gzip")) {
      throw VaultOperation.SNAPSHOT.missingContentError(
          response.address(), "snapshot (application/gzip)");
    }
    this.response = response;
    this.in = response.body();
    this.idleTimeout = idleTimeout;
  }

  /** Returns the address of the node that sends the snapshot, after redirects. */
  public URI nodeAddress() {
    return response.address();
  }

  /** Closes the connection and unblocks a pending read. It is thread-safe and idempotent. */
  public void abort() {
    response.abort();
  }

  /** Ends the download. The connection is closed too, unless the whole body was read. */
  @Override
  public void close() {
    response.close();
  }

  @Override
  public int read(byte[] buffer, int offset, int length) throws IOException {
    try {
      int count = in.read(buffer, offset, length);
      bytesRead += Math.max(0, count);
      return count;
    } catch (SocketTimeoutException stalled) {
      throw stoppedError(
          "no data for " + idleTimeout.toSeconds() + " s. Check the load on the node", stalled);
    } catch (IOException failure) {
      IOException redacted = ConnectionErrorMapper.withoutResponseData(failure);
      throw stoppedError(
          "%s. Check the node's log, http_write_timeout in the listener's configuration, and the timeouts of load balancers and firewalls"
              .formatted(redacted.getMessage()),
          redacted);
    }
  }

  private VaultException stoppedError(String reason, IOException cause) {
    return VaultException.connectionFailed(
        "%sthe download stopped after %s bytes: %s"
            .formatted(VaultOperation.SNAPSHOT.errorPrefix(response.address()), bytesRead, reason),
        cause);
  }
}

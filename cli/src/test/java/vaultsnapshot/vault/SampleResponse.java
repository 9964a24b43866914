package vaultsnapshot.vault;

import java.net.URI;
import java.time.Duration;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.core.vault.http.VaultRequest;
import vaultsnapshot.core.vault.http.VaultResponse;

/** What can become of a write, for tests without a server. */
public enum SampleResponse {
  ACCEPTED(204, ""),
  DENIED(403, "{\"errors\":[\"permission denied\"]}"),
  OUTDATED(400, "{\"errors\":[\"check-and-set parameter did not match\"]}"),
  STORAGE_ERROR(500, "{\"errors\":[\"failed to commit\"]}"),
  GATEWAY_REFUSAL(403, "Forbidden"),
  GATEWAY_TIMEOUT(504, "Gateway Timeout");

  private final int status;
  private final String body;

  SampleResponse(int status, String body) {
    this.status = status;
    this.body = body;
  }

  /** Tells {@link WriteTracker} as {@link LogicalApi} does, and throws if this is an error. */
  public void receive() throws VaultException {
    if (this == ACCEPTED) {
      WriteTracker.recordAcceptedWrite();
      return;
    }
    if (this == OUTDATED) {
      WriteTracker.recordCasConflict();
    }
    VaultRequest request = VaultRequest.of(CliOperations.DELETE, "/v1/kv/a");
    VaultException failure =
        new VaultResponse(request, URI.create("http://127.0.0.1"), status, Duration.ZERO, "", body)
            .toException();
    WriteTracker.recordFailedWrite(failure);
    throw failure;
  }
}

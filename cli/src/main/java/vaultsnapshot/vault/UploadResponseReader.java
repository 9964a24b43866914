package vaultsnapshot.vault;

import java.io.IOException;
import java.util.regex.Pattern;
import vaultsnapshot.core.vault.http.OpenResponse;
import vaultsnapshot.core.vault.http.RequestSender;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.core.vault.http.VaultResponse;

/**
 * Reads the response to a restore's upload, and notes whether it is a refusal, after which nobody
 * delivers the snapshot later. Vault's error format doesn't show that, because Vault Proxy uses it
 * for its own errors.
 */
final class UploadResponseReader implements RequestSender.Reader<VaultResponse> {
  /** Only an active node restores, and it reads the whole snapshot into a temporary file first. */
  private static final Pattern ERROR_BEFORE_ANY_CHANGE =
      Pattern.compile(
          "local node not active|failed to (read snapshot file|decompress snapshot|\\w+ temp snapshot|read request body)");

  /** Volatile, because responses are read on another thread. */
  private volatile boolean isRefusal;

  @Override
  public VaultResponse read(OpenResponse openResponse) throws IOException {
    // Note the status first, because reading a gateway's own 403 throws.
    isRefusal = VaultException.isClientError(openResponse.status());
    VaultResponse response = openResponse.readAndClose();
    if (response.hasVaultErrors() && ERROR_BEFORE_ANY_CHANGE.matcher(response.body()).find()) {
      isRefusal = true;
    }
    return response;
  }

  /** Returns whether the upload that ended with this failure was refused. */
  boolean wasRefused(VaultException failure) {
    return isRefusal
        || failure instanceof VaultException.Redirected
        || failure instanceof VaultException.AwaitsApproval
        || failure instanceof VaultException.CannotServe;
  }
}

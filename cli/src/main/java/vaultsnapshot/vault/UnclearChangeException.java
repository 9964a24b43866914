package vaultsnapshot.vault;

import java.io.IOException;
import vaultsnapshot.core.vault.http.VaultException;

/** Thrown if a request may have changed the cluster, but Vault sent no clear response. */
public final class UnclearChangeException extends IOException {
  /** The hint says what to check before repeating the request. */
  public UnclearChangeException(VaultException failure, String hint) {
    super(failure.getMessage() + ". " + hint, failure);
  }
}

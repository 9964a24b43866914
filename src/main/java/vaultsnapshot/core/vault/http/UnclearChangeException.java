package vaultsnapshot.core.vault.http;

import java.io.IOException;

/** A change of the cluster may or may not have been made, because Vault sent no clear response. */
public final class UnclearChangeException extends IOException {
  /**
   * @param hint what the user should check
   */
  public UnclearChangeException(VaultException failure, String hint) {
    super(failure.getMessage() + ". " + hint, failure);
  }
}

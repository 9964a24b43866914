package vaultsnapshot.core.vault.http;

import java.io.IOException;

/**
 * Thrown if a request may or may not have changed the cluster, because Vault sent no clear
 * response.
 */
public final class UnclearChangeException extends IOException {
  /**
   * Creates an exception with the failure's message, followed by a hint.
   *
   * @param hint the advice on what to check before repeating the request
   */
  public UnclearChangeException(VaultException failure, String hint) {
    super(failure.getMessage() + ". " + hint, failure);
  }
}

package vaultsnapshot.recovery.apply;

import java.net.ConnectException;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.vault.http.VaultException;

/**
 * Words the failures of a cluster that stops serving between writes. The address worked for the
 * plan, so the usual advice about firewalls and load balancers would mislead.
 */
final class WriteFailureTexts {
  private WriteFailureTexts() {}

  /** Returns the message for a single failed request, which may have any cause. */
  static String requestFailureMessage(ExplainedException failure) {
    // An OpenBao standby without a leader still serves reads, so only its redirects show the
    // outage.
    boolean reachedNoLeader =
        failure instanceof VaultException.Redirected
            || failure instanceof VaultException.CannotServe
            || failure.getCause() instanceof ConnectException;
    return reachedNoLeader ? outageMessage(failure) : failure.getMessage();
  }

  /** Returns the message for a failure after which the cluster no longer serves requests. */
  static String outageMessage(ExplainedException failure) {
    return failure instanceof VaultException vaultFailure
            && vaultFailure.canRetry()
            && !(vaultFailure instanceof VaultException.RateLimited)
        ? vaultFailure.messageWithoutAdvice().orElse(vaultFailure.getMessage())
            + ". The cluster has probably lost its leader. When it responds, run the same command again"
        : failure.getMessage();
  }
}

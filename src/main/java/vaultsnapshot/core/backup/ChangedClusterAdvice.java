package vaultsnapshot.core.backup;

import java.util.Optional;
import vaultsnapshot.core.s3.BucketObject;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.core.vault.discovery.ActiveNode;
import vaultsnapshot.core.vault.http.VaultException;

/** Explains credentials that Vault refuses because they were made for another cluster. */
public final class ChangedClusterAdvice {
  private ChangedClusterAdvice() {}

  /** Returns better advice if the node belongs to another cluster than the newest snapshot. */
  public static Optional<VaultException> explainIfClusterChanged(
      VaultException refusal, ActiveNode node, Optional<BucketObject> newestSnapshot) {
    Optional<String> otherClusterId =
        newestSnapshot.flatMap(BucketObject::clusterId).filter(id -> !id.equals(node.clusterId()));
    if (refusal.canRetry() || otherClusterId.isEmpty()) {
      return Optional.empty();
    }
    String otherId = TerminalText.escapeLine(otherClusterId.get());
    return refusal
        .messageWithoutAdvice()
        .map(message ->
            new VaultException(
                "%s. This cluster's ID (%s) differs from the last snapshot's (%s). Check VAULT_ADDR (the stack parameter VaultAddr). If the cluster was wiped and initialized again, follow docs/outage/cluster-lost.md"
                    .formatted(message, node.clusterId(), otherId)));
  }
}

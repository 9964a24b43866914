package vaultsnapshot.lambda.check;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.catalog.RetentionDecrease;
import vaultsnapshot.core.catalog.RetentionHistory;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.catalog.SnapshotListing;
import vaultsnapshot.core.catalog.SpareKeyStore;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.vault.discovery.SealStatus;

/**
 * Finds risks to the snapshots that a team may accept on purpose, and that fail no check.
 *
 * @param sealType the type of the cluster's seal; empty if no active node was found
 */
record RiskNotes(SnapshotCatalog catalog, SnapshotListing listing, Optional<String> sealType) {

  List<SetupReport.Check> collect() throws InterruptedException {
    List<SetupReport.Check> notes = new ArrayList<>();
    describeDecreases().forEach(text -> notes.add(note(RetentionDecrease.SUBJECT, text)));
    describeMissingSpareKey().ifPresent(text -> notes.add(note("spare key", text)));
    return notes;
  }

  private List<String> describeDecreases() throws InterruptedException {
    try {
      RetentionHistory history = new RetentionHistory(catalog, listing);
      return history.findPendingDecreases().stream().map(RetentionDecrease::describe).toList();
    } catch (IOException failure) {
      return List.of(
          "Couldn't check whether RetentionDays was lowered. " + Failures.message(failure));
    }
  }

  private Optional<String> describeMissingSpareKey() throws InterruptedException {
    boolean usesKms = sealType.equals(Optional.of("awskms"));
    boolean mayUseKms = sealType.equals(Optional.of(SealStatus.UNKNOWN_AUTO_UNSEAL));
    try {
      if ((usesKms || mayUseKms) && new SpareKeyStore(catalog.bucket()).list().isEmpty()) {
        return Optional.of(
            "The bucket has no spare key for this cluster. Without one, losing Vault's auto-unseal KMS key makes all snapshots unreadable. To create one, run 'vault-snapshot spare-key' after a backup (docs/setup/spare-key.md)."
                + (mayUseKms
                    ? " This server version doesn't report its kind of auto-unseal. If it isn't AWS KMS, ignore this note."
                    : ""));
      }
      return Optional.empty();
    } catch (IOException failure) {
      return Optional.of("Couldn't check whether a spare key exists. " + Failures.message(failure));
    }
  }

  private static SetupReport.Check note(String name, String finding) {
    return new SetupReport.Check(name, SetupReport.Result.NOTE, finding);
  }
}

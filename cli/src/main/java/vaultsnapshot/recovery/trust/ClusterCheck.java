package vaultsnapshot.recovery.trust;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.Notice;
import vaultsnapshot.recovery.plan.SnapshotWarning;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.Provenance;

/** Compares a decrypted snapshot with the running cluster. */
final class ClusterCheck {
  private ClusterCheck() {}

  static Finding ofMissingId(OpenSnapshot snapshot) {
    return snapshot.entries().containsKey(OpenSnapshot.CLUSTER)
        ? Finding.NOT_RUN
        : new Finding(Result.NO_CLUSTER_ID, SnapshotWarning.NO_CLUSTER_ID.note());
  }

  /**
   * Compares the IDs.
   *
   * @param clusterId the running cluster's ID; empty if its listener hides it
   */
  static Finding ofId(OpenSnapshot snapshot, String clusterId) throws IOException {
    Optional<JsonObject> claimed = snapshot.cluster();
    if (claimed.isEmpty() || clusterId.isEmpty()) {
      return Finding.NOT_RUN;
    }
    String id = Json.text(claimed.get(), "id").orElse("");
    return id.equals(clusterId)
        ? new Finding(Result.SAME_CLUSTER_ID)
        : new Finding(
            Result.OTHER_CLUSTER_ID,
            SnapshotWarning.OTHER_CLUSTER.note(id, Json.text(claimed.get(), "name").orElse("")));
  }

  /**
   * Returns whether nothing shows whose a snapshot is, and no other warning says so. Keys that a
   * person has typed count as their choice of a cluster. A series has the check of its seal key.
   */
  static boolean isUntied(CheckedSnapshot snapshot) throws InterruptedException {
    SnapshotChecks checks = snapshot.checks();
    return !snapshot.data().sealKeys().ofRootKey().hasEnteredKeys()
        && checks.resultOf(Check.CHECKSUMS) != Result.SPARE_KEY_USED
        && checks.resultOf(Check.CLUSTER_ID).status() != Result.Status.FAILED
        && Set.of(Result.NOT_RUN, Result.UNRELATED_KEYS)
            .contains(checks.resultOf(Check.CLUSTER_KEYS))
        && !checks.neighbors().isInSeries();
  }

  static Finding ofKeys(Provenance provenance) {
    return switch (provenance.verdict()) {
      case OWN -> new Finding(provenance.allowsPause() ? Result.OWN_KEYS : Result.ONLY_SEAL_KEY);
      case SOURCE -> new Finding(Result.SOURCE_KEYS);
      case UNRELATED ->
          provenance.hasUnprovenId()
              ? new Finding(Result.UNPROVEN_CLUSTER_ID, Notice.UNPROVEN_CLUSTER_ID.note())
              : new Finding(Result.UNRELATED_KEYS);
    };
  }
}

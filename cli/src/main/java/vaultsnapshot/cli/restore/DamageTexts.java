package vaultsnapshot.cli.restore;

import static vaultsnapshot.cli.terminal.Rows.row;

import java.util.List;
import vaultsnapshot.cli.selection.DamageWarning;
import vaultsnapshot.recovery.restore.DamagedRecordsInRestore;
import vaultsnapshot.recovery.snapshot.damage.DamagedRecord;
import vaultsnapshot.recovery.snapshot.damage.KnownDamage;
import vaultsnapshot.recovery.snapshot.damage.RecordCheck;

/** The messages of {@code restore} about damaged storage records that don't prevent the restore. */
record DamageTexts(DamagedRecordsInRestore damage) {
  String integritySummary() {
    if (!damage.inSnapshot().isEmpty()) {
      return "complete, with damaged records";
    }
    if (damage.snapshotRecordCheck().isEmpty()) {
      return "complete, records not checked";
    }
    RecordCheck records = damage.snapshotRecordCheck().get();
    return records.otherKeyringCount() + records.uncheckedCount() == 0
        ? "complete and undamaged"
        : "complete, some records not checked";
  }

  String inPlan() {
    return row("Damaged", ofSnapshot(), ofCluster()) + toRevoke();
  }

  /**
   * Repeats the snapshot's damaged records in the result, because nobody reviews the plan in a
   * scripted run.
   */
  String inResult() {
    return row("Damaged", ofSnapshot()) + toRevoke();
  }

  private String ofSnapshot() {
    if (damage.inSnapshot().isEmpty()) {
      return "";
    }
    return "These records of the snapshot can't be decrypted, so their items won't work (%s):\n%s%s"
        .formatted(
            KnownDamage.MANUAL_PAGE,
            DamagedRecord.formatList(damage.inSnapshot().records()),
            damage.droppedLeases().leases().isEmpty()
                ? ""
                : "\nThe leases are left out. An expiring token that loses its lease is left out too, with its child tokens.");
  }

  private String ofCluster() {
    if (damage.inCluster().isEmpty()) {
      return "";
    }
    return DamageWarning.ofCluster(damage.inCluster().records())
        + "\nA backup of the current data has the same damage, so "
        + (damage.inCluster().recordsThatMayBlockUnseal().isEmpty()
            ? "a rollback won't bring these items back."
            : "a rollback may be refused, or leave the cluster sealed.");
  }

  private String toRevoke() {
    List<DamagedRecord> leases = damage.droppedLeases().dynamicSecretLeases();
    return leases.isEmpty()
        ? ""
        : row(
            "Revoke",
            "Vault will never revoke the credentials of these leases. Revoke them by hand in their databases or cloud accounts:",
            DamagedRecord.formatList(leases));
  }
}

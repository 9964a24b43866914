package vaultsnapshot.cli.restore;

import static vaultsnapshot.cli.terminal.LabeledRows.row;

import java.util.List;
import vaultsnapshot.cli.selection.DamageFilter;
import vaultsnapshot.recovery.restore.DamagedRecordsInRestore;
import vaultsnapshot.recovery.snapshot.damage.DamagedRecord;
import vaultsnapshot.recovery.snapshot.damage.DamagedRecords;
import vaultsnapshot.recovery.snapshot.damage.DecryptionScan;

/** The messages about damaged records that don't prevent a restore. Empty rows are omitted. */
record DamagedRecordTexts(DamagedRecordsInRestore damage) {
  String integritySummary() {
    if (!damage.sourceDamage().isEmpty()) {
      return "complete, with damaged records";
    }
    if (damage.sourceScan().isEmpty()) {
      return "complete, records not checked";
    }
    DecryptionScan decryptionScan = damage.sourceScan().get();
    // A namespace that has separate unseal keys, or is being deleted, counts as another keyring.
    return decryptionScan.otherKeyringCount() + decryptionScan.uncheckedCount() == 0
        ? "complete and undamaged"
        : "complete, some records not checked";
  }

  String planRows() {
    return row("Damaged", describeSnapshotDamage(), describeClusterDamage()) + revokeRow();
  }

  /** Repeats the snapshot's damaged records, because nobody reviews the plan in a scripted run. */
  String resultRows() {
    return row("Damaged", describeSnapshotDamage()) + revokeRow();
  }

  private String describeSnapshotDamage() {
    if (damage.sourceDamage().isEmpty()) {
      return "";
    }
    return "These records of the snapshot can't be decrypted, so their items won't work (%s):\n%s%s"
        .formatted(
            DamagedRecords.DOCS_PATH,
            DamagedRecord.formatList(damage.sourceDamage().records()),
            damage.droppedLeases().leases().isEmpty()
                ? ""
                : "\nThe leases are left out. An expiring token that loses its lease is left out too, with its child tokens.");
  }

  private String describeClusterDamage() {
    if (damage.targetDamage().isEmpty()) {
      return "";
    }
    return DamageFilter.messageForCluster(damage.targetDamage().records())
        + "\nA backup of the current data has the same damage, so "
        + (damage.targetDamage().unsealRisks().isEmpty()
            ? "a rollback won't bring these items back."
            : "a rollback may be refused, or leave the cluster sealed.");
  }

  private String revokeRow() {
    List<DamagedRecord> leases = damage.droppedLeases().dynamicSecretLeases();
    return leases.isEmpty()
        ? ""
        : row(
            "Revoke",
            "Vault will never revoke the credentials of these leases. Revoke them by hand in their databases or cloud accounts:",
            DamagedRecord.formatList(leases));
  }
}

package vaultsnapshot.cli.selection;

import vaultsnapshot.cli.advice.ShellText;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.NoteValues.IndexDrop;
import vaultsnapshot.recovery.plan.NoteValues.OtherNodes;
import vaultsnapshot.recovery.plan.NoteValues.OtherSealKey;
import vaultsnapshot.recovery.plan.NoteValues.SeveralClusters;
import vaultsnapshot.recovery.plan.NoteValues.UncomparedSealKey;
import vaultsnapshot.recovery.plan.NoteValues.UnconfirmedSealKey;
import vaultsnapshot.recovery.plan.SnapshotWarning;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.trust.CheckResult;
import vaultsnapshot.recovery.undo.Incident;

/** The wording of warnings and refusals about a snapshot, on standard error and in plans. */
public final class TrustCheckTexts {
  private TrustCheckTexts() {}

  public static String warningText(Note warning) {
    // The values come from a snapshot or a saved plan, either of which may be forged.
    Note note =
        warning
            .code()
            .noteWithValues(warning.values().stream().map(TerminalText::escapeLine).toList());
    return switch ((SnapshotWarning) note.code()) {
      case OTHER_CLUSTER -> // The values are the cluster's ID and name.
          "Warning: The snapshot is from another cluster, %s (ID %s). That is expected if the target is a rebuild or a copy of that cluster. Otherwise, check that VAULT_ADDR and the snapshot are the ones you meant."
              .formatted(ShellText.quote(warning.valueAt(1)), ShellText.quote(warning.valueAt(0)));
      case TWO_SEAL_KEYS ->
          "This snapshot was sealed with two different keys. That is normal if you changed the cluster's seal key before it was taken. If you didn't, the snapshot has been tampered with, so don't use it.";
      case SEAL_KEY_UNAVAILABLE -> // The values are the seal's type and key ID.
          "The snapshot can't be checked for tampering, because its seal key isn't available (seal type '%s'%s). Use the snapshot only if your cluster once had this seal."
              .formatted(
                  note.valueAt(0),
                  note.valueAt(1).isEmpty() ? "" : ", key '" + note.valueAt(1) + "'");
      case SPARE_KEY_USED ->
          "Warning: The snapshot was decrypted with a spare key, so it wasn't checked for tampering.";
      case OTHER_SEAL_KEY -> describe(OtherSealKey.of(note));
      case SEAL_KEY_NOT_COMPARED -> describe(UncomparedSealKey.of(note));
      case SEAL_KEY_UNCONFIRMED -> describe(UnconfirmedSealKey.of(note));
      case DOUBTFUL_TIME -> doubtfulTimeMessage(IndexDrop.of(note));
      case RAFT_INDEX_DROPS ->
          "Warning: %s. Either the cluster was rebuilt in between, or one of them comes from another cluster or has a wrong time."
              .formatted(describe(IndexDrop.of(note)));
      case OTHER_NODES -> describe(OtherNodes.of(warning));
      case SEVERAL_CLUSTERS -> "Warning: " + severalClustersMessage(warning, "");
      case NO_CLUSTER_ID ->
          "Warning: The snapshot has no cluster ID, although Vault and OpenBao always store one. Someone may have removed it to hide that the snapshot is another cluster's.";
      case MAY_BE_OTHER_CLUSTER ->
          "Warning: This plan changes access, and nothing shows that the snapshot is this cluster's. Check where the file came from.";
    };
  }

  public static String refusalMessage(String location, CheckResult result) {
    String overrideAdvice = " To use it anyway, add --snapshot " + ShellText.quote(location);
    return switch (result) {
      // In a search, each snapshot is compared with the first one that was searched.
      case OTHER_KEYS_THAN_FIRST ->
          "It has other keys than the first snapshot, so it is from another cluster, or from before the keys were changed."
              + overrideAdvice;
      case OTHER_ID_THAN_FIRST ->
          "It has another cluster ID than the first snapshot." + overrideAdvice;
      case TWO_SEAL_KEYS -> SealedSnapshot.TWO_SEAL_KEYS_MESSAGE;
      case OTHER_CLUSTER_ID, NO_CLUSTER_ID -> Incident.OTHER_CLUSTER_ID_MESSAGE;
      case SHARES_ONLY_SEAL_KEY, UNRELATED_KEYS, UNPROVEN_CLUSTER_ID ->
          SealedSnapshot.OTHER_CLUSTER_MESSAGE;
      case NOT_RUN,
          AUTHENTIC,
          SEAL_KEY_UNAVAILABLE,
          SPARE_KEY_USED,
          SAME_SEAL_KEY,
          OTHER_KMS_KEY,
          OTHER_TRANSIT_KEY,
          TRANSIT_REFERENCE_SNAPSHOT_UNREADABLE,
          NO_REFERENCE_SNAPSHOT,
          REFERENCE_SNAPSHOT_UNREADABLE,
          REFERENCE_SNAPSHOT_DENIED,
          LISTING_DENIED,
          RAFT_INDEX_IN_ORDER,
          RAFT_INDEX_DROPS,
          OTHER_NODES,
          SAME_CLUSTER_ID,
          KEYS_OF_RUNNING_CLUSTER,
          KEYS_OF_COPY_SOURCE,
          ACCESS_CHANGE_FROM_UNKNOWN_CLUSTER,
          SAME_CLUSTER_AS_FIRST ->
          throw new IllegalArgumentException("No command refuses " + result);
    };
  }

  /** Describes {@link SnapshotWarning#SEVERAL_CLUSTERS}, with a consequence before the advice. */
  static String severalClustersMessage(Note note, String consequence) {
    SeveralClusters clusters = SeveralClusters.of(note);
    return "%s seems to have the snapshots of several clusters, because their Raft index keeps going down. For example, %s. %sPass a snapshot by name, or select one cluster's files by the start of their names, as in --history %s"
        .formatted(
            TerminalText.escapeLine(clusters.historyLocation()),
            TerminalText.escapeLine(describe(clusters.exampleDrop())),
            consequence,
            TerminalText.shellQuote(clusters.historyFolder() + "NAME*"));
  }

  private static String doubtfulTimeMessage(IndexDrop drop) {
    return "Warning: The data in %s may be older than the snapshot's time. Its Raft index is %d, but the previous snapshot, %s, already had %d. Either the cluster was rebuilt in between, or someone copied an old snapshot to this name."
        .formatted(drop.snapshot(), drop.index(), drop.earlierSnapshot(), drop.earlierIndex());
  }

  private static String describe(IndexDrop drop) {
    return "%s has the Raft index %d, but the earlier %s already had %d"
        .formatted(drop.snapshot(), drop.index(), drop.earlierSnapshot(), drop.earlierIndex());
  }

  /** Takes the unescaped values, because a shell word has its own escapes. */
  private static String describe(OtherNodes nodes) {
    return "Warning: %s has none of the nodes of %s. Either all nodes were replaced, or its subfolder belongs to another cluster. In that case, pass this snapshot by name:\n  %s"
        .formatted(
            TerminalText.escapeLine(nodes.snapshot()),
            TerminalText.escapeLine(nodes.earlierSnapshot()),
            ShellText.quote(nodes.historyFolder() + nodes.earlierSnapshot()));
  }

  private static String describe(OtherSealKey seal) {
    return sealKeyMessage(
        "The snapshot is encrypted with a different seal key than "
            + (seal.isOrderKnown() ? "an earlier snapshot" : "its neighbor"),
        seal.keyId(),
        (seal.isOrderKnown() ? "Earlier snapshot (%s)" : "Its neighbor (%s)")
            .formatted(seal.referenceSnapshot()),
        seal.otherKeyId());
  }

  private static String describe(UncomparedSealKey seal) {
    return sealKeyMessage(
        "The snapshot's seal key couldn't be compared with that of earlier snapshots",
        seal.keyId(),
        seal.referenceSnapshot().isEmpty()
            ? "Earlier snapshots"
            : "Earlier snapshot (%s)".formatted(seal.referenceSnapshot()),
        seal.error());
  }

  private static String describe(UnconfirmedSealKey seal) {
    return "This snapshot is sealed with the key %s. Check that the cluster you backed up used this seal key; %s. If the key is unfamiliar, the snapshot may be forged, so don't use it."
        .formatted(
            seal.keyId(),
            seal.isSnapshotInS3()
                ? "the CLI has no earlier snapshot to confirm it"
                : "other files in a directory can't confirm it");
  }

  private static String sealKeyMessage(
      String finding, String key, String referenceLabel, String result) {
    return "%s:\n  This snapshot: %s\n  %s: %s\nCheck that this snapshot's key is your cluster's. If it isn't, someone else uploaded the snapshot to the bucket."
        .formatted(finding, key, referenceLabel, result);
  }
}

package vaultsnapshot.cli.selection;

import java.io.IOException;
import java.util.List;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.damage.DamagedRecord;
import vaultsnapshot.recovery.snapshot.damage.DamagedRecords;
import vaultsnapshot.recovery.trust.CheckedSnapshot;

/** Decrypts every record of a snapshot, warns of damaged ones, and returns a view without them. */
public final class DamageFilter {
  private DamageFilter() {}

  public static CheckedSnapshot warnAndFilter(
      CommandContext context, String location, CheckedSnapshot snapshot) throws IOException {
    return apply(context, location, snapshot, DamagedRecords.findInSnapshot(snapshot.decrypted()));
  }

  /** Saves time by skipping the records that {@code previous}, already filtered, has too. */
  public static CheckedSnapshot warnAndFilterAgainst(
      CommandContext context, String location, CheckedSnapshot snapshot, UnsealedSnapshot previous)
      throws IOException {
    return apply(
        context, location, snapshot, DamagedRecords.findInSnapshot(snapshot.decrypted(), previous));
  }

  private static CheckedSnapshot apply(
      CommandContext context, String location, CheckedSnapshot snapshot, DamagedRecords damage) {
    if (!damage.isEmpty()) {
      context.warn(messageForSnapshot(location, damage.records()));
    }
    return snapshot.withoutDamagedRecords(damage);
  }

  /** Works like {@link #warnAndFilterAgainst}, for a fresh snapshot of the running cluster. */
  public static UnsealedSnapshot warnAndFilterLive(
      CommandContext context, UnsealedSnapshot fresh, UnsealedSnapshot previous)
      throws IOException {
    DamagedRecords damage = DamagedRecords.findInCluster(fresh, previous);
    if (!damage.isEmpty()) {
      context.warn(messageForCluster(damage.records()));
    }
    return damage.filteredView(fresh);
  }

  public static String messageForSnapshot(String location, List<DamagedRecord> records) {
    return formatMessage("The snapshot " + TerminalText.escapeLine(location), records);
  }

  public static String messageForCluster(List<DamagedRecord> records) {
    return formatMessage("The running cluster", records);
  }

  private static String formatMessage(String subject, List<DamagedRecord> records) {
    return "%s has %s that can't be decrypted (%s):\n%s"
        .formatted(
            subject,
            Amounts.pluralize(records.size(), "damaged record"),
            DamagedRecords.DOCS_PATH,
            DamagedRecord.formatList(records));
  }
}

package vaultsnapshot.cli.selection;

import java.io.IOException;
import java.util.List;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.damage.DamagedRecord;
import vaultsnapshot.recovery.snapshot.damage.KnownDamage;

/** Checks every record of a snapshot, and names the damaged ones. */
public final class DamageWarning {
  private DamageWarning() {}

  /** Returns the snapshot's readable view. */
  public static OpenSnapshot checkSnapshot(
      CommandContext context, String location, OpenSnapshot snapshot) throws IOException {
    KnownDamage damage = KnownDamage.inSnapshot(snapshot);
    if (!damage.isEmpty()) {
      context.warn(ofSnapshot(location, damage.records()));
    }
    return damage.hideIn(snapshot);
  }

  /** Returns the readable view of a fresh snapshot. */
  public static OpenSnapshot checkCluster(CommandContext context, OpenSnapshot fresh)
      throws IOException {
    KnownDamage damage = KnownDamage.inCluster(fresh);
    if (!damage.isEmpty()) {
      context.warn(ofCluster(damage.records()));
    }
    return damage.hideIn(fresh);
  }

  public static String ofSnapshot(String location, List<DamagedRecord> records) {
    return text("The snapshot " + Printable.line(location), records);
  }

  public static String ofCluster(List<DamagedRecord> records) {
    return text("The running cluster", records);
  }

  private static String text(String holder, List<DamagedRecord> records) {
    return "%s has %s that can't be decrypted (%s):\n%s"
        .formatted(
            holder,
            Amounts.count(records.size(), "damaged record"),
            KnownDamage.MANUAL,
            DamagedRecord.list(records));
  }
}

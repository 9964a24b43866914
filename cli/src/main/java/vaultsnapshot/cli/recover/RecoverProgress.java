package vaultsnapshot.cli.recover;

import java.util.List;
import java.util.Optional;
import java.util.function.IntConsumer;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.selection.DamageFilter;
import vaultsnapshot.cli.selection.UnpackedSnapshot;
import vaultsnapshot.recovery.recover.PlannedRecover;
import vaultsnapshot.recovery.snapshot.damage.DamagedRecord;

/**
 * Shows progress and warnings while {@code recover} compares a snapshot with the running cluster. A
 * search of older snapshots has its own progress line, so it shows no count.
 */
record RecoverProgress(CommandContext context, UnpackedSnapshot file, boolean showsCount)
    implements PlannedRecover.Listener {
  @Override
  public IntConsumer onComparing() {
    return showsCount ? file.progress().countEntries("Comparing", Optional.empty()) : _ -> {};
  }

  @Override
  public void onCompared() {
    file.progress().clear();
  }

  @Override
  public void onDamageFound(List<DamagedRecord> records) {
    context.warn(DamageFilter.messageForSnapshot(file.location(), records));
  }
}

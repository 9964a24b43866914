package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.util.Optional;
import vaultsnapshot.cli.approval.PlanDialog;
import vaultsnapshot.cli.selection.SealKeyChange;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;

/** Decrypts the snapshots of one {@code recover}. */
final class SnapshotOpener implements AutoCloseable {
  private final PlanDialog dialog;
  private final boolean usesCurrentKeys;
  private Optional<OpenSnapshot> currentKeys = Optional.empty();

  /**
   * @param usesCurrentKeys whether the current keys open all snapshots, including those from before
   *     a rekey
   */
  SnapshotOpener(PlanDialog dialog, boolean usesCurrentKeys) {
    this.dialog = dialog;
    this.usesCurrentKeys = usesCurrentKeys;
  }

  OpenSnapshot unseal(SealedSnapshot sealed) throws IOException, InterruptedException {
    if (usesCurrentKeys && currentKeys.isEmpty()) {
      currentKeys = Optional.of(dialog.access().currentKeys());
    }
    if (currentKeys.isPresent()) {
      return dialog.access().unsealer().unsealWith(sealed, currentKeys.get());
    }
    Optional<String> otherKey =
        SealKeyChange.describe(dialog.context(), sealed.location(), sealed.seal());
    if (otherKey.isPresent() && dialog.options().dryRun()) {
      dialog.context().print(otherKey.get());
    } else if (otherKey.isPresent()
        && !dialog.context().confirms(otherKey.get() + "\nUse this snapshot?")) {
      throw new ExplainedException("The snapshot wasn't used. Choose another one with --snapshot.");
    }
    return dialog.access().unsealer().unseal(sealed);
  }

  @Override
  public void close() {
    currentKeys.ifPresent(OpenSnapshot::close);
  }
}

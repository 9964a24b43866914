package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.util.Optional;
import vaultsnapshot.cli.approval.PlanExecution;
import vaultsnapshot.cli.selection.SealKeyChange;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;

/** Decrypts the snapshots of one {@code recover}. */
final class SnapshotOpener implements AutoCloseable {
  private final PlanExecution execution;
  private final boolean usesCurrentKeys;
  private Optional<OpenSnapshot> currentKeys = Optional.empty();

  /**
   * @param usesCurrentKeys whether the current keys open all snapshots, including those from before
   *     a rekey
   */
  SnapshotOpener(PlanExecution execution, boolean usesCurrentKeys) {
    this.execution = execution;
    this.usesCurrentKeys = usesCurrentKeys;
  }

  OpenSnapshot unseal(SealedSnapshot sealed) throws IOException, InterruptedException {
    if (usesCurrentKeys && currentKeys.isEmpty()) {
      currentKeys = Optional.of(execution.access().currentKeys());
    }
    if (currentKeys.isPresent()) {
      return execution.access().unsealer().unsealWith(sealed, currentKeys.get());
    }
    Optional<String> otherKey =
        SealKeyChange.describe(execution.context(), sealed.location(), sealed.seal());
    if (otherKey.isPresent() && execution.options().dryRun()) {
      execution.context().print(otherKey.get());
    } else if (otherKey.isPresent()
        && !execution.context().confirms(otherKey.get() + "\nUse this snapshot?")) {
      throw new ExplainedException("The snapshot wasn't used. Choose another one with --snapshot.");
    }
    return execution.access().unsealer().unseal(sealed);
  }

  @Override
  public void close() {
    currentKeys.ifPresent(OpenSnapshot::close);
  }
}

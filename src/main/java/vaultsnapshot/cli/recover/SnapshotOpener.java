package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.cli.approval.Interaction.Question;
import vaultsnapshot.cli.approval.PlanExecution;
import vaultsnapshot.cli.selection.SealKeyChange;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.seal.Seal;

/** Decrypts the snapshots that one run of {@code recover} reads. */
final class SnapshotOpener implements AutoCloseable {
  private final PlanExecution execution;
  private final boolean usesCurrentKeys;
  private final List<Seal> acceptedSeals = new ArrayList<>();
  private Optional<OpenSnapshot> currentKeys = Optional.empty();

  /**
   * Creates an opener for one run.
   *
   * @param usesCurrentKeys whether to decrypt every snapshot with the running cluster's keyring
   *     instead of the snapshot's own unseal keys, as {@code --whole} does. This works even if the
   *     cluster was rekeyed after the snapshot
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
    if (acceptedSeals.stream().noneMatch(sealed.seal()::hasKeyOf)) {
      requireTrustedKey(sealed);
      acceptedSeals.add(sealed.seal());
    }
    return execution.access().unsealer().unseal(sealed);
  }

  private void requireTrustedKey(SealedSnapshot sealed) throws IOException, InterruptedException {
    CommandContext context = execution.context();
    Optional<String> otherKey = SealKeyChange.describe(context, sealed.location(), sealed.seal());
    if (otherKey.isPresent() && !execution.allows(Question.OTHER_SEAL_KEY)) {
      context.warn(otherKey.get());
    } else if (otherKey.isPresent() && !context.confirms(otherKey.get() + "\nUse this snapshot?")) {
      throw new ExplainedException("The snapshot wasn't used. Choose another one with --snapshot.");
    }
  }

  @Override
  public void close() {
    currentKeys.ifPresent(OpenSnapshot::close);
  }
}

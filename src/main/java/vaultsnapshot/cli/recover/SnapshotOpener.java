package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.cli.approval.Interaction.Question;
import vaultsnapshot.cli.approval.PlanExecution;
import vaultsnapshot.cli.selection.SealKeyChange;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.cli.terminal.InputEndedException;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.OtherClusterException;
import vaultsnapshot.recovery.snapshot.Provenance;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.seal.KeyRequest;
import vaultsnapshot.recovery.snapshot.seal.Seal;
import vaultsnapshot.recovery.snapshot.seal.UnavailableKeyException;

/** Decrypts the snapshots that one run of {@code recover} reads. */
final class SnapshotOpener implements AutoCloseable {
  private final PlanExecution execution;
  private final boolean usesCurrentKeys;
  private final List<Seal> acceptedSeals = new ArrayList<>();
  private Optional<OpenSnapshot> currentKeys = Optional.empty();
  private boolean hasUsedCurrentKeys;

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
    return currentKeys.isPresent()
        ? unsealFor(currentKeys.get(), sealed)
        : unsealWithOwnKeys(sealed, KeyRequest.Owner.OBVIOUS);
  }

  /**
   * Decrypts a snapshot with the cluster's keyring if possible. A copy has none of the keys of its
   * source's snapshots, and a restored cluster lacks those of later rotations.
   */
  private OpenSnapshot unsealFor(OpenSnapshot cluster, SealedSnapshot sealed)
      throws IOException, InterruptedException {
    try {
      OpenSnapshot opened = execution.access().unsealer().unsealWith(sealed, cluster);
      // A part of the keys may be enough for this run, so get the rest only if that needs no
      // prompt.
      if (opened.hasNewestKey() || !cluster.sealKeys().opens(sealed.seal())) {
        hasUsedCurrentKeys = true;
        return opened;
      }
      opened.close();
    } catch (OtherClusterException otherKeys) {
      // A search through the cluster's own snapshots skips foreign ones, instead of asking for
      // their keys.
      if (hasUsedCurrentKeys) {
        throw otherKeys;
      }
    }
    OpenSnapshot opened;
    try {
      opened =
          execution
              .access()
              .input()
              .withKeysFirst(() -> unsealWithOwnKeys(sealed, KeyRequest.Owner.SNAPSHOT));
    } catch (InputEndedException | UnavailableKeyException noKeys) {
      throw new ExplainedException(
          "The snapshot comes from another cluster, or this cluster's keys changed in a restore. Check VAULT_ADDR. If it is right, the CLI needs the snapshot's keys after the cluster's. "
              + noKeys.getMessage(),
          noKeys);
    }
    Provenance provenance = Provenance.of(opened, cluster);
    if (!provenance.allowsPause() || !provenance.isAuthentic()) {
      opened.close();
      throw new ExplainedException(SealedSnapshot.OTHER_CLUSTER);
    }
    return opened;
  }

  private OpenSnapshot unsealWithOwnKeys(SealedSnapshot sealed, KeyRequest.Owner owner)
      throws IOException, InterruptedException {
    if (acceptedSeals.stream().noneMatch(sealed.seal()::hasKeyOf)) {
      requireTrustedKey(sealed);
      acceptedSeals.add(sealed.seal());
    }
    return execution.access().unsealer().unseal(sealed, owner);
  }

  private void requireTrustedKey(SealedSnapshot sealed) throws IOException, InterruptedException {
    CommandContext context = execution.context();
    Optional<String> otherKey = SealKeyChange.describe(context, sealed.location(), sealed.seal());
    if (otherKey.isPresent() && !execution.allows(Question.OTHER_SEAL_KEY)) {
      context.warn(otherKey.get());
    } else if (otherKey.isPresent()
        && !context.confirms(otherKey.get() + "\n" + SealKeyChange.question(sealed.location()))) {
      throw new ExplainedException("The snapshot wasn't used. Choose another one with --snapshot.");
    }
  }

  boolean hasUsedCurrentKeys() {
    return hasUsedCurrentKeys;
  }

  @Override
  public void close() {
    currentKeys.ifPresent(OpenSnapshot::close);
  }
}

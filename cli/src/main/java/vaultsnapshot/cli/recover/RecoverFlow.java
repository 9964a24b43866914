package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.cli.approval.Interaction;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.selection.SelectedSnapshot;
import vaultsnapshot.cli.selection.SnapshotSelector;
import vaultsnapshot.cli.selection.SnapshotWithFile;
import vaultsnapshot.cli.selection.TemporarySnapshot;
import vaultsnapshot.cli.terminal.InputEndedException;
import vaultsnapshot.cli.terminal.TextKind;
import vaultsnapshot.recovery.plan.DroppedPaths;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.recover.SearchContext;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.snapshot.seal.UnavailableKeyException;
import vaultsnapshot.recovery.trust.CheckedSnapshot;
import vaultsnapshot.recovery.trust.SameClusterGuard;

/**
 * Runs the recover command up to the plan from the snapshot that the user has selected, and then
 * hands over to a {@link SnapshotWalk}. Whatever needs no unseal keys comes before the prompt for
 * them.
 */
record RecoverFlow(
    SnapshotRecovery recovery,
    SnapshotOpener opener,
    SearchableHistory history,
    StrayArguments leftoverWords) {

  /** Returns whether everything was recovered. */
  boolean recover(RecoveryRequest typedRequest) throws IOException, InterruptedException {
    UnrelatedExclusions exclusions =
        UnrelatedExclusions.checkAgainstCluster(typedRequest, interaction());

    try (TemporarySnapshot file = download()) {
      recovery.gate().checkRaftIndexAndNodes(file.checkResults());
      RetainedVersionOffer offer =
          new RetainedVersionOffer(recovery, typedRequest, file, file.readSealed().takenAt());
      return switch (offer.offer(history.olderChoice(file.location()))) {
        case RetainedVersionOffer.Ended ended ->
            ended.result().status() == RunResult.Status.COMPLETE;
        case RetainedVersionOffer.NeedsKeys needsKeys -> {
          try (CheckedSnapshot checkedSnapshot =
              decryptOrAdvise(file, offer.withRequest(needsKeys.request()))) {
            yield planAndWalk(
                typedRequest, needsKeys, new SnapshotWithFile(file, checkedSnapshot), exclusions);
          }
        }
      };
    }
  }

  private TemporarySnapshot download() throws IOException, InterruptedException {
    CommandContext context = recovery.context();
    SelectedSnapshot selectedSnapshot =
        SnapshotSelector.select(context, history.snapshotArgument());
    context.inform(TextKind.SNAPSHOT_IN_USE, "Reading " + selectedSnapshot.location());
    return TemporarySnapshot.unpackOwningOriginal(
        selectedSnapshot, () -> TemporarySnapshot.unpackAndHash(context, selectedSnapshot));
  }

  /** Decrypts the snapshot. Without keys, it points to a version that the cluster still has. */
  private CheckedSnapshot decryptOrAdvise(TemporarySnapshot file, RetainedVersionOffer offer)
      throws IOException, InterruptedException {
    try {
      return opener.decrypt(file);
    } catch (InputEndedException | UnavailableKeyException keysUnavailable) {
      offer.printRollbackAdvice();
      throw keysUnavailable;
    }
  }

  private boolean planAndWalk(
      RecoveryRequest typedRequest,
      RetainedVersionOffer.NeedsKeys needsKeys,
      SnapshotWithFile openSnapshot,
      UnrelatedExclusions exclusions)
      throws IOException, InterruptedException {
    WalkMessages messages =
        new WalkMessages(recovery, history, typedRequest, openSnapshot.snapshot().namespacePaths());
    Optional<SameClusterGuard> guard = startGuardIfNeeded(openSnapshot);
    try {
      // Unlike the typed request, this one has the fields and corrections that the user has chosen.
      RecoveryRequest request =
          new PathCorrectionOffer(recovery.access(), interaction(), needsKeys.request())
              .ask(openSnapshot.snapshot());
      new StrayArgumentCheck(leftoverWords, request, recovery)
          .requireDoubtfulPathsExist(
              openSnapshot, () -> history.listBefore(openSnapshot.file().location()));
      SnapshotWithFile.Unsealer unsealer = olderSnapshotUnsealer(guard);
      SnapshotPlan firstPlan = plan(request, openSnapshot);
      try (SnapshotWalk walk =
          new SnapshotWalk(recovery, history, unsealer, messages, exclusions, request, firstPlan)) {
        return walk.run(needsKeys.olderAnswer());
      }
    } finally {
      guard.ifPresent(SameClusterGuard::close);
    }
  }

  private SnapshotPlan plan(RecoveryRequest request, SnapshotWithFile openSnapshot)
      throws IOException, InterruptedException {
    // Accept a saved plan's exclusions even if they match nothing in this snapshot. If the plan
    // was saved during a search of older snapshots, they may match only in a newer one.
    Set<String> knownExclusions =
        interaction().appliesSavedPlan() ? request.selection().exclusions() : Set.of();
    SearchContext choice = new SearchContext(/* isChosenByUser= */ true, knownExclusions);
    return recovery.plan(request, DroppedPaths.NOTHING, openSnapshot, choice);
  }

  /** Another tool's history can mix clusters, so a search must stay with the first snapshot's. */
  private Optional<SameClusterGuard> startGuardIfNeeded(SnapshotWithFile firstSnapshot)
      throws IOException, InterruptedException {
    boolean hasExternalHistory = recovery.context().historyOption().address().isPresent();
    if (!hasExternalHistory || !history.maySearch()) {
      return Optional.empty();
    }
    return Optional.of(
        recovery
            .gate()
            .startSameClusterSearch(firstSnapshot.file().readSealed(), firstSnapshot.snapshot()));
  }

  private SnapshotWithFile.Unsealer olderSnapshotUnsealer(Optional<SameClusterGuard> guard) {
    if (guard.isEmpty()) {
      return opener::decrypt;
    }
    return file -> guard.get().open(file, opener.hasUsedCurrentKeys(), () -> opener.decrypt(file));
  }

  private Interaction interaction() {
    return recovery.execution().interaction();
  }
}

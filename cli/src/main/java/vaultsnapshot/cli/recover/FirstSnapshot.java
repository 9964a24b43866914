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
import vaultsnapshot.recovery.plan.PathsLeftOut;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.recover.SnapshotChoice;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.snapshot.seal.UnavailableKeyException;
import vaultsnapshot.recovery.trust.CheckedSnapshot;
import vaultsnapshot.recovery.trust.SameClusterGuard;

/**
 * Runs the recover command up to the plan from the snapshot that the user has selected, and then
 * hands over to a {@link SnapshotWalk}. Whatever needs no unseal keys comes before the prompt for
 * them.
 */
record FirstSnapshot(
    SnapshotRecovery recovery,
    SnapshotOpener opener,
    SearchableHistory history,
    LeftoverWords words) {

  /** Runs the whole recovery, and returns whether everything was recovered. */
  boolean recover(RecoveryRequest typed) throws IOException, InterruptedException {
    OutsideExclusions exclusions = OutsideExclusions.checkAgainstCluster(typed, mode());

    try (TemporarySnapshot file = download()) {
      recovery.gate().checkRaftIndexAndNodes(file.checkResults());
      RetainedVersionOffer offer =
          new RetainedVersionOffer(recovery, typed, file, file.readSealed().takenAt());
      return switch (offer.offer(history.olderChoice(file.location()))) {
        case RetainedVersionOffer.Ended ended ->
            ended.result().status() == RunResult.Status.COMPLETE;
        case RetainedVersionOffer.NeedsKeys next -> {
          try (CheckedSnapshot checked = decryptOrAdvise(file, offer.with(next.request()))) {
            yield planAndWalk(typed, next, new SnapshotWithFile(file, checked), exclusions);
          }
        }
      };
    }
  }

  private TemporarySnapshot download() throws IOException, InterruptedException {
    CommandContext context = recovery.context();
    SelectedSnapshot selected = SnapshotSelector.select(context, history.argument());
    context.inform(TextKind.SOURCE, "Reading " + selected.location());
    return TemporarySnapshot.unpackAndCloseOriginal(
        selected, () -> TemporarySnapshot.unpackAndHash(context, selected));
  }

  /** Decrypts the snapshot. Without keys, it points to a version that the cluster still has. */
  private CheckedSnapshot decryptOrAdvise(TemporarySnapshot file, RetainedVersionOffer offer)
      throws IOException, InterruptedException {
    try {
      return opener.decrypt(file);
    } catch (InputEndedException | UnavailableKeyException noKeys) {
      offer.advise();
      throw noKeys;
    }
  }

  private boolean planAndWalk(
      RecoveryRequest typed,
      RetainedVersionOffer.NeedsKeys answer,
      SnapshotWithFile opened,
      OutsideExclusions exclusions)
      throws IOException, InterruptedException {
    WalkMessages messages =
        new WalkMessages(recovery, history, typed, opened.snapshot().namespaces());
    Optional<SameClusterGuard> guard = startGuard(opened);
    try {
      RecoveryRequest request =
          new PathCorrectionOffer(recovery.access(), mode(), answer.request())
              .ask(opened.snapshot());
      new LeftoverWordCheck(words, request, recovery)
          .refuseUnknownWords(opened, () -> history.listBefore(opened.file().location()));
      try (SnapshotWalk walk =
          new SnapshotWalk(
              recovery,
              history,
              unsealerOfOlder(guard),
              messages,
              exclusions,
              request,
              plan(request, opened))) {
        return walk.run(answer.older());
      }
    } finally {
      guard.ifPresent(SameClusterGuard::close);
    }
  }

  private SnapshotPlan plan(RecoveryRequest request, SnapshotWithFile opened)
      throws IOException, InterruptedException {
    // Accept a saved plan's exclusions even if they match nothing in this snapshot. If the plan
    // was saved during a search of older snapshots, they may match only in a newer one.
    Set<String> knownExclusions =
        mode().appliesSavedPlan() ? request.selection().excluded() : Set.of();
    SnapshotChoice choice = new SnapshotChoice(/* isChosenByUser= */ true, knownExclusions);
    return recovery.plan(request, PathsLeftOut.NOTHING, opened, choice);
  }

  /** Another tool's history can mix clusters, so a search must stay with the first snapshot's. */
  private Optional<SameClusterGuard> startGuard(SnapshotWithFile first)
      throws IOException, InterruptedException {
    boolean hasExternalHistory = recovery.context().historyOption().address().isPresent();
    if (!hasExternalHistory || !history.maySearch()) {
      return Optional.empty();
    }
    return Optional.of(
        recovery.gate().startSameClusterSearch(first.file().readSealed(), first.snapshot()));
  }

  private SnapshotWithFile.Unsealer unsealerOfOlder(Optional<SameClusterGuard> guard) {
    if (guard.isEmpty()) {
      return opener::decrypt;
    }
    return file -> guard.get().open(file, opener.hasUsedCurrentKeys(), () -> opener.decrypt(file));
  }

  private Interaction mode() {
    return recovery.execution().interaction();
  }
}

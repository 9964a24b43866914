package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.cli.approval.PromptPolicy;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.selection.SelectedSnapshot;
import vaultsnapshot.cli.selection.SnapshotSelector;
import vaultsnapshot.cli.selection.SnapshotWithFile;
import vaultsnapshot.cli.selection.UnpackedSnapshot;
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
 * Runs {@code recover} up to its first plan. {@link SnapshotWalk} reviews that, and may move on to
 * older snapshots. Whatever needs no unseal keys comes before the prompt for them.
 */
record RecoverFlow(
    RecoverSession session,
    SnapshotDecryptor decryptor,
    SearchableHistory history,
    NonPathDetector nonPathDetector) {

  /** Returns whether everything was recovered. */
  boolean recover(RecoveryRequest typedRequest) throws IOException, InterruptedException {
    ExclusionCheck exclusionCheck =
        ExclusionCheck.startBeforeDownload(typedRequest, promptPolicy());

    try (UnpackedSnapshot file = download()) {
      session.gate().checkRaftIndexAndNodes(file.checkResults());
      RetainedVersionOffer offer =
          new RetainedVersionOffer(
              session, typedRequest, file, file.readSealed().takenAt(), file.history());
      // If the user accepts a rollback, it is written here, and the snapshot is never decrypted.
      return switch (offer.offerAndApply(history.searchOlderChoice(file.location()))) {
        case RetainedVersionOffer.Ended ended ->
            ended.result().status() == RunResult.Status.COMPLETE;
        case RetainedVersionOffer.NeedsKeys needsKeys -> {
          try (CheckedSnapshot checked =
              decryptOrAdvise(file, offer.withRequest(needsKeys.request()))) {
            yield planAndWalk(
                typedRequest, needsKeys, new SnapshotWithFile(file, checked), exclusionCheck);
          }
        }
      };
    }
  }

  private UnpackedSnapshot download() throws IOException, InterruptedException {
    CommandContext context = session.context();
    SelectedSnapshot selected = SnapshotSelector.select(context, history.snapshotArgument());
    context.printStderr(TextKind.CHOSEN_SNAPSHOT, "Reading " + selected.location());
    return UnpackedSnapshot.unpackAndAdopt(
        selected, () -> UnpackedSnapshot.unpackAndHash(context, selected));
  }

  /** Decrypts the snapshot. Without keys, it points to a version that the cluster still has. */
  private CheckedSnapshot decryptOrAdvise(UnpackedSnapshot file, RetainedVersionOffer offer)
      throws IOException, InterruptedException {
    try {
      return decryptor.decrypt(file);
    } catch (InputEndedException | UnavailableKeyException keysUnavailable) {
      offer.printRollbackAdvice();
      throw keysUnavailable;
    }
  }

  private boolean planAndWalk(
      RecoveryRequest typedRequest,
      RetainedVersionOffer.NeedsKeys needsKeys,
      SnapshotWithFile snapshot,
      ExclusionCheck exclusionCheck)
      throws IOException, InterruptedException {
    WalkMessages messages =
        new WalkMessages(
            session, history, typedRequest, snapshot.snapshot().namespacePathPrefixes());
    Optional<SameClusterGuard> guard = startGuardIfNeeded(snapshot);
    try {
      // Unlike the typed request, this one has the fields and corrections that the user has chosen.
      RecoveryRequest request =
          new PathCorrectionOffer(session.connection(), promptPolicy(), needsKeys.request())
              .correctPaths(snapshot.snapshot());
      new PathArgumentCheck(nonPathDetector, request, session)
          .requireSuspiciousPathsExist(
              snapshot, () -> history.findOlder(snapshot.file().location()));
      SnapshotWithFile.Decryptor guarded = guardedDecryptor(guard);
      PlanFromSnapshot firstPlan = makeFirstPlan(request, snapshot);
      try (SnapshotWalk walk =
          new SnapshotWalk(
              session, history, guarded, messages, exclusionCheck, request, firstPlan)) {
        return walk.run(needsKeys.searchOlderAnswer());
      }
    } finally {
      guard.ifPresent(SameClusterGuard::close);
    }
  }

  private PlanFromSnapshot makeFirstPlan(RecoveryRequest request, SnapshotWithFile snapshot)
      throws IOException, InterruptedException {
    // Accept a saved plan's exclusions even if they match nothing in this snapshot. If the plan
    // was saved during a search of older snapshots, they may match only in a newer one.
    Set<String> matchedBefore =
        promptPolicy().appliesSavedPlan() ? request.selection().exclusions() : Set.of();
    SearchContext searchContext = new SearchContext(/* isFirstSnapshot= */ true, matchedBefore);
    return session.makePlan(request, DroppedPaths.NOTHING, snapshot, searchContext);
  }

  /** Another tool's history can mix clusters, so a search must stay with the first snapshot's. */
  private Optional<SameClusterGuard> startGuardIfNeeded(SnapshotWithFile first)
      throws IOException, InterruptedException {
    boolean hasExternalHistory = session.context().historyOption().location().isPresent();
    if (!hasExternalHistory || !history.maySearch()) {
      return Optional.empty();
    }
    return Optional.of(
        session.gate().newSameClusterGuard(first.file().readSealed(), first.snapshot()));
  }

  private SnapshotWithFile.Decryptor guardedDecryptor(Optional<SameClusterGuard> guard) {
    if (guard.isEmpty()) {
      return decryptor::decrypt;
    }
    return file ->
        guard.get().open(file, decryptor.hasUsedClusterKeys(), () -> decryptor.decrypt(file));
  }

  private PromptPolicy promptPolicy() {
    return session.execution().promptPolicy();
  }
}

package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import vaultsnapshot.cli.plan.NoteText;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.selection.TemporarySnapshot;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.core.errors.Problems;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.pause.CurrentClusterReader;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Notice;
import vaultsnapshot.recovery.plan.PathsLeftOut;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.plan.RunResult.Status;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.recover.RecoverRun;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.recover.model.RecoveryRequest.Permission;
import vaultsnapshot.recovery.recover.model.WantedPath;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;

/**
 * Recovers from one snapshot. On a terminal, it first settles the options that the user has left
 * out.
 */
record RecoverDialog(PlanDialog review, PlanReport.Cluster target) {

  /** Why a snapshot is read. */
  enum Purpose {
    /** The user has chosen it. */
    REQUESTED,
    /** A newer snapshot lacks some of the paths. */
    FIND_ABSENT,
    /** A newer snapshot matches the cluster, so only a plan that differs is of interest. */
    FIND_DIFFERENT
  }

  /** What became of the paths that the snapshot has. */
  enum End {
    /** The cluster already matches the snapshot. */
    SAME,
    COMPLETE,
    INCOMPLETE,
    /** The user has declined, or the plan is blocked. No older snapshot is tried. */
    STOPPED
  }

  /**
   * @param absent the paths that the snapshot doesn't have, with {@code explanations}
   * @param matching of several paths, the typed ones at which the cluster matches the snapshot
   */
  record Outcome(
      End end, List<WantedPath> matching, List<WantedPath> absent, List<String> explanations) {
    boolean complete() {
      return end == End.SAME || end == End.COMPLETE;
    }
  }

  ClusterAccess access() {
    return review.access();
  }

  CommandContext context() {
    return review.context();
  }

  Outcome recover(
      RecoveryRequest request, TemporarySnapshot file, OpenSnapshot opened, Purpose purpose)
      throws IOException, InterruptedException {
    try (CurrentClusterReader cluster = new CurrentClusterReader(access())) {
      PreparedRecover.Inputs shown =
          new PreparedRecover.Inputs(access(), target, file, file.takenAt(opened));
      RecoverRun run =
          RecoverRun.planFor(
              new RecoverRun.Inputs(
                  opened,
                  cluster,
                  purpose == Purpose.REQUESTED,
                  new RecoverProgress(context(), file)),
              request,
              PathsLeftOut.NOTHING,
              otherCluster(opened));
      if (purpose == Purpose.FIND_DIFFERENT && run.details().isSame()) {
        return new Outcome(End.SAME, run.details().matching(), run.details().absent(), List.of());
      }
      if (review.isInteractive() && run.details().needsOverwrite()) {
        RecoverRun overwriting =
            run.allowing(Permission.OVERWRITE_NAMED, Notice.OVERWRITE_ASSUMED.note());
        run = overwriting.plan().changes().equals(run.plan().changes()) ? run : overwriting;
      }
      if (run.couldKeepIds()
          && context().terminal()
          && !review.options().dryRun()
          && review.saved().isEmpty()
          && wantsOldIds(run)) {
        run = run.allowing(Permission.EXACT);
      }
      PreparedRecover prepared = new PreparedRecover(shown, run);
      return outcomeOf(prepared, review.run(prepared));
    }
  }

  /**
   * That is expected after a rebuild, but a mistake if the variables of two clusters are mixed up.
   */
  private List<Note> otherCluster(OpenSnapshot snapshot) throws IOException {
    return snapshot.cluster().stream()
        .filter(cluster ->
            !target.id().isEmpty() && !Json.text(cluster, "id").equals(Optional.of(target.id())))
        .map(cluster ->
            Notice.OTHER_CLUSTER.note(
                Json.text(cluster, "id").orElse(""), Json.text(cluster, "name").orElse("")))
        .toList();
  }

  private boolean wantsOldIds(RecoverRun run) throws IOException, InterruptedException {
    List<String> paths =
        run.details().withNewIds().stream()
            .map(path -> Printable.shellWord(path.typedIn(context().namespace())))
            .toList();
    return context()
        .confirms(
            "Vault's API would recreate these items with new IDs, which breaks references to them: %s\nThe CLI can keep the original IDs by writing to Vault's storage instead. That requires an administrator's token and a pause (brief downtime for all clients). Answer yes to keep the IDs; you will see the plan first. Plan with a pause?"
                .formatted(Problems.firstOf(paths, ", ")));
  }

  private static Outcome outcomeOf(PreparedRecover prepared, RunResult result) {
    RecoverRun run = prepared.planned();
    PlanReport report = prepared.report(Optional.empty());
    List<Skip> absent =
        run.plan().skipped().stream()
            .filter(skip -> skip.category() == Skip.Category.ABSENT)
            .toList();
    // The user can have excluded some at the prompt.
    Set<FullPath> stillWanted =
        result.remaining().stream().map(Skip::path).collect(Collectors.toSet());
    return new Outcome(
        endOf(run, result),
        run.details().matching(),
        run.details().absent().stream()
            .filter(path -> stillWanted.contains(new FullPath(path.path())))
            .toList(),
        absent.stream()
            .map(skip ->
                skip.reasons().stream()
                    .map(note -> new NoteText(report, skip.path(), note).text())
                    .collect(Collectors.joining("\n")))
            .toList());
  }

  private static End endOf(RecoverRun run, RunResult result) {
    if (result.status() == Status.CANCELLED
        || result.remaining().stream().anyMatch(skip -> skip.category() == Skip.Category.BLOCKER)) {
      return End.STOPPED;
    }
    List<Skip> inSnapshot =
        result.remaining().stream()
            .filter(skip -> skip.category() != Skip.Category.ABSENT)
            .toList();
    if (RunResult.of(List.of(), inSnapshot, result.notices()).status() != Status.COMPLETE) {
      return End.INCOMPLETE;
    }
    return run.details().isSame() ? End.SAME : End.COMPLETE;
  }
}

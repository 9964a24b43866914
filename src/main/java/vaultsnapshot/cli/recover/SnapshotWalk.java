package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.cli.approval.OlderOption;
import vaultsnapshot.cli.recover.SnapshotRecovery.Outcome;
import vaultsnapshot.cli.selection.OlderSnapshots;
import vaultsnapshot.cli.selection.OpenedSnapshot;
import vaultsnapshot.cli.selection.SelectedSnapshot;
import vaultsnapshot.cli.selection.SnapshotFile;
import vaultsnapshot.cli.selection.SnapshotSelector;
import vaultsnapshot.cli.selection.TemporarySnapshot;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.cli.terminal.InputEndedException;
import vaultsnapshot.core.errors.Problems;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.plan.PathsLeftOut;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.recover.Origin;
import vaultsnapshot.recovery.recover.RecoverRun;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.recover.model.WantedPath;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.seal.UnavailableKeyException;

/**
 * Takes {@code recover} from the chosen snapshot to older ones. Backups go on after an incident, so
 * the chosen one often has the damage too: it lacks a path, matches the cluster, or has another bad
 * value.
 */
record SnapshotWalk(SnapshotRecovery recovery, SnapshotOpener opener) {
  /**
   * What is left after the plan of one snapshot.
   *
   * @param absent the paths that still need a snapshot
   * @param unchanged the paths at which there was nothing to recover, and no search was offered yet
   * @param older the snapshots before it
   */
  private record Rest(
      Outcome outcome, List<WantedPath> absent, List<WantedPath> unchanged, OlderSnapshots older) {
    RecoveryRequest only(RecoveryRequest request, List<WantedPath> paths) {
      return request.with(outcome.run().request().selection().with(paths));
    }
  }

  /**
   * Returns whether everything was recovered.
   *
   * @param argument selects the first snapshot
   */
  boolean recover(RecoveryRequest typed, String argument) throws IOException, InterruptedException {
    RecoveryRequest request = typed;
    Rest rest;
    boolean hasNamespaces;
    try (TemporarySnapshot file = fetch(argument)) {
      SealedSnapshot sealed = file.read();
      Task<OlderSnapshots> older = Task.once(() -> olderThan(argument, file.location()));
      // A script only lists the bucket if it needs to.
      OlderSnapshots offered = isInteractive() ? older.run() : OlderSnapshots.none(context());
      HeldVersionOffer held = new HeldVersionOffer(recovery, request, file, sealed.takenAt());
      OlderOption atShortcut = new OlderOption(offered);
      Optional<RunResult> shortcut = held.offer(atShortcut);
      if (shortcut.isPresent()) {
        return shortcut.get().status() == RunResult.Status.COMPLETE;
      }
      try (OpenSnapshot snapshot = unsealOrAdvise(sealed, held)) {
        if (context().terminal() && recovery.execution().saved().isEmpty()) {
          request = ApiPathOffer.ask(context(), typed, snapshot).orElse(typed);
        }
        hasNamespaces = !snapshot.namespaces().isEmpty();
        OpenedSnapshot opened = new OpenedSnapshot(file, snapshot);
        RecoverRun run = recovery.plan(request, PathsLeftOut.NOTHING, opened, Origin.CHOSEN);
        SnapshotPlan plan = new SnapshotPlan(opened, Origin.CHOSEN, run, offered);
        if (atShortcut.chosen().isPresent()) {
          plan = goBack(request, plan, atShortcut.chosen().get());
        }
        rest = review(request, plan, false);
      }
      if (!isInteractive() && !rest.absent().isEmpty()) {
        rest = new Rest(rest.outcome(), rest.absent(), rest.unchanged(), older.run());
      }
    }
    AbsentPaths explanations =
        new AbsentPaths(recovery.execution(), rest.outcome().report(), hasNamespaces);
    if (rest.outcome().isStopped()) {
      explanations.explain(rest.absent());
      return false;
    }
    boolean foundAbsent = rest.absent().isEmpty() || searchAbsent(request, rest, explanations);
    return searchUnchanged(request, rest) && foundAbsent && rest.outcome().isComplete();
  }

  private CommandContext context() {
    return recovery.context();
  }

  private boolean isInteractive() {
    return recovery.execution().isInteractive();
  }

  private TemporarySnapshot fetch(String snapshot) throws IOException, InterruptedException {
    try (SelectedSnapshot selected = SnapshotSelector.select(context(), snapshot)) {
      context().note("Reading " + selected.location());
      return TemporarySnapshot.copyAndHash(context(), selected);
    }
  }

  private OpenSnapshot unsealOrAdvise(SealedSnapshot sealed, HeldVersionOffer held)
      throws IOException, InterruptedException {
    try {
      return opener.unseal(sealed);
    } catch (InputEndedException | UnavailableKeyException noKeys) {
      held.advise();
      throw noKeys;
    }
  }

  /** A file, or a snapshot that the user has named, has none. */
  private OlderSnapshots olderThan(String argument, String location)
      throws IOException, InterruptedException {
    return recovery.execution().options().needsSinglePlan()
            || SnapshotFile.find(argument).isPresent()
            || SnapshotSelector.until(argument).isEmpty()
        ? OlderSnapshots.none(context())
        : OlderSnapshots.before(context(), location);
  }

  /**
   * Shows a plan, and those of older snapshots for as long as the user asks for them. Closes the
   * plan.
   *
   * @param hasMatched whether the cluster has matched a newer snapshot at all paths of the plan
   */
  private Rest review(RecoveryRequest request, SnapshotPlan first, boolean hasMatched)
      throws IOException, InterruptedException {
    Set<WantedPath> matched =
        new HashSet<>(
            hasMatched || first.isEmpty()
                ? first.run().details().selected()
                : first.run().details().matching());
    SnapshotPlan plan = first;
    try {
      while (true) {
        OlderSnapshots offered = isInteractive() ? plan.older() : OlderSnapshots.none(context());
        if (plan.isEmpty() && !offered.isEmpty()) {
          Outcome shown = recovery.show(plan);
          Optional<SnapshotPlan> next = offerSearch(request, plan, shown);
          if (next.isEmpty()) {
            return new Rest(shown, List.of(), List.of(), offered);
          }
          plan.close();
          plan = next.get();
          continue;
        }
        OlderOption option = new OlderOption(offered);
        Outcome outcome = recovery.recover(plan, option);
        if (option.chosen().isEmpty()) {
          hintAtOlderSnapshots(plan, outcome);
          Rest rest = restOf(outcome, matched, plan.older());
          hintAtEarlierDeletions(request, rest, offered);
          return rest;
        }
        plan = goBack(request, plan.with(outcome.run()), option.chosen().get());
      }
    } finally {
      plan.close();
    }
  }

  /** Prints the result of an empty plan, unless a search finds a better one. */
  private Optional<SnapshotPlan> offerSearch(
      RecoveryRequest request, SnapshotPlan empty, Outcome shown)
      throws IOException, InterruptedException {
    RecoveryRequest same = request.with(empty.run().request().selection());
    List<WantedPath> paths = empty.run().details().selected();
    Optional<SnapshotPlan> found = Optional.empty();
    String finding =
        empty.run().damaged().isEmpty()
            ? "The damage may be older than this snapshot."
            : "If these are the right credentials, answer no, and run the command above.";
    if (confirmsSearch(finding, request, paths, empty.older())) {
      if (empty.run().damaged().isEmpty()) {
        // It has no values to compare with, so its disk space is free for the search.
        empty.close();
      }
      SnapshotSearch search = new SnapshotSearch(recovery, opener, empty.older());
      found = search.findOther(same, empty);
      if (found.isEmpty()) {
        reportNoDamage(search, request, paths);
      }
    }
    if (found.isEmpty()) {
      recovery.execution().finish(shown.report(), shown.result());
    }
    return found;
  }

  private boolean confirmsSearch(
      String finding, RecoveryRequest request, List<WantedPath> paths, OlderSnapshots older)
      throws IOException, InterruptedException {
    return context()
        .confirms(
            "%s Search %s for %s?"
                .formatted(
                    finding,
                    older.describe(),
                    findsOnlyMissing(request, paths)
                        ? "items that are missing now"
                        : "the most recent one that differs"));
  }

  /**
   * In a folder, another value can be a colleague's later work, so a search never assumes {@code
   * --overwrite}.
   */
  private static boolean findsOnlyMissing(RecoveryRequest request, List<WantedPath> paths) {
    return !request.overwrite() && paths.stream().allMatch(WantedPath::isFolder);
  }

  private void reportNoDamage(
      SnapshotSearch search, RecoveryRequest request, List<WantedPath> paths) {
    context()
        .print(
            "Searched %s, and found %s at %s."
                .formatted(
                    search.extent(),
                    findsOnlyMissing(request, paths)
                        ? "no missing items"
                        : "nothing else to recover",
                    show(request, paths)));
  }

  /**
   * Returns the next plan that differs, and closes the declined one. Without any, returns that
   * again.
   */
  private SnapshotPlan goBack(RecoveryRequest request, SnapshotPlan declined, OlderSnapshots older)
      throws IOException, InterruptedException {
    // The user can have excluded paths at the prompt.
    RecoveryRequest narrowed = request.with(declined.run().request().selection());
    SnapshotSearch search = new SnapshotSearch(recovery, opener, older);
    Optional<SnapshotPlan> found = search.findOther(narrowed, declined);
    if (found.isPresent()) {
      declined.close();
      return found.get();
    }
    context()
        .print(
            "Searched %s, and found no other plan. This is the last one again:"
                .formatted(search.extent()));
    recovery.cluster().forget();
    return new SnapshotPlan(
        declined.opened(),
        declined.origin(),
        recovery.plan(narrowed, declined.run().withheld(), declined.opened(), declined.origin()),
        // After a jump to a time, the snapshots in between are still unread.
        older.equals(declined.older()) ? OlderSnapshots.none(context()) : declined.older());
  }

  /**
   * @param matched where the cluster has matched a newer snapshot. If an older one lacks such a
   *     path, nothing is lost
   */
  private Rest restOf(Outcome outcome, Set<WantedPath> matched, OlderSnapshots older) {
    List<WantedPath> unchanged = new ArrayList<>(outcome.run().details().matching());
    outcome.absent().stream().filter(matched::contains).forEach(unchanged::add);
    if (isInteractive() && !older.isEmpty() && outcome.isComplete()) {
      unchanged.addAll(outcome.run().details().onlyOverwritten());
    }
    boolean isReported =
        outcome.run().plan().changes().isEmpty() && outcome.run().plan().failures().isEmpty();
    return new Rest(
        outcome,
        outcome.absent().stream().filter(path -> !matched.contains(path)).toList(),
        isReported ? List.of() : unchanged,
        older);
  }

  /** "Recovered" mustn't be read as "this folder is whole again". */
  private void hintAtEarlierDeletions(RecoveryRequest request, Rest rest, OlderSnapshots offered) {
    Outcome outcome = rest.outcome();
    boolean offersSearch = !rest.absent().isEmpty() || !rest.unchanged().isEmpty();
    if (!offered.isEmpty()
        && !offersSearch
        && outcome.isComplete()
        && !outcome.result().written().isEmpty()
        && findsOnlyMissing(request, outcome.run().details().selected())) {
      context()
          .note(
              "Older snapshots may have more items that were deleted earlier. To search for those, run the command again.");
    }
  }

  /** For an empty plan, where no search is offered. */
  private void hintAtOlderSnapshots(SnapshotPlan plan, Outcome outcome) {
    if (!plan.isEmpty()
        || !plan.run().damaged().isEmpty()
        || recovery.execution().saved().isPresent()) {
      return;
    }
    List<FullPath> paths =
        plan.run().details().selected().stream().map(path -> new FullPath(path.path())).toList();
    context()
        .note(
            "If data is still missing or wrong, the damage predates this snapshot. Choose an older one with --snapshot."
                + (plan.opened().file().clusterName().isPresent()
                    ? " To see when the data changed, run:"
                        + outcome.report().suggestions().commands().history(paths)
                    : ""));
  }

  /**
   * Returns whether all absent paths were recovered. A script answers one question for all of them.
   */
  private boolean searchAbsent(RecoveryRequest request, Rest first, AbsentPaths explanations)
      throws IOException, InterruptedException {
    boolean asks = !first.older().isEmpty() && !recovery.execution().options().dryRun();
    if (asks && context().terminal()) {
      explanations.name();
    } else {
      explanations.explain(first.absent());
    }
    if (!asks && !first.older().isEmpty()) {
      context()
          .note(
              "Without --dry-run, the command offers to search %s."
                  .formatted(first.older().describe()));
    }
    if (!asks
        || !context()
            .confirms("Search %s, the newest first?".formatted(first.older().describe()))) {
      explanations.explain(first.absent());
      return false;
    }
    Rest rest = first;
    boolean isComplete = true;
    while (!rest.absent().isEmpty()) {
      SnapshotSearch search = new SnapshotSearch(recovery, opener, rest.older());
      Optional<SnapshotPlan> found = search.findPresent(rest.only(request, rest.absent()));
      if (found.isEmpty()) {
        reportAbsent(request, rest.absent());
        explanations.explain(rest.absent());
        return false;
      }
      rest = review(request, found.get(), false);
      if (rest.outcome().isStopped()) {
        return false;
      }
      isComplete &= rest.outcome().isComplete();
    }
    return isComplete;
  }

  private void reportAbsent(RecoveryRequest request, List<WantedPath> absent) {
    for (WantedPath each : absent) {
      String path = request.show(each.path());
      String hint =
          path.matches("[^/]+/?") ? ". For an auth method, start the path with auth/." : "";
      context().note("None of the searched snapshots has " + Printable.shellWord(path) + hint);
    }
  }

  /**
   * Of several paths, those with nothing to recover were probably damaged earlier. Returns false
   * only if such damage was found, and wasn't repaired.
   */
  private boolean searchUnchanged(RecoveryRequest request, Rest rest)
      throws IOException, InterruptedException {
    List<WantedPath> paths = rest.unchanged();
    if (paths.isEmpty()) {
      return true;
    }
    String finding = "This snapshot has nothing to recover at %s.".formatted(show(request, paths));
    if (!isInteractive() || rest.older().isEmpty()) {
      context()
          .print(finding + " If that data is wrong, choose an earlier snapshot with --snapshot.");
      return true;
    }
    if (!confirmsSearch(finding, request, paths, rest.older())) {
      return true;
    }
    SnapshotSearch search = new SnapshotSearch(recovery, opener, rest.older());
    Optional<SnapshotPlan> found = search.findDamage(rest.only(request, paths));
    if (found.isEmpty()) {
      reportNoDamage(search, request, paths);
      return true;
    }
    Rest next = review(request, found.get(), true);
    return !next.outcome().isStopped()
        && searchUnchanged(request, next)
        && next.outcome().isComplete();
  }

  private String show(RecoveryRequest request, List<WantedPath> paths) {
    List<String> shown =
        paths.stream().map(path -> Printable.shellWord(request.show(path.path()))).toList();
    return recovery.execution().options().listsAll(context())
        ? String.join(", ", shown)
        : Problems.firstOf(shown, ", ");
  }
}

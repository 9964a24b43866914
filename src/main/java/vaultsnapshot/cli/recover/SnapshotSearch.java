package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.cli.recover.RecoverDialog.End;
import vaultsnapshot.cli.recover.RecoverDialog.Outcome;
import vaultsnapshot.cli.recover.RecoverDialog.Purpose;
import vaultsnapshot.cli.selection.OlderSnapshots;
import vaultsnapshot.cli.selection.SealKeyChange;
import vaultsnapshot.cli.selection.SelectedSnapshot;
import vaultsnapshot.cli.selection.SnapshotFile;
import vaultsnapshot.cli.selection.SnapshotSelector;
import vaultsnapshot.cli.selection.TemporarySnapshot;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.cli.terminal.Folding;
import vaultsnapshot.cli.terminal.InputEndedException;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.Problems;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.recover.model.RecoveryRequest.Permission;
import vaultsnapshot.recovery.recover.model.WantedPath;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.seal.UnavailableKeyException;

/**
 * Opens the snapshot that {@code recover} reads, and older ones for the paths that it lacks. Each
 * has a plan and questions of its own.
 *
 * <p>If Vault has the same as the snapshot, it offers to look for the last different state.
 */
final class SnapshotSearch implements AutoCloseable {
  private static final int MAX_ABSENT = 3;

  private final RecoverDialog dialog;
  private final String argument;
  private final PlanOptions options;
  private final boolean usesCurrentKeys;
  private Optional<OpenSnapshot> currentKeys = Optional.empty();

  /**
   * @param argument selects the first snapshot
   * @param usesCurrentKeys whether the current keys open all snapshots, also those from before a
   *     rekey
   */
  SnapshotSearch(RecoverDialog dialog, String argument, boolean usesCurrentKeys) {
    this.dialog = dialog;
    this.argument = argument;
    this.options = dialog.review().options();
    this.usesCurrentKeys = usesCurrentKeys;
  }

  /** Returns whether everything was recovered. */
  boolean recover(RecoveryRequest typed) throws IOException, InterruptedException {
    CommandContext context = dialog.context();
    RecoveryRequest request = typed;
    Outcome outcome;
    String location;
    try (TemporarySnapshot file = fetch(argument)) {
      location = file.location();
      SealedSnapshot sealed = file.read();
      HeldVersionOffer held = new HeldVersionOffer(dialog, request, file, sealed.takenAt());
      Optional<RunResult> shortcut = held.offer();
      if (shortcut.isPresent()) {
        return shortcut.get().status() == RunResult.Status.COMPLETE;
      }
      try (OpenSnapshot opened = unsealOrAdvise(file, sealed, held)) {
        if (context.terminal() && dialog.review().saved().isEmpty()) {
          request = ApiPathOffer.ask(context, typed, opened).orElse(typed);
        }
        outcome = dialog.recover(request, file, opened, Purpose.REQUESTED);
        List<String> reasons = outcome.explanations();
        (options.listsAll(context) ? reasons : new Folding(MAX_ABSENT).first(reasons))
            .forEach(context::note);
        if (!outcome.absent().isEmpty()
            && context.namespace().isEmpty()
            && !opened.namespaces().isEmpty()) {
          context.note(
              "If the item is in a namespace, start the path with that namespace, or set VAULT_NAMESPACE.");
        }
      }
    }
    List<WantedPath> absent = outcome.absent();
    if (absent.isEmpty() && outcome.end() == End.SAME) {
      return !dialog.review().isInteractive()
          || searchDifference(
              request,
              location,
              "This snapshot has the same data as the cluster, so there is nothing to recover from it.");
    }
    if (outcome.end() == End.STOPPED) {
      return false;
    }
    boolean absentSucceeded =
        absent.isEmpty() || searchOlder(request.with(request.selection().with(absent)), location);
    boolean matchingSucceeded =
        outcome.matching().isEmpty()
            || followUpOnMatching(
                request.with(request.selection().with(outcome.matching())), location);
    return absentSucceeded && matchingSucceeded && outcome.complete();
  }

  /** A typed path that matches the snapshot was probably damaged before it was taken. */
  private boolean followUpOnMatching(RecoveryRequest request, String location)
      throws IOException, InterruptedException {
    String finding =
        "There is nothing to recover at %s, because the cluster has the same data as %s."
            .formatted(showPaths(request, request.selection().paths()), Printable.line(location));
    if (dialog.review().isInteractive() && !olderThan(location).isEmpty()) {
      return searchDifference(request, location, finding);
    }
    dialog
        .context()
        .print(finding + " If that data is wrong, choose an earlier snapshot with --snapshot.");
    return true;
  }

  private String showPaths(RecoveryRequest request, List<WantedPath> paths) {
    List<String> shown =
        paths.stream().map(path -> Printable.shellWord(request.show(path.path()))).toList();
    return options.listsAll(dialog.context())
        ? String.join(", ", shown)
        : Problems.firstOf(shown, ", ");
  }

  private TemporarySnapshot fetch(String snapshot) throws IOException, InterruptedException {
    try (SelectedSnapshot selected = SnapshotSelector.select(dialog.context(), snapshot)) {
      dialog.context().note("Reading " + selected.location());
      return TemporarySnapshot.copyAndHash(dialog.context(), selected);
    }
  }

  private OpenSnapshot unsealOrAdvise(
      TemporarySnapshot file, SealedSnapshot sealed, HeldVersionOffer held)
      throws IOException, InterruptedException {
    try {
      return unseal(file, sealed);
    } catch (InputEndedException | UnavailableKeyException noKeys) {
      held.advise();
      throw noKeys;
    }
  }

  private OpenSnapshot unseal(TemporarySnapshot file, SealedSnapshot sealed)
      throws IOException, InterruptedException {
    if (usesCurrentKeys && currentKeys.isEmpty()) {
      currentKeys = Optional.of(dialog.access().currentKeys());
    }
    if (currentKeys.isPresent()) {
      return dialog.access().unsealer().unsealWith(sealed, currentKeys.get());
    }
    Optional<String> otherKey =
        SealKeyChange.describe(dialog.context(), file.location(), sealed.seal());
    if (otherKey.isPresent() && options.dryRun()) {
      dialog.context().print(otherKey.get());
    } else if (otherKey.isPresent()
        && !dialog.context().confirms(otherKey.get() + "\nUse this snapshot?")) {
      throw new ExplainedException("The snapshot wasn't used. Choose another one with --snapshot.");
    }
    return dialog.access().unsealer().unseal(sealed);
  }

  /** A chosen file or snapshot has none. */
  private OlderSnapshots olderThan(String location) throws IOException, InterruptedException {
    return options.needsSinglePlan()
            || SnapshotFile.find(argument).isPresent()
            || SnapshotSelector.until(argument).isEmpty()
        ? new OlderSnapshots(dialog.context(), List.of())
        : OlderSnapshots.before(dialog.context(), location);
  }

  /** Returns false only if a different state was found, and wasn't recovered. */
  private boolean searchDifference(RecoveryRequest request, String location, String finding)
      throws IOException, InterruptedException {
    OlderSnapshots older = olderThan(location);
    if (older.isEmpty()
        || !dialog
            .context()
            .confirms(
                "%s Search %s for the most recent one that differs?"
                    .formatted(finding, older.describe()))) {
      return true;
    }
    // The user wants the current state replaced, and still gets the plan and its question.
    RecoveryRequest replacing = request.with(Permission.OVERWRITE);

    List<WantedPath> open = new ArrayList<>(request.selection().paths());
    List<Outcome> compared = new ArrayList<>();
    older.search(key -> {
      Optional<Outcome> outcome =
          recoverFromOlder(
              replacing.with(request.selection().with(open)), key, Purpose.FIND_DIFFERENT);
      outcome.ifPresent(compared::add);
      if (outcome.isPresent() && outcome.get().end() != End.SAME) {
        open.clear();
        if (outcome.get().end() != End.STOPPED) {
          // The other paths can have been damaged earlier.
          open.addAll(outcome.get().matching());
          open.addAll(outcome.get().absent());
        }
      }
      return open.isEmpty();
    });
    if (!open.isEmpty()) {
      dialog
          .context()
          .print(
              "Searched %d of %s, and found no difference from the cluster at %s. Nothing was changed there."
                  .formatted(compared.size(), older.describe(), showPaths(request, open)));
    }
    return compared.stream().allMatch(Outcome::complete);
  }

  /**
   * Searches older snapshots for the absent paths, if the user wants that.
   *
   * @return whether all paths were recovered
   */
  private boolean searchOlder(RecoveryRequest request, String location)
      throws IOException, InterruptedException {
    CommandContext context = dialog.context();
    OlderSnapshots older = olderThan(location);
    if (older.isEmpty()) {
      return false;
    }
    if (options.dryRun()) {
      context.note(
          "Without --dry-run, the command offers to search %s.".formatted(older.describe()));
      return false;
    }
    if (!context.confirms("Search %s, the newest first?".formatted(older.describe()))) {
      return false;
    }
    List<WantedPath> absent = new ArrayList<>(request.selection().paths());
    List<Outcome> outcomes = new ArrayList<>();
    older.search(key -> {
      Optional<Outcome> outcome =
          recoverFromOlder(
              request.with(request.selection().with(absent)), key, Purpose.FIND_ABSENT);
      outcome.ifPresent(outcomes::add);
      outcome.ifPresent(read -> absent.retainAll(Set.copyOf(read.absent())));
      return absent.isEmpty() || outcome.filter(read -> read.end() == End.STOPPED).isPresent();
    });
    for (WantedPath each : absent) {
      String path = request.show(each.path());
      String hint =
          path.matches("[^/]+/?") ? ". For an auth method, start the path with auth/." : "";
      context.note("None of the searched snapshots has " + path + hint);
    }
    return absent.isEmpty() && outcomes.stream().allMatch(Outcome::complete);
  }

  /** Names the snapshot and returns nothing if it can't be read. */
  private Optional<Outcome> recoverFromOlder(RecoveryRequest request, String key, Purpose purpose)
      throws IOException, InterruptedException {
    boolean read = false;
    try (TemporarySnapshot file = fetch(key)) {
      SealedSnapshot sealed = file.read();
      try (OpenSnapshot opened = unseal(file, sealed)) {
        read = true;
        return Optional.of(dialog.recover(request, file, opened, purpose));
      }
    } catch (ExplainedException failure) {
      if (read) {
        throw failure;
      }
      dialog.context().note("Not searched: %s: %s".formatted(key, failure.getMessage()));
      return Optional.empty();
    }
  }

  @Override
  public void close() {
    currentKeys.ifPresent(OpenSnapshot::close);
  }
}

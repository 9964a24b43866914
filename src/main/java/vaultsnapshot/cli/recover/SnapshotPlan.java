package vaultsnapshot.cli.recover;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.cli.selection.SnapshotWithFile;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.inspect.diff.Change;
import vaultsnapshot.recovery.inspect.diff.Scope;
import vaultsnapshot.recovery.inspect.diff.SnapshotDiff;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Notice;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.plan.SnapshotWarning;
import vaultsnapshot.recovery.recover.Origin;
import vaultsnapshot.recovery.recover.RecoverRun;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.recover.model.Selection;
import vaultsnapshot.recovery.recover.model.WantedPath;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.trust.Check;
import vaultsnapshot.recovery.trust.Result;
import vaultsnapshot.recovery.undo.SecretFields;

/** A decrypted snapshot, and the plan for recovering from it. */
record SnapshotPlan(SnapshotWithFile opened, Origin origin, RecoverRun run)
    implements AutoCloseable {

  SnapshotPlan with(RecoverRun other) {
    return new SnapshotPlan(opened, origin, other);
  }

  String location() {
    return opened.file().location();
  }

  /**
   * Returns whether the plan has nothing to do: no changes, no failures, and no moved mount that
   * {@code --overwrite} would move back.
   */
  boolean isEmpty() {
    return run.plan().changes().isEmpty()
        && run.plan().failures().isEmpty()
        && !run.plan().keepsMovedMount();
  }

  /** Returns whether the plan found items, and neither they nor their mounts differ. */
  boolean isIntact() {
    Plan plan = run.plan();
    return isEmpty()
        && plan.unchanged() > 0
        && plan.skipped().isEmpty()
        && plan.notices().isEmpty()
        && opened.file().checks().resultOf(Check.CLUSTER_KEYS) != Result.UNPROVEN_CLUSTER_ID;
  }

  /**
   * Returns whether the plan concerns existing items, at their own paths and in their own cluster.
   */
  boolean couldBeUndone() {
    Plan plan = run.plan();
    return run.details().selected().stream().noneMatch(WantedPath::isCopy)
        && !run.request().choice().hasFields()
        && plan.notices().stream().noneMatch(notice -> notice.is(SnapshotWarning.OTHER_CLUSTER))
        && (run.details().needsOverwrite()
            || plan.changes().stream()
                .anyMatch(change -> change.action() == PlannedChange.Action.UPDATE));
  }

  List<Note> kvUpgrades() {
    return run.plan().notices().stream().filter(note -> note.is(Notice.WAS_KV_V1)).toList();
  }

  /**
   * Returns whether this plan has something to recover, and would recover other paths or values
   * than the plan from a newer snapshot. Plans contain no secret values, so the values are compared
   * in the two snapshots.
   */
  boolean differsFrom(SnapshotPlan newer) throws IOException, InterruptedException {
    Set<FullPath> damaged = run.damaged();
    if (damaged.isEmpty() || !damaged.equals(newer.run.damaged())) {
      return !damaged.isEmpty();
    }
    try {
      return run.request().choice().hasFields()
          ? hasOtherFields(run.request(), newer)
          : hasOtherValues(newer.run, damaged) && !onlyDiffersInPresentFields(newer);
    } catch (DamagedArchiveException unknown) {
      return true;
    }
  }

  /** Returns whether the user wants only missing fields, and this snapshot has none or the same. */
  private boolean onlyDiffersInPresentFields(SnapshotPlan newer)
      throws IOException, InterruptedException {
    if (!newer.run.request().choice().meansAllMissing()) {
      return false;
    }
    Optional<RecoveryRequest> missing = onlyMissing(run.request());
    return missing.isEmpty() || !hasOtherFields(missing.get(), newer);
  }

  /** Narrows a request to this snapshot's fields that are missing now, if any are known to be. */
  Optional<RecoveryRequest> onlyMissing(RecoveryRequest request)
      throws IOException, InterruptedException {
    Optional<SingleSecret> secret = SingleSecret.of(run);
    return secret.isEmpty()
        ? Optional.empty()
        : Task.unlessRefused(() -> secret.get().onlyMissing(request)).orElse(Optional.empty());
  }

  /**
   * Fails if the user chose only the missing fields, and the plan would now overwrite any of them.
   */
  void requireFieldsStillMissing() throws ExplainedException {
    if (!run.request().choice().meansAllMissing()) {
      return;
    }
    List<String> written =
        run.plan().changes().stream()
            .flatMap(change -> FieldDiff.Edit.CHANGE.namesIn(change.fields()).stream())
            .toList();
    if (!written.isEmpty()) {
      throw new ExplainedException(
          "Nothing was written, because these fields are no longer missing, and would be overwritten: %s. Someone may have repaired the secret, so read it before you run the command again."
              .formatted(Printable.line(String.join(", ", written))));
    }
  }

  private boolean hasOtherFields(RecoveryRequest request, SnapshotPlan newer)
      throws IOException, InterruptedException {
    return !Json.isIdentical(chosenFields(request), newer.chosenFields(newer.run.request()));
  }

  private JsonObject chosenFields(RecoveryRequest request)
      throws IOException, InterruptedException {
    Optional<SingleSecret> secret = SingleSecret.of(run);
    return secret.isPresent() ? request.choice().partOf(secret.get().valueFor(request)) : Json.of();
  }

  private boolean hasOtherValues(RecoverRun newer, Set<FullPath> damaged)
      throws IOException, InterruptedException {
    Selection selection = run.request().selection();

    Set<FullPath> leftAlone =
        Stream.of(run, newer)
            .flatMap(each -> each.plan().skipped().stream())
            .filter(skip -> skip.category() == Skip.Category.KEPT)
            .map(Skip::path)
            .collect(Collectors.toSet());
    for (Change change : changesUntil(newer)) {
      FullPath path = new FullPath(change.path());
      // Check whether this difference between the snapshots affects what is written. Both plans
      // list the same paths, so an added or deleted item matters only inside a mount that is
      // recovered whole.
      boolean isWritten =
          change.kind() == Change.Kind.CHANGED
              ? !leftAlone.contains(path)
              : change.isMount() || !Collections.disjoint(damaged, path.withFolders());
      if (isWritten && !selection.excludes(change.path())) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns the changes at the requested paths from this plan's snapshot to the other plan's
   * snapshot. KV secrets that were only rewritten with the same value are ignored.
   */
  List<Change> changesUntil(RecoverRun other) throws IOException, InterruptedException {
    Scope scope = new Scope("", run.details().selected().stream().map(WantedPath::path).toList());
    SnapshotDiff diff = SnapshotDiff.between(run.source(), other.source(), scope);
    Map<String, List<FieldDiff>> secretFields =
        SecretFields.between(run.source(), other.source(), diff);
    return diff.changes().stream().filter(change -> !isRewrite(change, secretFields)).toList();
  }

  /**
   * Returns whether a KV secret only got new versions with the same value, as from a job that
   * rewrites it every hour.
   */
  static boolean isRewrite(Change change, Map<String, List<FieldDiff>> secretFields) {
    return List.of().equals(secretFields.get(change.path()))
        && change.fields().stream()
            .allMatch(field ->
                field.name().matches("(oldest_)?version|(stored|deleted|destroyed)_versions"));
  }

  @Override
  public void close() throws IOException {
    opened.close();
  }
}

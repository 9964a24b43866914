package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import vaultsnapshot.cli.advice.CommandRenderer;
import vaultsnapshot.cli.plan.Hint;
import vaultsnapshot.cli.plan.suggest.SuggestedUndo;
import vaultsnapshot.recovery.inspect.diff.Change;
import vaultsnapshot.recovery.inspect.diff.ChangedItem;
import vaultsnapshot.recovery.inspect.diff.Scope;
import vaultsnapshot.recovery.inspect.diff.SnapshotDiff;
import vaultsnapshot.recovery.merge.UndoSelection;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.recover.model.WantedPath;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.paths.ItemPaths;
import vaultsnapshot.recovery.undo.SecretFields;

/**
 * The items that changed between a plan's snapshot and the next, and again since. {@code recover}
 * reverts both changes, but an {@code undo} of that interval may keep the second.
 *
 * @param from the location of the plan's snapshot
 * @param to the location of the next snapshot
 * @param policies the policies whose text changed both times, so that no command keeps the second
 *     edit
 */
record LaterEdits(String from, String to, Set<FullPath> items, Set<FullPath> policies) {
  static final LaterEdits NONE = new LaterEdits("", "", Set.of(), Set.of());

  /** Compares the plans of two consecutive snapshots, which must both be open. */
  static LaterEdits between(SnapshotPlan older, SnapshotPlan next)
      throws IOException, InterruptedException {
    Set<FullPath> items = new HashSet<>(older.run().damaged());
    items.retainAll(next.run().damaged());
    if (items.isEmpty()) {
      return NONE;
    }
    OpenSnapshot source = older.run().source();
    Scope scope =
        new Scope("", older.run().details().selected().stream().map(WantedPath::path).toList());
    SnapshotDiff diff = SnapshotDiff.between(source, next.run().source(), scope);
    Map<String, List<FieldDiff>> secretFields =
        SecretFields.between(source, next.run().source(), diff);
    Set<FullPath> policies =
        diff.items().stream()
            .filter(item -> !diff.otherCluster() && hasOtherPolicyText(item))
            .map(item -> new FullPath(item.change().path()))
            .filter(items::contains)
            .collect(Collectors.toSet());
    Set<String> relabelled =
        next.run().plan().changes().stream()
            .filter(LaterEdits::onlyRelabels)
            .map(change -> change.path().text())
            .collect(Collectors.toSet());
    items.retainAll(
        diff.items().stream()
            .filter(item -> !diff.otherCluster() && isMergedByField(item, secretFields, relabelled))
            .map(item -> new FullPath(item.change().path()))
            .collect(Collectors.toSet()));
    removeParents(items, source);
    return new LaterEdits(older.location(), next.location(), items, policies);
  }

  /** KV data and a policy's text are each one field, so a later edit would only be a conflict. */
  private static boolean isMergedByField(
      ChangedItem item, Map<String, List<FieldDiff>> secretFields, Set<String> relabelled) {
    Change change = item.change();
    return change.kind() == Change.Kind.CHANGED
        && change.subject() == Change.Subject.ITEM
        && !change.createdAgain()
        && !change.isOnlyOfCredentials()
        && !SnapshotPlan.isRewrite(change, secretFields)
        && (secretFields.getOrDefault(change.path(), List.of()).isEmpty()
            || relabelled.contains(change.path()))
        && !hasOtherPolicyText(item);
  }

  /** Returns whether a change reverts a KV secret's labels, and leaves its value alone. */
  private static boolean onlyRelabels(PlannedChange change) {
    return changesLabels(change)
        && change.action() == PlannedChange.Action.UPDATE
        && !change.has(SideEffect.KEEPS_VERSION)
        && !change.has(SideEffect.LOSES_VALUE);
  }

  static boolean changesLabels(PlannedChange change) {
    return change.fields().stream().anyMatch(LaterEdits::isLabel);
  }

  static boolean isLabel(FieldDiff field) {
    return field.name().matches("(?s)custom_metadata(\\..*)?");
  }

  private static boolean hasOtherPolicyText(ChangedItem item) {
    return item.policy().filter(texts -> !texts.before().equals(texts.after())).isPresent();
  }

  /** {@code undo --path} would also select the items below a path. */
  private static void removeParents(Set<FullPath> items, OpenSnapshot snapshot) throws IOException {
    SnapshotMounts mounts = new SnapshotMounts(snapshot);
    List<String> stores =
        items.stream()
            .flatMap(item -> mounts.owning(item.text()).stream())
            .flatMap(mount -> mounts.storesOf(mount).stream())
            .distinct()
            .toList();
    ItemPaths.scan(
        snapshot,
        stores,
        (path, _) ->
            UndoSelection.waysToType(new FullPath(path)).stream()
                .filter(parent -> !parent.text().equals(path))
                .forEach(items::remove));
  }

  List<Hint> hintsFor(Plan plan, String location, CommandRenderer commands) {
    return plan.changes().stream()
        .filter(change -> location.equals(from) && change.action() == PlannedChange.Action.UPDATE)
        .map(PlannedChange::path)
        .flatMap(item -> hintFor(item, commands).stream())
        .toList();
  }

  private Optional<Hint> hintFor(FullPath item, CommandRenderer commands) {
    if (policies.contains(item)) {
      return Optional.of(
          Hint.of(
              item,
              "This also reverts edits made after the next snapshot. To keep them, edit the policy by hand instead."));
    }
    return commands
        .render(SuggestedUndo.of(from, Optional.of(to), List.of(item)))
        .filter(_ -> items.contains(item))
        .map(command ->
            Hint.of(
                item,
                "This also reverts edits made after the next snapshot. An undo may keep those later edits, so consider running this instead:"
                    + command));
  }
}

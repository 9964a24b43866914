package vaultsnapshot.recovery.merge;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.snapshot.items.FieldRules;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * The result of the three-way merge: the writes still needed to revert an incident, and the changes
 * that aren't reverted, for example because that would lose later work. The merge runs before the
 * writes to make the plan, and again afterwards to verify the result.
 *
 * <p>Items that the incident added are kept. An item that the incident deleted and recreated is
 * replaced by the original, unless it was edited afterwards.
 */
public record MergeResult(
    List<WantedWrite> wantedWrites, List<UnrevertedChange> unrevertedChanges) {
  static final MergeResult NOTHING = new MergeResult(List.of(), List.of());

  public static MergeResult of(MergeInputs inputs, UndoSelection selection) {
    MergeResult mountResult = new MountMerge(inputs, selection).run();
    // A quota or alias can only be reverted if its mount exists afterwards.
    Set<String> recoveredUuids =
        mountResult.wantedWrites().stream()
            .filter(WantedWrite.MountRecovery.class::isInstance)
            .map(mount -> mount.item().id())
            .collect(Collectors.toSet());
    MergeResult itemResult = new ItemMerge(inputs, selection).run();
    // An entity or group that an earlier run created must stay in the groups that restrict it.
    DenyPolicies denials =
        inputs.mode.revertsEarlierRun()
            ? DenyPolicies.afterWrites(itemResult, inputs.now)
            : DenyPolicies.NONE;

    List<MergeResult> results = new ArrayList<>(List.of(mountResult));
    results.add(new SettingsMerge(inputs, selection).run());
    results.add(new QuotaMerge(inputs, selection, recoveredUuids).run());
    results.add(itemResult);
    results.add(new SecretMerge(inputs, selection).run());
    for (String prefix : inputs.before.identities().keySet()) {
      MountState mount = inputs.oldMountAtPrefix(prefix).orElseThrow();
      MergedIdentities identities =
          IdentityMerge.merge(
              inputs, mount, selection, IdentityMergeOptions.UNDO, recoveredUuids, denials);
      results.add(identities.mergeResult());
    }
    return join(results.stream()).withoutItemsOfGoneNamespaces();
  }

  /**
   * Reports a deleted namespace once, by dropping the entries under its path. The namespace's entry
   * remains, because its item path is under {@code sys/}, and only its detail is the namespace.
   */
  private MergeResult withoutItemsOfGoneNamespaces() {
    Set<FullPath> namespaces =
        unrevertedChanges.stream()
            .filter(change -> change.reason() == MergeSkipReason.NAMESPACE_DELETED)
            .flatMap(namespace -> namespace.details().stream())
            .map(FullPath::new)
            .collect(Collectors.toSet());
    List<UnrevertedChange> remaining = new ArrayList<>(unrevertedChanges);
    remaining.removeIf(change ->
        change.reason() == MergeSkipReason.NAMESPACE_DELETED
            && change.item().path().selfAndParents().stream().anyMatch(namespaces::contains));
    return new MergeResult(wantedWrites, List.copyOf(remaining));
  }

  public static MergeResult join(Stream<MergeResult> parts) {
    List<WantedWrite> wantedWrites = new ArrayList<>();
    List<UnrevertedChange> unreverted = new ArrayList<>();
    parts.forEachOrdered(part -> {
      wantedWrites.addAll(part.wantedWrites);
      unreverted.addAll(part.unrevertedChanges);
    });
    return new MergeResult(List.copyOf(wantedWrites), List.copyOf(unreverted));
  }

  static MergeResult ofWrite(WantedWrite write) {
    return new MergeResult(List.of(write), List.of());
  }

  static MergeResult ofUnreverted(ItemRef item, MergeSkipReason reason, String... details) {
    return new MergeResult(
        List.of(), List.of(new UnrevertedChange(item, reason, List.of(details))));
  }

  /** The reasons have printed names that can't change. {@link FieldMerge.Result} explains them. */
  static MergeResult ofFieldMerge(
      ItemRef item, FieldMerge.Result result, Supplier<WantedWrite> write) {
    return (result.needsWrite() ? ofWrite(write.get()) : NOTHING)
        .withUnrevertedIfAny(item, MergeSkipReason.EDITED_LATER, displayNames(result.conflicts()))
        .withUnrevertedIfAny(
            item, MergeSkipReason.EDITED_BESIDE, displayNames(result.relatedLaterEdits()))
        .withUnrevertedIfAny(
            item, MergeSkipReason.BOUND_TO_PASSWORD, displayNames(result.blockedByPassword()))
        .withUnrevertedIfAny(
            item, MergeSkipReason.BOUND_TO_SETTINGS, displayNames(result.policyRevertBlockers()));
  }

  static List<String> displayNames(List<String> fields) {
    return fields.stream().map(FieldRules::displayName).toList();
  }

  MergeResult withUnrevertedIfAny(ItemRef item, MergeSkipReason reason, List<String> details) {
    return details.isEmpty()
        ? this
        : withUnreverted(List.of(new UnrevertedChange(item, reason, details)));
  }

  MergeResult withWriteSkipped(WantedWrite write, MergeSkipReason reason, String... details) {
    List<WantedWrite> others = wantedWrites.stream().filter(each -> !each.equals(write)).toList();
    return new MergeResult(others, unrevertedChanges)
        .withUnrevertedIfAny(write.item(), reason, List.of(details));
  }

  public MergeResult withUnreverted(List<UnrevertedChange> more) {
    return new MergeResult(
        wantedWrites, Stream.concat(unrevertedChanges.stream(), more.stream()).toList());
  }

  public boolean isDone() {
    return wantedWrites.isEmpty()
        && unrevertedChanges.stream().noneMatch(UnrevertedChange::failsCommand);
  }
}

package vaultsnapshot.recovery.merge;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.snapshot.Namespace;
import vaultsnapshot.recovery.snapshot.NamespacedMount;
import vaultsnapshot.recovery.snapshot.items.Fields;
import vaultsnapshot.recovery.snapshot.items.ItemPart;
import vaultsnapshot.recovery.snapshot.items.ItemTable;
import vaultsnapshot.recovery.snapshot.items.RecordType;
import vaultsnapshot.recovery.snapshot.items.RecordType.Form;
import vaultsnapshot.recovery.snapshot.items.Upgrades;

/**
 * Merges mounts' tune settings, KV v2 engines' configurations, and the autopilot settings. It also
 * reports changes that can't be reverted, such as those to audit devices, for as long as the
 * running cluster differs from the old snapshot.
 */
final class SettingsMerge {
  private static final String KV_VERSION = "options.version";

  private final ThreeStates states;
  private final UndoSelection selection;

  SettingsMerge(ThreeStates states, UndoSelection selection) {
    this.states = states;
    this.selection = selection;
  }

  Merge run() {
    Map<String, ItemPart> parts = new TreeMap<>(states.to.parts());
    parts.putAll(states.from.parts());
    return Merge.join(
        Stream.concat(
            states.from.workingMounts().stream().map(this::mergeTuning),
            parts.values().stream().map(this::mergePart)));
  }

  private Merge mergeTuning(MountState old) {
    Optional<MountState> after = states.to.mount(old.uuid());
    if (after.isEmpty()) {
      return Merge.NOTHING; // The tuning is recovered with the mount.
    }
    Fields rules = ItemTable.TUNING.fields();
    JsonObject from = tuningOf(old.mount());
    JsonObject to = tuningOf(after.get().mount());
    ItemRef item =
        ItemRef.of("tuning " + old.uuid(), old.mount().tuningPath())
            .alsoAt(after.get().mount().tuningPath())
            .alsoAt(old.path())
            .alsoAt(after.get().path());
    if (rules.differing(from, to).isEmpty() || !selection.wants(item)) {
      return Merge.NOTHING;
    }
    Optional<NamespacedMount> current = states.now.mount(old.uuid()).map(MountState::mount);
    if (current.isEmpty()) {
      return Merge.leaving(item, MergeSkipReason.ENGINE_DISABLED, old.path().text());
    }
    JsonObject now = tuningOf(current.get());
    // Leave the KV version out of the merge. A KV mount can't be downgraded, and an upgrade mustn't
    // block reverting the mount's other settings.
    Fields.copy(List.of(KV_VERSION), now, from);
    Fields.copy(List.of(KV_VERSION), now, to);
    Merge merge = mergeFields(item, ItemTable.TUNING, current.get(), from, to, now);
    return old.mount().entry().kind().equals(after.get().mount().entry().kind())
        ? merge
        : Merge.join(Stream.of(merge, Merge.leaving(item, MergeSkipReason.KV_UPGRADED)));
  }

  private static JsonObject tuningOf(NamespacedMount mount) {
    return ItemTable.TUNING.fields().flatten(Upgrades.withOwnHeader(mount.entry().description()));
  }

  private Merge mergePart(ItemPart stored) {
    ItemRef item = ItemRef.of(stored);
    RecordType type = stored.type();
    Optional<MountState> mount =
        states.oldMountIn(type.form() == Form.AUTOPILOT ? "sys/" : stored.source().folder());
    boolean isChosen =
        mount
            .map(old -> states.isChosen(selection, old, item))
            .orElseGet(() -> selection.wants(item));
    Optional<ItemPart> from = states.from.part(stored.id());
    Optional<ItemPart> to = states.to.part(stored.id());
    Optional<ItemPart> now = states.now.part(stored.id());
    if (!isChosen || isSame(type, from, to) || isSame(type, from, now)) {
      return Merge.NOTHING;
    }
    if (type.form().hasDefaults() && mount.isPresent()) {
      return states.inMount(
          mount.get(),
          item,
          current -> mergeFields(item, type, current, fieldsOf(from), fieldsOf(to), fieldsOf(now)));
    }
    if (from.isEmpty()) {
      return Merge.NOTHING;
    }
    return switch (type.form()) {
      case AUDIT_DEVICES -> Merge.leaving(item, MergeSkipReason.AUDIT_DEVICE);
      case NAMESPACE -> leaveNamespace(item, from.get(), now);
      default -> Merge.leaving(item, MergeSkipReason.FIXED_RECORD);
    };
  }

  private static Merge leaveNamespace(ItemRef item, ItemPart old, Optional<ItemPart> now) {
    if (now.isEmpty()) {
      return Merge.leaving(
          item, MergeSkipReason.NAMESPACE_DELETED, Json.text(old.fields(), "path").orElse(""));
    }
    JsonObject namespace = now.get().fields();
    return Namespace.isLocked(namespace)
        ? Merge.leaving(
            item, MergeSkipReason.NAMESPACE_LOCKED, Json.text(namespace, "path").orElse(""))
        : Merge.leaving(item, MergeSkipReason.NAMESPACE_CHANGED);
  }

  private static Merge mergeFields(
      ItemRef item,
      RecordType type,
      NamespacedMount mount,
      JsonObject from,
      JsonObject to,
      JsonObject now) {
    FieldMerge.Result result = FieldMerge.of(type.fields(), from, to, now, false);
    return Merge.ofFields(
        item, result, () -> new Revert.Settings(item, type, mount, now, result.fields()));
  }

  private static boolean isSame(RecordType type, Optional<ItemPart> one, Optional<ItemPart> other) {
    return (type.form().hasDefaults() || one.isPresent() == other.isPresent())
        && type.fields().differing(fieldsOf(one), fieldsOf(other)).isEmpty();
  }

  private static JsonObject fieldsOf(Optional<ItemPart> part) {
    return part.map(ItemPart::fields).orElseGet(JsonObject::new);
  }
}

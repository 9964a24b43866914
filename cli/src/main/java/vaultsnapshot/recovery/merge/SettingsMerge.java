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
import vaultsnapshot.recovery.snapshot.items.FieldRules;
import vaultsnapshot.recovery.snapshot.items.ItemPart;
import vaultsnapshot.recovery.snapshot.items.ItemTable;
import vaultsnapshot.recovery.snapshot.items.RecordType;
import vaultsnapshot.recovery.snapshot.items.RecordType.Form;
import vaultsnapshot.recovery.snapshot.items.Upgrades;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;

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

  MergeResult run() {
    Map<String, ItemPart> parts = new TreeMap<>(states.after.specialItems());
    parts.putAll(states.before.specialItems());
    return MergeResult.join(
        Stream.concat(
            states.before.mountsNotBeingDisabled().stream().map(this::mergeTuning),
            parts.values().stream().map(this::mergePart)));
  }

  private MergeResult mergeTuning(MountState old) {
    Optional<MountState> after = states.after.mount(old.uuid());
    if (after.isEmpty()) {
      return MergeResult.NOTHING; // The tuning is recovered with the mount.
    }
    FieldRules rules = ItemTable.TUNING.fieldRules();
    JsonObject from = tuningOf(old.mount());
    JsonObject to = tuningOf(after.get().mount());
    ItemRef item =
        ItemRef.of("tuning " + old.uuid(), old.mount().tuningPath())
            .withAlternativePath(after.get().mount().tuningPath())
            .withAlternativePath(old.path())
            .withAlternativePath(after.get().path());
    if (rules.differingFields(from, to).isEmpty() || !selection.wants(item)) {
      return MergeResult.NOTHING;
    }
    Optional<NamespacedMount> current = states.now.mount(old.uuid()).map(MountState::mount);
    if (current.isEmpty()) {
      return MergeResult.ofUnreverted(item, MergeSkipReason.ENGINE_DISABLED, old.path().text());
    }
    JsonObject now = tuningOf(current.get());
    // Leave the KV version out of the merge. A KV mount can't be downgraded, and an upgrade mustn't
    // block reverting the mount's other settings.
    FieldRules.copyFields(List.of(KV_VERSION), now, from);
    FieldRules.copyFields(List.of(KV_VERSION), now, to);
    MergeResult merge = mergeFields(item, ItemTable.TUNING, current.get(), from, to, now);
    return old.mount().entry().typeAndVersion().equals(after.get().mount().entry().typeAndVersion())
        ? merge
        : MergeResult.join(
            Stream.of(merge, MergeResult.ofUnreverted(item, MergeSkipReason.KV_UPGRADED)));
  }

  private static JsonObject tuningOf(NamespacedMount mount) {
    return ItemTable.TUNING
        .fieldRules()
        .flatten(Upgrades.withLocationHeader(mount.entry().tableEntry()));
  }

  private MergeResult mergePart(ItemPart stored) {
    ItemRef item = ItemRef.of(stored);
    RecordType type = stored.type();
    Optional<MountState> mount =
        states.oldMountIn(
            type.form() == Form.AUTOPILOT ? "sys/" : stored.parsedKey().mountStoragePrefix());
    boolean isChosen =
        mount
            .map(old -> states.isChosen(selection, old, item))
            .orElseGet(() -> selection.wants(item));
    Optional<ItemPart> from = states.before.specialItem(stored.id());
    Optional<ItemPart> to = states.after.specialItem(stored.id());
    Optional<ItemPart> now = states.now.specialItem(stored.id());
    if (!isChosen || isSame(type, from, to) || isSame(type, from, now)) {
      return MergeResult.NOTHING;
    }
    if (type.form().hasDefaults() && mount.isPresent()) {
      return states.inMount(
          mount.get(),
          item,
          current -> mergeFields(item, type, current, fieldsOf(from), fieldsOf(to), fieldsOf(now)));
    }
    if (from.isEmpty()) {
      return MergeResult.NOTHING;
    }
    return switch (type.form()) {
      case AUDIT_DEVICES -> MergeResult.ofUnreverted(item, MergeSkipReason.AUDIT_DEVICE);
      case NAMESPACE -> leaveNamespace(item, from.get(), now);
      default -> MergeResult.ofUnreverted(item, MergeSkipReason.FIXED_RECORD);
    };
  }

  private static MergeResult leaveNamespace(ItemRef item, ItemPart old, Optional<ItemPart> now) {
    if (now.isEmpty()) {
      return MergeResult.ofUnreverted(
          item, MergeSkipReason.NAMESPACE_DELETED, Json.text(old.fields(), "path").orElse(""));
    }
    JsonObject namespace = now.get().fields();
    return Namespace.isLocked(namespace)
        ? MergeResult.ofUnreverted(
            item, MergeSkipReason.NAMESPACE_LOCKED, Json.text(namespace, "path").orElse(""))
        : MergeResult.ofUnreverted(item, MergeSkipReason.NAMESPACE_CHANGED);
  }

  private static MergeResult mergeFields(
      ItemRef item,
      RecordType type,
      NamespacedMount mount,
      JsonObject from,
      JsonObject to,
      JsonObject now) {
    FieldMerge.Result result = FieldMerge.of(type.fieldRules(), from, to, now, false);
    return MergeResult.ofFields(
        item, result, () -> new WantedWrite.Settings(item, type, mount, now, result.fields()));
  }

  private static boolean isSame(RecordType type, Optional<ItemPart> one, Optional<ItemPart> other) {
    return (type.form().hasDefaults() || one.isPresent() == other.isPresent())
        && type.fieldRules().differingFields(fieldsOf(one), fieldsOf(other)).isEmpty();
  }

  private static JsonObject fieldsOf(Optional<ItemPart> part) {
    return part.map(ItemPart::fields).orElseGet(JsonObject::new);
  }
}

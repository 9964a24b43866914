package vaultsnapshot.recovery.merge;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.snapshot.NamespaceReader;
import vaultsnapshot.recovery.snapshot.items.FieldRules;
import vaultsnapshot.recovery.snapshot.items.ItemRecord;
import vaultsnapshot.recovery.snapshot.items.ItemTable;
import vaultsnapshot.recovery.snapshot.items.RecordType;
import vaultsnapshot.recovery.snapshot.items.RecordType.RecordFormat;
import vaultsnapshot.recovery.snapshot.items.UpgradeRules;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;

/**
 * Merges mounts' tune settings, KV v2 engines' configurations, and the autopilot settings. It also
 * reports changes that can't be reverted, such as those to audit devices, for as long as the
 * running cluster differs from the old snapshot.
 */
final class SettingsMerge {
  private static final String KV_VERSION_FIELD = "options.version";

  private final MergeInputs inputs;
  private final UndoSelection selection;

  SettingsMerge(MergeInputs inputs, UndoSelection selection) {
    this.inputs = inputs;
    this.selection = selection;
  }

  MergeResult run() {
    // These are KV v2 configurations, autopilot's settings, audit devices, namespaces and internal
    // records. Include those that only exist after the incident: new settings count as an edit.
    Map<String, ItemRecord> itemsById = new TreeMap<>(inputs.after.settingsAndSystemItems());
    itemsById.putAll(inputs.before.settingsAndSystemItems());
    return MergeResult.join(
        Stream.concat(
            inputs.before.activeMounts().stream().map(this::mergeTuning),
            itemsById.values().stream().map(this::mergeSettingsOrSystemItem)));
  }

  private MergeResult mergeTuning(MountState mountBefore) {
    Optional<MountState> mountAfter = inputs.after.activeMount(mountBefore.uuid());
    if (mountAfter.isEmpty()) {
      return MergeResult.NOTHING; // The tuning is recovered with the mount.
    }
    FieldRules rules = ItemTable.TUNING.fieldRules();
    JsonObject before = tuningOf(mountBefore.mount());
    JsonObject after = tuningOf(mountAfter.get().mount());
    ItemRef item =
        ItemRef.of("tuning " + mountBefore.uuid(), mountBefore.mount().tunePath())
            .withOtherPath(mountAfter.get().mount().tunePath())
            .withOtherPath(mountBefore.path())
            .withOtherPath(mountAfter.get().path());
    if (rules.differingFields(before, after).isEmpty() || !selection.selects(item)) {
      return MergeResult.NOTHING;
    }
    Optional<NamespacedMount> mountNow =
        inputs.now.activeMount(mountBefore.uuid()).map(MountState::mount);
    if (mountNow.isEmpty()) {
      return MergeResult.ofUnreverted(
          item, MergeSkipReason.ENGINE_DISABLED, mountBefore.path().text());
    }
    JsonObject now = tuningOf(mountNow.get());
    // Leave the KV version out of the merge. A KV mount can't be downgraded, and an upgrade mustn't
    // block reverting the mount's other settings.
    FieldRules.copyFields(List.of(KV_VERSION_FIELD), /* source= */ now, /* target= */ before);
    FieldRules.copyFields(List.of(KV_VERSION_FIELD), /* source= */ now, /* target= */ after);
    MergeResult result = mergeFields(item, ItemTable.TUNING, mountNow.get(), before, after, now);
    String typeAfter = mountAfter.get().mount().tableEntry().typeLabel();
    if (mountBefore.mount().tableEntry().typeLabel().equals(typeAfter)) {
      return result;
    }
    return MergeResult.join(
        Stream.of(result, MergeResult.ofUnreverted(item, MergeSkipReason.KV_UPGRADED)));
  }

  /**
   * Returns the mount's tune settings as flat fields. It adds the defaults that an upgrade brings,
   * such as Vault 2.0's Location header in identity/, so that they don't count as an edit.
   */
  private static JsonObject tuningOf(NamespacedMount mount) {
    return ItemTable.TUNING
        .fieldRules()
        .flatten(UpgradeRules.withUpgradeDefaults(mount.tableEntry().json()));
  }

  private MergeResult mergeSettingsOrSystemItem(ItemRecord itemRecord) {
    ItemRef item = ItemRef.of(itemRecord);
    RecordType type = itemRecord.type();
    // Autopilot's record is outside all mounts, but its API is in sys/.
    boolean isAutopilot = type.format() == RecordFormat.AUTOPILOT;
    String prefix = isAutopilot ? "sys/" : itemRecord.parsedKey().mountStoragePrefix();
    Optional<MountState> mount = inputs.oldMountAtPrefix(prefix);
    boolean isSelected =
        mount
            .map(each -> inputs.isSelected(selection, each, item))
            .orElseGet(() -> selection.selects(item));
    Optional<ItemRecord> before = inputs.before.settingsOrSystemItem(itemRecord.id());
    Optional<ItemRecord> after = inputs.after.settingsOrSystemItem(itemRecord.id());
    Optional<ItemRecord> now = inputs.now.settingsOrSystemItem(itemRecord.id());
    if (!isSelected || isSame(type, before, after) || isSame(type, before, now)) {
      return MergeResult.NOTHING;
    }
    boolean isRevertible = type.format().isSettings() && mount.isPresent();
    if (isRevertible) {
      return inputs.mergeIfMounted(
          mount.get(),
          item,
          mountNow ->
              mergeFields(item, type, mountNow, fieldsOf(before), fieldsOf(after), fieldsOf(now)));
    }
    if (before.isEmpty()) {
      return MergeResult.NOTHING; // What the incident added is kept.
    }
    return switch (type.format()) {
      case AUDIT_DEVICES -> MergeResult.ofUnreverted(item, MergeSkipReason.AUDIT_DEVICE);
      case NAMESPACE -> unrevertedNamespaceResult(item, before.get(), now);
      default -> MergeResult.ofUnreverted(item, MergeSkipReason.FIXED_RECORD); // Such as a salt.
    };
  }

  private static MergeResult unrevertedNamespaceResult(
      ItemRef item, ItemRecord before, Optional<ItemRecord> now) {
    if (now.isEmpty()) {
      return MergeResult.ofUnreverted(
          item, MergeSkipReason.NAMESPACE_DELETED, Json.text(before.fields(), "path").orElse(""));
    }
    JsonObject namespace = now.get().fields();
    return NamespaceReader.isLocked(namespace)
        ? MergeResult.ofUnreverted(
            item, MergeSkipReason.NAMESPACE_LOCKED, Json.text(namespace, "path").orElse(""))
        : MergeResult.ofUnreverted(item, MergeSkipReason.NAMESPACE_CHANGED);
  }

  private static MergeResult mergeFields(
      ItemRef item,
      RecordType type,
      NamespacedMount mount,
      JsonObject before,
      JsonObject after,
      JsonObject now) {
    FieldMerge.Result result =
        FieldMerge.merge(type.fieldRules(), before, after, now, /* revertsCredentials= */ false);
    return MergeResult.ofFieldMerge(
        item, result, () -> new WantedWrite.Settings(item, type, mount, now, result.fields()));
  }

  /** Settings without a record have their defaults, so only other items can be missing. */
  private static boolean isSame(
      RecordType type, Optional<ItemRecord> one, Optional<ItemRecord> other) {
    return (type.format().isSettings() || one.isPresent() == other.isPresent())
        && type.fieldRules().differingFields(fieldsOf(one), fieldsOf(other)).isEmpty();
  }

  private static JsonObject fieldsOf(Optional<ItemRecord> record) {
    return record.map(ItemRecord::fields).orElseGet(JsonObject::new);
  }
}

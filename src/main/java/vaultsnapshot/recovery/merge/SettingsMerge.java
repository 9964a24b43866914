package vaultsnapshot.recovery.merge;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.Reason;
import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.snapshot.Namespace;
import vaultsnapshot.recovery.snapshot.items.Fields;
import vaultsnapshot.recovery.snapshot.items.ItemPart;
import vaultsnapshot.recovery.snapshot.items.ItemTable;
import vaultsnapshot.recovery.snapshot.items.RecordType;
import vaultsnapshot.recovery.snapshot.items.RecordType.Form;
import vaultsnapshot.recovery.snapshot.items.Upgrades;

/**
 * Merges the settings of engines, of KV v2 and of autopilot. It also names the records that can't
 * go back, such as audit devices, for as long as they differ.
 */
final class SettingsMerge {
  private static final String KV_VERSION = "options.version";

  private final ThreeStates states;
  private final Choice choice;

  SettingsMerge(ThreeStates states, Choice choice) {
    this.states = states;
    this.choice = choice;
  }

  Merge run() {
    Map<String, ItemPart> parts = new TreeMap<>(states.to.parts());
    parts.putAll(states.from.parts());
    return Merge.join(
        Stream.concat(
            states.from.workingEngines().stream().map(this::mergeTuning),
            parts.values().stream().map(this::mergePart)));
  }

  private Merge mergeTuning(MountedEngine old) {
    Optional<MountedEngine> after = states.to.engine(old.uuid());
    if (after.isEmpty()) {
      return Merge.NOTHING; // They come back with the engine.
    }
    Fields rules = ItemTable.TUNING.fields();
    JsonObject from = tuningOf(old.engine());
    JsonObject to = tuningOf(after.get().engine());
    ItemRef item =
        ItemRef.of("tuning " + old.uuid(), old.engine().tuningPath())
            .alsoAt(after.get().engine().tuningPath())
            .alsoAt(old.path())
            .alsoAt(after.get().path());
    if (rules.differing(from, to).isEmpty() || !choice.wants(item)) {
      return Merge.NOTHING;
    }
    Optional<Engine> present = states.now.engine(old.uuid()).map(MountedEngine::engine);
    if (present.isEmpty()) {
      return Merge.leaving(item, Reason.ENGINE_DISABLED, old.path().text());
    }
    JsonObject now = tuningOf(present.get());
    // No version of KV goes back, and an upgrade mustn't keep the other settings from doing so.
    Fields.copy(List.of(KV_VERSION), now, from);
    Fields.copy(List.of(KV_VERSION), now, to);
    Merge merge = mergeFields(item, ItemTable.TUNING, present.get(), from, to, now);
    return old.engine().mount().kind().equals(after.get().engine().mount().kind())
        ? merge
        : Merge.join(Stream.of(merge, Merge.leaving(item, Reason.KV_UPGRADED)));
  }

  private static JsonObject tuningOf(Engine engine) {
    return ItemTable.TUNING.fields().flatten(Upgrades.withOwnHeader(engine.mount().description()));
  }

  private Merge mergePart(ItemPart stored) {
    ItemRef item = ItemRef.of(stored);
    RecordType type = stored.type();
    Optional<MountedEngine> engine =
        states.oldEngineIn(type.form() == Form.AUTOPILOT ? "sys/" : stored.source().folder());
    boolean isChosen =
        engine.map(old -> states.isChosen(choice, old, item)).orElseGet(() -> choice.wants(item));
    Optional<ItemPart> from = states.from.part(stored.id());
    Optional<ItemPart> to = states.to.part(stored.id());
    Optional<ItemPart> now = states.now.part(stored.id());
    if (!isChosen || isSame(type, from, to) || isSame(type, from, now)) {
      return Merge.NOTHING;
    }
    if (type.form().hasDefaults() && engine.isPresent()) {
      return states.inEngine(
          engine.get(),
          item,
          present -> mergeFields(item, type, present, fieldsOf(from), fieldsOf(to), fieldsOf(now)));
    }
    if (from.isEmpty()) {
      return Merge.NOTHING;
    }
    return switch (type.form()) {
      case AUDIT_DEVICES -> Merge.leaving(item, Reason.AUDIT_DEVICE);
      case NAMESPACE -> leaveNamespace(item, from.get(), now);
      default -> Merge.leaving(item, Reason.FIXED_RECORD);
    };
  }

  private static Merge leaveNamespace(ItemRef item, ItemPart old, Optional<ItemPart> now) {
    if (now.isEmpty()) {
      return Merge.leaving(
          item, Reason.NAMESPACE_DELETED, Json.text(old.fields(), "path").orElse(""));
    }
    JsonObject namespace = now.get().fields();
    return Namespace.isLocked(namespace)
        ? Merge.leaving(item, Reason.NAMESPACE_LOCKED, Json.text(namespace, "path").orElse(""))
        : Merge.leaving(item, Reason.NAMESPACE_CHANGED);
  }

  private static Merge mergeFields(
      ItemRef item,
      RecordType type,
      Engine engine,
      JsonObject from,
      JsonObject to,
      JsonObject now) {
    FieldMerge.Result result = FieldMerge.of(type.fields(), from, to, now, false);
    return Merge.ofFields(
        item, result, () -> new Wanted.Settings(item, type, engine, now, result.fields()));
  }

  private static boolean isSame(RecordType type, Optional<ItemPart> one, Optional<ItemPart> other) {
    return (type.form().hasDefaults() || one.isPresent() == other.isPresent())
        && type.fields().differing(fieldsOf(one), fieldsOf(other)).isEmpty();
  }

  private static JsonObject fieldsOf(Optional<ItemPart> part) {
    return part.map(ItemPart::fields).orElseGet(JsonObject::new);
  }
}

package vaultsnapshot.recovery.undo.plan;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.merge.SecretState;
import vaultsnapshot.recovery.merge.Wanted;
import vaultsnapshot.recovery.snapshot.items.FieldChange;
import vaultsnapshot.recovery.snapshot.items.Fields;
import vaultsnapshot.recovery.snapshot.items.Quotas;
import vaultsnapshot.recovery.snapshot.items.StoredItem;
import vaultsnapshot.recovery.write.api.LiveSecret;

/** Describes the writes that the API always makes exactly: KV secrets, settings and quotas. */
final class ApiRoute {
  private ApiRoute() {}

  static PlannedWrite plan(Wanted.KvSecret secret) {
    Optional<SecretState> readable = secret.expected().filter(now -> now.hash().isPresent());
    List<String> remarks = new ArrayList<>();
    if (secret.getsOldValue() && readable.isPresent()) {
      remarks.addAll(changedEntries(readable.get().entryHashes(), secret.old().entryHashes()));
      if (readable.get().hasEnd() && !secret.old().hasEnd()) {
        remarks.add("replace the present version, which Vault would delete");
      }
      if (keepsOnlyOneVersion(secret, readable.get())) {
        remarks.add("this can't be undone");
      }
    }
    secret
        .expected()
        .ifPresent(
            now -> remarks.addAll(steps(SecretState.FIELDS, now.settings(), secret.settings())));
    if (secret.getsOldValue()) {
      LiveSecret.deletion(secret.settings(), Json.of()).ifPresent(remarks::add);
    }
    return PlannedWrite.simple(secret, secret.getsOldValue() && readable.isEmpty(), remarks);
  }

  private static boolean keepsOnlyOneVersion(Wanted.KvSecret secret, SecretState now) {
    return now.version() == 0
        || Stream.of(now.settings(), secret.settings())
            .anyMatch(
                settings -> Json.wholeNumber(settings, "max_versions").equals(Optional.of(1L)));
  }

  private static List<String> changedEntries(Map<String, Integer> now, Map<String, Integer> old) {
    Set<String> names = new TreeSet<>(now.keySet());
    names.addAll(old.keySet());
    names.removeIf(name -> Objects.equals(now.get(name), old.get(name)));
    return names.stream()
        .map(name ->
            (!now.containsKey(name) ? "add " : old.containsKey(name) ? "change " : "remove ")
                + name)
        .toList();
  }

  static PlannedWrite plan(Wanted.Settings settings) {
    return PlannedWrite.simple(
        settings, false, steps(settings.type().fields(), settings.expected(), settings.wanted()));
  }

  static PlannedWrite plan(Wanted.Quota quota) {
    Fields rules = quota.wanted().source().type().fields();
    JsonObject old = withOnePath(quota.wanted());
    List<String> remarks =
        quota.expected().map(now -> steps(rules, withOnePath(now), old)).orElse(List.of());
    boolean followsItsEngine = quota.expected().isPresent() && remarks.isEmpty();
    return PlannedWrite.simple(
        quota,
        quota.expected().isEmpty(),
        followsItsEngine ? List.of("it limits its old engine again") : remarks);
  }

  /** Leaves out what a server stores in several ways. */
  private static JsonObject withOnePath(StoredItem quota) {
    JsonObject fields = quota.fields().deepCopy();
    fields.addProperty("mount_path", Quotas.enginePathOf(fields));
    fields.remove("namespace_path");
    fields.asMap().remove("group_by", new JsonPrimitive("ip"));
    return fields;
  }

  private static List<String> steps(Fields rules, JsonObject now, JsonObject wanted) {
    return rules.between(now, wanted).stream().map(FieldChange::asStep).toList();
  }
}

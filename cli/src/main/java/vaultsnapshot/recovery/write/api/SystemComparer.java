package vaultsnapshot.recovery.write.api;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.cluster.RateLimits;
import vaultsnapshot.recovery.compare.Difference.State;
import vaultsnapshot.recovery.compare.DifferenceAndWrite;
import vaultsnapshot.recovery.snapshot.items.FieldRules;
import vaultsnapshot.recovery.snapshot.items.Quotas;
import vaultsnapshot.recovery.snapshot.mounts.Mount;

/** Compares the stored items below {@code sys/}. Each result includes the item's write. */
public final class SystemComparer {
  private SystemComparer() {}

  /** Compares a stored policy, password policy, workflow or quota, or the settings of quotas. */
  public static DifferenceAndWrite compare(
      MountClient systemMount, ServerProducts products, String name, JsonObject stored)
      throws IOException, InterruptedException {
    if (name.startsWith(Policies.PREFIX_IN_SYS)) {
      return new Policies(systemMount, products).compareStored(name, stored);
    }
    if (name.startsWith(WorkflowComparer.API_PREFIX)) {
      return new WorkflowComparer(systemMount, products).compare(name, stored);
    }
    if (name.startsWith(Quotas.RATE_LIMIT_PREFIX)) {
      return compareQuota(systemMount, name, stored, Quotas.targetPathOf(stored));
    }
    // What remains are password policies and the quota settings. Only HashiCorp Vault has
    // entropy_source: its absence from a response means unset there, but unsupported in OpenBao.
    List<String> absentFields = products.isTargetOpenBao() ? List.of() : List.of("entropy_source");
    FieldRules rules = FieldRules.forApiJson().markPolicyText("policy");
    JsonComparer comparer = new JsonComparer(stored, rules).addFieldsAbsentWhenUnset(absentFields);
    return compareItem(systemMount, name, comparer, systemMount.read(name));
  }

  /** Compares a stored rate limit quota, which should apply to the Vault path {@code path}. */
  public static DifferenceAndWrite compareQuota(
      MountClient systemMount, String name, JsonObject stored, String path)
      throws IOException, InterruptedException {
    Optional<JsonObject> live = systemMount.read(name);
    // Treat an empty group_by as the default. Vault shows the default as an empty string after the
    // quota's mount has been moved.
    live.ifPresent(quota -> quota.asMap().remove("group_by", new JsonPrimitive("")));
    return compareItem(systemMount, name, quotaComparer(stored, path), live);
  }

  /** The write's two precautions only concern a quota's fields, so it suits any item. */
  private static DifferenceAndWrite compareItem(
      MountClient systemMount, String name, JsonComparer comparer, Optional<JsonObject> live) {
    return comparer.compare(
        live,
        /* stateIfDifferent= */ State.WOULD_OVERWRITE,
        body -> {
          RateLimits.avoidTripping(body, systemMount.api());
          RateLimits.writeWithQuotaFallback(systemMount.api(), systemMount.path() + name, body);
        });
  }

  /** In the API, a quota has one path field instead of three, and durations in seconds. */
  private static JsonComparer quotaComparer(JsonObject stored, String path) {
    JsonObject fields = stored.deepCopy();
    fields
        .keySet()
        .removeAll(List.of("id", "name", "type", "namespace_path", "mount_path", "path_suffix"));
    fields.addProperty("path", path);
    for (String field : List.of("interval", "block_interval")) {
      fields.asMap().computeIfPresent(field, (_, time) -> Mount.nanosToSeconds(time));
    }
    // Omit these fields if they are unset, so that the server applies its defaults.
    for (String field : List.of("group_by", "secondary_rate")) {
      if (!FieldRules.isNonZero(fields.get(field))) {
        fields.remove(field);
      }
    }
    return new JsonComparer(
        fields,
        FieldRules.forApiJson()
            .markVisibleAndUnordered("path")
            .ignoreFields("name type") // Two names, separated by a space.
            .addDefaults(Json.of("group_by", "ip")));
  }
}

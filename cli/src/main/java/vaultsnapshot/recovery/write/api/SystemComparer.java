package vaultsnapshot.recovery.write.api;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.cluster.RateLimits;
import vaultsnapshot.recovery.compare.Difference.State;
import vaultsnapshot.recovery.compare.LiveComparison;
import vaultsnapshot.recovery.snapshot.items.FieldRules;
import vaultsnapshot.recovery.snapshot.items.Quotas;
import vaultsnapshot.recovery.snapshot.mounts.Mount;

/** Compares the stored items below {@code sys/}. Each result includes the item's write. */
public final class SystemComparer {
  private SystemComparer() {}

  /** Compares a stored policy, password policy, workflow or quota, or the settings of quotas. */
  public static LiveComparison compare(
      LiveMount systemMount, SourceAndTargetProducts products, String name, JsonObject stored)
      throws IOException, InterruptedException {
    if (name.startsWith(Policies.API_PREFIX)) {
      return new Policies(systemMount, products).compareStored(name, stored);
    }
    if (name.startsWith(Workflows.API_PREFIX)) {
      return new Workflows(systemMount, products).compare(name, stored);
    }
    if (name.startsWith(Quotas.PREFIX)) {
      return compareQuota(systemMount, name, stored, Quotas.limitedPathOf(stored));
    }
    // What remains are password policies and the quota settings. Only HashiCorp Vault has
    // entropy_source: its absence from a response means unset there, but unsupported in OpenBao.
    List<String> absentWhenUnset =
        products.isTargetOpenBao() ? List.of() : List.of("entropy_source");
    FieldRules rules = FieldRules.forApiFormat().markPolicyText("policy");
    JsonItem wanted = new JsonItem(stored, rules).withFieldsAbsentWhenUnset(absentWhenUnset);
    return compareItem(systemMount, name, wanted, systemMount.read(name));
  }

  /** Compares a stored rate limit quota, which should apply to the Vault path {@code path}. */
  public static LiveComparison compareQuota(
      LiveMount systemMount, String name, JsonObject stored, String path)
      throws IOException, InterruptedException {
    Optional<JsonObject> live = systemMount.read(name);
    // Treat an empty group_by as the default. Vault shows the default as an empty string after the
    // quota's mount has been moved.
    live.ifPresent(quota -> quota.asMap().remove("group_by", new JsonPrimitive("")));
    return compareItem(systemMount, name, toQuotaItem(stored, path), live);
  }

  /** {@code writeQuota} can write any item: it only adds a retry without {@code inheritable}. */
  private static LiveComparison compareItem(
      LiveMount systemMount, String name, JsonItem wanted, Optional<JsonObject> live) {
    return wanted.compare(
        live,
        /* stateIfDifferent= */ State.WOULD_DESTROY_VALUE,
        body -> RateLimits.writeQuota(systemMount.api(), systemMount.path() + name, body));
  }

  /** In the API, a quota has one path field instead of three, and durations in seconds. */
  private static JsonItem toQuotaItem(JsonObject stored, String path) {
    JsonObject quotaFields = stored.deepCopy();
    quotaFields
        .keySet()
        .removeAll(List.of("id", "name", "type", "namespace_path", "mount_path", "path_suffix"));
    quotaFields.addProperty("path", path);
    for (String field : List.of("interval", "block_interval")) {
      quotaFields.asMap().computeIfPresent(field, (_, time) -> Mount.nanosToSeconds(time));
    }
    // Omit these fields if they are unset, so that the server applies its defaults.
    for (String field : List.of("group_by", "secondary_rate")) {
      if (!FieldRules.isSet(quotaFields.get(field))) {
        quotaFields.remove(field);
      }
    }
    return new JsonItem(
        quotaFields,
        FieldRules.forApiFormat()
            .showValues("path")
            .ignore("name type")
            .addDefaults(Json.of("group_by", "ip")));
  }
}

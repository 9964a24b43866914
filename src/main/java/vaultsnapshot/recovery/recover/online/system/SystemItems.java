package vaultsnapshot.recovery.recover.online.system;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import vaultsnapshot.core.tasks.Receiver;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.cluster.ClientPause;
import vaultsnapshot.recovery.cluster.RateLimits;
import vaultsnapshot.recovery.recover.online.item.ApiItems;
import vaultsnapshot.recovery.recover.online.item.Item;
import vaultsnapshot.recovery.recover.online.item.JsonItem;
import vaultsnapshot.recovery.recover.online.item.LiveEngine;
import vaultsnapshot.recovery.recover.online.item.OnlineEngine;
import vaultsnapshot.recovery.recover.online.item.Products;
import vaultsnapshot.recovery.recover.plan.Difference;
import vaultsnapshot.recovery.recover.plan.Difference.State;
import vaultsnapshot.recovery.recover.plan.LiveComparison;
import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.snapshot.Mount;
import vaultsnapshot.recovery.snapshot.items.Autopilot;
import vaultsnapshot.recovery.snapshot.items.Fields;
import vaultsnapshot.recovery.snapshot.items.ItemTable;
import vaultsnapshot.recovery.snapshot.items.Quotas;

/**
 * The items below {@code sys/}: policies, workflows, the settings of engines, quotas and autopilot.
 * The pause uses the quotas, and a restore can lose nodes with old settings of autopilot, so
 * neither may come back in a pause.
 */
public final class SystemItems implements ApiItems {
  private static final String QUOTA_SETTINGS = "quotas/config";
  private static final Pattern RECORDS =
      Pattern.compile("password_policy/.+|quotas/(config|rate-limit/.+)");

  private final OnlineEngine source;

  public SystemItems(OnlineEngine source) {
    this.source = source;
  }

  @Override
  public void read(Receiver<Item> receiver) throws IOException, InterruptedException {
    Receiver<Item> ifWanted =
        item -> {
          if (source.wants(item.name())) {
            receiver.accept(item);
          }
        };
    if (source.touches(Policies.FOLDER)) {
      new Policies(source.live, source.products(), source.home().policies()).read(ifWanted);
    }
    if (source.touches(Workflows.FOLDER)) {
      readWorkflows(ifWanted);
    }
    if (source.touches("quotas/") || source.touches("policies/password/")) {
      readQuotasAndPasswordPolicies(ifWanted);
    }
    for (Mount mount : source.home().mounts()) {
      ifWanted.accept(
          MountSettings.ofTuning(new Engine(source.engine.namespace(), mount), source.live.api()));
    }
    // Old settings can remove nodes from the cluster, so they never come back as a part of a
    // folder.
    if (source.isNamed(Autopilot.NAME) && source.engine.namespace().isEmpty()) {
      JsonObject stored = source.snapshot.snapshot().json(Autopilot.RECORD).orElse(Json.of());
      JsonItem settings = new JsonItem(Autopilot.settings(stored), Fields.ofApi());
      ifWanted.accept(settings.asSettings(Autopilot.NAME, source.live));
    }
  }

  private void readWorkflows(Receiver<Item> receiver) throws IOException, InterruptedException {
    for (Map.Entry<String, JsonObject> stored : source.home().workflows().entrySet()) {
      receiver.accept(
          new Item(
              Workflows.FOLDER + stored.getKey(),
              target ->
                  new Workflows(source.live, source.products())
                      .compare(target, stored.getValue())));
    }
  }

  private void readQuotasAndPasswordPolicies(Receiver<Item> receiver)
      throws IOException, InterruptedException {
    Map<String, JsonObject> records = source.home().entries(source.engine.mount(), RECORDS);
    JsonObject defaults = ItemTable.find("system", QUOTA_SETTINGS).fields().defaults();
    // Quotas exist only in the root namespace.
    if (source.engine.namespace().isEmpty()) {
      records.putIfAbsent(QUOTA_SETTINGS, defaults);
    }
    boolean isFromPause = ClientPause.isIn(records.getOrDefault(QUOTA_SETTINGS, Json.of()));
    for (Map.Entry<String, JsonObject> record : records.entrySet()) {
      String name = record.getKey().replaceFirst("^password_policy/", "policies/password/");
      if (name.startsWith("quotas/") && isFromPause) {
        Difference refusal =
            Difference.because(
                "The snapshot was taken while 'recover' had paused the clients. Choose another one.");
        receiver.accept(new Item(name, _ -> LiveComparison.of(refusal)));
      } else {
        Products products = source.products();
        receiver.accept(
            new Item(name, target -> compare(source.live, products, target, record.getValue())));
      }
    }
  }

  /** Compares a stored policy, password policy, workflow or quota, or the settings of quotas. */
  public static LiveComparison compare(
      LiveEngine system, Products products, String name, JsonObject stored)
      throws IOException, InterruptedException {
    if (name.startsWith(Policies.FOLDER)) {
      return new Policies(system, products, Map.of()).compareStored(name, stored);
    }
    if (name.startsWith(Workflows.FOLDER)) {
      return new Workflows(system, products).compare(name, stored);
    }
    if (name.startsWith(Quotas.FOLDER)) {
      return compareQuota(system, name, stored, Quotas.pathOf(stored));
    }
    // Only Vault's password policies have it.
    List<String> optional = products.toOpenBao() ? List.of() : List.of("entropy_source");
    return compare(
        system, name, new JsonItem(stored, Fields.ofApi()).omitting(optional), system.read(name));
  }

  /**
   * Compares a stored quota.
   *
   * @param path what it is to limit, as the API has that
   */
  public static LiveComparison compareQuota(
      LiveEngine system, String name, JsonObject stored, String path)
      throws IOException, InterruptedException {
    Optional<JsonObject> live = system.read(name);
    // After a move of its engine, Vault shows this default as an empty text.
    live.ifPresent(quota -> quota.asMap().remove("group_by", new JsonPrimitive("")));
    return compare(system, name, rateLimit(stored, path), live);
  }

  private static LiveComparison compare(
      LiveEngine system, String name, JsonItem wanted, Optional<JsonObject> live) {
    return wanted.compare(
        live,
        State.LOSES_VALUE,
        body -> RateLimits.write(system.api(), system.path() + name, body));
  }

  /** The API has one path instead of three, and seconds. */
  private static JsonItem rateLimit(JsonObject stored, String path) {
    JsonObject limit = stored.deepCopy();
    limit
        .keySet()
        .removeAll(List.of("id", "name", "type", "namespace_path", "mount_path", "path_suffix"));
    limit.addProperty("path", path);
    for (String field : List.of("interval", "block_interval")) {
      limit.asMap().computeIfPresent(field, (_, time) -> Mount.seconds(time));
    }
    // Without a value, the server chooses its default.
    for (String field : List.of("group_by", "secondary_rate")) {
      if (!Fields.isSet(limit.get(field))) {
        limit.remove(field);
      }
    }
    return new JsonItem(
        limit, Fields.ofApi().ignores("name type").withDefaults(Json.of("group_by", "ip")));
  }
}

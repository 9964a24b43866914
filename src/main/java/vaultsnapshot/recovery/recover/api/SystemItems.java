package vaultsnapshot.recovery.recover.api;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import vaultsnapshot.core.tasks.Receiver;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.recovery.cluster.ClientPause;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.LiveComparison;
import vaultsnapshot.recovery.plan.Problem;
import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.Mount;
import vaultsnapshot.recovery.snapshot.items.Autopilot;
import vaultsnapshot.recovery.snapshot.items.Fields;
import vaultsnapshot.recovery.snapshot.items.ItemTable;
import vaultsnapshot.recovery.snapshot.items.Quotas;
import vaultsnapshot.recovery.write.api.Item;
import vaultsnapshot.recovery.write.api.JsonItem;
import vaultsnapshot.recovery.write.api.MountSettings;
import vaultsnapshot.recovery.write.api.Policies;
import vaultsnapshot.recovery.write.api.Products;
import vaultsnapshot.recovery.write.api.SystemForms;
import vaultsnapshot.recovery.write.api.Workflows;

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
      new Policies(source.live, source.products()).read(source.home().policies(), ifWanted);
    }
    if (source.touches(Workflows.FOLDER)) {
      for (Map.Entry<String, JsonObject> stored : source.home().workflows().entrySet()) {
        ifWanted.accept(item(Workflows.FOLDER + stored.getKey(), stored.getValue()));
      }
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
      JsonObject stored = source.older.snapshot().json(Autopilot.RECORD).orElse(Json.of());
      JsonItem settings = new JsonItem(Autopilot.settings(stored), Fields.ofApi());
      ifWanted.accept(settings.asSettings(Autopilot.NAME, source.live));
    }
  }

  private Item item(String name, JsonObject stored) throws IOException, InterruptedException {
    Products products = source.products();
    return new Item(name, target -> SystemForms.compare(source.live, products, target, stored));
  }

  private void readQuotasAndPasswordPolicies(Receiver<Item> receiver)
      throws IOException, InterruptedException {
    Map<String, JsonObject> records = source.home().entries(source.engine.mount(), RECORDS);
    JsonObject defaults = ItemTable.find("system", QUOTA_SETTINGS).fields().defaults();
    // Quotas exist only in the root namespace.
    if (source.engine.namespace().isEmpty()) {
      records.putIfAbsent(QUOTA_SETTINGS, defaults);
    }
    boolean isFromPause =
        ClientPause.isIn(records.getOrDefault(QUOTA_SETTINGS, Json.of()))
            || records.keySet().stream().anyMatch(key -> key.startsWith(Quotas.OF_PAUSE));
    for (Map.Entry<String, JsonObject> record : records.entrySet()) {
      String name = record.getKey().replaceFirst("^password_policy/", "policies/password/");
      if (name.startsWith("quotas/") && isFromPause) {
        Difference refusal = Difference.because(Problem.QUOTA_FROM_PAUSE.note());
        receiver.accept(new Item(name, _ -> LiveComparison.of(refusal)));
      } else if (Quotas.limitsEngine(record.getValue())
          && source.older.owning(Quotas.enginePathOf(record.getValue())).isEmpty()) {
        receiver.accept(new Item(name, target -> compareMovedQuota(target, record.getValue())));
      } else {
        Item item = item(name, record.getValue());
        receiver.accept(
            name.startsWith(Quotas.FOLDER)
                ? needingItsEngine(item, Quotas.enginePathOf(record.getValue()))
                : item);
      }
    }
  }

  /** A request that meets a quota while it is replaced gets the error "store is stopped". */
  @Override
  public boolean disturbsOthers(Item item) {
    return item.name().startsWith("quotas/");
  }

  /**
   * When a server moves an engine, it stores the engine's quota with the path from before the move.
   * Only the running server knows the new one.
   */
  private LiveComparison compareMovedQuota(String name, JsonObject stored)
      throws IOException, InterruptedException {
    Optional<String> path = source.live.read(name).flatMap(live -> Json.text(live, "path"));
    return path.isPresent()
        ? SystemForms.compareQuota(source.live, name, stored, path.get())
        : LiveComparison.of(
            Difference.because(
                Problem.QUOTA_MOUNT_MOVED.about(new FullPath(Quotas.enginePathOf(stored)))));
  }

  /** The server refuses a quota for a path without an engine. */
  private Item needingItsEngine(Item quota, String path) {
    Optional<Engine> engine =
        source
            .older
            .owning(path)
            .filter(each ->
                source.request.selection().paths().stream()
                    .noneMatch(typed -> typed.asFolder().path().startsWith(each.fullPath())));
    Difference refusal = Difference.because(Problem.MOUNT_MISSING.about(new FullPath(path)));
    return new Item(
        quota.name(),
        target -> {
          LiveComparison comparison = quota.comparer().compare(target);
          boolean writes =
              comparison.difference().state() == Difference.State.MISSING
                  || (comparison.difference().state() != Difference.State.SAME
                      && source.request.overwrites(source.engine.fullPath() + quota.name()));
          return writes && engine.isPresent() && hasNothingAtPathOf(engine.get())
              ? LiveComparison.of(refusal)
              : comparison;
        });
  }

  /** Returns false if the token may not list the engines. */
  private boolean hasNothingAtPathOf(Engine engine) throws IOException, InterruptedException {
    DataApi api = source.live.api().in(engine.namespace());
    return Task.unlessRefused(
            () -> api.read(engine.mount().isLogin() ? "sys/auth" : "sys/mounts").orElse(Json.of()))
        .filter(all -> !all.has(engine.mount().path().replaceFirst("^auth/", "")))
        .isPresent();
  }
}

package vaultsnapshot.recovery.undo.write;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.recovery.merge.Wanted;
import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.snapshot.Engines;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.items.Quotas;
import vaultsnapshot.recovery.snapshot.items.RecordName;
import vaultsnapshot.recovery.undo.plan.PlannedWrite;
import vaultsnapshot.recovery.undo.plan.UndoPlan;
import vaultsnapshot.recovery.write.Repairs;
import vaultsnapshot.recovery.write.api.ApiForms;
import vaultsnapshot.recovery.write.api.ChangedSincePlan;
import vaultsnapshot.recovery.write.api.IdentityWrites;
import vaultsnapshot.recovery.write.api.LiveEngine;
import vaultsnapshot.recovery.write.api.LiveEngines;
import vaultsnapshot.recovery.write.api.Products;
import vaultsnapshot.recovery.write.api.SystemForms;
import vaultsnapshot.recovery.write.api.WriteLog;
import vaultsnapshot.recovery.write.compare.Difference;
import vaultsnapshot.recovery.write.compare.LiveComparison;
import vaultsnapshot.recovery.write.pause.PresentCluster;
import vaultsnapshot.recovery.write.roles.RoleWrites;

/** Makes the writes of a confirmed plan that need no pause. It runs after the pause. */
public final class ApiWrites {
  private final PresentCluster cluster;
  private final DataApi api;
  private final Engines older;
  private final UndoPlan plan;
  private final WriteLog log;

  /** Whether each engine is still at its path, by its UUID. Another one there has other readers. */
  private final Map<String, Boolean> unchangedEngines = new HashMap<>();

  /**
   * @param cluster as the plan saw it
   * @param api reaches the active node, because a standby of OpenBao can answer with old data
   * @param older the snapshot before the accident
   * @param progress receives the number of writes so far
   */
  public ApiWrites(
      PresentCluster cluster, DataApi api, Engines older, UndoPlan plan, IntConsumer progress) {
    this.cluster = cluster;
    this.api = api;
    this.older = older;
    this.plan = plan;
    this.log = new WriteLog(api, progress);
  }

  /** Returns why some writes weren't made, by their paths. */
  public Map<FullPath, String> run() throws IOException, InterruptedException {
    // Roles were checked against their mounts' current paths and maximum TTLs.
    RoleWrites.run(plan.roles(), api, log);
    // The settings of KV limit new versions, so they come before the secrets.
    for (Wanted.Settings settings : wanted(Wanted.Settings.class)) {
      log.attempt(settings.item().path(), () -> write(settings));
    }
    Map<String, List<Wanted.KvSecret>> secrets =
        wanted(Wanted.KvSecret.class).stream()
            .collect(Collectors.groupingBy(secret -> secret.engine().uuid()));
    for (List<Wanted.KvSecret> inEngine : secrets.values()) {
      Engine engine = inEngine.getFirst().engine();
      new SecretWrites(LiveEngine.of(api, engine), isUnchanged(engine), log).run(older, inEngine);
    }
    writeAll(item -> !item.engine().mount().isPermanent());
    for (Wanted.FollowUp followUp : wanted(Wanted.FollowUp.class)) {
      log.attempt(followUp.item().path(), () -> write(followUp));
    }
    // All writes above go to the paths that the engines had in the plan.
    EngineMoves moves = new EngineMoves(api, log);
    moves.repointQuotas(cluster, plan.pause());
    moves.run(plan.writes().stream().map(PlannedWrite::wanted).toList());
    for (Wanted.Quota quota : wanted(Wanted.Quota.class)) {
      log.attempt(quota.item().path(), () -> write(quota));
    }
    // Groups and policies can take permissions from the command's own token, so they come last.
    IdentityWrites.run(api, wanted(Wanted.EntityOrGroup.class), log);
    writeAll(item -> item.engine().mount().isPermanent());
    return log.failures();
  }

  private <T extends Wanted> List<T> wanted(Class<T> kind) {
    return plan.throughApi().stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  private void writeAll(Predicate<Wanted.Item> filter) throws IOException, InterruptedException {
    for (Wanted.Item item : wanted(Wanted.Item.class).stream().filter(filter).toList()) {
      log.attempt(item.item().path(), () -> write(item));
    }
  }

  private void write(Wanted.Item item) throws IOException, InterruptedException {
    RecordName record = item.inEitherState().source();
    // A merged item has the form of the present product, but a deleted one that of the snapshot.
    boolean isOpenBao = cluster.target().openBao();
    boolean fromOpenBao =
        item.expected().isPresent() ? isOpenBao : older.namespace("").orElseThrow().isOfOpenBao();
    ApiForms forms = new ApiForms(liveEngine(item.engine()), new Products(fromOpenBao, isOpenBao));
    LiveComparison wanted = forms.compare(record, item.wanted());
    boolean expectsNothing = item.expected().isEmpty() && !item.inEitherState().isSettings();
    writeIf(
        wanted,
        () -> expectsNothing ? isMissing(wanted) : isSame(forms.compare(record, item.expected())));
  }

  private void write(Wanted.Settings settings) throws IOException, InterruptedException {
    boolean isOpenBao = cluster.target().openBao();
    ApiForms forms =
        new ApiForms(liveEngine(settings.engine()), new Products(isOpenBao, isOpenBao));
    writeIf(
        forms.compareSettings(settings.type(), settings.engine(), settings.wanted()),
        () ->
            isSame(forms.compareSettings(settings.type(), settings.engine(), settings.expected())));
  }

  private void write(Wanted.FollowUp followUp) throws IOException, InterruptedException {
    LiveEngine live = liveEngine(followUp.engine());
    Optional<String> problem = Optional.empty();
    switch (followUp) {
      case Wanted.Repair repair -> problem = Repairs.run(api, repair);
      case Wanted.KeptVersions kept -> SecretWrites.keep(live, kept);
    }
    if (problem.isPresent()) {
      throw new ExplainedException(problem.get());
    }
  }

  /** A quota's stored path can be outdated, so its engine or the server says what it limits. */
  private void write(Wanted.Quota quota) throws IOException, InterruptedException {
    LiveEngine system = LiveEngine.of(api, older.system(""));
    String name = quota.wanted().source().itemName();
    JsonObject old = quota.wanted().fields();
    String livePath = system.read(name).flatMap(live -> Json.text(live, "path")).orElse("");
    String path = Quotas.pathOf(old);
    if (quota.limited().isPresent()) {
      LiveEngine engine =
          new LiveEngines(api).find(quota.limited().get()).orElseThrow(ChangedSincePlan::new);
      path = engine.fullPath() + Quotas.suffixOf(old);
    } else if (quota
        .expected()
        .filter(now -> Quotas.pathOf(now.fields()).equals(Quotas.pathOf(old)))
        .isPresent()) {
      path = livePath;
    }
    LiveComparison wanted = SystemForms.compareQuota(system, name, old, path);
    writeIf(
        wanted,
        () ->
            quota.expected().isEmpty()
                ? isMissing(wanted)
                : isSame(
                    SystemForms.compareQuota(
                        system, name, quota.expected().get().fields(), livePath)));
  }

  /** Where the server has check-and-set, the write uses what it saw before the check. */
  private static void writeIf(LiveComparison wanted, Task<Boolean> isAsExpected)
      throws IOException, InterruptedException {
    if (!isSame(wanted)) {
      ChangedSincePlan.throwUnless(
          wanted.difference().state() != Difference.State.FINAL && isAsExpected.run());
      wanted.write().run();
    }
  }

  private static boolean isSame(LiveComparison comparison) {
    return comparison.difference().state() == Difference.State.SAME;
  }

  private static boolean isMissing(LiveComparison comparison) {
    return comparison.difference().state() == Difference.State.MISSING;
  }

  private LiveEngine liveEngine(Engine engine) throws IOException, InterruptedException {
    ChangedSincePlan.throwUnless(isUnchanged(engine));
    return LiveEngine.of(api, engine);
  }

  private boolean isUnchanged(Engine engine) throws IOException, InterruptedException {
    if (!unchangedEngines.containsKey(engine.uuid())) {
      unchangedEngines.put(
          engine.uuid(), engine.mount().isPermanent() || LiveEngine.of(api, engine).isUnchanged());
    }
    return unchangedEngines.getOrDefault(engine.uuid(), false);
  }
}

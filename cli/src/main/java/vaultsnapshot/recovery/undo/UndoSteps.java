package vaultsnapshot.recovery.undo;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.recovery.apply.Phase;
import vaultsnapshot.recovery.apply.Probe;
import vaultsnapshot.recovery.apply.StepWriter;
import vaultsnapshot.recovery.apply.WriteStep;
import vaultsnapshot.recovery.merge.ClusterState;
import vaultsnapshot.recovery.merge.MountState;
import vaultsnapshot.recovery.merge.WantedWrite;
import vaultsnapshot.recovery.pause.CurrentCluster;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.write.Repairs;
import vaultsnapshot.recovery.write.api.KvVersionLimits;
import vaultsnapshot.recovery.write.api.LiveMount;
import vaultsnapshot.recovery.write.api.OperatorAccess;
import vaultsnapshot.recovery.write.api.Policies;
import vaultsnapshot.recovery.write.identity.IdentitySteps;
import vaultsnapshot.vault.DataApi;

/**
 * Builds the steps for the writes of an undo that go through the API. Most data writes aren't read
 * back here, because {@code UndoVerdict} verifies all results afterwards.
 */
public final class UndoSteps {
  private final List<ListedWrite<WantedWrite>> writes;
  private final SnapshotMounts older;
  private final ClusterState now;
  private final Task<DataApi> api;
  private final Task<OperatorAccess> operator;
  private final ItemProbes probes;
  private final List<WriteStep> steps = new ArrayList<>();

  /**
   * The Vault paths of the KV engine configurations in which the run changes {@code max_versions}
   * or {@code delete_version_after}, by mount UUID.
   */
  private final Map<String, FullPath> changedLimits = new HashMap<>();

  /**
   * Creates a builder for the given writes.
   *
   * @param api supplies the API of the active node, because an OpenBao standby can respond with
   *     stale data
   */
  public UndoSteps(
      List<ListedWrite<WantedWrite>> writes,
      SnapshotMounts older,
      ClusterState now,
      CurrentCluster cluster,
      Task<DataApi> api) {
    this.writes = writes;
    this.older = older;
    this.now = now;
    this.api = api;
    this.operator = Task.memoize(() -> OperatorAccess.read(DataApi.of(cluster.session(), "")));
    this.probes = new ItemProbes(api, older, cluster.target().isOpenBao());
  }

  /**
   * Returns the steps for all writes except mount moves.
   *
   * @param kvSettings the settings that the plan expects each KV engine to have when its secrets
   *     are written, by mount UUID
   */
  public List<WriteStep> build(Map<String, JsonObject> kvSettings)
      throws IOException, InterruptedException {
    // Write settings before secrets, because a KV engine's max_versions and delete_version_after
    // apply to each new version.
    all(WantedWrite.Settings.class).forEach(this::addSettings);
    grouped(WantedWrite.KvSecret.class, secret -> secret.mount().uuid())
        .forEach(
            (uuid, secrets) -> addSecrets(secrets, Objects.requireNonNull(kvSettings.get(uuid))));
    all(WantedWrite.CancelDeletions.class).forEach(this::addKeptVersions);
    all(WantedWrite.Quota.class)
        .forEach(quota -> add(Phase.SYSTEM, quota, () -> probes.read(quota.wanted())));
    for (ListedWrite<WantedWrite.Item> item : all(WantedWrite.Item.class)) {
      addItem(item);
    }
    all(WantedWrite.Repair.class)
        .forEach(repair -> steps.add(Repairs.step(repair.wanted(), repair.change(), api)));
    for (List<ListedWrite<WantedWrite.EntityOrGroup>> identities :
        grouped(WantedWrite.EntityOrGroup.class, WantedWrite::namespace).values()) {
      addIdentities(identities);
    }
    return steps;
  }

  private void addSettings(ListedWrite<WantedWrite.Settings> settings) {
    add(Phase.DATA, settings, () -> probes.read(settings.wanted()));
    if (KvVersionLimits.includesLimitField(settings.change().fields())) {
      changedLimits.put(settings.wanted().mount().uuid(), settings.change().path());
    }
  }

  private void addSecrets(List<ListedWrite<WantedWrite.KvSecret>> secrets, JsonObject settings) {
    NamespacedMount mount = secrets.getFirst().wanted().mount();
    List<WantedWrite.KvSecret> wanted = secrets.stream().map(ListedWrite::wanted).toList();
    steps.add(
        new WriteStep(
                Phase.DATA,
                mount.namespace(),
                secrets.stream().map(ListedWrite::change).toList(),
                writer -> {
                  if (!isBlockedByLimits(writer, mount)) {
                    LiveMount live = probes.liveMount(mount);
                    KvVersionLimits.requireAsPlanned(live, settings);
                    new SecretWrites(live, writer)
                        .run(
                            older,
                            wanted.stream()
                                .filter(each -> writer.includes(each.item().path()))
                                .toList());
                  }
                })
            .withSeparablePaths(
                wanted.stream().map(each -> each.item().path()).collect(Collectors.toSet())));
  }

  /**
   * Adds the steps that cancel the scheduled deletion of a secret's versions by undeleting them.
   * The undelete is skipped if reverting {@code delete_version_after} failed, because it would then
   * only schedule a new deletion, which no later run would recognize as caused by the incident.
   */
  private void addKeptVersions(ListedWrite<WantedWrite.CancelDeletions> listed) {
    WantedWrite.CancelDeletions kept = listed.wanted();
    steps.add(
        new WriteStep(
                Phase.DATA,
                kept.namespace(),
                List.of(listed.change()),
                writer -> {
                  if (isBlockedByLimits(writer, kept.mount())
                      || writer.failRestIfBlockedBy(kept.item().path())) {
                    writer.clearAdvice(kept.item().path());
                  } else {
                    writer.attempt(
                        Probe.withoutReadBack(() ->
                            SecretWrites.probeUndelete(probes.liveMount(kept.mount()), kept)));
                  }
                })
            .withSeparablePaths(Set.of(listed.change().path())));
    // Register the instructions for a manual undelete before any write, because the run can be
    // interrupted at any time. Once delete_version_after is reverted, a second undo whose period
    // extends to the present no longer finds these versions.
    Note remedy =
        ItemProblem.UNDELETE_MANUALLY.noteAbout(
            kept.mount().path().resolve("undelete/" + kept.secret()),
            kept.deletionTimes().keySet().toArray());
    steps.add(
        new WriteStep(
            Phase.CHECK,
            kept.namespace(),
            List.of(listed.change()),
            writer -> {
              writer.setAdviceIfUnfinished(kept.item().path(), remedy);
              writer.attempt(() -> Probe.DONE);
            }));
  }

  private boolean isBlockedByLimits(StepWriter writer, NamespacedMount mount) {
    FullPath config = changedLimits.get(mount.uuid());
    return config != null && writer.failRestIfBlockedBy(config);
  }

  private void addItem(ListedWrite<WantedWrite.Item> item)
      throws IOException, InterruptedException {
    String namespace = item.wanted().namespace();
    Probe probe = () -> probes.read(item.wanted());
    if (Policies.isPolicy(namespace, item.change().path())) {
      steps.addAll(Policies.steps(namespace, item.change(), probe, operator.run()));
    } else {
      add(
          item.wanted().mount().entry().existsInEveryNamespace() ? Phase.SYSTEM : Phase.DATA,
          item,
          probe);
    }
  }

  private void addIdentities(List<ListedWrite<WantedWrite.EntityOrGroup>> identities)
      throws IOException, InterruptedException {
    Set<FullPath> items =
        all(WantedWrite.Item.class).stream()
            .map(item -> item.change().path())
            .collect(Collectors.toSet());
    MountState mount = identities.getFirst().wanted().mount();
    steps.addAll(
        new IdentitySteps(
                mount.mount(),
                now.identitiesIn(mount.storagePrefix()),
                identities.stream().map(ListedWrite::wanted).toList(),
                identities.stream()
                    .collect(
                        Collectors.toMap(
                            each -> each.wanted().item().id(), each -> List.of(each.change()))),
                items::contains,
                operator.run(),
                api)
            .build());
  }

  private void add(Phase phase, ListedWrite<?> write, Probe probe) {
    steps.add(
        WriteStep.of(
            phase,
            write.wanted().namespace(),
            List.of(write.change()),
            Probe.withoutReadBack(probe)));
  }

  private <T extends WantedWrite> List<ListedWrite<T>> all(Class<T> kind) {
    return writes.stream()
        .filter(write -> kind.isInstance(write.wanted()))
        .map(write -> new ListedWrite<>(kind.cast(write.wanted()), write.change()))
        .toList();
  }

  private <T extends WantedWrite> Map<String, List<ListedWrite<T>>> grouped(
      Class<T> kind, Function<T, String> key) {
    return all(kind).stream().collect(Collectors.groupingBy(write -> key.apply(write.wanted())));
  }
}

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
import vaultsnapshot.recovery.apply.StepWriter;
import vaultsnapshot.recovery.apply.WriteProbe;
import vaultsnapshot.recovery.apply.WriteStep;
import vaultsnapshot.recovery.merge.ClusterState;
import vaultsnapshot.recovery.merge.MountState;
import vaultsnapshot.recovery.merge.WantedWrite;
import vaultsnapshot.recovery.pause.CurrentCluster;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.PlannedChange;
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
  private final ClusterState currentState;
  private final Task<DataApi> api;
  private final Task<OperatorAccess> operator;
  private final ItemProbes probes;
  private final List<WriteStep> steps = new ArrayList<>();

  /** The KV engine configurations in which the run changes version limits, by mount UUID. */
  private final Map<String, FullPath> changedLimitPaths = new HashMap<>();

  /** {@code api} must be the active node's, because an OpenBao standby can return stale data. */
  public UndoSteps(
      List<ListedWrite<WantedWrite>> writes,
      SnapshotMounts older,
      ClusterState currentState,
      CurrentCluster cluster,
      Task<DataApi> api) {
    this.writes = writes;
    this.older = older;
    this.currentState = currentState;
    this.api = api;
    this.operator = Task.memoize(() -> OperatorAccess.read(DataApi.of(cluster.session(), "")));
    this.probes = new ItemProbes(api, older, cluster.target().isOpenBao());
  }

  /**
   * Returns the steps for all writes except mount moves. They run by {@link Phase}, and within a
   * phase in the order added. Call this once.
   *
   * @param kvSettings each KV engine's settings when its secrets are written, by mount UUID
   */
  public List<WriteStep> build(Map<String, JsonObject> kvSettings)
      throws IOException, InterruptedException {
    // Write settings before secrets, because a KV engine's max_versions and delete_version_after
    // apply to each new version.
    writesOfType(WantedWrite.Settings.class).forEach(this::addSettings);
    groupWritesOfType(WantedWrite.KvSecret.class, secret -> secret.mount().uuid())
        .forEach(
            (uuid, secrets) -> addSecrets(secrets, Objects.requireNonNull(kvSettings.get(uuid))));
    writesOfType(WantedWrite.CancelDeletions.class).forEach(this::addUndeleteSteps);
    writesOfType(WantedWrite.Quota.class)
        .forEach(quota -> addStep(Phase.SYSTEM, quota, () -> probes.read(quota.wantedWrite())));
    for (ListedWrite<WantedWrite.Item> item : writesOfType(WantedWrite.Item.class)) {
      addItem(item);
    }
    writesOfType(WantedWrite.Repair.class)
        .forEach(repair -> steps.add(Repairs.step(repair.wantedWrite(), repair.change(), api)));
    for (List<ListedWrite<WantedWrite.EntityOrGroup>> identities :
        groupWritesOfType(WantedWrite.EntityOrGroup.class, WantedWrite::namespace).values()) {
      addIdentities(identities);
    }
    return steps;
  }

  private void addSettings(ListedWrite<WantedWrite.Settings> settings) {
    addStep(Phase.DATA, settings, () -> probes.read(settings.wantedWrite()));
    if (KvVersionLimits.includesLimitField(settings.change().fields())) {
      changedLimitPaths.put(settings.wantedWrite().mount().uuid(), settings.change().path());
    }
  }

  private void addSecrets(List<ListedWrite<WantedWrite.KvSecret>> secrets, JsonObject settings) {
    NamespacedMount mount = secrets.getFirst().wantedWrite().mount();
    List<WantedWrite.KvSecret> wantedSecrets =
        secrets.stream().map(ListedWrite::wantedWrite).toList();
    List<PlannedChange> changes = secrets.stream().map(ListedWrite::change).toList();
    Set<FullPath> paths =
        wantedSecrets.stream().map(write -> write.item().path()).collect(Collectors.toSet());
    WriteStep step =
        new WriteStep(
            Phase.DATA,
            mount.namespace(),
            changes,
            writer -> writeSecrets(writer, mount, wantedSecrets, settings));
    steps.add(step.withSeparablePaths(paths));
  }

  private void writeSecrets(
      StepWriter writer,
      NamespacedMount mount,
      List<WantedWrite.KvSecret> secrets,
      JsonObject settings)
      throws IOException, InterruptedException {
    if (failRestIfLimitsFailed(writer, mount)) {
      return;
    }
    LiveMount liveMount = probes.requireLiveMount(mount);
    KvVersionLimits.requireAsPlanned(liveMount, settings);
    new SecretWrites(liveMount, writer)
        .run(
            older, secrets.stream().filter(write -> writer.includes(write.item().path())).toList());
  }

  /**
   * Adds the steps that cancel the scheduled deletion of a secret's versions by undeleting them.
   * The undelete is skipped if reverting {@code delete_version_after} failed, because it would then
   * only schedule a new deletion, which no later run would recognize as caused by the incident.
   */
  private void addUndeleteSteps(ListedWrite<WantedWrite.CancelDeletions> listedWrite) {
    WantedWrite.CancelDeletions cancellation = listedWrite.wantedWrite();
    steps.add(
        new WriteStep(
                Phase.DATA,
                cancellation.namespace(),
                List.of(listedWrite.change()),
                writer -> {
                  if (failRestIfLimitsFailed(writer, cancellation.mount())
                      || writer.failRestIfBlockedBy(cancellation.item().path())) {
                    writer.clearAdvice(cancellation.item().path());
                  } else {
                    writer.tryWrite(
                        WriteProbe.withoutReadBack(() ->
                            SecretWrites.probeUndelete(
                                probes.requireLiveMount(cancellation.mount()), cancellation)));
                  }
                })
            .withSeparablePaths(Set.of(listedWrite.change().path())));
    // This step writes nothing. Its phase precedes the API writes, so the advice to undelete
    // manually is set even if the run is interrupted. Once delete_version_after is reverted, a
    // second undo whose period extends to the present no longer finds these versions.
    Note undeleteAdvice =
        ItemProblem.UNDELETE_MANUALLY.noteAbout(
            cancellation.mount().path().resolve("undelete/" + cancellation.secretName()),
            cancellation.deletionTimes().keySet().toArray());
    steps.add(
        new WriteStep(
            Phase.CHECK_UNCHANGED,
            cancellation.namespace(),
            List.of(listedWrite.change()),
            writer -> {
              writer.setAdviceIfUnfinished(cancellation.item().path(), undeleteAdvice);
              writer.tryWrite(() -> WriteProbe.DONE);
            }));
  }

  /** If writing the engine's version limits failed, fails this step too, and returns true. */
  private boolean failRestIfLimitsFailed(StepWriter writer, NamespacedMount mount) {
    FullPath configPath = changedLimitPaths.get(mount.uuid());
    return configPath != null && writer.failRestIfBlockedBy(configPath);
  }

  private void addItem(ListedWrite<WantedWrite.Item> item)
      throws IOException, InterruptedException {
    String namespace = item.wantedWrite().namespace();
    WriteProbe probe = () -> probes.read(item.wantedWrite());
    if (Policies.isPolicy(namespace, item.change().path())) {
      steps.addAll(Policies.steps(namespace, item.change(), probe, operator.run()));
    } else {
      boolean isBuiltIn = item.wantedWrite().mount().entry().isDefaultMount();
      addStep(isBuiltIn ? Phase.SYSTEM : Phase.DATA, item, probe);
    }
  }

  private void addIdentities(List<ListedWrite<WantedWrite.EntityOrGroup>> identities)
      throws IOException, InterruptedException {
    Set<FullPath> itemPaths =
        writesOfType(WantedWrite.Item.class).stream()
            .map(item -> item.change().path())
            .collect(Collectors.toSet());
    MountState mount = identities.getFirst().wantedWrite().mount();
    steps.addAll(
        new IdentitySteps(
                mount.mount(),
                currentState.identitiesIn(mount.storagePrefix()),
                identities.stream().map(ListedWrite::wantedWrite).toList(),
                identities.stream()
                    .collect(
                        Collectors.toMap(
                            write -> write.wantedWrite().item().id(),
                            write -> List.of(write.change()))),
                itemPaths::contains,
                operator.run(),
                api)
            .build());
  }

  private void addStep(Phase phase, ListedWrite<?> write, WriteProbe probe) {
    steps.add(
        WriteStep.of(
            phase,
            write.wantedWrite().namespace(),
            List.of(write.change()),
            WriteProbe.withoutReadBack(probe)));
  }

  private <T extends WantedWrite> List<ListedWrite<T>> writesOfType(Class<T> kind) {
    return writes.stream()
        .filter(write -> kind.isInstance(write.wantedWrite()))
        .map(write -> new ListedWrite<>(kind.cast(write.wantedWrite()), write.change()))
        .toList();
  }

  private <T extends WantedWrite> Map<String, List<ListedWrite<T>>> groupWritesOfType(
      Class<T> kind, Function<T, String> key) {
    return writesOfType(kind).stream()
        .collect(Collectors.groupingBy(write -> key.apply(write.wantedWrite())));
  }
}

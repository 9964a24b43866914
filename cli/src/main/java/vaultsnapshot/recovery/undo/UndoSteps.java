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
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.recovery.apply.Phase;
import vaultsnapshot.recovery.apply.StepWriter;
import vaultsnapshot.recovery.apply.WriteProbe;
import vaultsnapshot.recovery.apply.WriteStep;
import vaultsnapshot.recovery.merge.ClusterState;
import vaultsnapshot.recovery.merge.MountState;
import vaultsnapshot.recovery.merge.WantedWrite;
import vaultsnapshot.recovery.pause.ClusterWithSnapshot;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.write.RepairRequests;
import vaultsnapshot.recovery.write.api.ApiComparer;
import vaultsnapshot.recovery.write.api.KvVersionLimits;
import vaultsnapshot.recovery.write.api.MountClient;
import vaultsnapshot.recovery.write.api.OperatorAccess;
import vaultsnapshot.recovery.write.api.Policies;
import vaultsnapshot.recovery.write.identity.IdentitySteps;
import vaultsnapshot.vault.LogicalApi;

/**
 * Builds the steps for an undo's API writes. A probe reads an item and returns the write that the
 * step then sends. Most data isn't read back, because {@code UndoVerdict} verifies all results.
 */
public final class UndoSteps {
  private final List<DescribedWrite<WantedWrite>> writes;
  private final SnapshotMounts older;
  private final ClusterState currentState;
  private final IoSupplier<LogicalApi> api;
  private final IoSupplier<OperatorAccess> operator;
  private final ItemProbes probes;
  private final List<WriteStep> steps = new ArrayList<>();

  /** The KV engine configurations in which the run changes version limits, by mount UUID. */
  private final Map<String, FullPath> changedKvConfigs = new HashMap<>();

  /** {@code api} must be the active node's, because an OpenBao standby can return stale data. */
  public UndoSteps(
      List<DescribedWrite<WantedWrite>> writes,
      SnapshotMounts older,
      ClusterState currentState,
      ClusterWithSnapshot cluster,
      IoSupplier<LogicalApi> api) {
    this.writes = writes;
    this.older = older;
    this.currentState = currentState;
    this.api = api;
    this.operator =
        IoSupplier.memoize(() -> OperatorAccess.read(LogicalApi.of(cluster.session(), "")));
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
    // Settings come first, because max_versions and delete_version_after apply to new versions.
    writesOfType(WantedWrite.Settings.class).forEach(this::addSettings);
    groupWritesOfType(WantedWrite.KvSecret.class, secret -> secret.mount().uuid())
        .forEach(
            (uuid, secrets) -> addSecrets(secrets, Objects.requireNonNull(kvSettings.get(uuid))));
    writesOfType(WantedWrite.CancelDeletions.class).forEach(this::addUndeleteSteps);
    writesOfType(WantedWrite.Quota.class)
        .forEach(quota ->
            steps.add(stepOf(Phase.SYS_SETTINGS, quota, () -> probes.probe(quota.wantedWrite()))));
    for (DescribedWrite<WantedWrite.OrdinaryItem> item :
        writesOfType(WantedWrite.OrdinaryItem.class)) {
      addItem(item);
    }
    writesOfType(WantedWrite.Repair.class)
        .forEach(
            repair -> steps.add(RepairRequests.step(repair.wantedWrite(), repair.change(), api)));
    for (List<DescribedWrite<WantedWrite.EntityOrGroup>> identities :
        groupWritesOfType(WantedWrite.EntityOrGroup.class, WantedWrite::namespace).values()) {
      addIdentities(identities);
    }
    return steps;
  }

  private void addSettings(DescribedWrite<WantedWrite.Settings> settings) {
    steps.add(stepOf(Phase.DATA, settings, () -> probes.probe(settings.wantedWrite())));
    if (KvVersionLimits.changesLimits(settings.change().fields())) {
      changedKvConfigs.put(settings.wantedWrite().mount().uuid(), settings.change().path());
    }
  }

  private void addSecrets(List<DescribedWrite<WantedWrite.KvSecret>> secrets, JsonObject settings) {
    NamespacedMount mount = secrets.getFirst().wantedWrite().mount();
    List<WantedWrite.KvSecret> wantedSecrets =
        secrets.stream().map(DescribedWrite::wantedWrite).toList();
    List<PlannedChange> changes = secrets.stream().map(DescribedWrite::change).toList();
    Set<FullPath> paths =
        wantedSecrets.stream().map(write -> write.item().path()).collect(Collectors.toSet());
    WriteStep step =
        new WriteStep(
            Phase.DATA,
            mount.namespace(),
            changes,
            writer -> writeSecrets(writer, mount, wantedSecrets, settings));
    // LiveOperatorRights may split off denied secrets, so writeSecrets writes only its step's part.
    steps.add(step.withIndependentPaths(paths));
  }

  private void writeSecrets(
      StepWriter writer,
      NamespacedMount mount,
      List<WantedWrite.KvSecret> secrets,
      JsonObject settings)
      throws IOException, InterruptedException {
    if (blockRestIfConfigFailed(writer, mount)) {
      return;
    }
    MountClient mountClient = probes.requireLiveMount(mount);
    KvVersionLimits.requireAsPlanned(mountClient, settings);
    new KvSecretReverter(mountClient, writer)
        .run(
            older, secrets.stream().filter(write -> writer.isInStep(write.item().path())).toList());
  }

  /**
   * Adds the steps that cancel the scheduled deletion of a secret's versions by undeleting them.
   * The undelete is skipped if reverting {@code delete_version_after} failed, because it would then
   * only schedule a new deletion, which no later run would recognize as caused by the incident.
   */
  private void addUndeleteSteps(DescribedWrite<WantedWrite.CancelDeletions> describedWrite) {
    WantedWrite.CancelDeletions cancellation = describedWrite.wantedWrite();
    steps.add(
        new WriteStep(
                Phase.DATA,
                cancellation.namespace(),
                List.of(describedWrite.change()),
                writer -> {
                  if (blockRestIfConfigFailed(writer, cancellation.mount())
                      || writer.blockRestIfFailed(cancellation.item().path())) {
                    // A manual undelete would also only schedule a new deletion.
                    writer.clearAdvice(cancellation.item().path());
                  } else {
                    writer.tryWrite(
                        WriteProbe.readBackOnError(() ->
                            KvSecretReverter.probeCancelDeletions(
                                probes.requireLiveMount(cancellation.mount()), cancellation)));
                  }
                })
            .asSelfContained()
            .withIndependentPaths(Set.of(describedWrite.change().path())));
    // This step runs before any API write can be interrupted, and only sets the advice to undelete.
    // Running undo again may not help: once delete_version_after is reverted, an undo whose period
    // extends to the present no longer finds these versions.
    Note undeleteAdvice =
        ItemProblem.UNDELETE_MANUALLY.noteAbout(
            cancellation.mount().path().append("undelete/" + cancellation.secretName()),
            cancellation.deletionTimes().keySet().toArray());
    steps.add(
        new WriteStep(
            Phase.PRECHECK,
            cancellation.namespace(),
            List.of(describedWrite.change()),
            writer -> {
              writer.setAdviceEvenIfUntouched(cancellation.item().path(), undeleteAdvice);
              writer.tryWrite(() -> WriteProbe.AS_WANTED);
            }));
  }

  /** If writing the engine's version limits failed, fails this step too, and returns true. */
  private boolean blockRestIfConfigFailed(StepWriter writer, NamespacedMount mount) {
    FullPath configPath = changedKvConfigs.get(mount.uuid());
    return configPath != null && writer.blockRestIfFailed(configPath);
  }

  private void addItem(DescribedWrite<WantedWrite.OrdinaryItem> item)
      throws IOException, InterruptedException {
    String namespace = item.wantedWrite().namespace();
    WriteProbe probe = () -> probes.probe(item.wantedWrite());
    if (Policies.isPolicy(namespace, item.change().path())) {
      steps.addAll(Policies.checkAndWriteSteps(namespace, item.change(), probe, operator.get()));
    } else {
      boolean isBuiltIn = item.wantedWrite().mount().tableEntry().isBuiltIn();
      WriteStep step = stepOf(isBuiltIn ? Phase.SYS_SETTINGS : Phase.DATA, item, probe);
      boolean isSelfContained =
          ApiComparer.isSelfContained(item.wantedWrite().wantedOrCurrent().parsedKey());
      steps.add(isSelfContained ? step.asSelfContained() : step);
    }
  }

  private void addIdentities(List<DescribedWrite<WantedWrite.EntityOrGroup>> identities)
      throws IOException, InterruptedException {
    Set<FullPath> rewrittenPaths =
        writesOfType(WantedWrite.OrdinaryItem.class).stream()
            .map(item -> item.change().path())
            .collect(Collectors.toSet());
    MountState mount = identities.getFirst().wantedWrite().mountState();
    steps.addAll(
        new IdentitySteps(
                mount.mount(),
                currentState.identitiesIn(mount.storagePrefix()),
                identities.stream().map(DescribedWrite::wantedWrite).toList(),
                identities.stream()
                    .collect(
                        Collectors.toMap(
                            write -> write.wantedWrite().item().id(),
                            write -> List.of(write.change()))),
                /* isPathRewritten= */ rewrittenPaths::contains,
                operator.get(),
                api)
            .build());
  }

  private static WriteStep stepOf(Phase phase, DescribedWrite<?> write, WriteProbe probe) {
    return WriteStep.of(
        phase,
        write.wantedWrite().namespace(),
        List.of(write.change()),
        WriteProbe.readBackOnError(probe));
  }

  private <T extends WantedWrite> List<DescribedWrite<T>> writesOfType(Class<T> kind) {
    return writes.stream()
        .filter(write -> kind.isInstance(write.wantedWrite()))
        .map(write -> new DescribedWrite<>(kind.cast(write.wantedWrite()), write.change()))
        .toList();
  }

  private <T extends WantedWrite> Map<String, List<DescribedWrite<T>>> groupWritesOfType(
      Class<T> kind, Function<T, String> key) {
    return writesOfType(kind).stream()
        .collect(Collectors.groupingBy(write -> key.apply(write.wantedWrite())));
  }
}

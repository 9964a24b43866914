package vaultsnapshot.recovery.write.roles;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.recovery.apply.Phase;
import vaultsnapshot.recovery.apply.WriteStep;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.pause.CurrentCluster;
import vaultsnapshot.recovery.pause.MergedItem;
import vaultsnapshot.recovery.pause.PauseContent;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.Mount;
import vaultsnapshot.recovery.snapshot.NamespacedMount;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.TestedVersions;
import vaultsnapshot.recovery.snapshot.edit.SnapshotMerge;
import vaultsnapshot.recovery.snapshot.items.Fields;

/** Writes roles through the API when only roles would need a pause. */
public final class RoleWrites {
  public static final RoleWrites NONE = new RoleWrites(Map.of());

  private final Map<FullPath, Scheduled> writes;

  /**
   * @param mount at the path that it has in that phase
   */
  private record Scheduled(
      RoleWrite role, Phase phase, NamespacedMount mount, Task<DataApi> activeNode) {}

  private RoleWrites(Map<FullPath, Scheduled> writes) {
    this.writes = writes;
  }

  /**
   * Returns a write for every part of the pause, or none at all if any part needs the pause.
   *
   * @param parts what the pause would write, by the path of each item
   * @param planned what the run writes at a path
   */
  public static RoleWrites insteadOf(
      Map<FullPath, PauseContent> parts,
      CurrentCluster cluster,
      SnapshotMounts older,
      Function<FullPath, Optional<Difference>> planned)
      throws IOException, InterruptedException {
    Map<FullPath, RoleWrite> writes = new TreeMap<>();
    for (Map.Entry<FullPath, PauseContent> part : parts.entrySet()) {
      Optional<RoleWrite> write =
          onlyItem(part.getValue())
              .filter(item -> !isExternalPlugin(item.mount().entry()))
              .flatMap(item -> RoleWrite.of(item, cluster.target().openBao()));
      if (write.isEmpty()) {
        return NONE;
      }
      writes.put(part.getKey(), write.get());
    }
    // An untested server may give defaults to fields that RoleKind doesn't list.
    if (writes.isEmpty() || TestedVersions.areOlderThan(cluster.target().version())) {
      return NONE;
    }
    SnapshotMerge.requireSameCluster(cluster.snapshot(), older.snapshot(), List.of());
    Task<DataApi> activeNode = cluster.activeNode();
    Map<FullPath, Scheduled> scheduled = new TreeMap<>();
    for (Map.Entry<FullPath, RoleWrite> write : writes.entrySet()) {
      RoleWrite role = write.getValue();
      Phase phase = role.phase(path -> planned.apply(path).isPresent());
      // In the ROLES phase, the run has already moved and tuned the role's mount.
      Optional<NamespacedMount> old =
          phase == Phase.ROLES ? older.byUuid(role.mount().uuid()) : Optional.empty();
      NamespacedMount mount =
          old.filter(each ->
                  planned
                      .apply(each.path())
                      .filter(change -> change.has(SideEffect.MOVES_MOUNT))
                      .isPresent())
              .orElse(role.mount());
      Optional<NamespacedMount> tuned =
          old.filter(each ->
              planned.apply(each.tuningPath()).stream()
                  .flatMap(change -> change.fields().stream())
                  .anyMatch(field -> field.name().endsWith("max_lease_ttl")));
      VaultSession session = cluster.session();
      if (!Task.unlessRefused(
              () -> role.isAllowed(session, mount) && periodFits(role, tuned, session))
          .orElse(false)) {
        return NONE;
      }
      scheduled.put(write.getKey(), new Scheduled(role, phase, mount, activeNode));
    }
    return new RoleWrites(scheduled);
  }

  /**
   * @param tuned the mount of the snapshot, if its maximum TTL is back before the role is written
   */
  private static boolean periodFits(
      RoleWrite role, Optional<NamespacedMount> tuned, VaultSession session)
      throws IOException, InterruptedException {
    long limit =
        tuned.flatMap(old -> Json.wholeNumber(old.entry().settings(), "max_lease_ttl")).orElse(0L);
    if (limit == 0 && role.requiredMaxTtl() > 0) {
      // sys/ can't be tuned, so it shows the server's default.
      String mount = tuned.isPresent() ? "sys/" : role.mount().entry().path();
      limit =
          session
              .data(role.mount().namespace())
              .read("sys/mounts/" + mount + "tune")
              .flatMap(tuning -> Json.wholeNumber(tuning, "max_lease_ttl"))
              .orElse(0L);
    }
    return role.requiredMaxTtl() <= limit;
  }

  public boolean isEmpty() {
    return writes.isEmpty();
  }

  /** Returns the steps of one of the roles. */
  public List<WriteStep> steps(PlannedChange change) {
    Scheduled write = Objects.requireNonNull(writes.get(change.path()));
    RoleWrite role = write.role();
    String namespace = role.mount().namespace();
    return List.of(
        WriteStep.check(
            namespace, List.of(change), () -> role.read(write.activeNode().run(), role.mount())),
        new WriteStep(
                write.phase(),
                namespace,
                List.of(change),
                writer -> {
                  DataApi api = write.activeNode().run();
                  if (writer.attempt(() -> role.read(api, write.mount()))) {
                    role.unlock(api, write.mount())
                        .ifPresent(error -> writer.needsRepair(change.path(), error));
                  }
                })
            .granting(role.grants()));
  }

  private static Optional<MergedItem> onlyItem(PauseContent part) {
    return part.mounts().isEmpty() && part.alongside().isEmpty() && part.items().size() == 1
        ? Optional.of(part.items().getFirst())
        : Optional.empty();
  }

  /** An external plugin can have the name of a built-in one. */
  private static boolean isExternalPlugin(Mount mount) {
    return Fields.isSet(mount.description().get("running_sha256"));
  }
}

package vaultsnapshot.recovery.write;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.recovery.apply.WritePlan;
import vaultsnapshot.recovery.cluster.PermissionCheck;
import vaultsnapshot.recovery.cluster.RequiredCapabilities;
import vaultsnapshot.recovery.gate.PauseTokenCheck;
import vaultsnapshot.recovery.merge.WantedWrite;
import vaultsnapshot.recovery.pause.ClusterWithSnapshot;
import vaultsnapshot.recovery.pause.LdapLibraries;
import vaultsnapshot.recovery.pause.MountRepair;
import vaultsnapshot.recovery.pause.PauseContent;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.edit.MountConflicts;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.write.api.OperatorAccess;

/**
 * Finds the problems that would keep a {@code recover} or {@code undo} run from finishing. If there
 * is one, the run writes nothing, because half a recovery can be worse than none.
 */
public final class BlockerFinder {
  private BlockerFinder() {}

  /**
   * Returns mounts that can't be recovered, LDAP accounts that now belong to another check-out
   * library, and threats to the operator's token, whose policies are in the root namespace.
   *
   * @param isReplaced tests whether the run overwrites the item at a path, including its namespace
   */
  public static List<Skip> find(
      SnapshotMounts older,
      ClusterWithSnapshot cluster,
      PauseContent pause,
      OperatorTokenCheck tokenCheck,
      Predicate<String> isReplaced)
      throws IOException, InterruptedException {
    List<Skip> blockers = new ArrayList<>();
    BiConsumer<FullPath, Note> addBlocker =
        (path, reason) -> blockers.add(new Skip(path, Skip.Category.BLOCKER, reason));
    for (NamespacedMount mount : pause.mounts()) {
      // Report conflicts with existing mounts now, not only when the pause merges the snapshots.
      findPathConflicts(mount, older, cluster.mounts(), pause)
          .forEach(reason -> addBlocker.accept(mount.path(), reason));
      MountRepair.findMissingPlugin(cluster.target().plugins(), mount.tableEntry())
          .ifPresent(reason -> addBlocker.accept(mount.path(), reason));
    }
    new LdapLibraries(pause, cluster.mounts())
        .conflicts()
        .forEach((library, other) ->
            addBlocker.accept(
                new FullPath(library), ItemProblem.LIBRARY_ACCOUNT_TAKEN.noteAbout(other)));
    List<Note> tokenRisks =
        pause.isEmpty()
            ? tokenCheck.findRisksWithoutPause()
            : findPauseRisks(cluster, pause, tokenCheck, isReplaced);
    tokenRisks.forEach(reason -> addBlocker.accept(WritePlan.OPERATOR_TOKEN_PATH, reason));
    return blockers;
  }

  /** Returns why a mount can't return to its path, and the users and roles that are in the way. */
  public static List<Note> findPathConflicts(
      NamespacedMount mount, SnapshotMounts older, SnapshotMounts current, PauseContent pause)
      throws IOException {
    List<Note> reasons = new ArrayList<>();
    MountConflicts.find(current, mount, pause.movedAsidePaths().keySet())
        .blockerMessages()
        .forEach(error -> reasons.add(ItemProblem.ERROR.note(error)));
    if (reasons.isEmpty() || !mount.tableEntry().isAuthMethod()) {
      return reasons;
    }
    List<FullPath> displaced = new ArrayList<>();
    for (NamespacedMount other : current.all()) {
      if (other.path().overlaps(mount.path())) {
        displaced.addAll(userAndRolePaths(current, other));
      }
    }
    if (!displaced.isEmpty()) {
      // A long list is shortened, so start with the logins that the recovered mount won't have.
      Set<FullPath> recovered = Set.copyOf(userAndRolePaths(older, mount));
      displaced.sort(Comparator.comparing(recovered::contains));
      reasons.addFirst(ItemProblem.DISPLACES_LOGINS.noteAbout(displaced));
    }
    return reasons;
  }

  private static List<FullPath> userAndRolePaths(SnapshotMounts mounts, NamespacedMount authMethod)
      throws IOException {
    return MountItem.listIn(mounts, authMethod).stream()
        .filter(each -> !each.isMountWide())
        .map(each -> each.item().path())
        .sorted()
        .toList();
  }

  /** Blocks API writes that would disable the operator's entity. Needs no fresh snapshot. */
  public static List<Skip> findOperatorEntityBlockers(
      List<WantedWrite.EntityOrGroup> writes, OperatorAccess operator) {
    return OperatorTokenCheck.findDisabledEntityRisks(operator, writes).stream()
        .map(reason -> new Skip(WritePlan.OPERATOR_TOKEN_PATH, Skip.Category.BLOCKER, reason))
        .toList();
  }

  private static List<Note> findPauseRisks(
      ClusterWithSnapshot cluster,
      PauseContent pause,
      OperatorTokenCheck tokenCheck,
      Predicate<String> isReplaced)
      throws IOException, InterruptedException {
    try {
      new PermissionCheck(cluster.session(), RequiredCapabilities.PAUSE, pause::mountPaths)
          .runExplainingDenial(
              () -> PauseTokenCheck.require(cluster.session(), cluster.rateLimits()));
    } catch (ExplainedException failure) {
      return List.of(ItemProblem.ERROR.note(Failures.message(failure)));
    }
    return tokenCheck.findPauseRisks(
        policy -> isReplaced.test(policy.pathIn(/* namespace= */ "").text()), pause.policies());
  }
}

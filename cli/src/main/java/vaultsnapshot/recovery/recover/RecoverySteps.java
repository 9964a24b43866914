package vaultsnapshot.recovery.recover;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.recovery.access.AccessChange;
import vaultsnapshot.recovery.access.AccessChanges;
import vaultsnapshot.recovery.access.LiveHolders;
import vaultsnapshot.recovery.access.PolicyHolders;
import vaultsnapshot.recovery.apply.WritePlan;
import vaultsnapshot.recovery.apply.WriteStep;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.merge.Revert;
import vaultsnapshot.recovery.pause.CurrentCluster;
import vaultsnapshot.recovery.pause.PauseContent;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Notice;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.Problem;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.recover.api.ApiPlanner;
import vaultsnapshot.recovery.recover.identity.PlannedIdentities;
import vaultsnapshot.recovery.recover.model.Decision;
import vaultsnapshot.recovery.recover.model.Findings;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.recover.model.RecoveryRequest.Permission;
import vaultsnapshot.recovery.recover.pause.PausePlanner;
import vaultsnapshot.recovery.recover.pause.PoliciesInPause;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.NamespacedMount;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.write.LiveRights;
import vaultsnapshot.recovery.write.Obstacles;
import vaultsnapshot.recovery.write.OwnToken;
import vaultsnapshot.recovery.write.Repairs;
import vaultsnapshot.recovery.write.api.OwnAccess;
import vaultsnapshot.recovery.write.roles.RoleWrites;

/** Turns the planner's final decisions about the items into the steps of a {@link WritePlan}. */
record RecoverySteps(
    RecoveryRequest request,
    SnapshotMounts older,
    Findings findings,
    PausePlanner pausePlanner,
    ApiPlanner apiPlanner,
    List<PlannedIdentities> identities) {

  /**
   * Builds the plan's steps, skips and notices.
   *
   * @param absent the skips for the requested paths that the snapshot doesn't have
   * @param ofRoutes the notices that arose while each path's route was chosen
   */
  WritePlan build(List<Revert.Repair> repairs, List<Skip> absent, List<Note> ofRoutes)
      throws IOException, InterruptedException {
    RoleWrites roles = settlePause();
    skipMovesThatMayRevokeOwnToken();
    PauseContent pause = roles.isEmpty() ? findings.pause() : PauseContent.NOTHING;
    List<Skip> skipped = findSkipped(absent, pause, roles);

    Map<String, PlannedChange> changes = describe(pause);
    List<PlannedChange> withRecords =
        changes.keySet().stream().filter(findings::isInPause).map(changes::get).toList();
    changes.keySet().removeIf(findings::isInPause);
    List<WriteStep> steps = new ArrayList<>();
    if (!pause.isEmpty()) {
      steps.add(WriteStep.pause(withRecords));
    } else {
      withRecords.forEach(role -> steps.addAll(roles.steps(role)));
    }
    for (Revert.Repair repair : repairs) {
      PlannedChange change =
          Repairs.describe(repair).asChange(repair.item().path(), Optional.empty(), false);
      steps.add(Repairs.step(repair, change, request::api));
    }
    Task<OwnAccess> own = Task.once(() -> OwnAccess.read(request.api()));
    steps.addAll(apiPlanner.steps().build(findings, changes, own));
    for (PlannedIdentities each : identities) {
      if (!each.writes().isEmpty() && !each.isInPause(findings)) {
        steps.addAll(each.steps(changes, own.run(), request.api()));
        skipped.addAll(Obstacles.among(each.writes(), own.run()));
      }
    }
    WritePlan plan =
        new WritePlan(
            steps, pause, skipped, notices(ofRoutes, pause), findings.same(), request.api()::ping);
    if (!plan.plan().paths().collect(Collectors.toSet()).containsAll(writtenPaths())) {
      throw new IllegalStateException("A difference has no step that writes it");
    }
    return plan.fittedTo(new LiveRights(request.api(), older));
  }

  /**
   * Decides whether the run really pauses. If the pause would only write roles that the API can
   * write too, it returns those API writes instead. Otherwise it returns no writes, and moves the
   * plan's policies, entities and groups into the pause where possible.
   */
  private RoleWrites settlePause() throws IOException, InterruptedException {
    if (findings.pause().isEmpty()) {
      return RoleWrites.NONE;
    }
    CurrentCluster cluster = pausePlanner.current();
    RoleWrites roles =
        request.may(Permission.EXACT)
            ? RoleWrites.NONE
            : RoleWrites.insteadOf(findings.pauseParts(), cluster, older, differencesToWrite());
    if (roles.isEmpty() && cluster.takesAccessInPause(older.snapshot())) {
      // Items that move into the pause keep the differences found through the API. A saved plan's
      // MACs are computed from those, so comparing storage records instead would invalidate the
      // saved plan.
      new PoliciesInPause(older, cluster.mounts())
          .inPause(writtenPaths())
          .forEach((path, content) -> findings.putInPause(path.text(), content, true));
      for (PlannedIdentities each : identities) {
        each.putInPause(findings, older);
      }
    }
    return roles;
  }

  private Map<FullPath, Difference> differencesToWrite() {
    return writtenPaths().stream()
        .collect(Collectors.toMap(path -> path, path -> findings.differenceOf(path.text())));
  }

  private List<Skip> findSkipped(List<Skip> absent, PauseContent pause, RoleWrites roles)
      throws IOException, InterruptedException {
    List<Skip> skipped = new ArrayList<>(apiPlanner.skipped());
    findings
        .decisions()
        .forEach((key, decision) -> skipped.addAll(decision.skipsAt(Findings.pathOf(key))));
    skipped.addAll(absent);
    boolean checksAncestors = pausePlanner.hasReadCluster() && !movedAuthMethods().isEmpty();
    if (!pause.isEmpty() || !roles.isEmpty() || checksAncestors) {
      skipped.addAll(findObstacles(pause));
    }
    return skipped;
  }

  private List<String> movedAuthMethods() {
    return older.all().stream()
        .filter(mount -> mount.entry().isAuthMethod())
        .map(NamespacedMount::pathText)
        .filter(path ->
            findings.writes(path) && findings.differenceOf(path).has(SideEffect.MOVES_MOUNT))
        .toList();
  }

  /**
   * Refuses to move auth methods if that might revoke the command's own token. A move revokes an
   * auth method's tokens and their children, and only a snapshot of the cluster shows a token's
   * parent. So without such a snapshot, the token must be an orphan.
   */
  private void skipMovesThatMayRevokeOwnToken() throws IOException, InterruptedException {
    for (String path : movedAuthMethods()) {
      if (!pausePlanner.hasReadCluster() && !request.api().ownToken().isOrphan()) {
        findings.refuse(path, Problem.TOKEN_PARENT_UNKNOWN.note());
      }
    }
  }

  private Set<FullPath> writtenPaths() {
    return findings.decisions().keySet().stream()
        .filter(findings::writes)
        .map(Findings::pathOf)
        .collect(Collectors.toSet());
  }

  private List<Note> notices(List<Note> ofRoutes, PauseContent pause) {
    List<Note> notices = new ArrayList<>(ofRoutes);
    notices.addAll(apiPlanner.notices(findings));
    notices.addAll(Notice.ofWholeMounts(pause.mounts()));
    if (findings.decisions().values().stream()
        .anyMatch(each -> each.writes() && each.difference().has(SideEffect.NEW_ID))) {
      notices.add(Notice.NEW_IDS.note());
    }
    return notices;
  }

  /**
   * Returns the planned changes by their keys in {@code Findings}. A key is the item's path, with a
   * suffix if two items share that path.
   */
  private Map<String, PlannedChange> describe(PauseContent pause)
      throws IOException, InterruptedException {
    Map<FullPath, AccessChange> access =
        AccessChanges.of(
            writtenPaths(), List.of(older), this::policyHoldersIn, pause.secretIdsFrom(older));
    Map<String, PlannedChange> changes = new LinkedHashMap<>();
    for (Map.Entry<String, Decision> each : findings.decisions().entrySet()) {
      String key = each.getKey();
      Decision decision = each.getValue();
      if (!decision.writes()) {
        continue;
      }
      FullPath path = Findings.pathOf(key);
      boolean isInPause = !pause.isEmpty() && findings.isInPause(key);
      List<Note> notes =
          key.endsWith(Findings.TWIN) ? List.of(SideEffect.SHARED_PATH.note()) : List.of();
      PlannedChange change =
          decision.difference().asChange(path, Optional.ofNullable(access.get(path)), isInPause);
      changes.put(key, change.noting(notes));
    }
    return changes;
  }

  private PolicyHolders policyHoldersIn(String namespace) throws IOException, InterruptedException {
    if (pausePlanner.hasReadCluster() || request.may(Permission.EXACT)) {
      return PolicyHolders.in(pausePlanner.currentMounts(), namespace);
    }
    return LiveHolders.read(request.api().in(namespace));
  }

  private List<Skip> findObstacles(PauseContent content) throws IOException, InterruptedException {
    // Moving or replacing an auth method revokes its tokens, so find out whether that would include
    // the command's own token.
    Predicate<NamespacedMount> losesTokens =
        method -> findings.writes(older.byUuid(method.uuid()).orElse(method).pathText());
    CurrentCluster cluster = pausePlanner.current();
    OwnToken token = new OwnToken(cluster, content.identities(), losesTokens);
    return Obstacles.find(older, cluster, content, token, this::isReplaced);
  }

  private boolean isReplaced(String path) {
    Decision decision = findings.decisions().get(path);
    return decision != null && decision.action() == Decision.Action.REPLACE;
  }
}

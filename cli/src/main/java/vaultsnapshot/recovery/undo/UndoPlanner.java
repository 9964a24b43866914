package vaultsnapshot.recovery.undo;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.recovery.access.AccessChange;
import vaultsnapshot.recovery.access.AccessChanges;
import vaultsnapshot.recovery.access.PolicyHolders;
import vaultsnapshot.recovery.apply.WritePlan;
import vaultsnapshot.recovery.apply.WriteStep;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.IdChanges;
import vaultsnapshot.recovery.compare.IdIndexes;
import vaultsnapshot.recovery.compare.ReferenceCheck;
import vaultsnapshot.recovery.merge.ItemRef;
import vaultsnapshot.recovery.merge.MergeInputs;
import vaultsnapshot.recovery.merge.MergeResult;
import vaultsnapshot.recovery.merge.UndoSelection;
import vaultsnapshot.recovery.merge.WantedWrite;
import vaultsnapshot.recovery.pause.ClusterWithSnapshot;
import vaultsnapshot.recovery.pause.PauseContent;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.OmissionReason;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.restrictions.CurrentRestrictions;
import vaultsnapshot.recovery.restrictions.PlannedWrites;
import vaultsnapshot.recovery.restrictions.RestrictionCheck;
import vaultsnapshot.recovery.snapshot.NamespaceReader;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.items.IdentityChange;
import vaultsnapshot.recovery.snapshot.items.RecordType.RecordFormat;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.write.BlockerFinder;
import vaultsnapshot.recovery.write.LiveOperatorRights;
import vaultsnapshot.recovery.write.OperatorTokenCheck;
import vaultsnapshot.recovery.write.roles.RoleWrites;
import vaultsnapshot.vault.LogicalApi;

/**
 * Plans an undo: runs the three-way merge, chooses the API or a pause for each write, and refuses
 * the writes that can't work. Start reading at {@link #plan}. A merge's write is first routed, then
 * described by a {@link PlannedChange}, and finally turned into the steps that send it. A {@link
 * Skip} is any item that won't be as before, even one that is written but needs repair.
 *
 * @param older the mounts before the incident
 * @param cluster the running cluster, with the snapshot from which {@code inputs.now} was read
 * @param writesRolesInPause whether to write roles during a pause even if the API could
 */
record UndoPlanner(
    SnapshotMounts older,
    ClusterWithSnapshot cluster,
    MergeInputs inputs,
    UndoSelection selection,
    boolean writesRolesInPause,
    Merger merger) {

  @FunctionalInterface
  interface Merger {
    MergeResult merge(UndoSelection selection) throws IOException, InterruptedException;
  }

  private enum Route {
    API,
    PAUSE,
    /** The write has records for a pause, but {@link RoleWrites} makes it through the API. */
    API_INSTEAD_OF_PAUSE
  }

  /** If there are {@code rolesInsteadOfPause}, the pause is empty. */
  private record FinalRoutes(
      List<RoutedWrite> writes, PauseContent pause, RoleWrites rolesInsteadOfPause) {
    Route routeOf(RoutedWrite write) {
      if (write.pauseContent().isEmpty()) {
        return Route.API;
      }
      return rolesInsteadOfPause.isEmpty() ? Route.PAUSE : Route.API_INSTEAD_OF_PAUSE;
    }
  }

  /** Writes nothing. The plan lists the items that the incident added, but doesn't delete them. */
  WritePlan plan(List<FullPath> addedPaths) throws IOException, InterruptedException {
    IdIndexes idIndexes = new IdIndexes(older, cluster::mounts);
    RestrictionCheck restrictionCheck =
        new RestrictionCheck(
            older, CurrentRestrictions.in(cluster.mounts()), selection.exclusions());
    Map<String, Skip> refusedById = new HashMap<>();
    // Other writes can depend on a refused write, so merge again without it until none is refused.
    // This ends, because a merge leaves out the refused items.
    while (true) {
      MergeResult merged = merger.merge(selection.withUnwritableIds(refusedById.keySet()));
      ApiWritePlanner apiPlanner = new ApiWritePlanner(cluster.mounts(), merged.wantedWrites());
      List<RoutedWrite> writes =
          router().proposeRoutes(merged.wantedWrites(), idIndexes, apiPlanner);
      ReferenceCheck.Result references = checkReferences(writes, idIndexes);
      List<RestrictionCheck.Finding> unrestricted = restrictionCheck.run(plannedWrites(writes));
      Map<String, Skip> refusals = findRefusals(writes, references, unrestricted);
      if (refusals.isEmpty()) {
        List<Skip> leftOut = collectSkips(refusedById.values(), merged, addedPaths);
        // What the check still finds is written, because it removes access.
        unrestricted.forEach(
            each -> leftOut.add(new Skip(each.path(), Skip.Category.NEEDS_REPAIR, each.problem())));
        return assemble(finalizeRoutes(writes), apiPlanner, references, leftOut);
      }
      refusals.forEach(refusedById::putIfAbsent);
    }
  }

  private UndoRouter router() {
    return new UndoRouter(older, cluster.mounts(), inputs, selection);
  }

  private static List<Skip> collectSkips(
      Collection<Skip> refusals, MergeResult merged, List<FullPath> addedPaths) {
    List<Skip> skips = new ArrayList<>(refusals);
    merged.unrevertedChanges().forEach(change -> skips.add(change.asSkip()));
    // An added item that grants access is already listed, possibly under an earlier name.
    Set<FullPath> listedPaths =
        merged.unrevertedChanges().stream()
            .filter(change -> change.asNote().saysAddedAccess())
            .flatMap(change -> change.item().paths())
            .collect(Collectors.toSet());
    addedPaths.stream()
        .filter(path -> !listedPaths.contains(path))
        .forEach(
            path -> skips.add(new Skip(path, Skip.Category.ADDED, OmissionReason.ADDED.note())));
    return skips;
  }

  /**
   * Avoids the pause if the API can write all of its content exactly. If the undo pauses anyway, it
   * also moves policies, entities and groups into the pause, which applies them atomically.
   */
  private FinalRoutes finalizeRoutes(List<RoutedWrite> proposed)
      throws IOException, InterruptedException {
    RoleWrites roleWrites = findRoleWrites(proposed);
    if (!roleWrites.isEmpty()) {
      return new FinalRoutes(proposed, PauseContent.NOTHING, roleWrites);
    }

    boolean needsPause = proposed.stream().anyMatch(write -> !write.pauseContent().isEmpty());
    List<RoutedWrite> writes = proposed;
    if (needsPause && cluster.pauseCanWriteAccess(older.snapshot())) {
      writes = router().moveAccessIntoPause(proposed);
    }
    PauseContent pause = PauseContent.join(writes.stream().map(RoutedWrite::pauseContent).toList());
    return new FinalRoutes(writes, pause, RoleWrites.NONE);
  }

  private WritePlan assemble(
      FinalRoutes routes,
      ApiWritePlanner apiPlanner,
      ReferenceCheck.Result references,
      List<Skip> leftOut)
      throws IOException, InterruptedException {
    List<RoutedWrite> writes = routes.writes();
    PauseContent pause = routes.pause();
    List<Skip> skips = new ArrayList<>(leftOut);
    if (!writes.isEmpty()) {
      skips.addAll(findBlockers(writes, pause));
    }
    skips.addAll(findDanglingReferences(writes, references));

    IoSupplier<LogicalApi> activeNode = cluster.lazyActiveNodeApi();
    return WritePlan.of(
        buildSteps(routes, apiPlanner, activeNode),
        pause,
        skips,
        PlanNotice.notesForWholeMounts(pause.mounts()),
        /* unchangedCount= */ 0,
        /* ping= */ () -> activeNode.get().requireReachable(),
        new LiveOperatorRights(LogicalApi.of(cluster.session(), ""), older));
  }

  /** Returns API writes that replace the pause, or none. KV secrets never affect role writes. */
  private RoleWrites findRoleWrites(List<RoutedWrite> writes)
      throws IOException, InterruptedException {
    if (writesRolesInPause) {
      return RoleWrites.NONE;
    }
    Map<FullPath, Difference> otherApiChanges = new HashMap<>();
    writes.stream()
        .filter(write ->
            write.pauseContent().isEmpty() && !(write.wanted() instanceof WantedWrite.KvSecret))
        .forEach(write -> otherApiChanges.put(write.path(), write.difference()));
    return RoleWrites.insteadOfPause(pauseContentByPath(writes), cluster, older, otherApiChanges);
  }

  private static Map<FullPath, PauseContent> pauseContentByPath(List<RoutedWrite> writes) {
    return writes.stream()
        .filter(write -> !write.pauseContent().isEmpty())
        .collect(
            Collectors.toMap(
                RoutedWrite::path,
                RoutedWrite::pauseContent,
                (one, other) -> PauseContent.join(List.of(one, other))));
  }

  private List<WriteStep> buildSteps(
      FinalRoutes routes, ApiWritePlanner apiPlanner, IoSupplier<LogicalApi> activeNode)
      throws IOException, InterruptedException {
    Map<FullPath, AccessChange> access = findAccessChanges(routes);
    List<WriteStep> steps = new ArrayList<>();
    List<DescribedWrite<WantedWrite>> pauseWrites = new ArrayList<>();
    List<DescribedWrite<WantedWrite>> apiWrites = new ArrayList<>();
    for (RoutedWrite write : routes.writes()) {
      Route route = routes.routeOf(write);
      PlannedChange change = describe(write, route, Optional.ofNullable(access.get(write.path())));
      switch (route) {
        case API -> apiWrites.add(new DescribedWrite<>(write.wanted(), change));
        case PAUSE -> pauseWrites.add(new DescribedWrite<>(write.wanted(), change));
        case API_INSTEAD_OF_PAUSE ->
            steps.addAll(routes.rolesInsteadOfPause().checkAndWriteSteps(change));
      }
    }

    if (!pauseWrites.isEmpty()) {
      steps.add(WriteStep.ofPause(pauseWrites.stream().map(DescribedWrite::change).toList()));
    }
    steps.addAll(
        new UndoSteps(apiWrites, older, inputs.now, cluster, activeNode)
            .build(apiPlanner.kvSettingsByMount()));
    steps.addAll(
        new MountMoves(activeNode)
            .steps(Stream.concat(apiWrites.stream(), pauseWrites.stream()).toList()));
    return steps;
  }

  private Map<FullPath, AccessChange> findAccessChanges(FinalRoutes routes)
      throws IOException, InterruptedException {
    return AccessChanges.classify(
        routes.writes().stream().map(RoutedWrite::path).toList(),
        List.of(older, cluster.mounts()),
        namespace -> PolicyHolders.countIn(cluster.mounts(), namespace),
        routes.pause().revivedSecretIds(older));
  }

  private PlannedChange describe(RoutedWrite write, Route route, Optional<AccessChange> access) {
    return write
        .difference()
        .plusPathsToWrite(List.of(currentPath(write.wanted())))
        .toPlannedChange(write.path(), access, /* needsPause= */ route == Route.PAUSE)
        .plusNotes(movedMountNotes(write.wanted()))
        .withMovedMountHash(write.movedMountHash());
  }

  /** Returns where a write goes. The plan lists a renamed or moved item under its old path. */
  private FullPath currentPath(WantedWrite write) {
    return switch (write) {
      case WantedWrite.MountMove move -> move.current().path();
      case WantedWrite.EntityOrGroup identity -> identity.currentPath();
      case WantedWrite.OrdinaryItem item ->
          item.current()
              .map(now -> new FullPath(now.path()))
              .orElseGet(() -> pathInCurrentMount(item.mount(), write));
      case WantedWrite.Settings settings ->
          settings.type().format() == RecordFormat.TUNING
              ? settings.mount().tunePath()
              : pathInCurrentMount(settings.mount(), write);
      case WantedWrite.KvSecret secret -> pathInCurrentMount(secret.mount(), write);
      case WantedWrite.FollowUp followUp -> pathInCurrentMount(followUp.mount(), write);
      case WantedWrite.MountRecovery _, WantedWrite.Quota _ -> write.item().path();
    };
  }

  private FullPath pathInCurrentMount(NamespacedMount currentMount, WantedWrite write) {
    return currentMount.pathAfterMove(
        write.item().path(), older.byUuid(currentMount.uuid()).orElse(currentMount));
  }

  /** Returns a note with the current path of the item's mount, if the mount has moved. */
  private List<Note> movedMountNotes(WantedWrite write) {
    Optional<NamespacedMount> mount =
        switch (write) {
          case WantedWrite.Settings settings -> Optional.of(settings.mount());
          case WantedWrite.OrdinaryItem item -> Optional.of(item.mount());
          case WantedWrite.KvSecret secret -> Optional.of(secret.mount());
          default -> Optional.empty();
        };
    Optional<NamespacedMount> old = mount.flatMap(now -> older.byUuid(now.uuid()));
    if (old.isEmpty() || old.get().path().equals(mount.orElseThrow().path())) {
      return List.of();
    }
    return List.of(SideEffect.IN_MOVED_MOUNT.noteAbout(mount.orElseThrow().path()));
  }

  /** Returns the problems that stop the whole run. A refusal only leaves out one write. */
  private List<Skip> findBlockers(List<RoutedWrite> writes, PauseContent pause)
      throws IOException, InterruptedException {
    List<IdentityChange> identities = new ArrayList<>();
    Set<String> replacedPaths = new HashSet<>();
    Set<String> mountsLosingTokens = new HashSet<>();
    for (RoutedWrite write : writes) {
      switch (write.wanted()) {
        case WantedWrite.EntityOrGroup identity ->
            identities.add(identity.toIdentityChange(/* shownPath= */ ""));
        case WantedWrite.OrdinaryItem item when item.current().isPresent() ->
            replacedPaths.add(write.path().text());
        case WantedWrite.MountMove move -> mountsLosingTokens.add(move.current().uuid());
        case WantedWrite.MountRecovery mount ->
            mount.successor().ifPresent(successor -> mountsLosingTokens.add(successor.uuid()));
        default -> {}
      }
    }
    OperatorTokenCheck tokenCheck =
        new OperatorTokenCheck(
            cluster, identities, method -> mountsLosingTokens.contains(method.uuid()));
    return BlockerFinder.find(older, cluster, pause, tokenCheck, replacedPaths::contains);
  }

  /** Unlike in {@code recover}, the result is keyed by item ID instead of by path. */
  private ReferenceCheck.Result checkReferences(List<RoutedWrite> writes, IdIndexes idIndexes)
      throws IOException, InterruptedException {
    Map<String, IdChanges> changes = new LinkedHashMap<>();
    writes.stream()
        .filter(write -> !write.idChanges().isEmpty())
        .forEach(write -> changes.put(write.wanted().item().id(), write.idChanges()));

    return ReferenceCheck.run(changes, idIndexes, Optional.empty());
  }

  private static List<Skip> findDanglingReferences(
      List<RoutedWrite> writes, ReferenceCheck.Result references) {
    List<Skip> skips = new ArrayList<>();
    for (RoutedWrite write : writes) {
      List<Note> notes = references.danglingReferences().get(write.wanted().item().id());
      if (notes != null) {
        skips.add(new Skip(write.path(), Skip.Category.NEEDS_REPAIR, notes));
      }
    }
    return skips;
  }

  /** Returns the first reason found to refuse each write, by item ID. */
  private Map<String, Skip> findRefusals(
      List<RoutedWrite> writes,
      ReferenceCheck.Result references,
      List<RestrictionCheck.Finding> unrestricted)
      throws IOException {
    List<String> lockedNamespaces = NamespaceReader.findLockedPaths(cluster.snapshot());
    Map<FullPath, List<Note>> lostRestrictions = new HashMap<>();
    unrestricted.stream()
        .filter(finding -> !finding.removesAccess())
        .forEach(finding -> lostRestrictions.put(finding.path(), List.of(finding.problem())));
    Map<String, Skip> refusals = new HashMap<>();
    for (RoutedWrite write : writes) {
      ItemRef item = write.wanted().item();
      String namespace = FullPath.namespacePrefix(write.wanted().namespace());
      Optional<String> lockedNamespace =
          lockedNamespaces.stream().filter(namespace::startsWith).findFirst();
      List<Note> reasons =
          lockedNamespace
              .map(path -> List.of(MergeSkipReason.NAMESPACE_LOCKED.noteAbout(new FullPath(path))))
              .orElse(write.difference().problems());
      if (reasons.isEmpty()) {
        reasons = references.refusals().getOrDefault(item.id(), List.of());
      }
      if (reasons.isEmpty()) {
        reasons = lostRestrictions.getOrDefault(item.path(), List.of());
      }
      if (reasons.isEmpty() && inputs.mode.revertsEarlierRun()) {
        reasons = findPathConflicts(write.pauseContent());
      }
      if (!reasons.isEmpty()) {
        refusals.put(item.id(), new Skip(item.path(), Skip.Category.FAILED, reasons));
      }
    }
    return refusals;
  }

  private static PlannedWrites plannedWrites(List<RoutedWrite> writes) {
    return new PlannedWrites(
        writes.stream().map(RoutedWrite::path).collect(Collectors.toSet()),
        writes.stream()
            .filter(write -> write.difference().state() == Difference.State.MISSING)
            .map(RoutedWrite::path)
            .collect(Collectors.toSet()),
        PauseContent.join(writes.stream().map(RoutedWrite::pauseContent).toList())
            .omittedStorageKeys(),
        writes.stream()
            .map(RoutedWrite::wanted)
            .filter(WantedWrite.EntityOrGroup.class::isInstance)
            .map(WantedWrite.EntityOrGroup.class::cast)
            .toList(),
        /* keepsId= */ _ -> true);
  }

  /**
   * Reverting a run doesn't delete the mounts that it recovered, so one may block a path. Only the
   * write that needs the path is refused. In any other undo, such a conflict blocks the run.
   */
  private List<Note> findPathConflicts(PauseContent content) throws IOException {
    List<Note> reasons = new ArrayList<>();
    for (NamespacedMount mount : content.mounts()) {
      reasons.addAll(BlockerFinder.findPathConflicts(mount, older, cluster.mounts(), content));
    }
    return reasons;
  }
}

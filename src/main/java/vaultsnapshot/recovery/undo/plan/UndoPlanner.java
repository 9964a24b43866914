package vaultsnapshot.recovery.undo.plan;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import vaultsnapshot.recovery.access.AccessChange;
import vaultsnapshot.recovery.access.AccessChanges;
import vaultsnapshot.recovery.access.PolicyHolders;
import vaultsnapshot.recovery.merge.Choice;
import vaultsnapshot.recovery.merge.ItemRef;
import vaultsnapshot.recovery.merge.Merge;
import vaultsnapshot.recovery.merge.ThreeStates;
import vaultsnapshot.recovery.merge.Wanted;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Notice;
import vaultsnapshot.recovery.plan.Omission;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.Reason;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.snapshot.Engines;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.Namespace;
import vaultsnapshot.recovery.snapshot.items.IdentityChange;
import vaultsnapshot.recovery.snapshot.items.RecordNames;
import vaultsnapshot.recovery.write.IdentityRecords;
import vaultsnapshot.recovery.write.IdentityRemarks;
import vaultsnapshot.recovery.write.Obstacles;
import vaultsnapshot.recovery.write.OwnToken;
import vaultsnapshot.recovery.write.compare.Difference;
import vaultsnapshot.recovery.write.pause.PauseContent;
import vaultsnapshot.recovery.write.pause.PresentCluster;
import vaultsnapshot.recovery.write.references.IdIndexes;
import vaultsnapshot.recovery.write.references.ReferenceChange;
import vaultsnapshot.recovery.write.references.ReferenceCheck;
import vaultsnapshot.recovery.write.roles.RoleWrite;
import vaultsnapshot.recovery.write.roles.RoleWrites;

/** Makes the plan of an undo, in the steps that {@link #plan} lists. Each returns a value. */
public final class UndoPlanner {
  private final Merger merger;
  private final Engines older;
  private final PresentCluster cluster;
  private final ThreeStates states;
  private final Choice choice;
  private final boolean exact;

  /** Returns what is left to do with a choice. */
  @FunctionalInterface
  public interface Merger {
    Merge merge(Choice choice) throws IOException, InterruptedException;
  }

  /**
   * @param older the snapshot before the accident
   * @param cluster with the snapshot that is "now" in the three states
   * @param exact whether roles are written in a pause even if the API could write them
   */
  public UndoPlanner(
      Engines older,
      PresentCluster cluster,
      ThreeStates states,
      Choice choice,
      boolean exact,
      Merger merger) {
    this.older = older;
    this.cluster = cluster;
    this.states = states;
    this.choice = choice;
    this.exact = exact;
    this.merger = merger;
  }

  /**
   * Merges and checks the changes, and writes nothing.
   *
   * @param added the items that the incident has created, and that stay
   */
  public UndoPlan plan(List<FullPath> added) throws IOException, InterruptedException {
    return planWithout(Map.of(), added, new IdIndexes(older, cluster::engines));
  }

  /** Other writes can depend on a refused one, so each refusal starts a new merge. */
  private UndoPlan planWithout(Map<String, Skip> refused, List<FullPath> added, IdIndexes ids)
      throws IOException, InterruptedException {
    Merge merge = merger.merge(choice.refusing(refused.keySet()));
    List<PlannedWrite> writes = route(merge.wanted(), ids);
    ReferenceCheck.Result references = checkReferences(writes, ids);
    Map<String, Skip> refusals = findRefusals(writes, references);
    if (!refusals.isEmpty()) {
      refusals.putAll(refused);
      return planWithout(refusals, added, ids);
    }
    Map<FullPath, RoleWrite> roles =
        exact ? Map.of() : RoleWrites.insteadOf(pauseParts(writes), cluster, older.snapshot());
    PauseContent pause =
        !roles.isEmpty()
            ? PauseContent.NOTHING
            : PauseContent.join(writes.stream().map(PlannedWrite::inPause).toList());
    List<Skip> skipped = new ArrayList<>(refused.values());
    merge.leftovers().forEach(leftover -> skipped.add(leftover.asSkip()));
    added.forEach(path -> skipped.add(new Skip(path, Skip.Category.ADDED, Omission.ADDED.note())));
    if (!writes.isEmpty()) {
      skipped.addAll(findObstacles(writes, pause));
    }
    return new UndoPlan(
        Plan.of(
            describe(writes, pause, references), skipped, Notice.ofWholeMounts(pause.engines()), 0),
        writes,
        pause,
        roles);
  }

  private static Map<FullPath, PauseContent> pauseParts(List<PlannedWrite> writes) {
    return writes.stream()
        .filter(write -> !write.inPause().isEmpty())
        .collect(
            Collectors.toMap(
                PlannedWrite::path,
                PlannedWrite::inPause,
                (one, other) -> PauseContent.join(List.of(one, other))));
  }

  private List<PlannedChange> describe(
      List<PlannedWrite> writes, PauseContent pause, ReferenceCheck.Result references)
      throws IOException, InterruptedException {
    Map<FullPath, AccessChange> access =
        AccessChanges.of(
            writes.stream().map(PlannedWrite::path).toList(),
            List.of(older, cluster.engines()),
            namespace -> PolicyHolders.in(cluster.engines(), namespace),
            pause.secretIdsFrom(older));
    return writes.stream()
        .map(write ->
            write
                .difference()
                .asChange(
                    write.path(),
                    Optional.ofNullable(access.get(write.path())),
                    !pause.isEmpty() && !write.inPause().isEmpty())
                .noting(
                    references
                        .deadReferences()
                        .getOrDefault(write.wanted().item().id(), List.of())))
        .toList();
  }

  private List<Skip> findObstacles(List<PlannedWrite> writes, PauseContent pause)
      throws IOException, InterruptedException {
    List<IdentityChange> identities = new ArrayList<>();
    Set<String> replaced = new HashSet<>();
    Set<String> revoking = new HashSet<>();
    for (PlannedWrite write : writes) {
      switch (write.wanted()) {
        case Wanted.EntityOrGroup each -> identities.add(each.asChange(""));
        case Wanted.Item item when item.expected().isPresent() -> replaced.add(write.path().text());
        case Wanted.Move move -> revoking.add(move.expected().uuid());
        case Wanted.WholeEngine engine ->
            engine.successor().ifPresent(successor -> revoking.add(successor.uuid()));
        default -> {}
      }
    }
    OwnToken token = new OwnToken(cluster, identities, method -> revoking.contains(method.uuid()));
    return Obstacles.find(cluster, pause, token, replaced::contains);
  }

  private List<PlannedWrite> route(List<Wanted> wanted, IdIndexes ids)
      throws IOException, InterruptedException {
    EngineRoute engines = new EngineRoute(older, cluster.engines(), choice, ids);
    ItemRoute items = new ItemRoute(cluster.engines(), states);
    IdentityRecords records = new IdentityRecords(older, cluster.engines(), wanted);
    IdentityRemarks remarks =
        new IdentityRemarks(
            states, new RecordNames(older.snapshot()), new RecordNames(cluster.snapshot()));
    ApiRoute api = new ApiRoute(cluster.engines(), wanted);
    List<PlannedWrite> writes = new ArrayList<>();
    for (Wanted write : wanted) {
      writes.add(
          switch (write) {
            case Wanted.WholeEngine engine -> engines.plan(engine);
            case Wanted.Move move -> engines.plan(move);
            case Wanted.Item item -> items.plan(item);
            case Wanted.EntityOrGroup identity -> plan(identity, records, remarks);
            case Wanted.KvSecret secret -> api.plan(secret);
            case Wanted.Settings settings -> ApiRoute.plan(settings);
            case Wanted.Quota quota -> ApiRoute.plan(quota);
            case Wanted.FollowUp followUp -> ApiRoute.plan(followUp);
          });
    }
    return writes;
  }

  private static PlannedWrite plan(
      Wanted.EntityOrGroup write, IdentityRecords records, IdentityRemarks remarks) {
    Difference difference =
        remarks
            .of(write)
            .plus(
                Difference.State.MISSING,
                write.expected().isEmpty() ? List.of(SideEffect.ORIGINAL_ID.note()) : List.of());
    return new PlannedWrite(
        write, difference, records.inPause(write), IdentityRecords.referencesOf(List.of(write)));
  }

  /** The result has the IDs of the items in the place of their paths. */
  private ReferenceCheck.Result checkReferences(List<PlannedWrite> writes, IdIndexes ids)
      throws IOException, InterruptedException {
    Map<String, ReferenceChange> changes = new LinkedHashMap<>();
    writes.stream()
        .filter(write -> !write.references().isEmpty())
        .forEach(write -> changes.put(write.wanted().item().id(), write.references()));

    return ReferenceCheck.run(changes, ids, Optional.empty());
  }

  /** Returns them by the IDs of their items. */
  private Map<String, Skip> findRefusals(
      List<PlannedWrite> writes, ReferenceCheck.Result references) throws IOException {
    List<String> locked = Namespace.lockedIn(cluster.snapshot());
    Map<String, Skip> refusals = new HashMap<>();
    for (PlannedWrite write : writes) {
      ItemRef item = write.wanted().item();
      String namespace = FullPath.prefixOf(write.wanted().namespace());
      Optional<String> lock = locked.stream().filter(namespace::startsWith).findFirst();
      List<Note> reasons =
          lock.map(path -> List.of(Reason.NAMESPACE_LOCKED.about(new FullPath(path))))
              .orElse(write.difference().problems());
      if (reasons.isEmpty()) {
        reasons = references.refusals().getOrDefault(item.id(), List.of());
      }
      if (!reasons.isEmpty()) {
        refusals.put(item.id(), new Skip(item.path(), Skip.Category.FAILED, reasons));
      }
    }
    return refusals;
  }
}

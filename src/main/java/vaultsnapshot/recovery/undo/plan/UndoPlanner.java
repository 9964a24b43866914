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
import java.util.stream.Stream;
import vaultsnapshot.recovery.access.AccessChanges;
import vaultsnapshot.recovery.access.PolicyHolders;
import vaultsnapshot.recovery.merge.Choice;
import vaultsnapshot.recovery.merge.ItemRef;
import vaultsnapshot.recovery.merge.Leftover;
import vaultsnapshot.recovery.merge.Merge;
import vaultsnapshot.recovery.merge.Reason;
import vaultsnapshot.recovery.merge.ThreeStates;
import vaultsnapshot.recovery.merge.Wanted;
import vaultsnapshot.recovery.snapshot.Engines;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.Namespace;
import vaultsnapshot.recovery.snapshot.items.IdentityChange;
import vaultsnapshot.recovery.snapshot.items.RecordNames;
import vaultsnapshot.recovery.write.IdentityRecords;
import vaultsnapshot.recovery.write.IdentityRemarks;
import vaultsnapshot.recovery.write.Obstacles;
import vaultsnapshot.recovery.write.OwnToken;
import vaultsnapshot.recovery.write.pause.PauseContent;
import vaultsnapshot.recovery.write.pause.PresentCluster;
import vaultsnapshot.recovery.write.references.IdIndexes;
import vaultsnapshot.recovery.write.references.ReferenceChange;
import vaultsnapshot.recovery.write.references.ReferenceCheck;

/** Makes the plan of an undo, in the steps that {@link #plan} lists. Each returns a value. */
public final class UndoPlanner {
  private final Merger merger;
  private final Engines older;
  private final PresentCluster cluster;
  private final ThreeStates states;
  private final Choice choice;

  /** Returns what is left to do with a choice. */
  @FunctionalInterface
  public interface Merger {
    Merge merge(Choice choice) throws IOException, InterruptedException;
  }

  /**
   * @param older the snapshot before the accident
   * @param cluster with the snapshot that is "now" in the three states
   */
  public UndoPlanner(
      Engines older, PresentCluster cluster, ThreeStates states, Choice choice, Merger merger) {
    this.older = older;
    this.cluster = cluster;
    this.states = states;
    this.choice = choice;
    this.merger = merger;
  }

  public UndoPlan plan() throws IOException, InterruptedException {
    return planWithout(List.of(), new IdIndexes(older, cluster::engines));
  }

  /** Other writes can depend on a refused one, so each refusal starts a new merge. */
  private UndoPlan planWithout(List<Leftover> refused, IdIndexes ids)
      throws IOException, InterruptedException {
    Set<String> refusedIds =
        refused.stream().map(each -> each.item().id()).collect(Collectors.toSet());
    Merge merge = merger.merge(choice.refusing(refusedIds));
    List<PlannedWrite> writes = route(merge.wanted(), ids);
    ReferenceCheck.Result references = checkReferences(writes, ids);
    List<Leftover> refusals = findRefusals(writes, references);
    if (!refusals.isEmpty()) {
      return planWithout(Stream.concat(refused.stream(), refusals.stream()).toList(), ids);
    }
    PauseContent pause = PauseContent.join(writes.stream().map(PlannedWrite::inPause).toList());
    return new UndoPlan(
        writes,
        merge.plus(refused).leftovers(),
        findWarnings(writes, references),
        findAccessChanges(writes, pause),
        pause,
        writes.isEmpty() ? Map.of() : findObstacles(writes, pause));
  }

  private AccessChanges findAccessChanges(List<PlannedWrite> writes, PauseContent pause)
      throws IOException, InterruptedException {
    return AccessChanges.of(
            writes.stream().map(write -> write.path().text()).toList(),
            List.of(older, cluster.engines()),
            namespace -> PolicyHolders.in(cluster.engines(), namespace),
            pause.secretIdsFrom(older),
            path -> new FullPath(path).typedIn(choice.namespace()))
        .withUnknownRecords(pause.recreatedUnknownRecords());
  }

  private Map<String, String> findObstacles(List<PlannedWrite> writes, PauseContent pause)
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
    return Obstacles.find(cluster, pause, choice.namespace(), token, replaced::contains);
  }

  private List<PlannedWrite> route(List<Wanted> wanted, IdIndexes ids)
      throws IOException, InterruptedException {
    EngineRoute engines = new EngineRoute(older, cluster.engines(), choice, ids);
    ItemRoute items = new ItemRoute(cluster.engines(), states, choice.namespace());
    IdentityRecords records =
        new IdentityRecords(older, cluster.engines(), wanted, choice.namespace());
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
      Wanted.EntityOrGroup write, IdentityRecords records, IdentityRemarks texts) {
    List<String> remarks =
        new ArrayList<>(write.expected().isEmpty() ? List.of("with its old ID") : List.of());
    remarks.addAll(texts.of(write));
    return new PlannedWrite(
        write,
        write.expected().isEmpty(),
        remarks,
        records.inPause(write),
        IdentityRecords.referencesOf(List.of(write)),
        List.of());
  }

  /** The result has the IDs of the items in the place of their paths. */
  private ReferenceCheck.Result checkReferences(List<PlannedWrite> writes, IdIndexes ids)
      throws IOException, InterruptedException {
    Map<String, ReferenceChange> changes = new LinkedHashMap<>();
    writes.stream()
        .filter(write -> !write.references().isEmpty())
        .forEach(write -> changes.put(write.wanted().item().id(), write.references()));

    return ReferenceCheck.run(
        changes,
        ids,
        Optional.empty(),
        new ReferenceCheck.Wording(
            path -> new FullPath(path).typedIn(choice.namespace()), _ -> "with its old ID"));
  }

  private List<Leftover> findRefusals(List<PlannedWrite> writes, ReferenceCheck.Result references)
      throws IOException {
    List<String> locked = Namespace.lockedIn(cluster.snapshot());
    List<Leftover> refusals = new ArrayList<>();
    for (PlannedWrite write : writes) {
      ItemRef item = write.wanted().item();
      String namespace = FullPath.prefixOf(write.wanted().namespace());
      Optional<String> lock = locked.stream().filter(namespace::startsWith).findFirst();
      String reference = references.refusals().get(item.id());
      if (lock.isPresent()) {
        refusals.add(new Leftover(item, Reason.NAMESPACE_LOCKED, List.of(lock.get())));
      } else if (!write.refusals().isEmpty()) {
        refusals.add(new Leftover(item, Reason.REFUSED, write.refusals()));
      } else if (reference != null) {
        refusals.add(new Leftover(item, Reason.REFUSED, List.of(reference)));
      }
    }
    return refusals;
  }

  private static Map<FullPath, List<String>> findWarnings(
      List<PlannedWrite> writes, ReferenceCheck.Result references) {
    Map<FullPath, List<String>> warnings = new HashMap<>();
    for (PlannedWrite write : writes) {
      List<String> dead = references.deadReferences().get(write.wanted().item().id());
      if (dead != null) {
        warnings.put(write.path(), dead);
      }
    }
    return warnings;
  }
}

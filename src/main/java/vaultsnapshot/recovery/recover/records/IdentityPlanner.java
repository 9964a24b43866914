package vaultsnapshot.recovery.recover.records;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import vaultsnapshot.recovery.recover.plan.Decision;
import vaultsnapshot.recovery.recover.plan.Findings;
import vaultsnapshot.recovery.recover.plan.RecoveryRequest;
import vaultsnapshot.recovery.recover.plan.Selection;
import vaultsnapshot.recovery.recover.plan.WantedPath;
import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.snapshot.items.Alias;
import vaultsnapshot.recovery.snapshot.items.FieldChange;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.IdentityChange;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;
import vaultsnapshot.recovery.snapshot.items.ItemComparison;
import vaultsnapshot.recovery.snapshot.items.RecordNames;
import vaultsnapshot.recovery.write.compare.Difference;
import vaultsnapshot.recovery.write.compare.Difference.State;
import vaultsnapshot.recovery.write.pause.MergedItem;
import vaultsnapshot.recovery.write.references.Ids;
import vaultsnapshot.recovery.write.references.ReferenceChange;

/**
 * Plans the entities and groups of one namespace as records, so that they keep their IDs, the IDs
 * of their aliases, and their MFA secrets. Tokens that were issued to a deleted entity then work
 * again.
 */
public final class IdentityPlanner {
  private final PausePlanner pause;
  private final RecoveryRequest request;
  private final Engine engine;
  private final String folder;
  private final Selection selection;
  private final IdentityStore old;
  private final IdentityStore now;
  private final List<IdentityReturn> returns = new ArrayList<>();

  IdentityPlanner(PausePlanner pause, Engine engine, Collection<WantedPath> paths)
      throws IOException, InterruptedException {
    this.pause = pause;
    this.request = pause.request;
    this.engine = engine;
    this.folder = pause.snapshot.folderOf(engine);
    this.selection = request.selection().with(paths);
    this.old = IdentityStore.read(pause.snapshot.snapshot(), folder);
    this.now = IdentityStore.read(pause.present().snapshot(), folder);
  }

  /**
   * Plans all wanted identities if the API would give one of them another ID, and otherwise none.
   */
  PausePart plan(PausePart earlier) throws IOException, InterruptedException {
    PausePartBuilder part = new PausePartBuilder(pause, earlier);
    Map<IdentityReturn, Difference> all = new LinkedHashMap<>();
    List<String> withTheirEntities = new ArrayList<>();
    for (Identity identity : old.all()) {
      String path = pathOf(identity.path());
      boolean isWanted = part.findings.wants(selection, path);
      if (isWanted) {
        IdentityReturn item = returnOf(path, identity);
        all.put(item, compare(item));
      }
      for (Alias alias : identity.aliases()) {
        String aliasPath = pathOf(alias.path());
        if (!alias.isLocal() || !part.findings.wants(selection, aliasPath)) {
          continue;
        }
        if (isWanted) {
          withTheirEntities.add(aliasPath);
        } else if (now.get(identity.id()).isPresent()) {
          IdentityReturn item = returnOf(aliasPath, now.get(identity.id()).get().withAlias(alias));
          all.put(item, compare(item));
        }
      }
    }
    if (all.entrySet().stream().noneMatch(item -> needsRecords(item.getKey(), item.getValue()))) {
      return part.build();
    }
    withTheirEntities.forEach(part::markCompared);
    for (Map.Entry<IdentityReturn, Difference> entry : all.entrySet()) {
      IdentityReturn item = entry.getKey();
      part.add(item.path(), entry.getValue(), selection.names(item.path()), references(item), true);
      returns.add(item);
    }
    part.identities.add(this);
    return part.build();
  }

  private String pathOf(String name) {
    return engine.fullPath() + name;
  }

  private IdentityReturn returnOf(String path, Identity wanted)
      throws IOException, InterruptedException {
    Optional<Identity> present = now.get(wanted.id());
    if (present.isEmpty()) {
      present = now.namesakeOf(wanted).filter(other -> old.get(other.id()).isEmpty());
    }

    List<Identity> fromLogins = new ArrayList<>();
    for (Identity holder : holdersOfAliases(wanted)) {
      if (!present.map(Identity::id).equals(Optional.of(holder.id()))
          && hasNothingElse(holder, wanted)) {
        fromLogins.add(holder);
      }
    }
    return new IdentityReturn(
        path, wanted, present, fromLogins, request.oldCredentials().contains(path));
  }

  /** Returns the others that have one of its aliases now. */
  private List<Identity> holdersOfAliases(Identity wanted) {
    return wanted.aliasKeys().stream()
        .flatMap(key -> now.withAlias(key).stream())
        .filter(holder -> !holder.id().equals(wanted.id()))
        .distinct()
        .toList();
  }

  private boolean isCreatedByLogin(Identity holder) {
    return holder.isEntity()
        && Identity.isGenerated(holder.name())
        && old.get(holder.id()).isEmpty();
  }

  /** Returns whether a login has created an entity since, and nothing else would miss it. */
  private boolean hasNothingElse(Identity holder, Identity wanted)
      throws IOException, InterruptedException {
    return holder.isFromLogin()
        && old.get(holder.id()).isEmpty()
        && !holder.isDisabled()
        && holder.mfaMethods().isEmpty()
        && holder.withoutAliasesOf(wanted).aliases().isEmpty()
        && pause.presentIds().referrersOf(holder.id()).isEmpty();
  }

  private boolean needsRecords(IdentityReturn item, Difference difference) {
    // The API would not see what this planner refuses.
    if (difference.state() == State.FINAL) {
      return true;
    }
    if (!Decision.of(difference, selection.names(item.path()), request.overwrite()).writes()) {
      return false;
    }
    boolean isNameTaken =
        !now.namesakeOf(item.old()).stream().allMatch(other -> other.id().equals(item.old().id()));
    if (item.present().isEmpty() || item.isCreatedAgain() || item.oldCredentials() || isNameTaken) {
      return true;
    }
    Set<String> aliasIds =
        item.present().get().aliases().stream().map(Alias::id).collect(Collectors.toSet());
    return !item.old().aliases().stream().map(Alias::id).allMatch(aliasIds::contains);
  }

  private Difference compare(IdentityReturn item) throws IOException {
    Identity wanted = item.old();
    List<String> remarks = new ArrayList<>();
    boolean takesFromOthers = false;
    for (Identity holder : holdersOfAliases(wanted)) {
      if (item.fromLogins().contains(holder)) {
        remarks.add(
            "remove %s, which a login has created with its alias; the tokens of that entity stop working"
                .formatted(holder.name()));
      } else if (!item.present().equals(Optional.of(holder))) {
        if (isCreatedByLogin(holder)) {
          return Difference.because(
              "A login has created %s with its alias, and that entity was disabled or got policies, groups, aliases or MFA since. The user's logins would lose that. Note it down, delete that entity, run this command again, and set it again."
                  .formatted(holder.name()));
        }
        remarks.add(
            "take back an alias that %s%s has now"
                .formatted(holder.isDisabled() ? "the disabled " : "", holder.name()));
        takesFromOthers |= !holder.isFromLogin() || holder.isDisabled();
      }
    }
    List<String> groups = groupsToJoin(item).stream().map(Identity::name).sorted().toList();
    if (!groups.isEmpty()) {
      remarks.add(
          (wanted.isEntity() ? "it joins these groups again: " : "these groups join it again: ")
              + String.join(" ", groups));
    }
    if (item.present().isEmpty()) {
      remarks.addFirst("with its old ID");
      return Difference.of(takesFromOthers ? State.LOSES_VALUE : State.MISSING, remarks);
    }
    return compareFields(item, item.present().get()).plus(State.LOSES_VALUE, remarks);
  }

  private Difference compareFields(IdentityReturn item, Identity present) throws IOException {
    ItemComparison comparison = item.old().compareWithLater(present);
    List<String> steps = new ArrayList<>();
    if (item.isCreatedAgain()) {
      steps.add("it gets its old ID");
      if (present.isEntity()) {
        steps.add("the tokens of the present entity stop working");
      }
    }
    RecordNames names = pause.names();
    for (FieldChange field : comparison.settings()) {
      steps.add(
          field.naming(field.name().equals("aliases") ? names::showAlias : this::nameOf).asStep());
    }
    boolean secretsDiffer = !comparison.credentials().isEmpty();
    if (secretsDiffer && item.oldCredentials()) {
      steps.add("bring back the old MFA secrets");
    }
    Difference difference = Difference.ofChanges(State.LOSES_VALUE, steps);
    if (secretsDiffer && !item.oldCredentials() && !item.hasOldMfaSecrets()) {
      difference = difference.losing(List.of(Difference.keptCredentials("mfa_secrets")));
    }
    return item.isCreatedAgain() ? difference.createdAgain() : difference;
  }

  private String nameOf(String id) {
    return old.get(id).or(() -> now.get(id)).map(Identity::name).orElse(id);
  }

  /** Returns the present groups that have lost the identity only because it was deleted. */
  private List<Identity> groupsToJoin(IdentityReturn item) {
    if (now.get(item.old().id()).isPresent()) {
      return List.of();
    }
    return old.groupsNaming(item.old()).stream()
        .filter(group -> !selection.excludes(pathOf(group.path())))
        .flatMap(group -> now.get(group.id()).stream())
        .toList();
  }

  private ReferenceChange references(IdentityReturn item) {
    Set<String> replaced = item.replaced().stream().map(Identity::id).collect(Collectors.toSet());
    return ReferenceChange.between(
            item.present().map(IdentityPlanner::idsIn).orElse(Set.of()), idsIn(item.old()))
        .withOwnIds(replaced, Set.of(item.old().id()))
        .replacing(replaced);
  }

  private static Set<String> idsIn(Identity identity) {
    return Ids.in(identity.asItem());
  }

  private List<IdentityReturn> planned(Findings findings) {
    return returns.stream().filter(item -> findings.writes(item.path())).toList();
  }

  /** Returns the planned identities and all others that change because of them. */
  private List<IdentityChange> changes(List<IdentityReturn> planned) {
    Map<String, IdentityChange> changes = new LinkedHashMap<>();
    for (IdentityReturn item : planned) {
      item.replaced().forEach(other -> put(changes, item, other.id(), Optional.empty()));
      put(changes, item, item.old().id(), Optional.of(item.wanted()));
    }
    for (IdentityReturn item : planned) {
      Identity wanted = item.old();
      for (Identity holder : holdersOfAliases(wanted)) {
        amend(changes, item, holder, other -> other.withoutAliasesOf(wanted));
      }
      for (Identity group : groupsToJoin(item)) {
        amend(
            changes,
            item,
            group,
            other ->
                wanted.isEntity()
                    ? other.withMembers(plus(other.members(), wanted.id()))
                    : other.withParents(plus(other.parents(), wanted.id())));
      }
    }
    return List.copyOf(changes.values());
  }

  private void put(
      Map<String, IdentityChange> changes,
      IdentityReturn cause,
      String id,
      Optional<Identity> after) {
    changes.put(id, new IdentityChange(request.show(cause.path()), folder, id, now.get(id), after));
  }

  private void amend(
      Map<String, IdentityChange> changes,
      IdentityReturn cause,
      Identity present,
      UnaryOperator<Identity> change) {
    IdentityChange earlier = changes.get(present.id());
    if (earlier == null) {
      put(changes, cause, present.id(), Optional.of(change.apply(present)));
    } else {
      changes.put(
          present.id(),
          new IdentityChange(
              earlier.item(), folder, present.id(), earlier.before(), earlier.after().map(change)));
    }
  }

  private static Set<String> plus(List<String> ids, String id) {
    Set<String> all = new LinkedHashSet<>(ids);
    all.add(id);
    return all;
  }

  /** Returns the refusals of those that would share a name or an alias. */
  Map<String, String> findDuplicates(Findings findings) {
    List<IdentityReturn> planned = planned(findings);
    Set<String> duplicates = now.with(changes(planned)).duplicates();
    Map<String, String> refusals = new HashMap<>();
    for (IdentityReturn item : planned) {
      if (duplicates.contains(item.old().id())) {
        refusals.put(
            item.path(),
            "Another one has its name now. Rename that one first. If the snapshot has that one too, you can instead add its old path.");
      }
    }
    return refusals;
  }

  /** Returns what the pause writes for each planned identity. */
  List<MergedItem> mergedItems(Findings findings) throws IOException, InterruptedException {
    List<IdentityReturn> planned = planned(findings);
    Map<String, List<IdentityChange>> byCause =
        changes(planned).stream().collect(Collectors.groupingBy(IdentityChange::item));
    TotpKeys keys = new TotpKeys(pause.snapshot, pause.present().snapshot(), engine, planned);
    List<MergedItem> items = new ArrayList<>();
    for (IdentityReturn item : planned) {
      String shown = request.show(item.path());
      items.add(
          new MergedItem(
              shown,
              engine,
              "",
              Optional.empty(),
              false,
              keys.changesFor(item, shown),
              byCause.getOrDefault(shown, List.of())));
    }
    return items;
  }
}

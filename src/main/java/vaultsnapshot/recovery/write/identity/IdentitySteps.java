package vaultsnapshot.recovery.write.identity;

import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.recovery.apply.AccessGain;
import vaultsnapshot.recovery.apply.OwnChange;
import vaultsnapshot.recovery.apply.Phase;
import vaultsnapshot.recovery.apply.Probe;
import vaultsnapshot.recovery.apply.WriteStep;
import vaultsnapshot.recovery.merge.Membership;
import vaultsnapshot.recovery.merge.Revert;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.Problem;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.NamespacedMount;
import vaultsnapshot.recovery.snapshot.items.Alias;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;
import vaultsnapshot.recovery.write.api.LiveMount;
import vaultsnapshot.recovery.write.api.OwnAccess;
import vaultsnapshot.recovery.write.api.Policies;

/**
 * Splits the entities and groups of a namespace into single requests, each in its {@link Phase}.
 */
public final class IdentitySteps {
  private final NamespacedMount mount;
  private final IdentityStore current;
  private final Map<String, IdentityEdit> edits = new LinkedHashMap<>();
  private final Map<String, List<PlannedChange>> changes;
  private final Predicate<String> isRewritten;
  private final OwnIdentities own;
  private final IdentityRequests requests;
  private final List<WriteStep> steps = new ArrayList<>();

  /**
   * @param current includes the groups whose members change, and all groups above them
   * @param changes the plan's changes by identity ID. In {@code recover}, a group that only gains a
   *     member has no entry, because the member's change shows the membership
   * @param isWritten whether the run writes the policy at a path
   */
  public IdentitySteps(
      NamespacedMount mount,
      IdentityStore current,
      List<Revert.EntityOrGroup> writes,
      Map<String, List<PlannedChange>> changes,
      Predicate<FullPath> isWritten,
      OwnAccess own,
      Task<DataApi> api) {
    this(
        mount,
        current,
        writes.stream().map(IdentityEdit::of).toList(),
        changes,
        isWritten,
        own,
        new IdentityApi.Live(() -> LiveMount.of(api.run(), mount)));
  }

  IdentitySteps(
      NamespacedMount mount,
      IdentityStore current,
      List<IdentityEdit> writes,
      Map<String, List<PlannedChange>> changes,
      Predicate<FullPath> isWritten,
      OwnAccess own,
      IdentityApi api) {
    this.mount = mount;
    this.current = current;
    writes.forEach(edit -> edits.put(edit.id(), edit));
    this.changes = changes;
    this.isRewritten = policy -> isWritten.test(Policies.pathOf(mount.namespace(), policy));
    this.own = new OwnIdentities(own, edits.values(), isRewritten);
    this.requests = new IdentityRequests(api);
  }

  public List<WriteStep> build() {
    edits.values().forEach(this::addCheck);
    addTemporaryNames();
    for (IdentityEdit edit : edits.values()) {
      if (edit.expected().isEmpty()) {
        addCreation(edit);
      } else {
        addSettings(edit);
      }
    }
    addAliases();
    // Remove memberships first, or a group could briefly contain itself, which Vault refuses.
    linksByGroup(false).forEach(this::addRemovals);
    linksByGroup(true).forEach(this::addMembers);
    return steps;
  }

  private void addCheck(IdentityEdit edit) {
    List<PlannedChange> shown =
        changes.containsKey(edit.id()) ? changesOf(edit.id()) : changesOf(edit.links(true));
    if (!shown.isEmpty()) {
      steps.add(step(Phase.CHECK, shown, () -> requests.check(edit)));
    }
  }

  /** Gives a temporary name to each identity whose current name another identity will get. */
  private void addTemporaryNames() {
    Map<String, IdentityEdit> takers = new HashMap<>();
    edits.values().forEach(edit -> takers.put(edit.wanted().nameKey(), edit));
    for (IdentityEdit edit : edits.values()) {
      Identity now = edit.expected().orElse(edit.wanted());
      IdentityEdit taker = takers.get(now.nameKey());
      if (taker != null && !now.nameKey().equals(edit.wanted().nameKey())) {
        steps.add(
            settings(
                taker.wanted().isDisabled() ? Phase.REVOKE : Phase.IDENTITIES,
                edit,
                Json.of("name", now.name() + "-" + now.id())));
      }
    }
  }

  private void addCreation(IdentityEdit edit) {
    List<PlannedChange> shown = changesOf(edit.id());
    steps.add(
        new WriteStep(
            Phase.IDENTITIES,
            mount.namespace(),
            shown,
            writer ->
                writer.attempt(
                    requests.creation(
                        edit,
                        created ->
                            writer.ifPartlyWritten(
                                shown.getFirst().path(),
                                Problem.DELETE_AND_RETRY.about(mount.path().resolve(created)))))));
  }

  private void addSettings(IdentityEdit edit) {
    JsonObject settings = edit.changedSettings();
    if (settings.has("disabled")) {
      // The merge counts "disabled" and "name" as one field. If only one of them were written, a
      // second run would report a conflict.
      JsonObject both =
          Json.of(
              "disabled",
              settings.remove("disabled"),
              "name",
              Optional.ofNullable(settings.remove("name")));
      steps.add(
          edit.wanted().isDisabled()
              ? settings(Phase.REVOKE, edit, both)
              : settings(Phase.LOGINS, edit, both).granting(AccessGain.ANY_POLICY));
    }
    Set<String> detached = edit.detached(isRewritten);
    Set<String> attachedFirst = own.attachedFirst(edit);
    if (!attachedFirst.isEmpty()) {
      addAttachment(edit, attachedFirst);
    } else if (own.swapsAtOnce(edit, settings.has("name"))) {
      // The rename comes later, because another identity may still have the name.
      JsonObject name = Json.of("name", Optional.ofNullable(settings.remove("name")));
      addFinalSettings(Phase.OWN_GROUPS, edit, settings, detached);
      addFinalSettings(Phase.IDENTITIES, edit, name, Set.of());
      return;
    }
    if (!detached.isEmpty()) {
      addDetachment(edit, detached);
      if (edit.gainedPolicies().isEmpty() && detached.equals(edit.lostPolicies())) {
        settings.remove("policies");
      }
    }
    addFinalSettings(Phase.IDENTITIES, edit, settings, Set.of());
  }

  private void addAttachment(IdentityEdit edit, Set<String> attached) {
    List<String> both = Stream.concat(edit.currentPolicies().stream(), attached.stream()).toList();
    steps.add(
        settings(Phase.OWN_GROUPS, edit, Json.of("policies", both))
            .granting(AccessGain.attaching(attached).widening(Set.of(edit.id())))
            .withOwnChanges(own.changes(edit, attached, Set.of())));
  }

  private void addDetachment(IdentityEdit edit, Set<String> detached) {
    List<String> kept =
        edit.currentPolicies().stream()
            .filter(policy -> !detached.contains(policy.toLowerCase(Locale.ROOT)))
            .toList();
    steps.add(
        settings(Phase.REVOKE, edit, Json.of("policies", kept))
            .lockingOutIf(own.includes(edit), new AccessGain(detached, detached))
            .withOwnChanges(own.changes(edit, Set.of(), detached)));
  }

  /**
   * @param detached the policies that may only be rewritten after this step
   */
  private void addFinalSettings(
      Phase phase, IdentityEdit edit, JsonObject settings, Set<String> detached) {
    if (settings.isEmpty()) {
      return;
    }
    Set<String> gained = settings.has("policies") ? edit.gainedPolicies() : Set.of();
    Set<String> lost = settings.has("policies") ? edit.lostPolicies() : Set.of();
    // A new name or metadata can take access away, because policy templates can use both.
    boolean takesAway = !lost.isEmpty() || settings.has("name") || settings.has("metadata");
    // A returning member must not get the policies that the group loses.
    AccessGain mustWait = new AccessGain(lost.isEmpty() ? Set.of() : Set.of(edit.id()), detached);
    steps.add(
        settings(phase, edit, settings)
            .granting(
                AccessGain.attaching(gained)
                    .widening(gained.isEmpty() ? Set.of() : Set.of(edit.id())))
            .lockingOutIf(own.includes(edit) && takesAway, mustWait)
            .withOwnChanges(own.changes(edit, gained, lost)));
  }

  private void addAliases() {
    Set<String> wanted =
        edits.values().stream()
            .flatMap(edit -> edit.wanted().loginKeys().stream())
            .collect(Collectors.toSet());
    Map<String, IdentityEdit> moving = new HashMap<>();
    for (IdentityEdit edit : edits.values()) {
      List<String> kept = edit.wanted().loginKeys();
      for (Alias alias : edit.currentAliases()) {
        String login = edit.wanted().loginKey(alias);
        if (kept.isEmpty() && wanted.contains(login)) {
          moving.put(login, edit);
        } else if (!kept.contains(login)) {
          steps.add(
              step(Phase.REVOKE, changesOf(edit.id()), () -> requests.removeAlias(edit, alias)));
        }
      }
    }
    for (IdentityEdit edit : edits.values()) {
      for (Alias alias : edit.wanted().aliases()) {
        if (edit.currentAliases().stream().noneMatch(alias::isSame)) {
          Optional<IdentityEdit> from =
              Optional.ofNullable(moving.get(edit.wanted().loginKey(alias)));
          List<PlannedChange> shown =
              changesOf(Stream.concat(Stream.of(edit), from.stream()).map(IdentityEdit::id));
          steps.add(
              step(Phase.LOGINS, shown, () -> requests.putAlias(edit, alias, from))
                  .granting(AccessGain.ANY_POLICY));
        }
      }
    }
  }

  /**
   * Returns the gained or lost memberships, with one list for each group. A lost membership in a
   * deleted parent is skipped: it can't be removed, and doesn't apply to the recreated parent.
   */
  private Collection<List<Membership>> linksByGroup(boolean gained) {
    return edits.values().stream()
        .flatMap(edit -> edit.links(gained).stream())
        .filter(link ->
            gained || editOf(link.other()).filter(other -> other.expected().isEmpty()).isEmpty())
        .collect(Collectors.groupingBy(Membership::group, LinkedHashMap::new, Collectors.toList()))
        .values();
  }

  /**
   * Removes members from one group. The operator's own membership gets a separate request, so that
   * only that request is delayed.
   */
  private void addRemovals(List<Membership> ofGroup) {
    GroupAncestry left =
        GroupAncestry.of(ofGroup.getFirst().group(), id -> current.get(id).stream());
    for (List<Membership> links : split(ofGroup, own::isMember)) {
      // Until this removal is written, the group must grant nothing more, and a leaving
      // subgroup must gain no member.
      AccessGain mustWait =
          AccessGain.attaching(Membership.subgroupsIn(links)).widening(left.groupsAndPolicies());
      steps.add(
          step(Phase.REVOKE, changesOf(links), () -> requests.members(links, false))
              .lockingOutIf(own.isMember(links.getFirst()), mustWait)
              .withOwnChanges(own.changes(links, OwnChange.Kind.LEAVES_GROUP)));
    }
  }

  /**
   * Adds members to one group. If the run can cost the operator rights, the operator joins in a
   * separate request, as early as is safe.
   */
  private void addMembers(List<Membership> ofGroup) {
    GroupAncestry joined = GroupAncestry.of(ofGroup.getFirst().group(), this::statesDuringRun);
    Predicate<Membership> isUrgent = link -> own.isMember(link) && own.mayLoseRights();
    for (List<Membership> links : split(ofGroup, isUrgent)) {
      boolean isOwn = isUrgent.test(links.getFirst());
      Set<String> subgroups = Membership.subgroupsIn(links);
      // The operator's own membership doesn't need to wait. Only writes to the operator's current
      // policies and groups are delayed, and until then those grant the operator nothing new.
      boolean isOperatorAlone = isOwn && subgroups.isEmpty();
      AccessGain grants =
          isOperatorAlone
              ? AccessGain.NONE
              : AccessGain.attaching(joined.groupsAndPolicies()).widening(subgroups);
      Phase phase =
          isOwn && canBeJoinedEarly(joined, isOperatorAlone) ? Phase.OWN_MEMBERS : Phase.MEMBERS;
      steps.add(
          step(phase, changesOf(links), () -> requests.members(links, true))
              .granting(grants)
              .withOwnChanges(own.changes(links, OwnChange.Kind.JOINS_GROUP)));
    }
  }

  private static Collection<List<Membership>> split(
      List<Membership> links, Predicate<Membership> isSeparate) {
    return links.stream().collect(Collectors.groupingBy(isSeparate::test)).values();
  }

  /**
   * Returns whether members can join before {@link Phase#IDENTITIES}. That phase must neither
   * create one of the groups, nor remove a policy that would be new to the joining members.
   */
  private boolean canBeJoinedEarly(GroupAncestry joined, boolean isOperatorAlone) {
    return joined.groups().stream()
        .flatMap(id -> editOf(id).stream())
        .filter(edit -> !(isOperatorAlone && own.includes(edit)))
        .noneMatch(edit -> edit.expected().isEmpty() || edit.losesPolicies());
  }

  private Stream<Identity> statesDuringRun(String id) {
    return Stream.concat(current.get(id).stream(), editOf(id).map(IdentityEdit::wanted).stream());
  }

  private Optional<IdentityEdit> editOf(String id) {
    return Optional.ofNullable(edits.get(id));
  }

  /**
   * Returns the plan's changes that show these memberships. A membership appears on the group that
   * stores it, and in {@code recover} also on the identity at its other end.
   */
  private List<PlannedChange> changesOf(Collection<Membership> links) {
    return changesOf(
        links.stream()
            .flatMap(link ->
                showsLinks(link.other()) || !changes.containsKey(link.holder())
                    ? Stream.of(link.holder(), link.other())
                    : Stream.of(link.holder())));
  }

  private boolean showsLinks(String id) {
    return changesOf(id).stream()
        .anyMatch(change ->
            change.has(SideEffect.JOINS_GROUPS) || change.has(SideEffect.REGAINS_SUBGROUPS));
  }

  private List<PlannedChange> changesOf(Stream<String> ids) {
    return ids.distinct().flatMap(id -> changesOf(id).stream()).toList();
  }

  private List<PlannedChange> changesOf(String id) {
    return changes.getOrDefault(id, List.of());
  }

  private WriteStep settings(Phase phase, IdentityEdit edit, JsonObject settings) {
    return step(phase, changesOf(edit.id()), () -> requests.settings(edit, settings));
  }

  private WriteStep step(Phase phase, List<PlannedChange> shown, Probe probe) {
    return WriteStep.of(phase, mount.namespace(), shown, probe);
  }
}

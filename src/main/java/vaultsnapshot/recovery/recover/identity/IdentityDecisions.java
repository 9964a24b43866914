package vaultsnapshot.recovery.recover.identity;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import vaultsnapshot.recovery.merge.Leftover;
import vaultsnapshot.recovery.merge.Reason;
import vaultsnapshot.recovery.merge.Wanted;
import vaultsnapshot.recovery.recover.identity.IdentityPlanner.Outcome;
import vaultsnapshot.recovery.recover.plan.Findings;
import vaultsnapshot.recovery.recover.plan.RecoveryRequest;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.write.IdentityRecords;
import vaultsnapshot.recovery.write.IdentityRemarks;
import vaultsnapshot.recovery.write.compare.Difference;
import vaultsnapshot.recovery.write.compare.Difference.Mark;
import vaultsnapshot.recovery.write.compare.Difference.State;
import vaultsnapshot.recovery.write.references.Ids;
import vaultsnapshot.recovery.write.references.ReferenceChange;

/** Turns the merge of entities and groups into the lines of a plan. */
final class IdentityDecisions {
  private static final String NEW_ID =
      "it gets a new ID, so MFA enforcements, OIDC assignments and policies that name the old one no longer apply to it";

  private static final String BY_NAME =
      "%s is known only by its name, because the snapshot comes from another cluster";

  private final RecoveryRequest request;
  private final IdentityRemarks remarks;
  private final Findings findings;
  private final Outcome outcome;
  private final Outcome kept;

  /**
   * @param kept what only {@code --overwrite} would write. With that option, it is the outcome
   */
  IdentityDecisions(
      RecoveryRequest request,
      IdentityRemarks remarks,
      Findings findings,
      Outcome outcome,
      Outcome kept) {
    this.request = request;
    this.remarks = remarks;
    this.findings = findings;
    this.outcome = outcome;
    this.kept = kept;
  }

  /**
   * Returns the paths of all lines.
   *
   * @param wanted by their complete paths. The path of a local alias has its entity
   */
  Set<String> decide(Map<String, Identity> wanted) {
    Map<String, List<Wanted.EntityOrGroup>> writes = outcome.merged().writesByOriginal();
    Map<String, List<Wanted.EntityOrGroup>> keptWrites = kept.merged().writesByOriginal();
    Map<String, List<Leftover>> notes =
        outcome.merged().merge().leftovers().stream()
            .collect(Collectors.groupingBy(note -> note.item().id()));
    Set<String> paths = new TreeSet<>(wanted.keySet());
    wanted.forEach((path, original) -> {
      boolean isNamed = request.selection().names(path);
      Leftover conflict = kept.blocked().get(original.id());
      String id = outcome.merged().idOf(original);
      List<Wanted.EntityOrGroup> own = writes.getOrDefault(id, List.of());
      boolean exists = outcome.before().get(id).isPresent();
      Difference difference;
      if (conflict != null && (own.isEmpty() || exists)) {
        // Without --overwrite, a folder promises nothing about what exists.
        boolean mayStay =
            !isNamed
                && !request.overwrite()
                && (exists || conflict.reason() == Reason.CREATED_AGAIN);
        difference = explain(conflict, mayStay ? State.LOSES_VALUE : State.FINAL);
      } else if (!own.isEmpty()
          && (request.overwrite() || !exists || !path.endsWith(original.path()))) {
        writes.remove(id);
        boolean replaces = request.overwrite() && (exists || outcome.replacesNamesakeOf(original));
        difference = describe(original, own, outcome, replaces ? State.LOSES_VALUE : State.MISSING);
      } else if (kept.merged().resultOf(original).isEmpty() && !path.endsWith(original.path())) {
        difference =
            Difference.because(
                "Its entity is missing. Recover that, which brings this alias along.");
      } else {
        difference =
            describe(
                original,
                keptWrites.getOrDefault(kept.merged().idOf(original), List.of()),
                kept,
                State.LOSES_VALUE);
      }
      difference = withNotes(withLostIds(difference, original), notes.getOrDefault(id, List.of()));
      findings.add(path, difference, isNamed, referencesOf(own));
    });
    // A child group stores its link to the parent. A group that only gains a member is named on
    // that member's line.
    wanted.values().forEach(original -> keptWrites.remove(kept.merged().idOf(original)));
    for (List<Wanted.EntityOrGroup> others : (request.overwrite() ? writes : keptWrites).values()) {
      Wanted.EntityOrGroup write = others.getFirst();
      if (remarks.changesOf(write).stream().anyMatch(field -> !field.removed().isEmpty())) {
        String path =
            write.item().path().text()
                + (wanted.containsKey(write.item().path().text()) ? " (the present one)" : "");
        findings.add(
            path, Difference.of(State.LOSES_VALUE, remarks.of(write)), false, referencesOf(others));
        paths.add(path);
      }
    }
    return paths;
  }

  /**
   * @param writes its own, and the removal of those that give way to it
   */
  private Difference describe(
      Identity original, List<Wanted.EntityOrGroup> writes, Outcome merge, State state) {
    boolean keepsIds = merge.reach().givesOldIds();
    List<String> steps = new ArrayList<>();
    for (Wanted.EntityOrGroup write : writes) {
      if (write.expected().isEmpty()) {
        steps.add(keepsIds ? "with its old ID" : NEW_ID);
      }
      steps.addAll(
          keepsIds || write.wanted().isPresent()
              ? remarks.of(write)
              : List.of(
                  "take its alias back from %s, which a login has created"
                      .formatted(write.expected().orElseThrow().name())));
    }
    merge
        .merged()
        .resultOf(original)
        .flatMap(result -> joinedGroups(result, merge))
        .ifPresent(steps::add);
    Difference difference = Difference.ofChanges(state, steps);
    if (merge.replacesNamesakeOf(original)) {
      return difference.createdAgain();
    }
    return !keepsIds && writes.stream().anyMatch(IdentityRecords::needsPause)
        ? difference.marked(Mark.NEW_ID)
        : difference;
  }

  /** Names the groups that store a membership with it only afterwards. */
  private static Optional<String> joinedGroups(Identity identity, Outcome merge) {
    Set<String> before =
        merge.before().get(identity.id()).stream()
            .flatMap(now -> merge.before().groupsNaming(now).stream())
            .map(Identity::id)
            .collect(Collectors.toSet());
    return merge.merged().afterwards().groupsNaming(identity).stream()
        .filter(group -> !before.contains(group.id()))
        .map(Identity::name)
        .sorted()
        .reduce((names, next) -> names + " " + next)
        .map(
            (identity.isEntity() ? "it joins these groups again: " : "these groups join it again: ")
                ::concat);
  }

  /** Adds the IDs and secrets that only a pause brings back. */
  private Difference withLostIds(Difference difference, Identity original) {
    boolean byName = outcome.reach().trustsNames();
    if (kept.merged().copies().containsKey(original.id())) {
      String why =
          byName
              ? BY_NAME.formatted("it")
              : "it was created again; --exact --overwrite brings the ID back";
      Difference ofCopy =
          difference.createdAgain().losing(List.of("its old ID (%s)".formatted(why)));
      return request.overwrite() && !byName ? ofCopy.marked(Mark.NEW_ID) : ofCopy;
    }
    List<String> lost = new ArrayList<>();
    if (!outcome.reach().givesOldIds() && !original.mfaMethods().isEmpty()) {
      lost.add("its MFA secrets, unless it still has them");
    }
    if (!outcome.reach().givesOldIds()
        && outcome
            .before()
            .get(original.id())
            .filter(now -> Identity.hasOtherAliasIds(original.asItem(), now.asItem()))
            .isPresent()) {
      lost.add("the old IDs of its aliases (that needs --exact --overwrite)");
    }
    return difference.losing(lost);
  }

  /** Adds the links that don't come back, and the copies that get one. */
  private Difference withNotes(Difference difference, List<Leftover> notes) {
    List<String> lost = new ArrayList<>();
    List<String> problems = new ArrayList<>();
    List<String> copies = new ArrayList<>();
    for (Leftover note : notes) {
      String other = request.show(note.details().getFirst());
      switch (note.reason()) {
        case LINK_TO_NAMESAKE -> {
          problems.add(IdentityRemarks.ofNamesake(note, request.api().namespace()));
          problems.addAll(IdentityRemarks.waysOut(note, request.api().namespace()));
        }
        case LINKED_TO_COPY ->
            copies.add(
                outcome.reach().trustsNames()
                    ? BY_NAME.formatted(other)
                    : IdentityRemarks.ofCopy(other));
        case KEPT_CREDENTIALS -> lost.add(Difference.keptCredentials("mfa_secrets"));
        default -> lost.add("its link to %s (that is gone, or excluded)".formatted(other));
      }
    }
    return difference.plus(State.LOSES_VALUE, copies).losing(lost).failing(problems);
  }

  private Difference explain(Leftover conflict, State state) {
    String other = request.show(String.join("", conflict.details()));
    String reason =
        switch (conflict.reason()) {
          case CREATED_AGAIN ->
              "It was deleted, and another one has its name now. To delete that one and bring back the original, add --exact --overwrite. To keep both, rename that one first.";
          case NAME_TAKEN ->
              "Another one has its name now. Rename that one first. If the snapshot has that one too, you can instead add its old path.";
          case ALIAS_TAKEN ->
              "%s has its alias now, and keeps it, because it is excluded, disabled or edited. Read that entity, delete it, run this command again, and repeat its edits on the recovered one."
                  .formatted(other);
          default ->
              "It can't join %s again, because that group is its member now. Take that group out of it first."
                  .formatted(other);
        };
    Difference difference = Difference.of(state, List.of(reason));
    return conflict.reason() == Reason.CREATED_AGAIN && request.overwrite()
        ? difference.marked(Mark.NEW_ID)
        : difference;
  }

  private ReferenceChange referencesOf(List<Wanted.EntityOrGroup> writes) {
    return outcome.reach().givesOldIds()
        ? IdentityRecords.referencesOf(writes)
        : referencesOfAliases(writes);
  }

  /** The API brings no ID back, and removes none. Only an alias can name a dead one. */
  private static ReferenceChange referencesOfAliases(List<Wanted.EntityOrGroup> writes) {
    Set<String> now = new HashSet<>();
    Set<String> afterwards = new HashSet<>();
    for (Wanted.EntityOrGroup write : writes) {
      write.expected().ifPresent(each -> now.addAll(Ids.in(each.fields().get("aliases"))));
      write.wanted().ifPresent(each -> afterwards.addAll(Ids.in(each.fields().get("aliases"))));
    }
    return ReferenceChange.between(now, afterwards);
  }
}

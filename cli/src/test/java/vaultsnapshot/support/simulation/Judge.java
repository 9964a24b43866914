package vaultsnapshot.support.simulation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.simulation.Thing.Kind;

/**
 * Judges a run of {@code undo} by four views of the cluster. Each has the things by their IDs.
 *
 * @param from before the accident
 * @param to after the accident
 * @param now after the later work
 * @param after after the run
 * @param rewritten the IDs of the KV v2 secrets that later work has written, even with the same
 *     value
 * @param expiring the IDs of the KV v2 secrets to which the accident gave an expiry, by writing
 *     them under {@code delete_version_after}, even with the same value
 * @param path the value of {@code --path}, or an empty text
 * @param excluded the value of {@code --exclude}, or an empty text
 */
public record Judge(
    Map<String, Thing> from,
    Map<String, Thing> to,
    Map<String, Thing> now,
    Map<String, Thing> after,
    Set<String> rewritten,
    Set<String> expiring,
    String path,
    String excluded) {

  /**
   * Returns the judge for whom each true copy has the place of its original, unless that is to come
   * back.
   */
  public Judge withCopies() {
    Map<String, String> copies = new HashMap<>();
    for (Thing old : from.values()) {
      boolean staysGone =
          old.isIdentity()
              && !isExcluded(old.id())
              && (to.containsKey(old.id()) || !isChosen(old.id()));
      now.keySet().stream()
          .filter(other ->
              staysGone
                  && !(to.containsKey(old.id()) && to.containsKey(other))
                  && (Thing.isCopy(old.id(), other, from, now)
                      || Thing.isCopy(old.id(), other, from, after)))
          .forEach(copy -> copies.put(old.id(), copy));
    }
    return new Judge(
        withIds(from, copies),
        withIds(to, copies),
        now,
        after,
        rewritten,
        expiring,
        path,
        excluded);
  }

  private static Map<String, Thing> withIds(Map<String, Thing> view, Map<String, String> ids) {
    return view.values().stream()
        .map(thing -> thing.withIds(ids))
        .collect(Collectors.toMap(Thing::id, thing -> thing));
  }

  /** Returns what is wrong with the run. */
  public List<String> findFaults(int exitCode, JsonPlan plan) {
    List<String> faults = new ArrayList<>();
    Set<String> named =
        Stream.of(Skip.Category.CONFLICT, Skip.Category.FAILED)
            .flatMap(category -> plan.skipped(category).stream())
            .collect(Collectors.toSet());
    List<String> left = new ArrayList<>();
    for (String id : allIds()) {
      if (!isAllowed(id)) {
        faults.add("lost or changed: " + describe(id));
      }
      if (isLogin(id) && hasPoliciesWithOtherSettings(id)) {
        faults.add("policies without their settings: " + describe(id));
      }
      if (isLeft(id)) {
        left.add(id);
      }
    }
    for (String id : left) {
      if (isChosen(id) && pathsOf(id).noneMatch(named::contains)) {
        faults.add("neither undone nor named: " + describe(id));
      } else if (isChosen(id) && !isBlocked(id)) {
        faults.add("not undone, though nothing is in the way: " + describe(id));
      }
    }
    Set<String> leftPaths =
        Stream.concat(left.stream(), expiring.stream().filter(this::hasLaterValue))
            .flatMap(this::pathsOf)
            .collect(Collectors.toSet());
    named.stream()
        // The judge doesn't read the keys of CAs, which ones are the default, and KV's settings.
        .filter(each ->
            !leftPaths.contains(each)
                && !each.matches(".*/config/(issuers|keys)|(secret|moved)/config"))
        .forEach(each -> faults.add("named without a reason: " + each));
    boolean isDone = named.isEmpty() && plan.skipped(Skip.Category.ADDED_ACCESS).isEmpty();
    if (exitCode != (isDone ? 0 : 3)) {
      faults.add("exit code %d, and these are named: %s".formatted(exitCode, named));
    }
    if ((exitCode == 0) != plan.status().equals("complete")) {
      faults.add(plan.status() + " with exit code " + exitCode);
    }
    return faults;
  }

  /** An ordinary undo must name each way in that the accident added, and nothing else as one. */
  public List<String> findAddedAccessFaults(JsonPlan plan) {
    List<String> named = plan.skipped(Skip.Category.ADDED_ACCESS);
    List<Thing> added =
        to.values().stream()
            .filter(thing -> !from.containsKey(thing.id()) && after.containsKey(thing.id()))
            .filter(thing -> isWayIn(after.get(thing.id())))
            .toList();
    List<String> faults = new ArrayList<>();
    for (Thing thing : added) {
      // A replacement is reported through its original, and an item through its added mount.
      boolean standsAlone =
          (isMovedReplacement(thing)
                  || from.values().stream().noneMatch(old -> isInPlaceOf(old, thing)))
              && from.keySet().containsAll(thing.needs());
      if (standsAlone && isChosen(thing.id()) && !named.contains(reportedPathOf(thing))) {
        faults.add("added access isn't named: " + describe(thing.id()));
      }
    }
    named.stream()
        .filter(each -> added.stream().map(this::reportedPathOf).noneMatch(each::equals))
        .forEach(each -> faults.add("named as added access without a reason: " + each));
    return faults;
  }

  private String reportedPathOf(Thing added) {
    return isMovedReplacement(added) ? after.get(added.id()).path() : added.path();
  }

  /** Returns whether an auth method took a deleted one's path, and has left it since. */
  private boolean isMovedReplacement(Thing added) {
    return added.kind() == Kind.ENGINE
        && !after.get(added.id()).path().equals(added.path())
        && from.values().stream()
            .anyMatch(old -> old.path().equals(added.path()) && !to.containsKey(old.id()));
  }

  private boolean isWayIn(Thing thing) {
    boolean isIdentityWithPolicies =
        thing.path().matches("identity/(entity|group)/.+")
            && thing.fields().keySet().stream().anyMatch(field -> field.startsWith("policy "));
    return !thing.isLink()
        && (isIdentityWithPolicies
            || isLogin(thing.id())
            || (thing.kind() == Kind.ENGINE && thing.path().startsWith("auth/")));
  }

  /** Later work on a value that had only gained an expiry is a conflict, which no view shows. */
  private boolean hasLaterValue(String id) {
    return from.containsKey(id)
        && (rewritten.contains(id)
            || !Objects.equals(valueOf(to.get(id), "value"), valueOf(now.get(id), "value")));
  }

  private boolean isLogin(String id) {
    return first(id).path().matches("auth/[^/]+/(role|users)/.+");
  }

  private boolean hasOtherSettings(String id) {
    return Stream.of(from, now, after).allMatch(view -> view.containsKey(id))
        && !Objects.equals(valueOf(from.get(id), "rest"), valueOf(after.get(id), "rest"));
  }

  private boolean hasPoliciesWithOtherSettings(String id) {
    return hasOtherSettings(id)
        && fieldsOf(now.get(id), after.get(id))
            .filter(field -> field.startsWith("policy "))
            .anyMatch(field ->
                !Objects.equals(valueOf(now.get(id), field), valueOf(after.get(id), field)));
  }

  /** Returns whether the run has left a thing alone, or changed only what the accident did. */
  private boolean isAllowed(String id) {
    Thing old = from.get(id);
    Thing present = now.get(id);
    Thing result = after.get(id);
    if (isSame(present, result)) {
      return true;
    }
    if (!mayTouch(id)) {
      return false;
    }
    if (present == null) {
      return isSame(old, result) && (!to.containsKey(id) || wentWithSuccessor(id));
    }
    if (result == null) {
      boolean hasNoOwner =
          old != null
              && old.kind() == Kind.ALIAS
              && Stream.of(old, present)
                  .noneMatch(alias -> after.containsKey(alias.needs().getFirst()));
      return (old == null || hasNoOwner || hasLostItsOwnerLater(old)) && mayGo(present);
    }
    if (old == null) {
      return to.containsKey(id) && hasOnlyMovedAside(present, result);
    }
    return fieldsOf(present, result)
            .allMatch(field ->
                Objects.equals(valueOf(present, field), valueOf(result, field))
                    || (!field.equals(Thing.VERSIONS)
                        && (to.containsKey(id) || old.kind() == Kind.SECRET)
                        && Objects.equals(valueOf(to.get(id), field), valueOf(present, field))
                        && Objects.equals(valueOf(old, field), valueOf(result, field))))
        || isQuotaOfEmptySuccessor(present);
  }

  /** Links, engines and their own settings and CAs can be implied by what is chosen. */
  private boolean mayTouch(String id) {
    Thing thing = first(id);
    boolean isImplied =
        thing.isLink()
            || !from.containsKey(id)
            || Stream.concat(Stream.of(id), thing.needs().stream())
                .anyMatch(each ->
                    from.containsKey(each)
                        && from.get(each).kind() == Kind.ENGINE
                        && !to.containsKey(each));
    boolean goesWithItsOwner =
        thing.isLink()
            && thing.needs().stream()
                .anyMatch(end -> now.containsKey(end) && !after.containsKey(end));
    return goesWithItsOwner
        || isQuotaOfEmptySuccessor(now.get(id))
        || (!isExcluded(id) && (isChosen(id) || isImplied));
  }

  /** An alias that the accident has moved can't go back then, but mustn't stay either. */
  private boolean hasLostItsOwnerLater(Thing old) {
    String owner = old.needs().stream().findFirst().orElse("");
    return (old.kind() == Kind.ALIAS || old.kind() == Kind.QUOTA)
        && to.containsKey(owner)
        && !now.containsKey(owner);
  }

  private boolean wentWithSuccessor(String id) {
    return to.get(id).kind() == Kind.QUOTA && !now.containsKey(to.get(id).needs().getFirst());
  }

  /** Its path is that of the original now. */
  private boolean isQuotaOfEmptySuccessor(Thing quota) {
    return quota != null
        && quota.kind() == Kind.QUOTA
        && now.containsKey(quota.needs().getFirst())
        && !after.containsKey(quota.needs().getFirst())
        && after.containsKey(quota.id());
  }

  /** Returns whether something that is newer than the first snapshot may be gone. */
  private boolean mayGo(Thing thing) {
    boolean isUnedited = isSame(to.get(thing.id()), thing);
    return switch (thing.kind()) {
      case MEMBERSHIP -> isUnedited;
      case ALIAS -> isUnedited || now.get(thing.needs().getFirst()).isFromLogin();
      case TUNING -> !after.containsKey(thing.needs().getFirst());
      case ENGINE -> hasOriginalInItsPlace(thing) && isEmpty(thing);
      case WITH_ID ->
          (isUnedited
                  && hasOriginalInItsPlace(thing)
                  && !thing.path().matches(".*/(keys|issuer)/.*"))
              || thing.isFromLogin();
      default -> false;
    };
  }

  private boolean isEmpty(Thing engine) {
    return now.values().stream()
        .noneMatch(other -> !other.equals(engine) && other.path().startsWith(engine.path()));
  }

  private boolean hasOriginalInItsPlace(Thing successor) {
    String name = successor.path().replaceFirst("(?s).*/(?=.)", "");
    return after.values().stream()
        .anyMatch(other ->
            !other.isLink() && !now.containsKey(other.id()) && other.path().endsWith(name));
  }

  /** A revert returns the transit key that its run had moved aside. */
  private boolean hasRenamedKeyInItsPlace(Thing successor) {
    return successor.path().contains("/keys/")
        && from.values().stream()
            .anyMatch(
                old -> old.path().equals(successor.path()) && isSame(old, after.get(old.id())));
  }

  private boolean hasOnlyMovedAside(Thing present, Thing result) {
    return isQuotaOfEmptySuccessor(present)
        || ((hasOriginalInItsPlace(present) || hasRenamedKeyInItsPlace(present))
            && !hasLaterWorkIn(present.id())
            && String.valueOf(valueOf(result, "name")).contains("-replaced")
            && fieldsOf(present, result)
                .allMatch(field ->
                    field.equals("name")
                        || Objects.equals(valueOf(present, field), valueOf(result, field))));
  }

  /** Returns whether a change of the accident is still there, or was replaced by later work. */
  private boolean isLeft(String id) {
    Thing old = from.get(id);
    Thing damaged = to.get(id);
    Thing result = after.get(id);
    Thing any = first(id);
    if (isSameSettings(old, damaged) || (old == null && !any.isLink())) {
      return false;
    }
    if (any.kind() == Kind.MEMBERSHIP
        && to.keySet().containsAll(any.needs())
        && from.containsKey(any.needs().getFirst())
        && !now.containsKey(any.needs().getFirst())) {
      return true; // The accident has edited a group, and that was deleted later.
    }
    if (old != null && old.lacksValue() && damaged != null && !damaged.lacksValue()) {
      return false; // A secret that gets its first value counts as added.
    }
    if (old == null) {
      // What the accident has added stays, with its links.
      return result != null
          && from.containsKey(any.needs().getFirst())
          && !replacesDeadAlias(result);
    }
    if (any.isLink() || any.kind() == Kind.QUOTA) {
      if (hasLostItsOwnerLater(old) && result != null) {
        return any.kind() == Kind.QUOTA
            || (isSame(damaged, result) && from.containsKey(result.needs().getFirst()));
      }
      boolean hasLostAnEnd = !after.keySet().containsAll(old.needs());
      boolean isRepaired =
          any.kind() == Kind.ALIAS
              && after.values().stream()
                  .anyMatch(other -> isSame(old, other) && !to.containsKey(other.id()));
      return hasLostAnEnd ? hasUnlinkedNamesake(old) : !isRepaired && !isSame(old, result);
    }
    if (damaged == null && result != null && now.containsKey(id) && old.kind() == Kind.SECRET) {
      // Settings that were written later, and that the secret didn't have, can stay.
      return !result.fields().entrySet().containsAll(old.fields().entrySet());
    }
    if (result == null || damaged == null) {
      return result == null
          || (old.kind() != Kind.WITH_ID
              && old.kind() != Kind.ENGINE
              && !isSameSettings(old, result));
    }
    return fieldsOf(old, damaged)
        .filter(field -> !(isLogin(id) && field.equals("rest")))
        .anyMatch(field ->
            !field.equals(Thing.VERSIONS)
                && !Objects.equals(valueOf(old, field), valueOf(damaged, field))
                && !Objects.equals(valueOf(old, field), valueOf(result, field)));
  }

  /** Its entity had that name at a login method that is gone. */
  private boolean replacesDeadAlias(Thing added) {
    return added.kind() == Kind.ALIAS
        && from.get(added.needs().getFirst())
            .linksIn(from)
            .filter(old -> old.kind() == Kind.ALIAS && !after.containsKey(old.needs().getLast()))
            .anyMatch(old -> old.aliasName().equals(added.aliasName()));
  }

  /** Returns whether one end of a membership is gone, and its namesake lacks that membership. */
  private boolean hasUnlinkedNamesake(Thing link) {
    if (link.kind() != Kind.MEMBERSHIP) {
      return false;
    }
    List<String> ends =
        link.needs().stream()
            .flatMap(end ->
                after.containsKey(end)
                    ? Stream.of(end)
                    : after.values().stream()
                        .filter(other ->
                            other.isIdentity() && other.path().equals(from.get(end).path()))
                        .map(Thing::id))
            .toList();
    return ends.size() == 2
        && ends.stream().anyMatch(link.needs()::contains)
        && !after.containsKey(String.join(" ", ends));
  }

  /** Returns whether later work, or something that stays, is a reason to leave a change. */
  private boolean isBlocked(String id) {
    Thing thing = first(id);
    if (!isSameSettings(to.get(id), now.get(id))) {
      return true;
    }
    if (thing.isLink()) {
      return isLinkBlocked(thing);
    }
    if (thing.kind() == Kind.QUOTA) {
      // An engine can have only one.
      return hasLostItsOwnerLater(thing)
          || mayHaveOutdatedPath(thing)
          || after.values().stream()
              .anyMatch(other ->
                  other.kind() == Kind.QUOTA
                      && !other.id().equals(id)
                      && other.needs().equals(thing.needs()));
    }
    return !after.keySet().containsAll(thing.needs())
        || Stream.of(to, now)
            .flatMap(view -> view.values().stream())
            .filter(other -> !other.id().equals(id) && isInPlaceOf(other, thing))
            .anyMatch(other -> to.containsKey(id) || !isUntouchedSuccessor(other.id()));
  }

  /** If its mount moved before the first snapshot, that snapshot doesn't show what it limited. */
  private boolean mayHaveOutdatedPath(Thing quota) {
    Thing mount = from.get(quota.needs().getFirst());
    return mount != null && mount.path().endsWith("moved/");
  }

  private static boolean isInPlaceOf(Thing other, Thing thing) {
    return other.kind() == thing.kind()
        && other.needs().equals(thing.needs())
        && (thing.needs().isEmpty()
            ? other.path().equals(thing.path())
            : lastPart(other).equals(lastPart(thing)));
  }

  private boolean hasLaterWorkIn(String engine) {
    return now.containsKey(engine)
        && !isEmpty(now.get(engine))
        && allIds().stream()
            .map(this::first)
            .filter(item -> item.needs().contains(engine) && !item.isLink())
            .filter(item -> item.kind() != Kind.TUNING && item.kind() != Kind.QUOTA)
            .anyMatch(item ->
                rewritten.contains(item.id()) || !isSame(to.get(item.id()), now.get(item.id())));
  }

  private static String lastPart(Thing thing) {
    return thing.path().substring(thing.path().lastIndexOf('/'));
  }

  /** Such a one must give way. One that an added group lists can't, because that group stays. */
  private boolean isUntouchedSuccessor(String id) {
    return !from.containsKey(id)
        && isSameSettings(to.get(id), now.get(id))
        && !hasLaterWorkIn(id)
        && allIds().stream()
            .filter(other -> first(other).isLink())
            .filter(link ->
                Stream.of(to, now)
                    .anyMatch(
                        view -> view.containsKey(link) && view.get(link).needs().contains(id)))
            .allMatch(link ->
                isSame(to.get(link), now.get(link))
                    && (!after.containsKey(link) || first(link).needs().getFirst().equals(id)));
  }

  /** Another alias can have its login or its place, and a group can't contain itself. */
  private boolean isLinkBlocked(Thing link) {
    if (link.kind() == Kind.MEMBERSHIP) {
      return from.containsKey(link.id())
          && (!after.keySet().containsAll(link.needs())
              || isInside(link.needs().getLast(), link.needs().getFirst()));
    }
    List<String> own = List.of(link.fields().get("rest").split(" "));
    boolean hasDeletedSuccessor =
        to.values().stream().anyMatch(other -> isSame(link, other) && !now.containsKey(other.id()));
    return hasDeletedSuccessor
        || after.values().stream()
            .filter(other -> other.kind() == Kind.ALIAS && !other.id().equals(link.id()))
            .map(other -> List.of(other.fields().get("rest").split(" ")))
            .anyMatch(other ->
                other.get(1).equals(own.get(1))
                    && (other.get(0).equals(own.get(0)) || other.get(2).equals(own.get(2))));
  }

  private boolean isInside(String group, String outer) {
    return group.equals(outer)
        || after.values().stream()
            .filter(link -> link.kind() == Kind.MEMBERSHIP && link.needs().getFirst().equals(group))
            .anyMatch(link -> isInside(link.needs().getLast(), outer));
  }

  private boolean isChosen(String id) {
    boolean hasExcludedEnd =
        first(id).isLink()
            && Stream.of(from, to)
                .filter(view -> view.containsKey(id))
                .flatMap(view -> view.get(id).needs().stream())
                .anyMatch(end -> matches(excluded, end));
    return (path.isEmpty() || matches(path, id)) && !isExcluded(id) && !hasExcludedEnd;
  }

  private boolean isExcluded(String id) {
    return matches(excluded, id);
  }

  private boolean matches(String typed, String id) {
    if (typed.isEmpty() || !allIds().contains(id)) {
      return false;
    }
    Thing thing = first(id);
    if (thing.isLink()) {
      return matches(typed, thing.needs().getFirst());
    }
    String folder = typed.endsWith("/") ? typed : typed + "/";
    return Stream.of(thing, to.get(id))
            .filter(Objects::nonNull)
            .anyMatch(each -> each.path().equals(typed) || each.path().startsWith(folder))
        || (thing.kind() == Kind.TUNING && matches(typed, thing.needs().getFirst()));
  }

  /** Returns the paths under which the command can name a thing. */
  private Stream<String> pathsOf(String id) {
    Thing thing = first(id);
    Stream<String> owner =
        thing.needs().stream()
            .limit(
                thing.kind() == Kind.MEMBERSHIP && !after.keySet().containsAll(thing.needs())
                    ? 2
                    : 1)
            .filter(each -> thing.isLink() || !to.containsKey(each))
            .filter(from::containsKey)
            .map(each -> from.get(each).path());
    return Stream.concat(Stream.of(thing.path()), owner);
  }

  private Thing first(String id) {
    return Stream.of(from, to, now, after)
        .filter(view -> view.containsKey(id))
        .findFirst()
        .orElseThrow()
        .get(id);
  }

  private Set<String> allIds() {
    return Stream.of(from, to, now, after)
        .flatMap(view -> view.keySet().stream())
        .collect(Collectors.toSet());
  }

  private static boolean isSame(Thing one, Thing other) {
    return isSameSettings(one, other)
        && Objects.equals(valueOf(one, Thing.VERSIONS), valueOf(other, Thing.VERSIONS));
  }

  private static boolean isSameSettings(Thing one, Thing other) {
    return Optional.ofNullable(one)
        .map(Thing::settings)
        .equals(Optional.ofNullable(other).map(Thing::settings));
  }

  private static Stream<String> fieldsOf(Thing one, Thing other) {
    return Stream.concat(one.fields().keySet().stream(), other.fields().keySet().stream());
  }

  private static String valueOf(Thing thing, String field) {
    return thing == null ? null : thing.fields().get(field);
  }

  private String describe(String id) {
    return first(id).kind()
        + " "
        + first(id).path()
        + " "
        + id
        + Stream.of(from, to, now, after)
            .map(view -> view.containsKey(id) ? view.get(id).fields().toString() : "none")
            .collect(Collectors.joining(" -> ", ": ", ""));
  }
}

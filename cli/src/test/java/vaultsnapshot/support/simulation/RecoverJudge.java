package vaultsnapshot.support.simulation;

import com.google.gson.JsonPrimitive;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.recovery.plan.Skip.Category;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.simulation.Thing.Kind;

/**
 * Judges a run of {@code recover} by three views of the cluster. Each has the things by their IDs.
 */
public final class RecoverJudge {
  /** The categories in which a plan reports an item that it should have recovered. */
  private static final List<Category> PROBLEMS =
      List.of(Category.CONFLICT, Category.FAILED, Category.NEEDS_REPAIR);

  private final Map<String, Thing> from;
  private final Map<String, Thing> now;
  private final Map<String, Thing> after;
  private final Command command;

  /**
   * What the operator has typed.
   *
   * @param excluded the value of {@code --exclude}, or an empty text
   */
  public record Command(List<String> paths, String excluded, boolean overwrite, boolean exact) {
    /** Returns the arguments after {@code recover}. */
    public List<String> arguments() {
      List<String> arguments = new ArrayList<>(paths);
      arguments.add("--json");
      if (!excluded.isEmpty()) {
        arguments.addAll(List.of("--exclude", excluded));
      }
      if (overwrite) {
        arguments.add("--overwrite");
      }
      if (exact) {
        arguments.add("--exact");
      }
      return arguments;
    }
  }

  /**
   * @param from in the snapshot
   * @param now before the run
   * @param after after the run
   */
  public RecoverJudge(
      Map<String, Thing> from, Map<String, Thing> now, Map<String, Thing> after, Command command) {
    this.from = from;
    this.now = now;
    this.after = after;
    this.command = command;
  }

  /** Returns what is wrong with the run. */
  public List<String> findFaults(int exitCode, JsonPlan plan) {
    List<String> faults = new ArrayList<>();
    for (Thing present : now.values()) {
      if (!present.equals(after.get(present.id())) && !mayChange(present)) {
        faults.add("lost or changed: " + describe(present));
      }
    }
    for (Thing result : after.values()) {
      if (!now.containsKey(result.id()) && !mayAppear(result)) {
        faults.add("wasn't asked for, or wasn't so in the snapshot: " + describe(result));
      }
    }
    for (Thing old : from.values()) {
      if (isChosen(old) && !isBack(old, plan) && (exitCode == 0 || !explainsAbsence(plan, old))) {
        faults.add("isn't back, and the plan doesn't say why: " + describe(old));
      }
    }
    return faults;
  }

  /**
   * Returns whether the plan has a blocker, which stops every write, or reports a problem with the
   * item, its mount or something else that it needs.
   */
  private boolean explainsAbsence(JsonPlan plan, Thing old) {
    if (!plan.skipped(Category.BLOCKER).isEmpty()) {
      return true;
    }
    Set<String> reported =
        PROBLEMS.stream().flatMap(kind -> plan.skipped(kind).stream()).collect(Collectors.toSet());
    return Stream.concat(Stream.of(old.id()), old.needs().stream())
        .flatMap(this::pathsOf)
        .anyMatch(reported::contains);
  }

  /** Returns each path that a thing has had. */
  private Stream<String> pathsOf(String id) {
    return Stream.of(from, now, after)
        .filter(view -> view.containsKey(id))
        .map(view -> view.get(id).path());
  }

  private boolean mayChange(Thing present) {
    Thing old = from.get(present.id());
    Thing result = after.get(present.id());
    if (present.isLink()) {
      return mayLoseLink(present) || (result != null && hasOnlyNewPath(present, result));
    }
    if (result != null && hasOnlyNewPath(present, result) && present.kind() != Kind.ENGINE) {
      return true;
    }
    if (old == null) {
      return givesWay(present);
    }
    return (mayReplace(old) || (present.lacksValue() && !old.lacksValue()))
        && isChosen(old)
        && result != null
        && Objects.equals(
            present.fields().get(Thing.VERSIONS), result.fields().get(Thing.VERSIONS));
  }

  /** Its engine has moved back, or its owner has its old name. */
  private static boolean hasOnlyNewPath(Thing present, Thing result) {
    return present.fields().equals(result.fields());
  }

  /** Returns whether something that is newer than the snapshot may be replaced. */
  private boolean givesWay(Thing newer) {
    if (newer.isFromLogin()) {
      return newer.linksIn(now).allMatch(link -> link.kind() == Kind.ALIAS);
    }
    if (newer.kind() == Kind.TUNING) {
      return givesWay(now.get(newer.needs().getFirst()));
    }
    if (newer.kind() == Kind.QUOTA) {
      // It limits a path, and an empty engine there has given way.
      return after.containsKey(newer.id()) && !after.keySet().containsAll(newer.needs());
    }
    boolean isEmptyEngine =
        newer.kind() == Kind.ENGINE
            && now.values().stream()
                .noneMatch(other -> !other.equals(newer) && other.path().startsWith(newer.path()));
    // What a key has encrypted would be lost with it.
    boolean isKey = newer.path().contains("/keys/");
    return from.values().stream()
        .filter(old -> isChosen(old) && isInPlaceOf(newer, old))
        .anyMatch(
            old -> isEmptyEngine || (mayReplace(old) && (!isKey || after.containsKey(newer.id()))));
  }

  private boolean mayLoseLink(Thing link) {
    if (link.needs().stream().anyMatch(end -> now.containsKey(end) && !after.containsKey(end))) {
      return true; // Its end is judged by itself.
    }
    if (link.kind() == Kind.ALIAS && now.get(link.needs().getFirst()).isFromLogin()) {
      return after.values().stream().anyMatch(other -> other.hasLoginOf(link));
    }
    boolean isTakenBack =
        from.values().stream()
            .anyMatch(old -> isChosen(old) && (old.hasLoginOf(link) || old.id().equals(link.id())));
    boolean hasChosenEnd =
        from.values().stream()
            .filter(this::isChosen)
            .anyMatch(old ->
                standIn(old.id(), now).filter(link.needs()::contains).isPresent()
                    || (old.isIdentity()
                        && link.needs().stream()
                            .anyMatch(end ->
                                now.containsKey(end) && now.get(end).path().equals(old.path()))));
    return command.overwrite() && (isTakenBack || hasChosenEnd);
  }

  private boolean mayAppear(Thing result) {
    if (result.isLink()) {
      return from.values().stream()
          .filter(old -> old.kind() == result.kind() && isSameLink(old, result))
          .anyMatch(old ->
              old.needs().stream()
                  .map(from::get)
                  .filter(Objects::nonNull)
                  .noneMatch(this::isExcluded));
    }
    return from.values().stream()
        .filter(old -> old.id().equals(result.id()) || isInPlaceOf(result, old))
        .anyMatch(old -> isChosen(old) || isNeeded(old));
  }

  /** An item can't come back without its engine. */
  private boolean isNeeded(Thing old) {
    String engine = old.kind() == Kind.TUNING ? old.needs().getFirst() : old.id();
    return from.values().stream()
        .anyMatch(other -> isChosen(other) && other.needs().contains(engine) && !other.isLink());
  }

  /** A link may only join the originals and their true copies. */
  private boolean isSameLink(Thing old, Thing result) {
    if (old.kind() == Kind.ALIAS) {
      return old.hasLoginOf(result)
          && standIn(old.needs().getFirst(), after).equals(Optional.of(result.needs().getFirst()));
    }
    return old.needs().stream()
        .map(end -> standIn(end, after).orElse(""))
        .toList()
        .equals(result.needs());
  }

  /**
   * Returns the ID of the original, of its true copy, or of what the run has created in its place.
   * A namesake that the run has only made similar doesn't count.
   */
  private Optional<String> standIn(String id, Map<String, Thing> view) {
    if (view.containsKey(id) || !from.containsKey(id) || !from.get(id).isIdentity()) {
      return Optional.of(id).filter(view::containsKey);
    }
    return view.values().stream()
        .filter(other -> other.isIdentity() && other.path().equals(from.get(id).path()))
        .map(Thing::id)
        .filter(other ->
            !now.containsKey(other)
                || Thing.isCopy(id, other, from, now)
                || Thing.isCopy(id, other, from, after))
        .findFirst();
  }

  private boolean isBack(Thing old, JsonPlan plan) {
    if (old.isLink()) {
      return isLinkBack(old, plan);
    }
    boolean mustBeSame = mayReplace(old);
    if (!mustBeSame && hasLostAnAliasToAnother(old) && mentions(plan, old.path())) {
      return true; // Taking it back needs --overwrite.
    }
    if (old.lacksValue() && now.containsKey(old.id()) && !now.get(old.id()).lacksValue()) {
      return true; // Its first value was added, and stays.
    }
    return after.values().stream()
        .filter(result -> result.id().equals(old.id()) || isInPlaceOf(result, old))
        .anyMatch(result -> {
          boolean hasExisted = now.containsKey(result.id());
          boolean needsItsId = command.exact() && old.isIdentity() && (mustBeSame || !hasExisted);
          return (!needsItsId || result.id().equals(old.id()))
              && ((hasExisted && !mustBeSame) || hasSettingsOf(old, result));
        });
  }

  private boolean hasLostAnAliasToAnother(Thing old) {
    return old.linksIn(from)
        .anyMatch(alias ->
            now.values().stream()
                .filter(other ->
                    other.hasLoginOf(alias)
                        || (other.kind() == Kind.ALIAS && other.id().equals(alias.id())))
                .anyMatch(other -> !other.needs().contains(old.id())));
  }

  private boolean hasSettingsOf(Thing old, Thing result) {
    // A quota names its engine, which can have come back through the API with another UUID.
    return old.kind() == Kind.QUOTA
        ? old.fields()
            .get("rest")
            .split(" ", -1)[0]
            .equals(result.fields().get("rest").split(" ", -1)[0])
        : old.settings().equals(result.settings());
  }

  private boolean isLinkBack(Thing old, JsonPlan plan) {
    boolean mustBeBack =
        command.overwrite()
            || standIn(old.needs().getFirst(), after)
                .filter(id -> !now.containsKey(id))
                .isPresent();
    if (!mustBeBack
        || after.values().stream()
            .anyMatch(link -> link.kind() == old.kind() && isSameLink(old, link))) {
      return true;
    }
    Thing otherEnd = from.get(old.needs().getLast());
    // Without its other end, it is left out and named. With a namesake there, it is a conflict.
    boolean hasNamesake =
        old.kind() == Kind.MEMBERSHIP
            && after.values().stream()
                .anyMatch(other -> other.isIdentity() && other.path().equals(otherEnd.path()));
    return otherEnd == null
        || (mentions(plan, otherEnd.path())
            && (isExcluded(otherEnd) || (standIn(otherEnd.id(), after).isEmpty() && !hasNamesake)));
  }

  /**
   * Returns whether a thing has the old one's name, in its engine or in that engine's successor.
   */
  private boolean isInPlaceOf(Thing other, Thing old) {
    if (other.kind() != old.kind() || other.isLink()) {
      return false;
    }
    String engine = old.needs().stream().findFirst().orElse("");
    if (old.kind() == Kind.QUOTA || !now.containsKey(engine)) {
      return other.path().equals(old.path());
    }
    String name =
        old.path().substring(Math.min(from.get(engine).path().length(), old.path().length()));
    return old.kind() != Kind.TUNING
        && other.needs().equals(old.needs())
        && Stream.of(now, after)
            .filter(view -> view.containsKey(engine))
            .anyMatch(view -> other.path().equals(view.get(engine).path() + name));
  }

  /** Some items need no {@code --overwrite} if their own path is typed. */
  private boolean mayReplace(Thing old) {
    return command.overwrite()
        || (old.kind() != Kind.ENGINE && command.paths().contains(old.path()));
  }

  private boolean isChosen(Thing old) {
    return command.paths().stream().anyMatch(typed -> matches(typed, old)) && !isExcluded(old);
  }

  private boolean isExcluded(Thing old) {
    return !command.excluded().isEmpty() && matches(command.excluded(), old);
  }

  /** The path of an engine includes its tuning. */
  private boolean matches(String typed, Thing old) {
    return old.path().equals(typed)
        || (typed.endsWith("/") && old.path().startsWith(typed))
        || (old.kind() == Kind.TUNING && matches(typed, from.get(old.needs().getFirst())));
  }

  private String describe(Thing thing) {
    return "%s %s %s".formatted(thing.kind(), thing.path(), thing.id())
        + Stream.of(from, now, after)
            .map(view ->
                view.containsKey(thing.id()) ? view.get(thing.id()).fields().toString() : "none")
            .collect(Collectors.joining(" -> ", ": ", ""));
  }

  private static boolean mentions(JsonPlan plan, String path) {
    return plan.json().toString().contains(new JsonPrimitive(path).toString());
  }
}

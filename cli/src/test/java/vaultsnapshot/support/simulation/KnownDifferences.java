package vaultsnapshot.support.simulation;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import vaultsnapshot.support.simulation.Thing.Kind;

/** The cases in which {@code recover} and {@code undo} differ on purpose. */
public record KnownDifferences(
    Map<String, Thing> from, Map<String, Thing> now, List<String> paths) {
  /**
   * Returns the row of the last table in {@code docs/reference/items.md} that applies, if any does.
   */
  public Optional<String> find() {
    Map<String, Boolean> rows = new LinkedHashMap<>();
    rows.put(
        "a part of a disabled engine",
        from.values().stream()
            .anyMatch(engine ->
                isDisabled(engine)
                    && !isChosen(engine)
                    && paths.stream().anyMatch(path -> path.startsWith(engine.path()))));
    rows.put(
        "a new engine has the path",
        anyChosen(old ->
            isDisabled(old)
                && now.values().stream()
                    .anyMatch(other ->
                        other.path().startsWith(old.path()) && other.kind() != Kind.ENGINE)));
    rows.put(
        "an engine's quotas and aliases",
        anyChosen(old ->
            isDisabled(old)
                && from.values().stream()
                    .anyMatch(other ->
                        (other.kind() == Kind.QUOTA || other.isLink())
                            && other.needs().contains(old.id())
                            && !other.equals(now.get(other.id())))));
    rows.put(
        "created again",
        anyChosen(old ->
            old.kind() == Kind.WITH_ID
                && !old.isIdentity()
                && !now.containsKey(old.id())
                && hasNamesake(old)));
    rows.put(
        "a name is taken",
        anyChosen(old ->
            old.kind() == Kind.WITH_ID
                && hasNamesake(old)
                && (now.containsKey(old.id())
                    || namesakesOf(old).anyMatch(other -> from.containsKey(other.id())))));
    rows.put(
        "a secret's first value",
        anyChosen(old ->
            old.lacksValue() && now.containsKey(old.id()) && !now.get(old.id()).lacksValue()));
    rows.put(
        "a path without a slash",
        from.values().stream()
            .anyMatch(old -> paths.stream().anyMatch(path -> old.path().startsWith(path + "/"))));
    rows.put(
        "a later path",
        from.values().stream()
            .anyMatch(
                old -> !isChosen(old) && now.containsKey(old.id()) && isChosen(now.get(old.id()))));
    return rows.keySet().stream().filter(rows::get).findFirst();
  }

  private boolean anyChosen(Predicate<Thing> test) {
    return from.values().stream().filter(this::isChosen).anyMatch(test);
  }

  private boolean isChosen(Thing thing) {
    return paths.stream()
        .anyMatch(path ->
            thing.path().equals(path) || (path.endsWith("/") && thing.path().startsWith(path)));
  }

  private boolean isDisabled(Thing old) {
    return old.kind() == Kind.ENGINE && !now.containsKey(old.id());
  }

  private boolean hasNamesake(Thing old) {
    return namesakesOf(old).findAny().isPresent();
  }

  private Stream<Thing> namesakesOf(Thing old) {
    String name = old.path().replaceFirst(".*/(?=.*/)", "");
    return now.values().stream()
        .filter(other ->
            other.kind() == old.kind()
                && !other.id().equals(old.id())
                && other.needs().equals(old.needs()))
        .filter(other ->
            old.isIdentity() ? other.path().equals(old.path()) : other.path().endsWith(name));
  }
}

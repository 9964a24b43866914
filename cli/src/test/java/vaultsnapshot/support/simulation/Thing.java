package vaultsnapshot.support.simulation;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Something in a cluster, as the API shows it.
 *
 * @param id its kind and its ID. One without an ID has its engine's UUID and its name
 * @param path as {@code diff} prints it. A link has the path of the item that stores it
 * @param fields each is merged alone. Those with their default are missing
 * @param needs the IDs of its engine, or of a link's ends. The one that stores a link comes first
 */
public record Thing(
    Kind kind, String id, String path, Map<String, String> fields, List<String> needs) {
  /** The field with the number of a key's versions. A rotation is no edit, and never goes back. */
  static final String VERSIONS = "versions";

  enum Kind {
    ENGINE,
    TUNING,
    SECRET,
    /** A policy, user or PKI role. Nothing tells it from a namesake. */
    NAMED,
    /** An AppRole, transit key, CA, entity or group. */
    WITH_ID,
    QUOTA,
    MEMBERSHIP,
    ALIAS
  }

  /** Returns whether {@code diff} shows it for certain, alone or as a part of a deleted engine. */
  public boolean wasChangedIn(Map<String, Thing> later) {
    Thing other = later.get(id);
    return !isLink()
        && kind != Kind.TUNING
        && kind != Kind.QUOTA
        && (other == null || !other.fields.equals(fields));
  }

  boolean isLink() {
    return kind == Kind.MEMBERSHIP || kind == Kind.ALIAS;
  }

  Map<String, String> settings() {
    Map<String, String> settings = new TreeMap<>(fields);
    settings.remove(VERSIONS);
    return settings;
  }

  /** Returns whether it is a KV secret that has only metadata. */
  boolean lacksValue() {
    return kind == Kind.SECRET && !fields.containsKey("value");
  }

  boolean isIdentity() {
    return kind == Kind.WITH_ID && path.startsWith("identity/");
  }

  /** Returns whether it is an entity that a login has created, and that has no settings. */
  boolean isFromLogin() {
    return fields.size() == 1 && fields.getOrDefault("name", "").matches("entity_\\S+");
  }

  /** Returns the aliases and memberships of an entity or group. */
  Stream<Thing> linksIn(Map<String, Thing> view) {
    return view.values().stream().filter(link -> link.isLink() && link.needs.contains(id));
  }

  /** Returns whether both are aliases with the same name at the same login method. */
  boolean hasLoginOf(Thing other) {
    return kind == Kind.ALIAS && other.kind == Kind.ALIAS && login().equals(other.login());
  }

  String aliasName() {
    return login().replaceFirst(".* ", "");
  }

  private String login() {
    return fields.get("rest").replaceFirst("\\S+ ", "");
  }

  /** Returns whether an entity or group is a true copy of one that is gone. */
  static boolean isCopy(
      String original, String copy, Map<String, Thing> from, Map<String, Thing> now) {
    return isCopy(original, copy, from, now, new HashSet<>());
  }

  /**
   * @param assumed the copies that are being checked. They name each other
   */
  private static boolean isCopy(
      String original,
      String copy,
      Map<String, Thing> from,
      Map<String, Thing> now,
      Set<String> assumed) {
    Thing old = from.get(original);
    Thing other = now.get(copy);
    if (old == null
        || other == null
        || now.containsKey(original)
        || from.containsKey(copy)
        || !old.path.equals(other.path)) {
      return false;
    }
    if (!assumed.add(copy)) {
      return true;
    }
    return old.likeness(from, now).equals(other.likeness(now, now))
        && other
            .linksIn(now)
            .filter(link -> link.kind == Kind.MEMBERSHIP)
            .allMatch(link ->
                old.linksIn(from)
                    .filter(each -> each.kind == Kind.MEMBERSHIP)
                    .anyMatch(each ->
                        IntStream.of(0, 1)
                            .allMatch(end ->
                                each.needs.get(end).equals(link.needs.get(end))
                                    || isCopy(
                                        each.needs.get(end),
                                        link.needs.get(end),
                                        from,
                                        now,
                                        assumed))));
  }

  /** Returns its fields, and its aliases at login methods that exist now. */
  private Set<String> likeness(Map<String, Thing> view, Map<String, Thing> now) {
    return Stream.concat(
            fields.entrySet().stream().map(String::valueOf),
            linksIn(view)
                .filter(link -> link.kind == Kind.ALIAS && now.containsKey(link.needs.getLast()))
                .map(Thing::login))
        .collect(Collectors.toSet());
  }

  /** Returns it with other IDs in the place of some. */
  Thing withIds(Map<String, String> ids) {
    UnaryOperator<String> replace =
        text ->
            Stream.of(text.split(" ", -1))
                .map(word -> ids.getOrDefault(word, word))
                .collect(Collectors.joining(" "));
    Map<String, String> others = new TreeMap<>(fields);
    others.replaceAll((_, value) -> replace.apply(value));
    return new Thing(kind, replace.apply(id), path, others, needs.stream().map(replace).toList());
  }
}

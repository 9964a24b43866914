package vaultsnapshot.recovery.snapshot.items;

import com.google.gson.JsonObject;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import vaultsnapshot.core.text.Json;

/**
 * Tells whether an item was deleted and created again with the same name. Items that are stored by
 * their IDs need no such rule. A change that could be a rotation isn't treated as a recreation.
 */
@FunctionalInterface
interface Recreation {
  /** For items that store neither an ID nor their time of creation, such as users. */
  Recreation UNKNOWN = (_, _) -> false;

  boolean happened(ItemPart earlier, ItemPart later);

  /**
   * Returns a rule that detects a recreation by a change in a field that is otherwise immutable.
   */
  static Recreation changes(String field) {
    return (earlier, later) ->
        Fields.isSet(earlier.fields().get(field))
            && later.fields().has(field)
            && !earlier.fields().get(field).equals(later.fields().get(field));
  }

  /**
   * Detects a recreated transit key: its latest version is lower, or a shared version differs. A
   * rotation only adds versions. After trimming, no shared version may be left to compare.
   */
  static boolean ofTransitKey(ItemPart earlier, ItemPart later) {
    if (Json.wholeNumber(later.fields(), "latest_version").orElse(0L)
        < Json.wholeNumber(earlier.fields(), "latest_version").orElse(0L)) {
      return true;
    }
    return compareSharedVersions(earlier, later).contains(false);
  }

  /** Returns whether the later state is the same transit key, as it was before a rotation. */
  static boolean isTransitKeySetBack(ItemPart earlier, ItemPart later) {
    return ofTransitKey(earlier, later)
        && compareSharedVersions(earlier, later).equals(Set.of(true));
  }

  /**
   * Compares the creation times of each version that both keys have, and returns the set of
   * results, where true means equal.
   */
  private static Set<Boolean> compareSharedVersions(ItemPart earlier, ItemPart later) {
    JsonObject oldVersions = Json.objectOrEmpty(earlier.fields(), "keys");
    JsonObject newVersions = Json.objectOrEmpty(later.fields(), "keys");
    return oldVersions.keySet().stream()
        .filter(newVersions::has)
        .map(number ->
            Json.text(Json.objectOrEmpty(oldVersions, number), "time")
                .equals(Json.text(Json.objectOrEmpty(newVersions, number), "time")))
        .collect(Collectors.toSet());
  }

  /**
   * Detects a recreated OIDC key. Its roles and clients must be gone too, because a rotation after
   * a leak also replaces all signing keys, and must not be reverted.
   */
  static boolean ofOidcKey(ItemPart earlier, ItemPart later) {
    String name = earlier.path().substring(earlier.path().lastIndexOf('/') + 1);
    return lostOidcKeysEarly(earlier, later)
        && earlier.oidcClients.areAllGone(name, later.oidcClients);
  }

  /**
   * Returns whether all signing keys disappeared earlier than a scheduled rotation allows, which
   * keeps a key in the ring for its {@code verification_ttl}.
   */
  static boolean lostOidcKeysEarly(ItemPart earlier, ItemPart later) {
    Optional<String> rotation = Json.text(earlier.fields(), "next_rotation");
    if (rotation.isEmpty() || !sharesNoOidcKey(earlier, later)) {
      return false;
    }
    long lifetime = Json.wholeNumber(earlier.fields(), "verification_ttl").orElse(0L);
    return later.takenAt().isBefore(Instant.parse(rotation.get()).plusNanos(lifetime));
  }

  /**
   * An empty key ring doesn't count, because OpenBao fills the ring of the key {@code default} only
   * on first use.
   */
  private static boolean sharesNoOidcKey(ItemPart earlier, ItemPart later) {
    List<String> old = earlier.oidcKeyIds();
    return !old.isEmpty() && Collections.disjoint(old, later.oidcKeyIds());
  }
}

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
 * A rule that tells whether an item was deleted and recreated under the same name between two
 * snapshots. Items that are stored under their IDs need no such rule. A change that could be a
 * rotation isn't treated as a recreation.
 */
@FunctionalInterface
interface RecreationDetector {
  /** For items that store neither an ID nor a creation time, such as userpass users. */
  RecreationDetector UNDETECTABLE = (_, _) -> false;

  boolean wasRecreated(ItemRecord earlier, ItemRecord later);

  /** Detects a recreation by a change in a field that is otherwise immutable. */
  static RecreationDetector ifFieldChanges(String field) {
    return (earlier, later) ->
        FieldRules.isNonZero(earlier.fields().get(field))
            && later.fields().has(field)
            && !earlier.fields().get(field).equals(later.fields().get(field));
  }

  /**
   * Returns whether a transit key was recreated: its latest version is lower than before, or a
   * version that both states have differs. A rotation only adds versions. If old versions were
   * trimmed, the states may have no version in common, and a recreation can go undetected.
   */
  static boolean isTransitKeyRecreated(ItemRecord earlier, ItemRecord later) {
    if (Json.wholeNumber(later.fields(), "latest_version").orElse(0L)
        < Json.wholeNumber(earlier.fields(), "latest_version").orElse(0L)) {
      return true;
    }
    return compareSharedVersions(earlier, later).contains(false);
  }

  /** Returns whether the later state is the same transit key, but without its newest versions. */
  static boolean isTransitKeyRolledBack(ItemRecord earlier, ItemRecord later) {
    return isTransitKeyRecreated(earlier, later)
        && compareSharedVersions(earlier, later).equals(Set.of(true));
  }

  /**
   * Compares the creation time of each version that both states of a transit key have. The result
   * contains true if any version has equal times, and false if any has different times.
   */
  private static Set<Boolean> compareSharedVersions(ItemRecord earlier, ItemRecord later) {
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
   * Returns whether an OIDC key was recreated: its signing keys disappeared early, and all roles
   * and clients that used it are gone. The signing keys alone prove nothing, because a forced
   * rotation after a leak also replaces them all, and must not be reverted.
   */
  static boolean isOidcKeyRecreated(ItemRecord earlier, ItemRecord later) {
    String name = earlier.path().substring(earlier.path().lastIndexOf('/') + 1);
    return lostUnexpiredKeys(earlier, later)
        && earlier.oidcClients.areAllGone(name, later.oidcClients);
  }

  /**
   * Returns whether an OIDC key lost all its signing keys sooner than scheduled rotation allows. A
   * scheduled rotation keeps the old public key in the key ring for the {@code verification_ttl}.
   */
  static boolean lostUnexpiredKeys(ItemRecord earlier, ItemRecord later) {
    Optional<String> nextRotationTime = Json.text(earlier.fields(), "next_rotation");
    if (nextRotationTime.isEmpty() || !sharesNoSigningKey(earlier, later)) {
      return false;
    }
    long verificationTtlNanos = Json.wholeNumber(earlier.fields(), "verification_ttl").orElse(0L);
    return later
        .takenAt()
        .isBefore(Instant.parse(nextRotationTime.get()).plusNanos(verificationTtlNanos));
  }

  /** False if there were no keys: OpenBao fills the {@code default} key's ring on first use. */
  private static boolean sharesNoSigningKey(ItemRecord earlier, ItemRecord later) {
    List<String> earlierKeyIds = earlier.oidcKeyIds();
    return !earlierKeyIds.isEmpty() && Collections.disjoint(earlierKeyIds, later.oidcKeyIds());
  }
}

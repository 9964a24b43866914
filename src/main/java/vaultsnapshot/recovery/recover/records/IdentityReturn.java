package vaultsnapshot.recovery.recover.records;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import vaultsnapshot.recovery.snapshot.items.Identity;

/**
 * An entity or group that comes back with its old ID.
 *
 * @param path complete
 * @param present the one with the same ID, or one that was created again with its name
 * @param fromLogins the entities that logins have created with its aliases. They are removed
 * @param oldCredentials whether its old MFA secrets replace the present ones
 */
record IdentityReturn(
    String path,
    Identity old,
    Optional<Identity> present,
    List<Identity> fromLogins,
    boolean oldCredentials) {
  boolean isCreatedAgain() {
    return present.isPresent() && !present.get().id().equals(old.id());
  }

  /** Returns the present identities that don't stay as they are. */
  List<Identity> replaced() {
    return Stream.concat(present.stream(), fromLogins.stream()).toList();
  }

  /** Returns the one whose secret it has afterwards, for each MFA method. */
  Map<String, Identity> mfaSources() {
    Map<String, Identity> sources = new TreeMap<>();
    // In the same entity, a secret that was destroyed stays destroyed.
    if (present.isEmpty() || isCreatedAgain()) {
      old.mfaMethods().forEach(method -> sources.put(method, old));
    }
    present.ifPresent(entity -> entity.mfaMethods().forEach(method -> sources.put(method, entity)));
    if (oldCredentials) {
      old.mfaMethods().forEach(method -> sources.put(method, old));
    }
    return sources;
  }

  boolean hasOldMfaSecrets() {
    Map<String, Identity> sources = mfaSources();
    return sources.keySet().equals(old.mfaMethods())
        && sources.values().stream().allMatch(old::equals);
  }

  Identity wanted() {
    return old.withMfaSecrets(mfaSources());
  }

  /** Leaves out the cluster's data. */
  @Override
  public String toString() {
    return path;
  }
}

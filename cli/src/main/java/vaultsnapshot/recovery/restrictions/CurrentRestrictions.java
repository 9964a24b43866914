package vaultsnapshot.recovery.restrictions;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.names.PolicyName;
import vaultsnapshot.recovery.snapshot.products.PolicyText;
import vaultsnapshot.vault.LogicalApi;

/** Looks up in the running cluster what restricted an item in the snapshot. */
public interface CurrentRestrictions {
  static CurrentRestrictions in(SnapshotMounts freshSnapshot) {
    return new StoredRestrictions(freshSnapshot);
  }

  /** For a run without a pause, which has no snapshot of the cluster. */
  static CurrentRestrictions through(LogicalApi api) {
    return new LiveRestrictions(api);
  }

  Optional<PolicyText> findPolicy(String namespace, PolicyName policy)
      throws IOException, InterruptedException;

  /**
   * Returns a namespace's policies by name. Fails if one is damaged, or the token can't read it.
   */
  Map<String, PolicyText> readAllPolicies(String namespace)
      throws IOException, InterruptedException;

  boolean hasMfaMethod(String namespace, String id) throws IOException, InterruptedException;

  /** Returns the fields of the enforcement that has this path now. */
  Optional<JsonObject> findEnforcement(FullPath path) throws IOException, InterruptedException;

  /** Returns the entity or group with the original's ID, or else the one with its name. */
  Optional<Identity> findIdentity(String namespace, Identity original)
      throws IOException, InterruptedException;

  /**
   * Returns the policies that {@link #findIdentity}'s result has by itself and through its groups,
   * which are none if it doesn't exist. The result is empty if the token can't read all of them.
   */
  Optional<Set<PolicyName>> readPoliciesOf(String namespace, Identity original)
      throws IOException, InterruptedException;

  /**
   * Returns the policies that logins get through an auth method's aliases, or nothing if that is
   * unknown. If another method has taken its path, that method's aliases count too.
   *
   * @param aliasName the only alias that the logins can have, if that is known
   */
  Optional<Set<PolicyName>> readAliasPolicies(
      NamespacedMount authMethod, Optional<String> aliasName) throws IOException;

  /** Call this only for a user or role, because only their plans take a snapshot of the cluster. */
  IdentityStore identitiesIn(String namespace) throws IOException;

  /** Returns whether an item wasn't found only because the token can't read it. */
  boolean isUnreadable(FullPath path);
}

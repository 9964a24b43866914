package vaultsnapshot.recovery.restrictions;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.Optional;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.names.PolicyName;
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

  boolean hasPolicy(String namespace, PolicyName policy) throws IOException, InterruptedException;

  boolean hasMfaMethod(String namespace, String id) throws IOException, InterruptedException;

  /** Returns the fields of the enforcement that has this path now. */
  Optional<JsonObject> findEnforcement(FullPath path) throws IOException, InterruptedException;

  /** Returns the entity or group with the original's ID, or else the one with its name. */
  Optional<Identity> findIdentity(String namespace, Identity original)
      throws IOException, InterruptedException;

  Optional<Identity> findAliasOwner(String namespace, String aliasKey) throws IOException;

  /** Returns whether an item wasn't found only because the token can't read it. */
  boolean isUnreadable(FullPath path);
}

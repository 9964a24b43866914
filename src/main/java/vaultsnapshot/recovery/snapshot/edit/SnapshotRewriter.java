package vaultsnapshot.recovery.snapshot.edit;

import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.ServerVersion;
import vaultsnapshot.recovery.snapshot.UnknownContent;
import vaultsnapshot.recovery.snapshot.storage.Keyring;

/**
 * Rewrites a snapshot so that another cluster, the target, accepts it in a normal restore, without
 * {@code -force}.
 *
 * <p>The target keeps what belongs to its nodes and operators: its seal, unseal keys, root tokens,
 * plugins, non-voters and autopilot settings, and the {@link Declarations} in its configuration
 * file. {@link DataFilter} decides which of the snapshot's data the target gets.
 */
public final class SnapshotRewriter {
  static final String PLUGIN_CATALOG = "core/plugin-catalog/";

  /**
   * The storage keys of a cluster's seal configuration, unseal keys and recovery keys. The target
   * cluster keeps its own records.
   */
  private static final List<String> SEAL =
      List.of(
          "core/seal-config",
          "core/recovery-config",
          "core/recovery-key",
          "core/shamir-kek",
          "core/unseal-keys-backup",
          "core/recovery-keys-backup");

  /**
   * The storage keys that describe a cluster's Raft nodes. The target cluster keeps its own
   * records.
   */
  private static final List<String> NODES =
      List.of(
          "core/raft/tls",
          "core/raft/autopilot/configuration",
          "core/raft/autopilot/state",
          SealedSnapshot.NON_VOTERS);

  /**
   * The storage keys of a cluster's ID and name. The target cluster keeps its own records, unless
   * the restore is a move.
   */
  private static final List<String> IDENTITY =
      List.of(OpenSnapshot.CLUSTER, "core/cluster/local/name");

  /**
   * The storage keys and prefixes that are removed from the snapshot, because the target cluster
   * writes them again when a node becomes active.
   */
  private static final List<String> OBSOLETE =
      List.of("core/lock", "core/leader/", "core/seal-gen-info");

  private final OpenSnapshot snapshot;
  private final OpenSnapshot target;
  private final ChangedEntries changes;
  private final RewriteReport report = new RewriteReport();

  /** What the restore is for, which decides what data the target gets. */
  public enum Purpose {
    /** The target cluster replaces the source cluster, which the snapshot comes from. */
    MOVE,
    /**
     * The target is a copy that runs alongside the source cluster, and must not change external
     * systems on its own.
     */
    COPY,
    /**
     * The target cluster is a copy of the source cluster that never connects to external systems.
     */
    ISOLATED
  }

  /**
   * Works out how the snapshot must change for the target cluster. Nothing is written yet.
   *
   * @param target a fresh snapshot of the target cluster
   * @param plugins the target cluster's plugin catalog
   * @throws IOException if the snapshot can't be rewritten for the target cluster
   */
  public SnapshotRewriter(
      OpenSnapshot snapshot, OpenSnapshot target, Purpose purpose, Plugin.Catalog plugins)
      throws IOException {
    ServerVersion version = ServerVersion.of(snapshot);
    if (version.isEnterprise()) {
      throw new ExplainedException(
          "The snapshot comes from %s. This CLI can't move snapshots of Vault Enterprise to other clusters."
              .formatted(version));
    }
    UnknownContent.requireNone(UnknownContent.OF_CLUSTER, target);
    this.snapshot = snapshot;
    this.target = target;
    this.changes = new ChangedEntries(snapshot);
    keepSeal();
    OBSOLETE.forEach(changes::remove);
    takeFromTarget(NODES);
    takeFromTarget(target.keys(PLUGIN_CATALOG));
    if (purpose != Purpose.MOVE) {
      takeFromTarget(IDENTITY);
    }
    RootTokens.copy(target, snapshot, changes);
    Declarations declared = Declarations.in(target);
    AuditDevices.filter(snapshot, declared.devices(), purpose, changes, report);
    if (purpose != Purpose.ISOLATED) {
      declared.filterPlugins(snapshot, changes, report);
    }
    Dependents dependents = new Dependents(snapshot, changes, report);
    new DataFilter(snapshot, purpose, plugins, changes, report, dependents).applyFor(target);
    changes.removeTokens(
        purpose == Purpose.MOVE
            ? DroppedTokens.ofLeases(snapshot, changes::isDropped)
            : DroppedTokens.allWithTtl(snapshot));
  }

  private void keepSeal() throws IOException {
    if (!target.entries().containsKey(SealedSnapshot.ROOT_KEY)) {
      throw new ExplainedException(
          "This cluster's unseal keys use the legacy format from before Vault 1.3. Run"
              + " 'vault operator rekey', and try again.");
    }
    takeFromTarget(SEAL);
    changes.replace(SealedSnapshot.ROOT_KEY, Optional.of(target.seal(snapshot.rootKeys())));
  }

  /**
   * Replaces the snapshot's records at these storage keys with the target cluster's records, or
   * removes them if the target has none. Encrypted records are re-encrypted with the snapshot's
   * keyring.
   */
  private void takeFromTarget(Collection<String> keys) throws IOException {
    for (String key : keys) {
      byte[] stored = target.entries().get(key);
      if (stored != null && Keyring.isEncrypted(stored)) {
        changes.put(key, target.keyring().decrypt(key, stored));
      } else {
        changes.replace(key, Optional.ofNullable(stored));
      }
    }
  }

  /** Returns the size of the largest mount table after the rewrite. */
  public MountTableSize mountTableSize() {
    return MountTableSize.after(snapshot, changes);
  }

  /**
   * Returns whether the snapshot's record with this storage key reaches the target cluster
   * unchanged.
   */
  public boolean carries(String key) {
    return !changes.isRemoved(key);
  }

  public RewriteReport report() {
    return report;
  }

  public RewrittenArchive archive() throws IOException {
    return new RewrittenArchive(snapshot, target, changes);
  }
}

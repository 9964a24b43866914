package vaultsnapshot.recovery.snapshot.edit;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.ServerVersion;

/**
 * Rewrites a snapshot, so that another cluster takes it with an ordinary restore.
 *
 * <p>The target keeps what belongs to its nodes and operators: seal, unseal keys, root tokens,
 * plugins and autopilot settings. {@link DataFilter} decides which data it gets.
 */
public final class SnapshotRewriter {
  static final String PLUGIN_CATALOG = "core/plugin-catalog/";

  /** The target's entries that its keyring doesn't encrypt. */
  private static final List<String> SEAL =
      List.of("core/seal-config", "core/recovery-config", "core/recovery-key");

  /** The target's entries that must be encrypted with the snapshot's keyring. */
  private static final List<String> NODE_SETTINGS =
      List.of("core/shamir-kek", "core/raft/tls", "core/raft/autopilot/configuration");

  /** These describe the old cluster's nodes and seal. The target writes its own. */
  private static final List<String> OBSOLETE =
      List.of("core/lock", "core/leader/", "core/seal-gen-info", "core/raft/autopilot/state");

  private final OpenSnapshot snapshot;
  private final OpenSnapshot target;
  private final ChangedEntries changes;
  private final RewriteReport report = new RewriteReport();

  /** What the target becomes. */
  public enum Purpose {
    /** It replaces the snapshot's cluster. */
    MOVE,
    /** It runs beside the snapshot's cluster, and must not change other systems by itself. */
    COPY,
    /** It is a copy that never connects to other systems. */
    ISOLATED
  }

  /**
   * Prepares the changes.
   *
   * @param target a fresh snapshot of the target
   * @param plugins the target's
   * @throws IOException if the target's version can't read the snapshot
   */
  public SnapshotRewriter(
      OpenSnapshot snapshot, OpenSnapshot target, Purpose purpose, Plugin.Catalog plugins)
      throws IOException {
    ServerVersion.of(target).requireReadable(snapshot);
    this.snapshot = snapshot;
    this.target = target;
    this.changes = new ChangedEntries(snapshot);
    keepSeal();
    OBSOLETE.forEach(changes::remove);
    for (String key : NODE_SETTINGS) {
      takeFromTarget(key);
    }
    for (String key : target.keys(PLUGIN_CATALOG)) {
      takeFromTarget(key);
    }
    if (purpose != Purpose.MOVE) {
      takeFromTarget(OpenSnapshot.CLUSTER);
    }
    RootTokens.copy(target, snapshot, changes);
    AuditDevices.filter(snapshot, target, purpose, changes, report);
    Dependents dependents = new Dependents(snapshot, changes, report);
    new DataFilter(snapshot, purpose, plugins, changes, report, dependents).applyFor(target);
  }

  private void keepSeal() throws IOException {
    if (!target.entries().containsKey(SealedSnapshot.ROOT_KEY)) {
      throw new ExplainedException(
          "This cluster still has its unseal keys from before Vault 1.3. Run 'vault operator rekey', and try again.");
    }
    SEAL.forEach(key -> changes.replace(key, Optional.ofNullable(target.entries().get(key))));
    changes.replace(SealedSnapshot.ROOT_KEY, Optional.of(target.seal(snapshot.rootKeys())));
  }

  private void takeFromTarget(String key) throws IOException {
    changes.remove(key);
    target.content(key).ifPresent(content -> changes.put(key, content));
  }

  public RewriteReport report() {
    return report;
  }

  /** Returns the rewritten archive. */
  public RewrittenArchive archive() {
    return new RewrittenArchive(snapshot, target, changes);
  }
}

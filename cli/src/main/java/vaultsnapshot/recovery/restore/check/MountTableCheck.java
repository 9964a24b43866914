package vaultsnapshot.recovery.restore.check;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.util.Optional;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.recovery.snapshot.edit.MountTableSize;
import vaultsnapshot.vault.LogicalApi;

/**
 * Checks that the mount table fits in one of Vault's storage entries. Vault accepts a snapshot with
 * a larger table, but if it must rewrite the table at startup, no node becomes active.
 */
final class MountTableCheck {
  private static final long DEFAULT_LIMIT_BYTES = 1 << 20;

  /** Leaves a margin, because Vault adds to the table, and compresses it differently. */
  private static final double SAFE_FRACTION = 0.9;

  private MountTableCheck() {}

  static Optional<TargetWarning> run(
      VaultSession session, TargetCluster target, IncomingSnapshot incoming)
      throws IOException, InterruptedException {
    if (target.isOpenBao()) {
      // OpenBao stores each mount in its own entry, so the table's size doesn't matter.
      return Optional.empty();
    }
    MountTableSize tableSize =
        switch (incoming) {
          case IncomingSnapshot.SameSeal sameSeal -> sameSeal.readTableSize().get();
          case IncomingSnapshot.Rewritten rewritten -> rewritten.mountTableSize();
        };
    Optional<Long> limit = readMaxEntrySize(session);
    if (tableSize.bytes() <= SAFE_FRACTION * limit.orElse(DEFAULT_LIMIT_BYTES)) {
      return Optional.empty();
    }
    // Only warn of a table that this cluster has stored itself. Vault Enterprise can have a higher
    // limit for it.
    boolean isFromOtherNodes =
        incoming instanceof IncomingSnapshot.SameSeal sameSeal
            && sameSeal.comparison().sourceRelation()
                != ClusterComparison.SourceRelation.SAME_CLUSTER;
    if ((tableSize.isBuiltByCli() || isFromOtherNodes)
        && limit.isPresent()
        && tableSize.bytes() > limit.get()) {
      throw new ExplainedException(
          ("The mount table would be %,d bytes, but this Vault limits a storage entry to"
                  + " %,d. The cluster was not changed. Set max_entry_size = %d in the storage block"
                  + " of each node, and restart the nodes.")
              .formatted(tableSize.bytes(), limit.get(), 2L * tableSize.bytes()));
    }
    return Optional.of(new TargetWarning.LargeMountTable(tableSize.bytes(), limit));
  }

  /** Returns nothing if the token can't read the configuration, or Vault doesn't show the limit. */
  private static Optional<Long> readMaxEntrySize(VaultSession session) throws InterruptedException {
    JsonObject config;
    try {
      config = LogicalApi.of(session, "").read("sys/config/state/sanitized").orElse(Json.of());
    } catch (VaultException configUnreadable) {
      return Optional.empty();
    }
    JsonObject raft = Json.objectOrEmpty(Json.objectOrEmpty(config, "storage"), "raft");
    if (!(raft.get("max_entry_size") instanceof JsonPrimitive size)) {
      return Optional.empty();
    }
    if (size.getAsString().isEmpty()) {
      return Optional.of(DEFAULT_LIMIT_BYTES);
    }
    return size.getAsString().matches("\\d{1,18}")
        ? Optional.of(size.getAsLong())
        : Optional.empty();
  }
}

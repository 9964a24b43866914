package vaultsnapshot.core.archive;

import java.util.Locale;
import vaultsnapshot.core.errors.ExplainedException;

/**
 * The size limit for a storage entry that is loaded into memory. Backups and verification never
 * load a whole entry.
 */
public final class EntrySizeLimit {
  /** Vault's own default limit is 1 MiB, and operators raise it to a few MiB. */
  public static final int MAX_BYTES = 64 << 20;

  private EntrySizeLimit() {}

  public static int requireWithinLimit(long bytes) throws ExplainedException {
    if (bytes > MAX_BYTES) {
      throw new ExplainedException(
          String.format(
              Locale.ROOT,
              "This command can't read the snapshot, because one Vault storage entry is too large (%,d bytes; the command supports at most %d MiB). If the snapshot passes 'vault-snapshot verify', you can still restore all of it into the cluster that it came from.",
              bytes,
              MAX_BYTES >> 20));
    }
    return (int) bytes;
  }
}

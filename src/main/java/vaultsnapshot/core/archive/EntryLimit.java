package vaultsnapshot.core.archive;

import java.util.Locale;
import vaultsnapshot.core.errors.ExplainedException;

/** The limit for an entry that is held in memory. Backups and verifying hold none. */
public final class EntryLimit {
  /** Vault's default limit is 1 MiB, and people raise it to a few. */
  public static final int MAX_BYTES = 64 << 20;

  private EntryLimit() {}

  /** Returns the size of an entry if it is within the limit. */
  static int require(long bytes) throws ExplainedException {
    if (bytes > MAX_BYTES) {
      throw new ExplainedException(
          String.format(
              Locale.ROOT,
              "The snapshot has an entry of %,d bytes, but this command reads at most %d MiB per entry. Run 'verify' to check whether the snapshot is intact. If so, you can still restore it into the cluster that it came from, because an ordinary restore has no such limit.",
              bytes,
              MAX_BYTES >> 20));
    }
    return (int) bytes;
  }
}

package vaultsnapshot.core.archive;

import java.util.regex.Pattern;

/**
 * The size of the data that people would miss. Tokens, leases, AppRole's secret IDs and counters
 * come and go by themselves, and can be most of a snapshot.
 */
public record LastingData(long entries, long bytes) {
  /** So many bytes at the start of an entry show what it is. */
  static final int START_BYTES = 128;

  private static final Pattern SHORT_LIVED =
      Pattern.compile(
          "(?:namespaces/[^/]+/)?(?:sys/(?:token|expire|counters)|auth/[^/]+/(?:secret_id|accessor))/");

  /** Adds an entry of the database, unless it is short-lived. */
  LastingData plus(String key, long entryBytes) {
    return SHORT_LIVED.matcher(key).lookingAt()
        ? this
        : new LastingData(entries + 1, bytes + entryBytes);
  }
}

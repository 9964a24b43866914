package vaultsnapshot.recovery.snapshot.leases;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import vaultsnapshot.recovery.snapshot.LazyContent;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;

/** Counts the tokens that disappeared between two snapshots before they had expired. */
public final class RevokedTokens {
  private static final String TOKEN_LEASE_PREFIX = "sys/expire/id/auth/";

  private RevokedTokens() {}

  /**
   * Counts the tokens of a namespace and of those below it. Decrypts only the leases that are
   * missing from the later snapshot, because there can be millions of others.
   */
  public static long countBetween(
      UnsealedSnapshot earlierSnapshot, UnsealedSnapshot laterSnapshot, String namespace)
      throws IOException {
    List<String> prefixes = new ArrayList<>();
    for (String namespacePath : earlierSnapshot.readableNamespacePaths()) {
      if (FullPath.namespacePrefix(namespacePath).startsWith(FullPath.namespacePrefix(namespace))) {
        prefixes.add(earlierSnapshot.namespace(namespacePath).storagePrefix() + TOKEN_LEASE_PREFIX);
      }
    }
    // Add a second, because a snapshot's time is rounded to seconds.
    Instant cutoff = laterSnapshot.takenAt().plusSeconds(1);
    AtomicLong count = new AtomicLong();
    try (EntryReader laterReader = new EntryReader(laterSnapshot.archive().open())) {
      earlierSnapshot.scan(
          prefixes,
          (key, lease) -> {
            // The reader only moves forward, which works because the scan is in key order.
            if (!laterReader.seekTo(key) && isUnexpiredAt(key, lease, cutoff)) {
              count.incrementAndGet();
            }
          });
    }
    return count.get();
  }

  private static boolean isUnexpiredAt(String key, LazyContent<byte[]> lease, Instant cutoff) {
    try {
      // The namespace only labels the lease, and doesn't affect its expiry.
      return !Leases.read(/* namespace= */ "", key, lease.read()).expiresBy(cutoff);
    } catch (IOException unreadable) {
      // The count is only a hint, so a damaged lease must not stop the command.
      return false;
    }
  }
}

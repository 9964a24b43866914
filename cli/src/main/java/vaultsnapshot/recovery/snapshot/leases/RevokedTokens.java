package vaultsnapshot.recovery.snapshot.leases;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import vaultsnapshot.recovery.snapshot.LazyContent;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;

/** Counts the tokens that disappeared between two snapshots before they had expired. */
public final class RevokedTokens {
  private static final String TOKEN_LEASES = "sys/expire/id/auth/";

  private RevokedTokens() {}

  /**
   * Counts the revoked tokens. Decrypts only the leases that are missing from the later snapshot,
   * because there can be millions of others.
   *
   * @param namespace the namespace whose tokens are counted, including those of the namespaces
   *     below it
   */
  public static long between(OpenSnapshot from, OpenSnapshot to, String namespace)
      throws IOException {
    List<String> prefixes = new ArrayList<>();
    for (String each : from.readableNamespaces()) {
      if (FullPath.namespacePrefix(each).startsWith(FullPath.namespacePrefix(namespace))) {
        prefixes.add(from.namespace(each).storagePrefix() + TOKEN_LEASES);
      }
    }
    // Add a second, because a snapshot's time is rounded to seconds.
    Instant end = to.takenAt().plusSeconds(1);
    AtomicLong count = new AtomicLong();
    try (EntryReader later = new EntryReader(to.archive().open())) {
      from.scan(
          prefixes,
          (key, lease) -> {
            if (!later.find(key) && outlasts(key, lease, end)) {
              count.incrementAndGet();
            }
          });
    }
    return count.get();
  }

  private static boolean outlasts(String key, LazyContent<byte[]> lease, Instant end) {
    try {
      return !Leases.read("", key, lease.read()).expiresBy(end);
    } catch (IOException unreadable) {
      // The count is only a hint, so a damaged lease must not stop the command.
      return false;
    }
  }
}

package vaultsnapshot.core.archive;

/**
 * The size of a snapshot's long-lived data. It excludes tokens, leases, AppRole secret IDs and
 * counters, which change constantly and can be most of a snapshot.
 */
public record LongLivedSize(long entries, long bytes) {
  /** {@link #isShortLived} may see only this much of an entry, so its prefixes must fit in it. */
  static final int MIN_ENTRY_HEAD_BYTES = 128;

  /**
   * Returns whether the storage key between {@code start} and {@code end} belongs to short-lived
   * data, such as a token or lease. Compares raw bytes, because with the C1 JIT compiler, a String
   * and a regex match for each entry would cost more than the checksums.
   */
  static boolean isShortLived(byte[] key, int start, int end) {
    // Skip "namespaces/ID/", if the key starts with it.
    int namespaceId = positionAfter(key, start, end, "namespaces/");
    int afterNamespace = Math.max(start, positionAfterSegment(key, namespaceId, end));
    int afterSys = positionAfter(key, afterNamespace, end, "sys/");
    int afterAuthMount =
        positionAfterSegment(key, positionAfter(key, afterNamespace, end, "auth/"), end);
    return positionAfter(key, afterSys, end, "token/") >= 0
        || positionAfter(key, afterSys, end, "expire/") >= 0
        || positionAfter(key, afterSys, end, "counters/") >= 0
        || positionAfter(key, afterAuthMount, end, "secret_id/") >= 0
        || positionAfter(key, afterAuthMount, end, "accessor/") >= 0;
  }

  /**
   * Returns the position after {@code text} if the storage key has that text at {@code start}, and
   * -1 otherwise. A {@code start} of -1 also gives -1, so that calls can be chained.
   */
  private static int positionAfter(byte[] key, int start, int end, String text) {
    if (start < 0 || end - start < text.length()) {
      return -1;
    }
    for (int i = 0; i < text.length(); i++) {
      if (key[start + i] != text.charAt(i)) {
        return -1;
      }
    }
    return start + text.length();
  }

  /** Returns the position after "SEGMENT/", or -1 if there is none or {@code start} is -1. */
  private static int positionAfterSegment(byte[] key, int start, int end) {
    for (int i = start; i >= 0 && i < end; i++) {
      if (key[i] == '/') {
        return i > start ? i + 1 : -1;
      }
    }
    return -1;
  }
}

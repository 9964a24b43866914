package vaultsnapshot.core.archive;

/**
 * The size of a snapshot's long-lived data. It excludes tokens, leases, AppRole secret IDs and
 * counters, which change constantly and can be most of a snapshot.
 */
public record LastingData(long entries, long bytes) {
  /** How many bytes at the start of an entry are needed to classify it. */
  static final int START_BYTES = 128;

  /**
   * Returns whether the entry whose key is in this range is short-lived. It compares raw bytes,
   * because with the C1 compiler, a String and a regex match for each entry would cost more than
   * the checksums.
   */
  static boolean isShortLived(byte[] key, int start, int end) {
    int root = Math.max(start, afterName(key, after(key, start, end, "namespaces/"), end));
    int system = after(key, root, end, "sys/");
    int login = afterName(key, after(key, root, end, "auth/"), end);
    return after(key, system, end, "token/") >= 0
        || after(key, system, end, "expire/") >= 0
        || after(key, system, end, "counters/") >= 0
        || after(key, login, end, "secret_id/") >= 0
        || after(key, login, end, "accessor/") >= 0;
  }

  /** Returns the position after {@code text}, or -1 if it isn't at {@code start}, or that is -1. */
  private static int after(byte[] key, int start, int end, String text) {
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

  /** Like {@link #after}, but matches any one path segment and its trailing slash. */
  private static int afterName(byte[] key, int start, int end) {
    for (int i = start; i >= 0 && i < end; i++) {
      if (key[i] == '/') {
        return i > start ? i + 1 : -1;
      }
    }
    return -1;
  }
}

package vaultsnapshot.core.archive;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Optional;

/**
 * Hashes the encrypted entries in which the active node announces itself. A node writes its entry
 * when it becomes active, and again after a restore. So an unchanged hash shows that no restore has
 * happened, which the cluster ID and the Raft index can't.
 */
final class LeaderHash {
  private static final byte[] PREFIX = "core/leader/".getBytes(StandardCharsets.US_ASCII);

  private final MessageDigest sha256 = Sha256.newDigest();
  private boolean hasEntries;

  void add(EntryHead entry) {
    if (entry.keyStartsWith(PREFIX)) {
      // Every scan reads this much of an entry. It includes the nonce, which each write changes.
      sha256.update(entry.firstBytes(LongLivedSize.MIN_ENTRY_HEAD_BYTES));
      hasEntries = true;
    }
  }

  /** Returns the SHA-256 in hexadecimal, or nothing if the snapshot has no such entry. */
  Optional<String> finish() {
    return hasEntries ? Optional.of(HexFormat.of().formatHex(sha256.digest())) : Optional.empty();
  }
}

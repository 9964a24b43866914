package vaultsnapshot.recovery.snapshot.edit;

import java.io.IOException;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import vaultsnapshot.core.archive.Sha256;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.recovery.snapshot.MountTables;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;

/**
 * Verifies a merged snapshot, because Vault restores any entries, even those that keep it from ever
 * starting again.
 *
 * @param paused the snapshot that was taken during the pause, into which the changes were merged
 * @param recoveredPrefixes the storage prefixes of the recovered mounts
 * @param recoveredRecords the entries that those prefixes must contain
 * @param contents the decrypted content that each changed record must have, by storage key, or
 *     empty for a deleted record
 */
record MergeVerification(
    OpenSnapshot paused,
    SnapshotMerge.MountChanges mountChanges,
    List<String> recoveredPrefixes,
    MountRecords recoveredRecords,
    Map<String, Optional<byte[]>> contents) {
  private static final Pattern TABLES = Pattern.compile(MountTables.STORAGE_KEY_REGEX);

  void requireCorrect(SealedSnapshot.Archive written) throws IOException {
    try (OpenSnapshot merged = new SealedSnapshot(written).unsealWith(paused)) {
      boolean areEntriesCorrect = hasExpectedEntries(merged);
      boolean areTablesCorrect = hasExpectedMountTables(merged);
      if (!areEntriesCorrect || !areTablesCorrect) {
        throw new ExplainedException(
            "Internal error: the data prepared for this recovery failed verification, so it wasn't sent to Vault. Please report this bug.");
      }
    }
  }

  private boolean hasExpectedMountTables(OpenSnapshot merged) throws IOException {
    boolean correct = true;
    for (Map.Entry<String, List<Mount>> namespace : mountChanges.mountsByNamespace().entrySet()) {
      List<Mount> expected = namespace.getValue();
      List<Mount> found = new MountTables(merged, namespace.getKey()).mounts();
      correct &= found.size() == expected.size() && found.containsAll(expected);
    }
    return correct;
  }

  /**
   * Returns whether the merged snapshot has the recovered mounts and records, and otherwise exactly
   * the paused snapshot's entries. It reads both snapshots side by side in a single pass, because
   * clients are blocked while it runs.
   */
  private boolean hasExpectedEntries(OpenSnapshot merged) throws IOException {
    Predicate<String> isRewritten = rewrittenKeys();
    Predicate<String> isCarriedOver =
        key -> !isRewritten.test(key) && !isUnderAny(mountChanges.removedPrefixes(), key);
    MessageDigest recoveredHash = Sha256.newDigest();
    OutputStream toHash = new DigestOutputStream(OutputStream.nullOutputStream(), recoveredHash);
    Map<String, byte[]> foundContents = new HashMap<>();

    try (EntryReader written = new EntryReader(merged.archive().open());
        EntryReader original = new EntryReader(paused.archive().open())) {
      while (written.next("")) {
        String key = written.key();
        if (isUnderAny(recoveredPrefixes, key)) {
          RewrittenArchive.writeEntry(toHash, written.serializedEntry());
        }
        if (contents.containsKey(key)) {
          foundContents.put(key, merged.keyring().decrypt(key, written.value()));
        }
        if (isRewritten.test(key)) {
          continue;
        }
        // Any other entry must be the next one that is carried over from the paused snapshot.
        boolean hasOriginal = advanceTo(original, isCarriedOver);
        if (!hasOriginal || !Arrays.equals(written.serializedEntry(), original.serializedEntry())) {
          return false;
        }
      }
      boolean lacksLastEntries = advanceTo(original, isCarriedOver);
      if (lacksLastEntries) {
        return false;
      }
    }
    return MessageDigest.isEqual(recoveredHash.digest(), recoveredRecords.hash())
        && hasExpectedContents(foundContents);
  }

  private boolean hasExpectedContents(Map<String, byte[]> found) {
    return contents.entrySet().stream()
        .allMatch(
            record -> Arrays.equals(record.getValue().orElse(null), found.get(record.getKey())));
  }

  /** Selects the storage keys that the merge writes, instead of copying them. */
  private Predicate<String> rewrittenKeys() {
    List<String> corePrefixes =
        mountChanges.mountsByNamespace().keySet().stream().map(prefix -> prefix + "core/").toList();
    return key ->
        isUnderAny(recoveredPrefixes, key)
            || key.startsWith(SnapshotMerge.RATE_LIMITS)
            || (isUnderAny(corePrefixes, key) && TABLES.matcher(key).matches())
            || contents.containsKey(key);
  }

  /**
   * Moves the reader to the next entry whose storage key matches. Returns false if there is none.
   */
  private static boolean advanceTo(EntryReader reader, Predicate<String> keys) throws IOException {
    while (reader.next("")) {
      if (keys.test(reader.key())) {
        return true;
      }
    }
    return false;
  }

  /** This runs for each of millions of keys, so it uses a loop instead of a stream. */
  private static boolean isUnderAny(List<String> prefixes, String key) {
    for (String prefix : prefixes) {
      if (key.startsWith(prefix)) {
        return true;
      }
    }
    return false;
  }
}

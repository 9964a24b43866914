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
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;

/**
 * Verifies a merged snapshot, because Vault restores any entries, even those that keep it from ever
 * starting again.
 *
 * @param pausedSnapshot the snapshot from during the pause, into which the changes were merged
 * @param recoveredPrefixes the storage prefixes of the recovered mounts
 * @param mountRecords the entries that those prefixes must contain
 * @param expectedContents the decrypted content that each changed record must have, by storage key,
 *     or empty for a deleted record
 */
record MergeVerification(
    UnsealedSnapshot pausedSnapshot,
    SnapshotMerge.MountChanges mountChanges,
    List<String> recoveredPrefixes,
    MountRecords mountRecords,
    Map<String, Optional<byte[]>> expectedContents) {
  private static final Pattern MOUNT_TABLE_KEY = Pattern.compile(MountTables.TABLE_KEY_REGEX);

  void requireCorrect(SealedSnapshot.Archive written) throws IOException {
    try (UnsealedSnapshot merged = new SealedSnapshot(written).unsealWithKeysOf(pausedSnapshot)) {
      boolean areEntriesCorrect = hasExpectedEntries(merged);
      boolean areTablesCorrect = hasExpectedMountTables(merged);
      if (!areEntriesCorrect || !areTablesCorrect) {
        throw new ExplainedException(
            "Internal error: the data prepared for this recovery failed verification, so it wasn't sent to Vault. Please report this bug.");
      }
    }
  }

  private boolean hasExpectedMountTables(UnsealedSnapshot merged) throws IOException {
    boolean areCorrect = true;
    for (Map.Entry<String, List<Mount>> namespace : mountChanges.mountsByNamespace().entrySet()) {
      List<Mount> expected = namespace.getValue();
      List<Mount> found = new MountTables(merged, namespace.getKey()).mounts();
      areCorrect &= found.size() == expected.size() && found.containsAll(expected);
    }
    return areCorrect;
  }

  /**
   * Returns whether the merged snapshot has the recovered mounts and records, and otherwise exactly
   * the paused snapshot's entries. It reads both snapshots side by side in a single pass, because
   * clients are blocked while it runs.
   */
  private boolean hasExpectedEntries(UnsealedSnapshot merged) throws IOException {
    Predicate<String> isRewritten = rewrittenKeyFilter();
    Predicate<String> isCarriedOver =
        key -> !isRewritten.test(key) && !isUnderAny(mountChanges.removedPrefixes(), key);
    MessageDigest recoveredDigest = Sha256.newDigest();
    OutputStream hashingStream =
        new DigestOutputStream(OutputStream.nullOutputStream(), recoveredDigest);
    Map<String, byte[]> foundContents = new HashMap<>();

    try (EntryReader written = new EntryReader(merged.archive().open());
        EntryReader paused = new EntryReader(pausedSnapshot.archive().open())) {
      while (written.nextWithPrefix("")) {
        String key = written.key();
        if (isUnderAny(recoveredPrefixes, key)) {
          RewrittenArchive.writeEntry(hashingStream, written.serializedEntry());
        }
        if (expectedContents.containsKey(key)) {
          foundContents.put(key, merged.keyring().decrypt(key, written.value()));
        }
        if (isRewritten.test(key)) {
          continue;
        }
        // Any other entry must be the next one that is carried over from the paused snapshot.
        boolean hasOriginal = advanceTo(paused, isCarriedOver);
        if (!hasOriginal || !Arrays.equals(written.serializedEntry(), paused.serializedEntry())) {
          return false;
        }
      }
      boolean hasUncopiedEntries = advanceTo(paused, isCarriedOver);
      if (hasUncopiedEntries) {
        return false;
      }
    }
    return MessageDigest.isEqual(recoveredDigest.digest(), mountRecords.hash())
        && hasExpectedContents(foundContents);
  }

  private boolean hasExpectedContents(Map<String, byte[]> found) {
    return expectedContents.entrySet().stream()
        .allMatch(
            record -> Arrays.equals(record.getValue().orElse(null), found.get(record.getKey())));
  }

  /** Selects the storage keys that the merge writes, instead of copying them. */
  private Predicate<String> rewrittenKeyFilter() {
    List<String> corePrefixes =
        mountChanges.mountsByNamespace().keySet().stream().map(prefix -> prefix + "core/").toList();
    return key ->
        isUnderAny(recoveredPrefixes, key)
            // The merge puts back the rate limits from before the pause. They aren't verified.
            || key.startsWith(SnapshotMerge.RATE_LIMIT_PREFIX)
            || (isUnderAny(corePrefixes, key) && MOUNT_TABLE_KEY.matcher(key).matches())
            || expectedContents.containsKey(key);
  }

  /** Moves the reader to the next matching entry. Returns false if there is none. */
  private static boolean advanceTo(EntryReader reader, Predicate<String> keyFilter)
      throws IOException {
    while (reader.nextWithPrefix("")) {
      if (keyFilter.test(reader.key())) {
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

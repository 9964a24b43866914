package vaultsnapshot.recovery.contents;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A map from random numbers to folders, without an object for each. With a million versions, a
 * HashMap needs three times the memory, and collecting its garbage takes longer than decrypting.
 */
final class FoldersByHash {
  private long[] hashes = new long[16];
  private @Nullable String[] folders = new String[16];
  private int size;

  void put(long hash, String folder) {
    if (size >= hashes.length / 4 * 3) {
      grow();
    }
    int slot = slot(hash);
    size += folders[slot] == null ? 1 : 0;
    hashes[slot] = hash;
    folders[slot] = folder;
  }

  Optional<String> get(long hash) {
    return Optional.ofNullable(folders[slot(hash)]);
  }

  /** Returns the slot that has this hash, or the free one where it belongs. */
  private int slot(long hash) {
    int last = hashes.length - 1;
    // The versions are sorted by their hashes, so the highest bits read the arrays in their order.
    int slot = (int) (hash >>> Long.numberOfLeadingZeros(last));
    while (folders[slot] != null && hashes[slot] != hash) {
      slot = (slot + 1) & last;
    }
    return slot;
  }

  private void grow() {
    long[] oldHashes = hashes;
    @Nullable String[] oldFolders = folders;
    hashes = new long[2 * oldHashes.length];
    folders = new String[hashes.length];
    size = 0;
    for (int i = 0; i < oldHashes.length; i++) {
      String folder = oldFolders[i];
      if (folder != null) {
        put(oldHashes[i], folder);
      }
    }
  }
}

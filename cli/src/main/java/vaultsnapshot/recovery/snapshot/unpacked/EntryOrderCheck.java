package vaultsnapshot.recovery.snapshot.unpacked;

import java.util.Arrays;
import vaultsnapshot.core.archive.EntryHead;

/**
 * Checks that storage keys ascend strictly, as unsigned bytes. Readers stop at the first key beyond
 * the one that they want, so they would miss a record that is out of order, while a server loads
 * it.
 */
public final class EntryOrderCheck {
  private byte[] previousKey = {};
  private boolean isAscending = true;

  /** Notes the next entry's storage key. The caller must not change it afterwards. */
  public void add(byte[] key) {
    isAscending &= Arrays.compareUnsigned(previousKey, key) < 0;
    previousKey = key;
  }

  void add(EntryHead entry, long entryBytes) {
    // With a second key field, the entry would have one key here, and another for a server.
    isAscending &= entry.hasOnlyKeyAndValue(entryBytes);
    add(entry.key());
  }

  public boolean isAscending() {
    return isAscending;
  }
}

package vaultsnapshot.recovery.snapshot.damage;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.damage.EncryptedRecords.Expectation;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;
import vaultsnapshot.recovery.snapshot.storage.Keyring;

/**
 * The result of decrypting every record of a snapshot. The archive's checksums can't replace this,
 * because the server computes them from whatever its storage holds.
 *
 * @param locked the number of records in namespaces that have their own unseal keys, or are being
 *     deleted
 * @param unchecked the number of records that don't decrypt, but don't count as damaged because a
 *     healthy snapshot can have such records
 */
public record RecordCheck(
    long decrypted, long unencrypted, long locked, long unchecked, List<DamagedRecord> damaged) {

  public static RecordCheck of(OpenSnapshot snapshot) throws IOException {
    return of(snapshot, _ -> false);
  }

  /**
   * Finds the same damage as {@link #of(OpenSnapshot)}, but skips the records that are identical in
   * a snapshot without damage. From one hour to the next, that is nearly all of them.
   */
  static List<DamagedRecord> findDamage(OpenSnapshot snapshot, OpenSnapshot intact)
      throws IOException {
    if (!snapshot.keyring().contains(intact.keyring())
        || !new EncryptedRecords(snapshot).expectSameAs(new EncryptedRecords(intact))) {
      return of(snapshot).damaged();
    }
    try (EntryReader other = new EntryReader(intact.archive().open())) {
      return of(snapshot, record -> advanceTo(record, other)).damaged();
    }
  }

  /**
   * Advances {@code other} to the record's storage key, and returns whether {@code other} has an
   * identical record there. Both readers are sorted by storage key.
   */
  private static boolean advanceTo(EntryReader record, EntryReader other) throws IOException {
    while (!Arrays.equals(record.entry(), other.entry())) {
      if (other.key().compareTo(record.key()) >= 0 || !other.next("")) {
        return false;
      }
    }
    // The next records are probably identical too. Advance now, so that the next call can compare
    // their bytes without decoding storage keys.
    other.next("");
    return true;
  }

  @FunctionalInterface
  private interface Filter {
    boolean skips(EntryReader record) throws IOException;
  }

  private static RecordCheck of(OpenSnapshot snapshot, Filter filter) throws IOException {
    EncryptedRecords records = new EncryptedRecords(snapshot);
    boolean hasKnownFormat = records.haveKnownFormat();
    long decrypted = 0;
    long unencrypted = 0;
    long locked = 0;
    long unchecked = 0;
    List<String> damaged = new ArrayList<>();
    try (EntryReader reader = new EntryReader(snapshot.archive().open())) {
      while (reader.next("")) {
        if (filter.skips(reader)) {
          continue;
        }
        String key = reader.key();
        byte[] value = reader.value();
        Expectation expected = records.of(key);
        boolean hasHeader = Keyring.isEncrypted(value);
        if (expected == Expectation.OTHER_KEYS) {
          locked++;
        } else if (!hasHeader && expected != Expectation.ENCRYPTED) {
          unencrypted++;
        } else if (key.equals(Keyring.ENTRY) || snapshot.keyring().canDecrypt(key, value)) {
          decrypted++;
        } else if (expected == Expectation.NONE || (!hasHeader && !hasKnownFormat)) {
          unchecked++;
        } else {
          damaged.add(key);
        }
      }
    }
    return new RecordCheck(
        decrypted, unencrypted, locked, unchecked, DamageNames.describe(snapshot, damaged));
  }

  public void requireIntact() throws DamagedArchiveException {
    if (!damaged.isEmpty()) {
      throw DamagedArchiveException.ofRecords(
          "%s can't be decrypted:\n%s\nThe cluster that took the snapshot probably has the same damage, so read %s before you restart it."
              .formatted(
                  Amounts.count(damaged.size(), "record"),
                  DamagedRecord.list(damaged),
                  KnownDamage.MANUAL));
    }
  }
}

package vaultsnapshot.recovery.snapshot.damage;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.damage.EncryptedRecords.Expectation;
import vaultsnapshot.recovery.snapshot.kv.KvMetadata;
import vaultsnapshot.recovery.snapshot.kv.KvMount;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;
import vaultsnapshot.recovery.snapshot.storage.Keyring;
import vaultsnapshot.recovery.snapshot.storage.ParallelScan;

/**
 * The result of decrypting every record of a snapshot. The archive's checksums can't replace this,
 * because the server computes them from whatever its storage holds.
 *
 * @param otherKeyringCount the number of records in namespaces that have their own unseal keys, or
 *     are being deleted
 * @param uncheckedCount the number of records that don't decrypt, but don't count as damaged
 *     because a healthy snapshot can have such records
 */
public record RecordCheck(
    long decryptedCount,
    long unencryptedCount,
    long otherKeyringCount,
    long uncheckedCount,
    List<DamagedRecord> damaged) {

  public static RecordCheck of(OpenSnapshot snapshot) throws IOException {
    return of(snapshot, _ -> false);
  }

  private static RecordCheck of(OpenSnapshot snapshot, Predicate<EntryReader> isSkipped)
      throws IOException {
    EncryptedRecords records = new EncryptedRecords(snapshot);
    boolean hasKnownFormat = records.haveKnownFormat();
    Queue<Tally> tallies = new ConcurrentLinkedQueue<>();
    ParallelScan.run(
        snapshot.archive().open(),
        reader -> {
          Tally tally = new Tally(snapshot.keyring(), records, hasKnownFormat);
          while (reader.next("")) {
            if (!isSkipped.test(reader)) {
              tally.check(reader);
            }
          }
          tallies.add(tally);
        });
    List<String> damaged = tallies.stream().flatMap(share -> share.damaged.stream()).toList();
    return new RecordCheck(
        tallies.stream().mapToLong(share -> share.decrypted).sum(),
        tallies.stream().mapToLong(share -> share.unencrypted).sum(),
        tallies.stream().mapToLong(share -> share.locked).sum(),
        tallies.stream().mapToLong(share -> share.unchecked).sum(),
        DamageClassifier.classify(snapshot, EntryReader.inStoredOrder(damaged)));
  }

  /**
   * Finds the same damage as {@link #of(OpenSnapshot)}, but classifies only the records that don't
   * decrypt. Also collects the snapshot's {@link OpenSnapshot#deletionTimes}.
   */
  static List<DamagedRecord> findDamage(OpenSnapshot snapshot) throws IOException {
    List<DamagedRecord> damaged =
        of(snapshot, record -> decryptAndNoteDeletionTime(snapshot, record)).damaged();
    snapshot.deletionTimes().markComplete();
    return damaged;
  }

  /**
   * Finds the same damage as {@link #of(OpenSnapshot)}, but skips the records that are identical in
   * a snapshot without damage. From one hour to the next, that is nearly all of them.
   */
  static List<DamagedRecord> findDamage(OpenSnapshot snapshot, OpenSnapshot intact)
      throws IOException {
    EncryptedRecords records = new EncryptedRecords(snapshot);
    if (!snapshot.keyring().contains(intact.keyring())
        || !records.expectNoMoreThan(new EncryptedRecords(intact))) {
      return findDamage(snapshot);
    }
    Tally tally = new Tally(snapshot.keyring(), records, records.haveKnownFormat());
    try (EntryReader reader = new EntryReader(snapshot.archive().open());
        EntryReader other = new EntryReader(intact.archive().open())) {
      while (reader.next("")) {
        if (advanceTo(reader, other)) {
          reader.archive().skipIdentical(other.archive());
        } else if (!decryptAndNoteDeletionTime(snapshot, reader)) {
          tally.check(reader);
        }
      }
    }
    snapshot.deletionTimes().addAll(intact.deletionTimes());
    snapshot.deletionTimes().markComplete();
    return DamageClassifier.classify(snapshot, tally.damaged);
  }

  /**
   * Returns whether a record decrypts. If it is a KV secret's metadata, notes its deletion time.
   */
  private static boolean decryptAndNoteDeletionTime(OpenSnapshot snapshot, EntryReader record) {
    if (!KvMount.mayBeMetadata(record.keyBytes())) {
      return snapshot.keyring().canDecrypt(record);
    }
    Optional<byte[]> content = snapshot.keyring().tryDecrypt(record);
    if (content.isEmpty()) {
      return false;
    }
    try {
      KvMetadata.readDeletionTime(content.get()).ifPresent(snapshot.deletionTimes()::add);
    } catch (ExplainedException otherForm) {
      snapshot.deletionTimes().addUnknown();
    } finally {
      // The record can also be a KV v1 secret with such a path.
      Arrays.fill(content.get(), (byte) 0);
    }
    return true;
  }

  /**
   * Advances {@code other} to the record's storage key, and returns whether {@code other} has an
   * identical record there. Both readers are sorted by storage key.
   */
  private static boolean advanceTo(EntryReader record, EntryReader other) throws IOException {
    while (!Arrays.equals(record.serializedEntry(), other.serializedEntry())) {
      if (other.key().compareTo(record.key()) >= 0 || !other.next("")) {
        return false;
      }
    }
    return true;
  }

  /** The results for the records that one thread has checked. */
  private static final class Tally {
    private final Keyring keyring;
    private final EncryptedRecords records;
    private final boolean hasKnownFormat;
    private final List<String> damaged = new ArrayList<>();
    private long decrypted;
    private long unencrypted;
    private long locked;
    private long unchecked;

    Tally(Keyring keyring, EncryptedRecords records, boolean hasKnownFormat) {
      this.keyring = keyring;
      this.records = records;
      this.hasKnownFormat = hasKnownFormat;
    }

    void check(EntryReader record) {
      String key = record.key();
      byte[] value = record.value();
      Expectation expected = records.of(key);
      boolean hasHeader = Keyring.isEncrypted(value);
      if (expected == Expectation.OTHER_KEYS) {
        locked++;
      } else if (!hasHeader && expected != Expectation.ENCRYPTED) {
        unencrypted++;
      } else if (key.equals(Keyring.ENTRY) || keyring.canDecrypt(key, value)) {
        decrypted++;
      } else if (expected == Expectation.NONE || (!hasHeader && !hasKnownFormat)) {
        unchecked++;
      } else {
        damaged.add(key);
      }
    }
  }

  public void requireIntact() throws DamagedArchiveException {
    if (!damaged.isEmpty()) {
      throw DamagedArchiveException.withDamagedRecords(
          "%s can't be decrypted:\n%s\nThe cluster that took the snapshot probably has the same damage, so read %s before you restart it."
              .formatted(
                  Amounts.count(damaged.size(), "record"),
                  DamagedRecord.formatList(damaged),
                  KnownDamage.MANUAL_PAGE));
    }
  }
}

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
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.damage.EncryptionExpectations.Expectation;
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
public record DecryptionScan(
    long decryptedCount,
    long unencryptedCount,
    long otherKeyringCount,
    long uncheckedCount,
    List<DamagedRecord> damagedRecords) {

  public static DecryptionScan of(UnsealedSnapshot snapshot) throws IOException {
    return of(snapshot, _ -> false);
  }

  /** Tallies only the records for which {@code tryDecrypt} fails. It runs on several threads. */
  private static DecryptionScan of(UnsealedSnapshot snapshot, Predicate<EntryReader> tryDecrypt)
      throws IOException {
    EncryptionExpectations expectations = new EncryptionExpectations(snapshot);
    boolean hasKnownFormat = expectations.hasKnownFormat();
    Queue<Tally> tallies = new ConcurrentLinkedQueue<>();
    ParallelScan.run(
        snapshot.archive().open(),
        reader -> {
          Tally tally = new Tally(snapshot.keyring(), expectations, hasKnownFormat);
          while (reader.nextWithPrefix("")) {
            if (!tryDecrypt.test(reader)) {
              tally.check(reader);
            }
          }
          tallies.add(tally);
        });
    List<String> damaged = tallies.stream().flatMap(each -> each.damagedKeys.stream()).toList();
    return new DecryptionScan(
        tallies.stream().mapToLong(each -> each.decryptedCount).sum(),
        tallies.stream().mapToLong(each -> each.unencryptedCount).sum(),
        tallies.stream().mapToLong(each -> each.otherKeyringCount).sum(),
        tallies.stream().mapToLong(each -> each.uncheckedCount).sum(),
        DamageClassifier.classify(snapshot, EntryReader.inArchiveOrder(damaged)));
  }

  /**
   * Finds the same damage as {@link #of(UnsealedSnapshot)}, faster and without counts. It also
   * fills {@link UnsealedSnapshot#kvDeletionTimes}, which saves comparisons from decrypting KV
   * metadata again.
   */
  static List<DamagedRecord> findDamage(UnsealedSnapshot snapshot) throws IOException {
    List<DamagedRecord> damaged =
        of(snapshot, record -> decryptAndNoteDeletionTime(snapshot, record)).damagedRecords();
    snapshot.kvDeletionTimes().markComplete();
    return damaged;
  }

  /**
   * Finds the same damage as {@link #of(UnsealedSnapshot)}, but skips the records that are
   * identical in a snapshot without damage. From one hour to the next, that is nearly all of them.
   */
  static List<DamagedRecord> findDamage(UnsealedSnapshot snapshot, UnsealedSnapshot intact)
      throws IOException {
    EncryptionExpectations expectations = new EncryptionExpectations(snapshot);
    if (!snapshot.keyring().hasAllKeysOf(intact.keyring())
        || !expectations.areNoStricterThan(new EncryptionExpectations(intact))) {
      return findDamage(snapshot);
    }
    Tally tally = new Tally(snapshot.keyring(), expectations, expectations.hasKnownFormat());
    try (EntryReader reader = new EntryReader(snapshot.archive().open());
        EntryReader intactReader = new EntryReader(intact.archive().open())) {
      while (reader.nextWithPrefix("")) {
        if (advanceToIdentical(reader, intactReader)) {
          reader.cursor().skipIdenticalEntries(intactReader.cursor());
        } else if (!decryptAndNoteDeletionTime(snapshot, reader)) {
          tally.check(reader);
        }
      }
    }
    snapshot.kvDeletionTimes().addAll(intact.kvDeletionTimes());
    snapshot.kvDeletionTimes().markComplete();
    return DamageClassifier.classify(snapshot, tally.damagedKeys);
  }

  /** Returns whether a record decrypts, and notes the deletion time in a KV secret's metadata. */
  private static boolean decryptAndNoteDeletionTime(UnsealedSnapshot snapshot, EntryReader record) {
    if (!KvMount.mayBeMetadata(record.keyBytes())) {
      return snapshot.keyring().canDecrypt(record);
    }
    Optional<byte[]> content = snapshot.keyring().tryDecrypt(record);
    if (content.isEmpty()) {
      return false;
    }
    try {
      KvMetadata.readDeletionTime(content.get()).ifPresent(snapshot.kvDeletionTimes()::add);
    } catch (ExplainedException unknownFormat) {
      snapshot.kvDeletionTimes().addUnknown();
    } finally {
      // Zero the content, because the record can also be a KV v1 secret with such a path.
      Arrays.fill(content.get(), (byte) 0);
    }
    return true;
  }

  /** Advances {@code intactReader} in key order, and returns whether it has the identical entry. */
  private static boolean advanceToIdentical(EntryReader record, EntryReader intactReader)
      throws IOException {
    while (!Arrays.equals(record.serializedEntry(), intactReader.serializedEntry())) {
      if (intactReader.key().compareTo(record.key()) >= 0 || !intactReader.nextWithPrefix("")) {
        return false;
      }
    }
    return true;
  }

  /** The results for the records that one thread has checked. */
  private static final class Tally {
    private final Keyring keyring;
    private final EncryptionExpectations expectations;
    private final boolean hasKnownFormat;
    private final List<String> damagedKeys = new ArrayList<>();
    private long decryptedCount;
    private long unencryptedCount;
    private long otherKeyringCount;
    private long uncheckedCount;

    Tally(Keyring keyring, EncryptionExpectations expectations, boolean hasKnownFormat) {
      this.keyring = keyring;
      this.expectations = expectations;
      this.hasKnownFormat = hasKnownFormat;
    }

    void check(EntryReader record) {
      String key = record.key();
      byte[] value = record.value();
      Expectation expectation = expectations.expectationFor(key);
      boolean hasHeader = Keyring.looksEncrypted(value);
      if (expectation == Expectation.SKIPPED_NAMESPACE) {
        otherKeyringCount++;
      } else if (!hasHeader && expectation != Expectation.ENCRYPTED) {
        unencryptedCount++;
      } else if (key.equals(Keyring.STORAGE_KEY) || keyring.canDecrypt(key, value)) {
        // The root key encrypts the keyring's own entry, which unsealing has already decrypted.
        decryptedCount++;
      } else if (expectation == Expectation.ANY_FORM || (!hasHeader && !hasKnownFormat)) {
        // In an unknown format, a record without the header may be seal-wrapped.
        uncheckedCount++;
      } else {
        damagedKeys.add(key);
      }
    }
  }

  public void requireIntact() throws DamagedArchiveException {
    if (!damagedRecords.isEmpty()) {
      throw DamagedArchiveException.forDamagedRecords(
          "%s can't be decrypted:\n%s\nThe cluster that took the snapshot probably has the same damage, so read %s before you restart it."
              .formatted(
                  Amounts.pluralize(damagedRecords.size(), "record"),
                  DamagedRecord.formatList(damagedRecords),
                  DamagedRecords.DOCS_PATH));
    }
  }
}

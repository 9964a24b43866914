package vaultsnapshot.core.catalog;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import software.amazon.awssdk.services.s3.model.InvalidObjectStateException;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.archive.SealFingerprint;
import vaultsnapshot.core.archive.Threading;
import vaultsnapshot.core.archive.VerifiedSnapshot;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.s3.BucketException;
import vaultsnapshot.core.s3.BucketObject;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.text.TerminalText;

/**
 * Reads a stored snapshot completely, and compares it with its receipt and S3's checksum. {@code
 * onBytes} receives the number of bytes read so far, beginning with 0.
 */
public record StoredSnapshotCheck(
    SnapshotCatalog catalog, Threading threading, LongConsumer onBytes) {
  private static final String MISSING_RECEIPT_MESSAGE = "The receipt is missing";

  /** The prefix of a moved snapshot's problem. Don't reword it: stored audit records contain it. */
  public static final String MOVED_MESSAGE_PREFIX = "The snapshot is intact, but was stored under ";

  /**
   * The result of a check, which keeps the snapshot's own problems apart from an unreadable
   * receipt, because a restore doesn't need the receipt.
   *
   * @param receiptError why the receipt can't be read, although it exists
   */
  public record RestoreCheckResult(VerificationResult snapshot, Optional<String> receiptError) {}

  private record ReceiptLookup(Optional<Receipt> receipt, Optional<String> error) {
    List<String> problems() {
      return receipt.isPresent() ? List.of() : List.of(error.orElse(MISSING_RECEIPT_MESSAGE));
    }
  }

  /**
   * Checks one S3 object version of a snapshot. A missing or unreadable receipt is a problem too.
   *
   * @param isExpiring tells whether S3 may have expired the receipt before the snapshot. It only
   *     runs if the receipt is missing
   */
  public VerificationResult check(
      SnapshotName name, BucketObject version, IoSupplier<Boolean> isExpiring)
      throws IOException, InterruptedException {
    ReceiptLookup lookup = lookUpReceipt(name);
    boolean hasReceiptExpired =
        lookup.problems().equals(List.of(MISSING_RECEIPT_MESSAGE)) && isExpiring.get();
    List<String> problems = hasReceiptExpired ? List.of() : lookup.problems();
    return verifyAndCompare(version, new SealFingerprint.Collector(), lookup.receipt(), problems);
  }

  /** Also collects the seal's facts. A missing or unreadable receipt isn't a problem here. */
  public RestoreCheckResult checkForRestore(
      SnapshotName name, BucketObject version, SealFingerprint.Collector sealCollector)
      throws IOException, InterruptedException {
    ReceiptLookup lookup = lookUpReceipt(name);
    return new RestoreCheckResult(
        verifyAndCompare(version, sealCollector, lookup.receipt(), List.of()), lookup.error());
  }

  private VerificationResult verifyAndCompare(
      BucketObject version,
      SealFingerprint.Collector sealCollector,
      Optional<Receipt> receipt,
      List<String> receiptProblems)
      throws IOException, InterruptedException {
    List<String> problems = new ArrayList<>();
    Optional<VerifiedSnapshot> content = Optional.empty();
    Optional<String> unreadable = version.archivedMessage(catalog.bucket().settings());
    if (unreadable.isEmpty()) {
      try {
        content = Optional.of(catalog.verify(version, onBytes, threading, sealCollector));
      } catch (DamagedArchiveException damaged) {
        problems.add(damaged.getMessage());
      }
    } else {
      problems.add("The snapshot can't be read. " + unreadable.get());
    }
    problems.addAll(receiptProblems);
    receipt.ifPresent(expected -> problems.addAll(diffObjectAndReceipt(version, expected)));
    content.ifPresent(verified -> {
      problems.addAll(diffObjectAndContent(version, verified));
      receipt.ifPresent(expected -> problems.addAll(diffReceiptAndContent(expected, verified)));
    });
    Optional<String> oldPrefix = receipt.flatMap(expected -> oldPrefix(version, expected));
    // A moved snapshot always has the problem of a different key. If that is all, it is intact.
    if (oldPrefix.isPresent() && problems.size() == 1) {
      problems.set(
          0,
          MOVED_MESSAGE_PREFIX
              + TerminalText.escapeLine(oldPrefix.get())
              + ", so it may belong to another cluster");
    }
    return new VerificationResult(version.key(), version.sizeBytes(), content, problems);
  }

  /** Returns whether a snapshot's only problem is that its receipt has another S3 prefix. */
  public static boolean isIntactButMoved(VerificationResult result) {
    return result.problems().stream().anyMatch(problem -> problem.startsWith(MOVED_MESSAGE_PREFIX));
  }

  /** Returns the prefix of the receipt's S3 key, if the object's key differs only in its prefix. */
  private static Optional<String> oldPrefix(BucketObject object, Receipt receipt) {
    String keyInReceipt = receipt.object().key();
    int slash = keyInReceipt.lastIndexOf('/');
    return slash >= 0
            && !keyInReceipt.equals(object.key())
            && object.key().endsWith(keyInReceipt.substring(slash))
        ? Optional.of(keyInReceipt.substring(0, slash + 1))
        : Optional.empty();
  }

  /** Reads the receipt, and adds a problem if it is missing or describes another object. */
  public Optional<Receipt> checkReceipt(
      SnapshotName name, BucketObject object, List<String> problems)
      throws IOException, InterruptedException {
    ReceiptLookup lookup = lookUpReceipt(name);
    problems.addAll(lookup.problems());
    lookup.receipt().ifPresent(receipt -> problems.addAll(diffObjectAndReceipt(object, receipt)));
    return lookup.receipt();
  }

  private ReceiptLookup lookUpReceipt(SnapshotName name) throws IOException, InterruptedException {
    try {
      return new ReceiptLookup(catalog.readReceipt(name), Optional.empty());
    } catch (InvalidInputException unreadable) {
      return new ReceiptLookup(Optional.empty(), Optional.of(unreadable.getMessage()));
    } catch (BucketException failure) {
      // Report an archived receipt instead of failing. Users often retrieve a snapshot from an
      // archive storage class, but leave its receipt archived.
      if (!(failure.getCause() instanceof InvalidObjectStateException)) {
        throw failure;
      }
      return new ReceiptLookup(Optional.empty(), Optional.of("The receipt is archived"));
    }
  }

  private static List<String> diffObjectAndReceipt(BucketObject object, Receipt receipt) {
    List<String> differences = new ArrayList<>();
    Receipt.StoredObject expected = receipt.object();
    addIfDifferent(differences, "key", expected.key(), object.key());
    addIfDifferent(differences, "size", expected.sizeBytes(), object.sizeBytes());
    object
        .crc32c()
        .ifPresent(crc32c -> addIfDifferent(differences, "CRC32C", expected.crc32c(), crc32c));
    object
        .clusterId()
        .ifPresent(id ->
            addIfDifferent(differences, "cluster ID", receipt.cluster().id().orElse("none"), id));
    return differences;
  }

  private static List<String> diffObjectAndContent(BucketObject object, VerifiedSnapshot content) {
    return object.crc32c().stream()
        .filter(crc32c -> !crc32c.equals(content.crc32c()))
        .map(crc32c -> "The CRC32C is " + content.crc32c() + ", but S3 reports " + crc32c)
        .toList();
  }

  private static List<String> diffReceiptAndContent(Receipt receipt, VerifiedSnapshot content) {
    List<String> differences = new ArrayList<>();
    Receipt.Content expected = receipt.content();
    addIfDifferent(differences, "SHA-256", receipt.object().sha256(), content.sha256());
    addIfDifferent(differences, "Raft index", expected.raftIndex(), content.meta().index());
    addIfDifferent(differences, "number of entries", expected.entries(), content.entryCount());
    return differences;
  }

  private static void addIfDifferent(
      List<String> differences, String property, Object expected, Object actual) {
    if (!expected.equals(actual)) {
      differences.add("The " + property + " is " + actual + ", but the receipt says " + expected);
    }
  }
}

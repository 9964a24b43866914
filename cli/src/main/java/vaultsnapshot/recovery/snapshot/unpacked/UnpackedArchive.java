package vaultsnapshot.recovery.snapshot.unpacked;

import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import vaultsnapshot.core.archive.ArchiveCursor;
import vaultsnapshot.core.archive.ArchiveReader;
import vaultsnapshot.core.archive.ArchiveVerifier;
import vaultsnapshot.core.archive.EntryHead;
import vaultsnapshot.core.archive.EntrySizeLimit;
import vaultsnapshot.core.archive.VerifiedSnapshot;
import vaultsnapshot.core.stream.TempFile;

/**
 * A verified snapshot whose {@code state.bin} is unpacked in a temporary file. The archive is read
 * only once. Later passes over the entries need no decompression or hashing, and use a sparse index
 * to seek to the storage keys that they want.
 */
public final class UnpackedArchive {
  /** The minimum distance in {@code state.bin} between index entries or progress reports. */
  private static final int STEP_BYTES = 256 << 10;

  /**
   * The minimum size of a stripe. When a pass is split for two threads, they read alternate stripes
   * of {@code state.bin}, so that they also share the work under a single storage prefix.
   */
  private static final int STRIPE_BYTES = 1 << 20;

  /** The longest storage key that BoltDB, the servers' database, accepts. */
  private static final int MAX_KEY_BYTES = 32 << 10;

  /** Room for the tags and lengths of an entry's two Protobuf fields. */
  private static final int MAX_HEADERS_BYTES = 32;

  private final TempFile stateFile;
  private final EntryOrderCheck orderCheck = new EntryOrderCheck();
  private final NavigableMap<byte[], Long> sparseIndex = new TreeMap<>(Arrays::compareUnsigned);
  private final List<Long> stripeStarts = new ArrayList<>(List.of(0L));
  private final String metaJson;
  private final Instant takenAt;
  private final long stateSizeBytes;
  private final long raftIndex;
  private final byte[] sums;
  private final byte[] sealedSums;
  private final List<String> unknownContent;
  private long nextIndexedOffset;

  /**
   * Reads, verifies and unpacks an archive. Doesn't close the stream.
   *
   * @param stateFile an empty file that receives {@code state.bin}. The caller closes it after the
   *     last pass
   */
  public UnpackedArchive(InputStream archive, TempFile stateFile) throws IOException {
    this.stateFile = stateFile;
    try (ArchiveReader reader = ArchiveReader.openHashing(archive)) {
      stateSizeBytes = reader.meta().stateSizeBytes();
      raftIndex = reader.meta().index();
      stateFile.requireSpace(stateSizeBytes);
      unknownContent =
          ArchiveVerifier.unpack(
              reader, stateFile, MAX_KEY_BYTES + MAX_HEADERS_BYTES, this::checkAndIndex);
      metaJson = reader.metaJson();
      takenAt = reader.takenAt();
      sums = reader.readSums();
      sealedSums = reader.readSealedSums();
    }
  }

  private void checkAndIndex(EntryHead entry, long offset, long entryBytes) throws IOException {
    EntrySizeLimit.requireWithinLimit(entryBytes);
    orderCheck.add(entry, entryBytes);
    if (offset >= nextIndexedOffset) {
      sparseIndex.putIfAbsent(entry.key(), offset);
      nextIndexedOffset = offset + STEP_BYTES;
    }
    if (offset >= stripeStarts.getLast() + STRIPE_BYTES) {
      stripeStarts.add(offset);
    }
  }

  private long startOfStripe(int stripeIndex) {
    return stripeIndex < stripeStarts.size() ? stripeStarts.get(stripeIndex) : stateSizeBytes;
  }

  /** The snapshot contains every write up to this index, and possibly later writes. */
  public long raftIndex() {
    return raftIndex;
  }

  public long stateSizeBytes() {
    return stateSizeBytes;
  }

  /** Several passes can run at once. {@code onPosition} gets offsets in {@code state.bin}. */
  public Cursor openCursor(LongConsumer onPosition, Runnable onClose) {
    return new Cursor(onPosition, onClose);
  }

  public final class Cursor implements ArchiveCursor {
    private final LongConsumer onPosition;
    private final Runnable onClose;
    private final EntryCursor cursor = new EntryCursor(stateFile, stateSizeBytes);
    private long nextReportOffset;
    private int stripeIndex;

    /** The end of the current stripe, or of the file if this pass isn't split. */
    private long stripeEnd = stateSizeBytes;

    private Cursor(LongConsumer onPosition, Runnable onClose) {
      this.onPosition = onPosition;
      this.onClose = onClose;
      onPosition.accept(0);
    }

    @Override
    public Optional<byte[]> readEntry() throws IOException {
      while (cursor.hasEntry() && !isInStripe()) {
        enterStripe(stripeIndex + 2); // Skip the other pass's stripe.
      }
      if (!cursor.hasEntry()) {
        return Optional.empty();
      }
      byte[] entry = cursor.readEntry();
      reportPosition();
      return Optional.of(entry);
    }

    @Override
    public void skipTowards(byte[] key) {
      Map.Entry<byte[], Long> precedingEntry = sparseIndex.lowerEntry(key);
      if (precedingEntry != null) {
        cursor.advanceTo(precedingEntry.getValue());
      }
    }

    @Override
    public void skipIdenticalEntries(ArchiveCursor other) throws IOException {
      if (other instanceof Cursor otherCursor) {
        while (isInStripe()
            && otherCursor.isInStripe()
            && cursor.skipIfIdentical(otherCursor.cursor)) {
          reportPosition();
        }
      }
    }

    @Override
    public Optional<ArchiveCursor> splitOffHalf() {
      if (stripeStarts.size() == 1) {
        return Optional.empty();
      }
      Cursor other = new Cursor(_ -> {}, () -> {});
      enterStripe(0);
      other.enterStripe(1);
      return Optional.of(other);
    }

    private boolean isInStripe() {
      return cursor.position() < stripeEnd;
    }

    private void enterStripe(int number) {
      stripeIndex = number;
      stripeEnd = startOfStripe(number + 1);
      cursor.advanceTo(startOfStripe(number));
    }

    private void reportPosition() {
      if (cursor.position() >= nextReportOffset) {
        onPosition.accept(cursor.position());
        nextReportOffset = cursor.position() + STEP_BYTES;
      }
    }

    /** Describes unrecognized content, as in {@link VerifiedSnapshot#unknownContent}. */
    public List<String> unknownContent() {
      return unknownContent;
    }

    /** Returns whether all storage keys ascend strictly, including those that a pass skips. */
    public boolean isAscending() {
      return orderCheck.isAscending();
    }

    @Override
    public String metaJson() {
      return metaJson;
    }

    @Override
    public Instant takenAt() {
      return takenAt;
    }

    @Override
    public byte[] readSums() {
      return sums.clone();
    }

    @Override
    public byte[] readSealedSums() {
      return sealedSums.clone();
    }

    @Override
    public void close() {
      onClose.run();
    }
  }
}

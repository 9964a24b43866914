package vaultsnapshot.support.snapshots;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import vaultsnapshot.core.archive.ArchiveCursor;
import vaultsnapshot.core.stream.TempFile;
import vaultsnapshot.recovery.snapshot.PackedArchive;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.unpacked.UnpackedArchive;

/** An unpacked copy of a snapshot that counts how its entries are read. */
public final class CountingArchive implements SealedSnapshot.Archive, Closeable {
  private final TempFile file;
  private final UnpackedArchive unpacked;
  private final AtomicInteger entriesRead = new AtomicInteger();
  private final AtomicInteger splits = new AtomicInteger();

  public CountingArchive(UnsealedSnapshot streamed, Path folder) throws IOException {
    file = TempFile.createIn(folder);
    try (InputStream archive = ((PackedArchive) streamed.archive()).byteSource().open()) {
      unpacked = new UnpackedArchive(archive, file);
    }
  }

  /** Returns how many entries were read, rather than skipped, since the last call. */
  public int takeEntriesRead() {
    return entriesRead.getAndSet(0);
  }

  public int splits() {
    return splits.get();
  }

  @Override
  public ArchiveCursor open() {
    return new Pass(unpacked.openCursor(_ -> {}, () -> {}));
  }

  @Override
  public void close() throws IOException {
    file.close();
  }

  private final class Pass implements ArchiveCursor {
    private final ArchiveCursor content;

    Pass(ArchiveCursor content) {
      this.content = content;
    }

    @Override
    public Optional<byte[]> readEntry() throws IOException {
      entriesRead.incrementAndGet();
      return content.readEntry();
    }

    @Override
    public void skipTowards(byte[] key) {
      content.skipTowards(key);
    }

    @Override
    public void skipIdenticalEntries(ArchiveCursor other) throws IOException {
      content.skipIdenticalEntries(other instanceof Pass counting ? counting.content : other);
    }

    @Override
    public Optional<ArchiveCursor> splitOffHalf() {
      Optional<ArchiveCursor> rest = content.splitOffHalf();
      rest.ifPresent(_ -> splits.incrementAndGet());
      return rest.map(Pass::new);
    }

    @Override
    public String metaJson() {
      return content.metaJson();
    }

    @Override
    public Instant takenAt() {
      return content.takenAt();
    }

    @Override
    public byte[] readSums() throws IOException {
      return content.readSums();
    }

    @Override
    public byte[] readSealedSums() throws IOException {
      return content.readSealedSums();
    }

    @Override
    public void close() throws IOException {
      content.close();
    }
  }
}

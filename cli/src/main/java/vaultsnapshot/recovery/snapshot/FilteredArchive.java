package vaultsnapshot.recovery.snapshot;

import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Predicate;
import vaultsnapshot.core.archive.ArchiveCursor;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;

/** A view of an archive without some records. Its checksums still cover all of the records. */
public record FilteredArchive(SealedSnapshot.Archive delegate, Predicate<String> isLeftOut)
    implements SealedSnapshot.Archive {
  @Override
  public ArchiveCursor open() throws IOException {
    return new FilteringReader(new EntryReader(delegate.open()));
  }

  @Override
  public SealedSnapshot.Archive original() {
    return delegate.original();
  }

  private final class FilteringReader implements ArchiveCursor {
    private final EntryReader reader;

    FilteringReader(EntryReader reader) {
      this.reader = reader;
    }

    @Override
    public Optional<byte[]> readEntry() throws IOException {
      while (reader.nextWithPrefix("")) {
        if (!isLeftOut.test(reader.key())) {
          return Optional.of(reader.serializedEntry());
        }
      }
      return Optional.empty();
    }

    @Override
    public void skipTowards(byte[] key) {
      reader.cursor().skipTowards(key);
    }

    @Override
    public String metaJson() {
      return reader.cursor().metaJson();
    }

    @Override
    public Instant takenAt() {
      return reader.cursor().takenAt();
    }

    @Override
    public byte[] readSums() throws IOException {
      return reader.cursor().readSums();
    }

    @Override
    public byte[] readSealedSums() throws IOException {
      return reader.cursor().readSealedSums();
    }

    @Override
    public void close() throws IOException {
      reader.close();
    }
  }
}

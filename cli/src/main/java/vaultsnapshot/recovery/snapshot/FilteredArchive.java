package vaultsnapshot.recovery.snapshot;

import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Predicate;
import vaultsnapshot.core.archive.ArchiveContent;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;

/** A view of an archive that skips the records whose storage keys match {@code isLeftOut}. */
public record FilteredArchive(SealedSnapshot.Archive unfilteredArchive, Predicate<String> isLeftOut)
    implements SealedSnapshot.Archive {
  @Override
  public ArchiveContent open() throws IOException {
    return new Pass(new EntryReader(unfilteredArchive.open()), isLeftOut);
  }

  @Override
  public SealedSnapshot.Archive original() {
    return unfilteredArchive.original();
  }

  private static final class Pass implements ArchiveContent {
    private final EntryReader reader;
    private final Predicate<String> isLeftOut;

    Pass(EntryReader reader, Predicate<String> isLeftOut) {
      this.reader = reader;
      this.isLeftOut = isLeftOut;
    }

    @Override
    public Optional<byte[]> readEntry() throws IOException {
      while (reader.next("")) {
        if (!isLeftOut.test(reader.key())) {
          return Optional.of(reader.serializedEntry());
        }
      }
      return Optional.empty();
    }

    @Override
    public void skipTowards(byte[] key) {
      reader.archive().skipTowards(key);
    }

    @Override
    public String metaJson() {
      return reader.archive().metaJson();
    }

    @Override
    public Instant time() {
      return reader.archive().time();
    }

    @Override
    public byte[] readSums() throws IOException {
      return reader.archive().readSums();
    }

    @Override
    public byte[] readSealedSums() throws IOException {
      return reader.archive().readSealedSums();
    }

    @Override
    public void close() throws IOException {
      reader.close();
    }
  }
}

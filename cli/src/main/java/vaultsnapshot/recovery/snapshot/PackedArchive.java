package vaultsnapshot.recovery.snapshot;

import java.io.IOException;
import java.io.InputStream;
import vaultsnapshot.core.archive.ArchiveCursor;
import vaultsnapshot.core.archive.ArchiveReader;

/** An archive in the form that the server wrote, which each pass decompresses again. */
public record PackedArchive(ByteSource byteSource) implements SealedSnapshot.Archive {
  /** The archive's bytes, which can be read repeatedly. */
  @FunctionalInterface
  public interface ByteSource {
    InputStream open() throws IOException;
  }

  @Override
  public ArchiveCursor open() throws IOException {
    return ArchiveReader.openOwning(byteSource.open());
  }
}

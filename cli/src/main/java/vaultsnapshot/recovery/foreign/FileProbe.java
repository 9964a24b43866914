package vaultsnapshot.recovery.foreign;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.Set;
import vaultsnapshot.core.archive.ArchiveReader;
import vaultsnapshot.core.archive.OuterGzip;
import vaultsnapshot.core.errors.Failures;

/** What the first bytes of a file say about it. No checksum covers them. */
public sealed interface FileProbe {
  /** A snapshot with a usable start. Its tar header says when the server began to write it. */
  record Snapshot(Instant takenAt, long raftIndex, Set<String> nodes) implements FileProbe {}

  /**
   * The file can't be used as a snapshot.
   *
   * @param problem a sentence that says why
   * @param mayContainSnapshot whether it may be a compressed, encrypted or corrupt snapshot
   * @param hasSnapshotFormat whether it begins as a snapshot, as a truncated one does
   */
  record Unusable(String problem, boolean mayContainSnapshot, boolean hasSnapshotFormat)
      implements FileProbe {}

  /** Examines the first {@link OuterGzip#FORMAT_PROBE_BYTES} of a file, or all of a shorter one. */
  static FileProbe of(byte[] firstBytes) {
    byte[] archive =
        OuterGzip.isDoubleGzipped(firstBytes) ? OuterGzip.gunzipHead(firstBytes) : firstBytes;
    FileFormat format = FileFormat.detect(archive);
    if (format != FileFormat.SNAPSHOT) {
      return new Unusable(
          "It is %s.".formatted(format.description),
          looksWrappedOrEncrypted(archive),
          /* hasSnapshotFormat= */ false);
    }
    try (ArchiveReader reader = new ArchiveReader(new ByteArrayInputStream(archive))) {
      return reader.takenAt().equals(Instant.EPOCH)
          ? unusableSnapshot("Its archive has no time. To use it anyway, pass it by name.")
          : new Snapshot(reader.takenAt(), reader.meta().index(), reader.meta().addresses());
    } catch (IOException corruption) {
      return unusableSnapshot(Failures.messageAsSentence(corruption));
    }
  }

  private static Unusable unusableSnapshot(String problem) {
    return new Unusable(problem, /* mayContainSnapshot= */ true, /* hasSnapshotFormat= */ true);
  }

  private static boolean looksWrappedOrEncrypted(byte[] firstBytes) {
    FileFormat outerFormat = FileFormat.detect(firstBytes);
    FileFormat format =
        outerFormat == FileFormat.GZIP
            ? FileFormat.detect(OuterGzip.gunzipHead(firstBytes))
            : outerFormat;
    // A checksum file looks like base64 too, so the outer bytes must also show a wrapped archive.
    return format == FileFormat.BASE64
        ? FileFormat.isCommonWrapper(firstBytes)
        : format.kind == FileFormat.Kind.CONVERTIBLE || format.kind == FileFormat.Kind.ENCRYPTED;
  }
}

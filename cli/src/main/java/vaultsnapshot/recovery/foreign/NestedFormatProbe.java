package vaultsnapshot.recovery.foreign;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import vaultsnapshot.core.archive.ArchiveVerifier;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.recovery.foreign.ByteFilterInputStream.ByteFilter;
import vaultsnapshot.recovery.foreign.FileFormat.Kind;

/**
 * Unpacks a file's nested formats, such as a snapshot in a zip archive, and verifies the snapshot
 * inside. It does the same as the shell command that it suggests to the user, so a command is
 * suggested only if everything readable in the file is intact. Nothing is written to disk.
 *
 * @param newDirectory an unused name for the directory that the suggested command unpacks into
 */
record NestedFormatProbe(String newDirectory) {
  /** Limits the recursion, because an archive can contain itself. */
  private static final int MAX_DEPTH = 8;

  /**
   * Identifies a file's format, and how to extract a snapshot from it. Returns empty for a
   * snapshot, even one that is damaged or gzipped twice, and for a broken gzip file that may be
   * one.
   *
   * @param in the whole file, including {@code firstBytes}
   */
  Optional<FormatDiagnosis> diagnoseIfUnusable(byte[] firstBytes, InputStream in)
      throws IOException {
    FileFormat format = FileFormat.detect(firstBytes);
    if (FileFormat.detectInsideDoubleGzip(firstBytes) == FileFormat.SNAPSHOT) {
      return Optional.empty();
    }
    FormatDiagnosis diagnosis = examineAs(format, firstBytes, in, 0);
    // A snapshot with a damaged beginning looks like a broken gzip file. So treat such a file as a
    // snapshot, unless it visibly wraps another archive.
    return format == FileFormat.GZIP
            && diagnosis.kind() == Kind.UNPACK_FAILED
            && !FileFormat.isCommonWrapper(firstBytes)
        ? Optional.empty()
        : Optional.of(diagnosis);
  }

  private FormatDiagnosis examine(InputStream content, int depth) throws IOException {
    InputStream in = bufferWithoutClosing(content);
    byte[] firstBytes = peekFirstBytes(in);
    FileFormat format = depth > MAX_DEPTH ? FileFormat.UNKNOWN : FileFormat.detect(firstBytes);
    return examineAs(format, firstBytes, in, depth);
  }

  private FormatDiagnosis examineAs(FileFormat format, byte[] firstBytes, InputStream in, int depth)
      throws IOException {
    try {
      return switch (format) {
        case SNAPSHOT -> diagnoseSnapshot(in);
        case GZIP -> {
          try (InputStream content = new GZIPInputStream(in)) {
            yield examineInside(format, content, depth).prependCommands("gunzip");
          }
        }
        case BASE64 -> {
          InputStream text = new ByteFilterInputStream(in, NestedFormatProbe::keepOnlyBase64);
          yield examineInside(format, Base64.getDecoder().wrap(text), depth)
              .prependCommands("LC_ALL=C tr -cd 'A-Za-z0-9+/='", "base64 -d");
        }
        case CRLF_CONVERTED -> {
          ByteFilter dropCrBeforeLf = (value, next) -> value != '\r' || next != '\n';
          yield examineInside(format, new ByteFilterInputStream(in, dropCrBeforeLf), depth)
              .prependCommands("perl -C0 -pe 's/\\r\\n/\\n/'");
        }
        case GZIP_AFTER_TEXT -> {
          int length = format.matchLengthIn(firstBytes);
          in.skipNBytes(length);
          yield examineInside(format, in, depth).prependCommands("tail -c +" + (length + 1));
        }
        case TAR -> examineTar(in, depth).withOuterLayer(format);
        // unzip can't read from a pipe, so a nested zip archive must be unpacked manually.
        case ZIP ->
            (depth == 0 ? examineZip(in, depth) : examineZip(in, depth).withManualUnpacking())
                .withOuterLayer(format);
        default -> FormatDiagnosis.of(format);
      };
    } catch (IOException failure) {
      if (isSourceFailure(failure)) {
        throw failure;
      }
      return FormatDiagnosis.ofAdvice(
          (format == FileFormat.SNAPSHOT ? "a snapshot" : format.description)
              + ", but unpacking it fails",
          Kind.UNPACK_FAILED,
          "It is probably incomplete or damaged. Copy it again, or use another snapshot.");
    }
  }

  /** Returns whether the cause is an interruption or the source, such as S3, not the content. */
  private static boolean isSourceFailure(IOException failure) {
    return failure instanceof InterruptedIOException
        || failure instanceof ClosedChannelException
        || (failure instanceof ExplainedException && !(failure instanceof DamagedArchiveException));
  }

  private static FormatDiagnosis diagnoseSnapshot(InputStream snapshot) throws IOException {
    try {
      ArchiveVerifier.verify(snapshot);
      return FormatDiagnosis.SNAPSHOT;
    } catch (DamagedArchiveException corruption) {
      OptionalLong intactBytes = corruption.trailingDataOffset();
      return intactBytes.isPresent()
          ? FormatDiagnosis.SNAPSHOT
              .withDetail("followed by extra bytes")
              .prependCommands("head -c " + intactBytes.getAsLong())
          : FormatDiagnosis.ofAdvice(
              "a snapshot", Kind.UNUSABLE, Failures.messageAsSentence(corruption));
    }
  }

  private FormatDiagnosis examineInside(FileFormat layer, InputStream content, int depth)
      throws IOException {
    FormatDiagnosis diagnosis = examine(content, depth + 1);
    // Read to the end, so that the layer's trailing checksum is verified.
    content.transferTo(OutputStream.nullOutputStream());
    return diagnosis.withOuterLayer(layer);
  }

  private FormatDiagnosis examineTar(InputStream in, int depth) throws IOException {
    SnapshotMemberFinder finder = new SnapshotMemberFinder(content -> examine(content, depth + 1));
    TarInputStream tar = new TarInputStream(in);
    for (Optional<String> name = tar.nextFile();
        name.isPresent() && finder.needsMoreMembers();
        name = tar.nextFile()) {
      finder.examineMember(name.get(), tar);
    }
    return finder.diagnoseBestMember(
        /* printCommand= */ "tar -xOf -", /* unpackCommand= */ "tar -xf - -C", newDirectory);
  }

  private FormatDiagnosis examineZip(InputStream in, int depth) throws IOException {
    SnapshotMemberFinder finder = new SnapshotMemberFinder(content -> examine(content, depth + 1));
    // Names in a zip archive don't need to be UTF-8, and ISO 8859-1 accepts all bytes.
    try (ZipInputStream zip = new ZipInputStream(in, StandardCharsets.ISO_8859_1)) {
      for (ZipEntry entry = zip.getNextEntry();
          entry != null && finder.needsMoreMembers();
          entry = zip.getNextEntry()) {
        finder.examineMember(entry.getName(), zip);
      }
    } catch (IllegalArgumentException invalidName) {
      throw new IOException(invalidName);
    }
    return finder.diagnoseBestMember("unzip -p /dev/stdin", "unzip -q /dev/stdin -d", newDirectory);
  }

  /** Also drops "=": Java's decoder would stop there, whereas {@code base64 -d} reads on. */
  private static boolean keepOnlyBase64(int value, int unusedNext) {
    return value == '+' || value == '/' || (value < 128 && Character.isLetterOrDigit(value));
  }

  static InputStream bufferWithoutClosing(InputStream in) {
    return new BufferedInputStream(in, FileFormat.PROBE_BYTES) {
      @Override
      public void close() {}
    };
  }

  static byte[] peekFirstBytes(InputStream in) throws IOException {
    in.mark(FileFormat.PROBE_BYTES);
    byte[] firstBytes = in.readNBytes(FileFormat.PROBE_BYTES);
    in.reset();
    return firstBytes;
  }
}

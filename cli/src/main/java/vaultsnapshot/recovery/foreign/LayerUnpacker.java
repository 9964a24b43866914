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
record LayerUnpacker(String newDirectory) {
  /** Limits the recursion, because an archive can contain itself. */
  private static final int MAX_DEPTH = 8;

  /**
   * Identifies a file's format, and how to extract a snapshot from it. Returns empty for a snapshot
   * that is plain or gzipped twice, even if it is damaged.
   *
   * @param in the whole file, including those bytes
   */
  Optional<FormatDiagnosis> examine(byte[] firstBytes, InputStream in) throws IOException {
    FileFormat format = FileFormat.detect(firstBytes);
    if (FileFormat.detectInsideDoubleGzip(firstBytes) == FileFormat.SNAPSHOT) {
      return Optional.empty();
    }
    FormatDiagnosis diagnosis = examineAs(format, firstBytes, in, 0);
    // A snapshot with a damaged beginning looks like a broken gzip file. So treat such a file as a
    // plain snapshot, unless it visibly wraps another archive.
    return format == FileFormat.GZIP
            && diagnosis.kind() == Kind.BROKEN
            && !FileFormat.isRepacked(firstBytes)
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
            yield examineInsideLayer(format, content, depth).withLeadingCommands("gunzip");
          }
        }
        case BASE64 -> {
          InputStream text = new ByteFilterInputStream(in, LayerUnpacker::isBase64Char);
          yield examineInsideLayer(format, Base64.getDecoder().wrap(text), depth)
              .withLeadingCommands("LC_ALL=C tr -cd 'A-Za-z0-9+/='", "base64 -d");
        }
        case TERMINAL_MANGLED -> {
          ByteFilter crlfToLf = (value, next) -> value != '\r' || next != '\n';
          yield examineInsideLayer(format, new ByteFilterInputStream(in, crlfToLf), depth)
              .withLeadingCommands("perl -C0 -pe 's/\\r\\n/\\n/'");
        }
        case GZIP_AFTER_TEXT -> {
          int length = format.signatureLengthIn(firstBytes);
          in.skipNBytes(length);
          yield examineInsideLayer(format, in, depth)
              .withLeadingCommands("tail -c +" + (length + 1));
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
      return FormatDiagnosis.withoutCommand(
          (format == FileFormat.SNAPSHOT ? "a snapshot" : format.description)
              + ", but unpacking it fails",
          Kind.BROKEN,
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
    } catch (DamagedArchiveException damage) {
      OptionalLong intactBytes = damage.intactArchiveBytes();
      return intactBytes.isPresent()
          ? FormatDiagnosis.SNAPSHOT
              .withDetail("followed by extra bytes")
              .withLeadingCommands("head -c " + intactBytes.getAsLong())
          : FormatDiagnosis.withoutCommand(
              "a snapshot", Kind.UNUSABLE, Failures.messageAsSentence(damage));
    }
  }

  private FormatDiagnosis examineInsideLayer(FileFormat layer, InputStream content, int depth)
      throws IOException {
    FormatDiagnosis diagnosis = examine(content, depth + 1);
    // Read to the end, so that the layer's trailing checksum is verified.
    content.transferTo(OutputStream.nullOutputStream());
    return diagnosis.withOuterLayer(layer);
  }

  private FormatDiagnosis examineTar(InputStream in, int depth) throws IOException {
    SnapshotMemberFinder memberFinder =
        new SnapshotMemberFinder(content -> examine(content, depth + 1));
    TarInputStream tar = new TarInputStream(in);
    for (Optional<String> name = tar.nextFile();
        name.isPresent() && memberFinder.needsMoreMembers();
        name = tar.nextFile()) {
      memberFinder.examineMember(name.get(), tar);
    }
    return memberFinder.diagnoseBestMember("tar -xOf -", "tar -xf - -C", newDirectory);
  }

  private FormatDiagnosis examineZip(InputStream in, int depth) throws IOException {
    SnapshotMemberFinder memberFinder =
        new SnapshotMemberFinder(content -> examine(content, depth + 1));
    // Names in a zip archive don't need to be UTF-8, and ISO 8859-1 accepts all bytes.
    try (ZipInputStream zip = new ZipInputStream(in, StandardCharsets.ISO_8859_1)) {
      for (ZipEntry entry = zip.getNextEntry();
          entry != null && memberFinder.needsMoreMembers();
          entry = zip.getNextEntry()) {
        memberFinder.examineMember(entry.getName(), zip);
      }
    } catch (IllegalArgumentException invalidName) {
      throw new IOException(invalidName);
    }
    return memberFinder.diagnoseBestMember(
        "unzip -p /dev/stdin", "unzip -q /dev/stdin -d", newDirectory);
  }

  /** Drops the "=" padding, so that text after it is still decoded, as {@code base64 -d} does. */
  private static boolean isBase64Char(int value, int next) {
    return value == '+' || value == '/' || (value < 128 && Character.isLetterOrDigit(value));
  }

  static InputStream bufferWithoutClosing(InputStream in) {
    return new BufferedInputStream(in, FileFormat.START_BYTES) {
      @Override
      public void close() {}
    };
  }

  static byte[] peekFirstBytes(InputStream in) throws IOException {
    in.mark(FileFormat.START_BYTES);
    byte[] firstBytes = in.readNBytes(FileFormat.START_BYTES);
    in.reset();
    return firstBytes;
  }
}

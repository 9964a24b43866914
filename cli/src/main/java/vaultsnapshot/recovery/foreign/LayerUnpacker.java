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
import vaultsnapshot.recovery.foreign.Format.Kind;

/**
 * Unpacks a file's nested formats, such as a snapshot in a zip archive, and verifies the snapshot
 * inside. It does the same as the shell command that it suggests to the user, so a command is
 * suggested only if everything readable in the file is intact. Nothing is written to disk.
 *
 * @param newFolder an unused name for a directory into which the suggested command can unpack files
 */
record LayerUnpacker(String newFolder) {
  /** Limits the recursion, because an archive can contain itself. */
  private static final int MAX_DEPTH = 8;

  /**
   * Identifies a file's format, and how to extract a snapshot from it. Returns empty for a snapshot
   * that is plain or only gzipped again, even if it is damaged.
   *
   * @param start the file's first bytes
   * @param in the whole file, including those bytes
   */
  Optional<Diagnosis> examine(byte[] start, InputStream in) throws IOException {
    Format format = Format.of(start);
    if (Format.ofInner(start) == Format.SNAPSHOT) {
      return Optional.empty();
    }
    Diagnosis found = open(format, start, in, 0);
    // A snapshot with a damaged beginning looks like a broken gzip file. So treat such a file as a
    // plain snapshot, unless it visibly wraps another archive.
    return format == Format.GZIP && found.kind() == Kind.BROKEN && !Format.isRepacked(start)
        ? Optional.empty()
        : Optional.of(found);
  }

  private Diagnosis examine(InputStream content, int depth) throws IOException {
    InputStream in = buffer(content);
    byte[] start = peek(in);
    return open(depth > MAX_DEPTH ? Format.UNKNOWN : Format.of(start), start, in, depth);
  }

  private Diagnosis open(Format format, byte[] start, InputStream in, int depth)
      throws IOException {
    try {
      return switch (format) {
        case SNAPSHOT -> verify(in);
        case GZIP -> {
          try (InputStream content = new GZIPInputStream(in)) {
            yield unwrap(format, content, depth).withLeadingCommands("gunzip");
          }
        }
        case BASE64 ->
            unwrap(
                    format,
                    Base64.getDecoder()
                        .wrap(new ByteFilterInputStream(in, LayerUnpacker::isBase64)),
                    depth)
                .withLeadingCommands("LC_ALL=C tr -cd 'A-Za-z0-9+/='", "base64 -d");
        case TERMINAL ->
            unwrap(
                    format,
                    new ByteFilterInputStream(in, (one, next) -> one != '\r' || next != '\n'),
                    depth)
                .withLeadingCommands("perl -C0 -pe 's/\\r\\n/\\n/'");
        case AFTER_TEXT -> {
          int length = format.lengthIn(start);
          in.skipNBytes(length);
          yield unwrap(format, in, depth).withLeadingCommands("tail -c +" + (length + 1));
        }
        case TAR -> openTar(in, depth).withOuterLayer(format);
        // unzip can't read from a pipe, so a zip archive inside another format must be unpacked
        // manually.
        case ZIP ->
            (depth == 0 ? openZip(in, depth) : openZip(in, depth).withManualUnpacking())
                .withOuterLayer(format);
        default -> Diagnosis.of(format);
      };
    } catch (IOException failure) {
      if (isSourceFailure(failure)) {
        throw failure;
      }
      return Diagnosis.withoutCommand(
          (format == Format.SNAPSHOT ? "a snapshot" : format.description)
              + ", but unpacking it fails",
          Kind.BROKEN,
          "It is probably incomplete or damaged. Copy it again, or use another snapshot.");
    }
  }

  /**
   * Returns whether a failure comes from an interruption or the file's source, such as S3, instead
   * of its content.
   */
  private static boolean isSourceFailure(IOException failure) {
    return failure instanceof InterruptedIOException
        || failure instanceof ClosedChannelException
        || (failure instanceof ExplainedException && !(failure instanceof DamagedArchiveException));
  }

  private static Diagnosis verify(InputStream snapshot) throws IOException {
    try {
      ArchiveVerifier.verify(snapshot);
      return Diagnosis.SNAPSHOT;
    } catch (DamagedArchiveException damaged) {
      OptionalLong end = damaged.intactArchiveBytes();
      return end.isPresent()
          ? Diagnosis.SNAPSHOT
              .withDetail("followed by extra bytes")
              .withLeadingCommands("head -c " + end.getAsLong())
          : Diagnosis.withoutCommand(
              "a snapshot", Kind.UNUSABLE, Failures.messageAsSentence(damaged));
    }
  }

  private Diagnosis unwrap(Format layer, InputStream content, int depth) throws IOException {
    Diagnosis found = examine(content, depth + 1);
    // Read to the end, so that the layer's trailing checksum is verified.
    content.transferTo(OutputStream.nullOutputStream());
    return found.withOuterLayer(layer);
  }

  private Diagnosis openTar(InputStream in, int depth) throws IOException {
    SnapshotMemberFinder members = new SnapshotMemberFinder(content -> examine(content, depth + 1));
    TarInputStream tar = new TarInputStream(in);
    for (Optional<String> name = tar.next();
        name.isPresent() && members.wantsMore();
        name = tar.next()) {
      members.add(name.get(), tar);
    }
    return members.choose("tar -xOf -", "tar -xf - -C", newFolder);
  }

  private Diagnosis openZip(InputStream in, int depth) throws IOException {
    SnapshotMemberFinder members = new SnapshotMemberFinder(content -> examine(content, depth + 1));
    // File names in a zip archive don't need to be UTF-8, so decode them as ISO 8859-1, which
    // accepts all bytes.
    try (ZipInputStream zip = new ZipInputStream(in, StandardCharsets.ISO_8859_1)) {
      for (ZipEntry entry = zip.getNextEntry();
          entry != null && members.wantsMore();
          entry = zip.getNextEntry()) {
        members.add(entry.getName(), zip);
      }
    } catch (IllegalArgumentException invalidName) {
      throw new IOException(invalidName);
    }
    return members.choose("unzip -p /dev/stdin", "unzip -q /dev/stdin -d", newFolder);
  }

  /**
   * Returns whether a byte is a Base64 character other than the "=" padding. The padding is dropped
   * so that text after it is still decoded, as the suggested shell command does.
   */
  private static boolean isBase64(int one, int next) {
    return one == '+' || one == '/' || (one < 128 && Character.isLetterOrDigit(one));
  }

  /** Buffers a stream. Closing the result doesn't close the underlying stream. */
  static InputStream buffer(InputStream in) {
    return new BufferedInputStream(in, Format.START_BYTES) {
      @Override
      public void close() {}
    };
  }

  static byte[] peek(InputStream in) throws IOException {
    in.mark(Format.START_BYTES);
    byte[] start = in.readNBytes(Format.START_BYTES);
    in.reset();
    return start;
  }
}

package vaultsnapshot.core.archive;

import static vaultsnapshot.core.text.Printable.shellWord;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipInputStream;

/**
 * Recognises a complete snapshot that a browser, a person or another tool has unpacked or packed
 * again. Vault can't restore such a file.
 */
public final class RepackedFile {
  private static final int MAGIC_OFFSET = 257;
  private static final String MAGIC = "ustar";

  /**
   * A format in which other tools store snapshots.
   *
   * @param start the file's first bytes, one in each character
   * @param command reads such a file and writes the original one
   */
  private record Format(String start, String cause, String command) {}

  private static final List<Format> FORMATS =
      List.of(
          new Format("\u00fd7zXZ", "was compressed with xz", "xz -d"),
          new Format("(\u00b5/\u00fd", "was compressed with zstd", "zstd -d"),
          new Format("BZh", "was compressed with bzip2", "bzip2 -d"),
          // These are the first bytes of a gzip file.
          new Format("H4sI", "is encoded in base64", "base64 -d"),
          new Format(
              "version https://git-lfs.github.com/",
              "is only a pointer to a file in Git LFS. Change to its repository",
              "git lfs smudge"));

  private RepackedFile() {}

  /** Returns the cause and the command that repairs the file, or nothing if it isn't repacked. */
  public static Optional<String> advice(Path file) throws IOException {
    return advice(Files.newInputStream(file), shellWord(file.toString()));
  }

  /** Like {@link #advice(Path)}, for a file that will have this name. Closes the stream. */
  public static Optional<String> advice(InputStream in, String name) throws IOException {
    try (in) {
      byte[] start = in.readNBytes(TarHeader.BLOCK_BYTES);
      if (isTar(start)) {
        return repair("was unpacked, for example by a browser", "gzip < " + name);
      }
      for (Format format : FORMATS) {
        if (new String(start, StandardCharsets.ISO_8859_1).startsWith(format.start)) {
          return repair(format.cause, format.command + " < " + name);
        }
      }
      ZipEntry zipped = new ZipInputStream(new ByteArrayInputStream(start)).getNextEntry();
      if (zipped != null) {
        // The first member can also be a folder or a README.
        String member =
            zipped.getName().matches("(?s).*\\.snap(shot)?") ? zipped.getName() : "*.snap";
        return repair("is a zip archive", "unzip -p %s %s".formatted(name, shellWord(member)));
      }
      byte[] content =
          new GZIPInputStream(new SequenceInputStream(new ByteArrayInputStream(start), in))
              .readNBytes(TarHeader.BLOCK_BYTES);
      if (content.length > 1 && (content[0] & 0xff) == 0x1f && (content[1] & 0xff) == 0x8b) {
        return repair("was compressed twice", "gunzip < " + name);
      }
      String firstMember = new String(content, StandardCharsets.UTF_8).replaceFirst("(?s)\0.*", "");
      return isTar(content) && !firstMember.equals(ArchiveReader.META)
          ? Optional.of(
              "was packed again, with its files in another order. Run this command, and use the new file:\n  mkdir repaired && tar -xzf %s -C repaired && tar -czf repaired.snap -C %s %s"
                  .formatted(
                      name,
                      shellWord("repaired/" + firstMember.replaceFirst("[^/]*$", "")),
                      String.join(" ", TarReader.KNOWN)))
          : Optional.empty();
    } catch (ZipException | EOFException other) {
      return Optional.empty();
    }
  }

  private static Optional<String> repair(String cause, String command) {
    return Optional.of(
        "%s. Run this command, and use the new file:\n  %s > repaired.snap"
            .formatted(cause, command));
  }

  private static boolean isTar(byte[] start) {
    return start.length == TarHeader.BLOCK_BYTES
        && new String(start, MAGIC_OFFSET, MAGIC.length(), StandardCharsets.US_ASCII).equals(MAGIC);
  }
}

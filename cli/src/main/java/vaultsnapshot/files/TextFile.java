package vaultsnapshot.files;

import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;

/** Decodes a file as UTF-8, or as UTF-16 if it has a byte order mark, as PowerShell's files do. */
public final class TextFile {
  /** The message is a sentence without its subject, which is the file. */
  public static final class EncodingException extends IOException {
    private EncodingException() {
      super("is not UTF-8 text, or UTF-16 with a byte order mark. Save the file as UTF-8");
    }
  }

  private TextFile() {}

  /** Replaces invalid bytes with U+FFFD, because they do no harm in a comment. */
  public static String decode(byte[] bytes) throws IOException {
    return decode(bytes, CodingErrorAction.REPLACE);
  }

  /** Refuses invalid bytes, for a file in which every character counts. */
  public static String decodeStrictly(byte[] bytes) throws IOException {
    return decode(bytes, CodingErrorAction.REPORT);
  }

  /** For a file that is too large to hold. Invalid bytes cause a CharacterCodingException. */
  public static Reader openStrictly(InputStream file) throws IOException {
    return open(file, CodingErrorAction.REPORT);
  }

  /** Reads and decodes a file. Returns nothing if it is larger than the limit, or never ends. */
  public static Optional<String> readAtMost(Path file, int maxBytes) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(maxBytes + 1);
      return bytes.length > maxBytes ? Optional.empty() : Optional.of(decode(bytes));
    }
  }

  private static String decode(byte[] bytes, CodingErrorAction onInvalidBytes) throws IOException {
    try (Reader text = open(new ByteArrayInputStream(bytes), onInvalidBytes)) {
      return text.readAllAsString();
    } catch (CharacterCodingException invalidBytes) {
      throw new EncodingException();
    }
  }

  private static Reader open(InputStream file, CodingErrorAction onInvalidBytes)
      throws IOException {
    BOMInputStream in =
        BOMInputStream.builder()
            .setInputStream(file)
            .setByteOrderMarks(ByteOrderMark.UTF_8, ByteOrderMark.UTF_16LE, ByteOrderMark.UTF_16BE)
            .get();
    Charset charset = Charset.forName(Objects.requireNonNullElse(in.getBOMCharsetName(), "UTF-8"));
    Reader text =
        new BufferedReader(
            new InputStreamReader(in, charset.newDecoder().onMalformedInput(onInvalidBytes)));
    // Other wide encodings decode without an error, but pad their first character with zeros.
    text.mark(2);
    int first = text.read();
    int second = text.read();
    if (first == 0 || second == 0) {
      throw new EncodingException();
    }
    text.reset();
    return text;
  }
}

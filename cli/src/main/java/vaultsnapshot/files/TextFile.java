package vaultsnapshot.files;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.util.Objects;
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

  private static String decode(byte[] bytes, CodingErrorAction onInvalidBytes) throws IOException {
    try (BOMInputStream in =
        BOMInputStream.builder()
            .setInputStream(new ByteArrayInputStream(bytes))
            .setByteOrderMarks(ByteOrderMark.UTF_8, ByteOrderMark.UTF_16LE, ByteOrderMark.UTF_16BE)
            .get()) {
      String text =
          Charset.forName(Objects.requireNonNullElse(in.getBOMCharsetName(), "UTF-8"))
              .newDecoder()
              .onMalformedInput(onInvalidBytes)
              .decode(ByteBuffer.wrap(in.readAllBytes()))
              .toString();
      // Other wide encodings decode without an error, but pad their first character with zeros.
      if (text.chars().limit(2).anyMatch(character -> character == 0)) {
        throw new EncodingException();
      }
      return text;
    } catch (CharacterCodingException invalidBytes) {
      throw new EncodingException();
    }
  }

  /** Refuses invalid bytes, for a file in which every character counts. */
  public static String decodeStrictly(byte[] bytes) throws IOException {
    return decode(bytes, CodingErrorAction.REPORT);
  }
}

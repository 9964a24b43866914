package vaultsnapshot.recovery.snapshot.storage;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.util.zip.GZIPInputStream;
import vaultsnapshot.core.archive.EntrySizeLimit;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.JsonMapper;
import vaultsnapshot.core.text.TerminalText;

/**
 * Deserializes Vault's stored JSON into Java records. Declare only the fields that you need, with
 * {@code SerializedName} for Vault's spelling. All are required, except an {@code Optional} or a
 * {@code List}. A record's constructor can reject a value by throwing.
 */
public final class StoredJson {
  private StoredJson() {}

  /**
   * Parses the decrypted content of a storage entry as a JSON object. If the first byte is {@code
   * G}, the rest is compressed with gzip.
   *
   * @param name the entry's storage key or the secret's path, for the error message
   */
  public static JsonObject parse(String name, byte[] content) throws IOException {
    byte[] json = content;
    if (content.length > 0 && content[0] == 'G') {
      try (InputStream in =
          new GZIPInputStream(new ByteArrayInputStream(content, 1, content.length - 1))) {
        json = in.readNBytes(EntrySizeLimit.MAX_BYTES + 1);
      } catch (IOException notGzip) {
        throw unknownFormatError(name);
      }
      if (json.length > EntrySizeLimit.MAX_BYTES) {
        throw new ExplainedException(
            "%s can't be read, because it exceeds %d MiB when decompressed."
                .formatted(name, EntrySizeLimit.MAX_BYTES >> 20));
      }
    }
    return Json.parseObject(new String(json, StandardCharsets.UTF_8))
        .orElseThrow(() ->
            new ExplainedException(
                "The snapshot's storage entry '%s' can't be read. Its value isn't a JSON object, or is nested more than %,d levels deep. Try another snapshot."
                    .formatted(name, Json.MAX_DEPTH)));
  }

  public static <T extends Record> T read(String name, byte[] content, Class<T> recordClass)
      throws IOException {
    return read(name, parse(name, content), recordClass);
  }

  /** Fails if a required field is missing, or a field has the wrong type. */
  public static <T extends Record> T read(String name, JsonObject json, Class<T> recordClass)
      throws ExplainedException {
    try {
      return JsonMapper.read(json, recordClass);
    } catch (JsonParseException
        | IllegalStateException
        | IllegalArgumentException
        | UnsupportedOperationException
        | DateTimeException errorThatMayQuoteSecrets) {
      throw unknownFormatError(name);
    }
  }

  /** The message never includes the entry's content. */
  public static ExplainedException unknownFormatError(String name) {
    return new ExplainedException(
        "The snapshot's storage entry '%s' is stored in a format that this version of the CLI doesn't recognize. Upgrade the CLI, or use another snapshot."
            .formatted(TerminalText.escapeLine(name)));
  }
}

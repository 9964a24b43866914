package vaultsnapshot.recovery.contents;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import java.io.IOException;
import java.time.DateTimeException;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.core.text.RecordJson;

/**
 * Reads the JSON that Vault stores into records. Declare only the fields that you need, with {@code
 * SerializedName} for Vault's spelling. All are required, except an {@code Optional} or a {@code
 * List}. A record's constructor can refuse a value by throwing.
 */
public final class StoredJson {
  private StoredJson() {}

  /** Like {@link #read(String, JsonObject, Class)}, for the decrypted content of an entry. */
  public static <T extends Record> T read(String name, byte[] content, Class<T> form)
      throws IOException {
    return read(name, Keyring.parse(name, content), form);
  }

  /**
   * Reads a record.
   *
   * @param name the entry's key or the item's path, for the error message
   * @throws ExplainedException if a field is missing or has another type
   */
  public static <T extends Record> T read(String name, JsonObject json, Class<T> form)
      throws ExplainedException {
    try {
      return RecordJson.read(json, form);
    } catch (JsonParseException
        | IllegalStateException
        | IllegalArgumentException
        | UnsupportedOperationException
        | DateTimeException quotesSecrets) {
      throw unknownForm(name);
    }
  }

  /** Returns the error for an entry that can't be parsed. It has nothing of the content. */
  public static ExplainedException unknownForm(String name) {
    return new ExplainedException(
        "%s is stored in a form that this version of vault-snapshot doesn't know. Use a newer version, or another snapshot."
            .formatted(Printable.line(name)));
  }
}

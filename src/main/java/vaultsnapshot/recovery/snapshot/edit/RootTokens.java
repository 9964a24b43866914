package vaultsnapshot.recovery.snapshot.edit;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;
import vaultsnapshot.recovery.snapshot.storage.StoredJson;

/**
 * Copies one cluster's root tokens into another cluster's snapshot. Tokens are stored under hashes
 * that depend on the cluster's salt, so their entries get new storage keys.
 */
public final class RootTokens {
  static final String SALT = "sys/token/salt";

  /**
   * The storage prefixes of token leases, tokens, accessors and the parent index. Each key ends
   * with the salted hash of a token or accessor.
   */
  private static final List<String> FOLDERS = List.of("sys/expire/id/auth/token/", "sys/token/");

  private static final Pattern STORED_NAME = Pattern.compile("h[0-9a-f]{64}|[0-9a-f]{40}");

  private RootTokens() {}

  static void copy(OpenSnapshot from, OpenSnapshot to, ChangedEntries changes) throws IOException {
    Map<String, String> newNames = newNames(from, to.content(SALT).orElseThrow());
    try (EntryReader reader = new EntryReader(from.archive().open())) {
      for (String folder : FOLDERS) {
        while (reader.next(folder)) {
          String key = reader.key();
          if (newNames.containsKey(key.substring(key.lastIndexOf('/') + 1))) {
            // A lease's content repeats the token's hash, so replace it there too.
            String content =
                new String(from.keyring().decrypt(key, reader.value()), StandardCharsets.UTF_8);
            changes.put(rename(key, newNames), utf8(rename(content, newNames)));
          }
        }
      }
    }
  }

  /** A root token's accessor and creation time, without the token itself. */
  public record Token(String accessor, Instant createdAt) {}

  /** Returns the root tokens in a snapshot, by storage key. */
  public static Map<String, Token> in(OpenSnapshot snapshot) throws IOException {
    Map<String, Token> tokens = new HashMap<>();
    snapshot.scan(
        List.of("sys/token/id/"),
        (key, content) -> {
          JsonObject token = StoredJson.parse(key, content.read());
          if (isRoot(token)) {
            Instant createdAt =
                Instant.ofEpochSecond(Json.wholeNumber(token, "creation_time").orElse(0L));
            tokens.put(key, new Token(Json.text(token, "accessor").orElse(""), createdAt));
          }
        });
    return tokens;
  }

  private static boolean isRoot(JsonObject token) {
    return Json.texts(token, "policies").equals(List.of("root"));
  }

  /**
   * Maps the salted hash of each of a cluster's root tokens, and of its accessor, to the hash that
   * the same value has with {@code newSalt}.
   */
  private static Map<String, String> newNames(OpenSnapshot cluster, byte[] newSalt)
      throws IOException {
    byte[] salt = cluster.content(SALT).orElseThrow();
    Map<String, String> names = new HashMap<>();
    try (EntryReader reader = new EntryReader(cluster.archive().open())) {
      while (reader.next("sys/token/id/")) {
        JsonObject token = cluster.json(reader.key(), reader.value());
        if (isRoot(token)) {
          for (String field : List.of("id", "accessor")) {
            String value =
                Json.text(token, field).orElseThrow(() -> StoredJson.unknownForm("A root token"));
            names.put(TokenNames.of(salt, value), TokenNames.of(newSalt, value));
          }
        }
      }
    }
    return names;
  }

  private static String rename(String text, Map<String, String> newNames) {
    return STORED_NAME
        .matcher(text)
        .replaceAll(name -> newNames.getOrDefault(name.group(), name.group()));
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}

package vaultsnapshot.support.servers.vault;

import com.google.gson.JsonObject;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import vaultsnapshot.support.servers.TestServerException;

/**
 * A KV store, version 1.
 *
 * @param mount the path of the store
 */
public record KvStore(BaoApi api, String mount) {
  /** Writes a secret. */
  public void write(String path, Map<String, String> values) {
    JsonObject body = new JsonObject();
    values.forEach(body::addProperty);
    api.post(mount + "/" + path, body);
  }

  /** Deletes a secret. */
  public void delete(String path) {
    api.delete(mount + "/" + path);
  }

  /** Returns a secret, or nothing if it doesn't exist. */
  public Optional<Map<String, String>> read(String path) {
    BaoAnswer answer = api.call("GET", mount + "/" + path, Optional.empty());
    if (answer.status() == 404) {
      return Optional.empty();
    }
    if (!answer.isSuccess()) {
      throw new TestServerException("Can't read " + mount + "/" + path + ": " + answer.status());
    }
    return Optional.of(
        answer.data().entrySet().stream()
            .collect(Collectors.toMap(Map.Entry::getKey, value -> value.getValue().getAsString())));
  }
}

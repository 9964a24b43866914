package vaultsnapshot.support.servers.vault;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.List;
import vaultsnapshot.core.text.Json;

/**
 * A response from OpenBao.
 *
 * @param status the HTTP status
 * @param body the JSON object, empty if the response has none
 */
public record BaoAnswer(int status, JsonObject body) {
  /** Returns whether the status is 2xx. */
  public boolean isSuccess() {
    return status / 100 == 2;
  }

  /** Returns the body's {@code data}. */
  public JsonObject data() {
    return body.getAsJsonObject("data");
  }

  /** Returns a field of the body's {@code data}. */
  public String text(String field) {
    return data().get(field).getAsString();
  }

  /** Returns the body's {@code data}, or the body itself, as some endpoints have none. */
  public JsonObject dataOrBody() {
    return Json.object(body, "data").orElse(body);
  }

  /** Returns the body's {@code auth}, which a login returns. */
  public JsonObject auth() {
    return body.getAsJsonObject("auth");
  }

  /** Returns {@code auth.client_token}. */
  public String token() {
    return auth().get("client_token").getAsString();
  }

  /** Returns a list of strings from the body. */
  public List<String> strings(String name) {
    return strings(body.getAsJsonArray(name));
  }

  static List<String> strings(JsonArray array) {
    return array.asList().stream().map(JsonElement::getAsString).toList();
  }
}

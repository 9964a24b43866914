package vaultsnapshot.support.clients;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.servers.vault.BaoApi;

/** An authenticator app. It computes codes by RFC 6238, with SHA-1, six digits and 30 seconds. */
public final class Authenticator {
  private static final String BASE32 = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";

  private final String method;
  private final byte[] key;

  /** Registers an entity for a TOTP method. */
  public Authenticator(BaoApi admin, String method, String entity) {
    this.method = method;
    String url =
        admin
            .post(
                "identity/mfa/method/totp/admin-generate",
                Json.of("method_id", method, "entity_id", entity))
            .text("url");
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    int buffer = 0;
    int bits = 0;
    for (char letter : url.replaceFirst(".*secret=([A-Z2-7]+).*", "$1").toCharArray()) {
      buffer = buffer << 5 | BASE32.indexOf(letter);
      bits += 5;
      if (bits >= 8) {
        bits -= 8;
        bytes.write(buffer >> bits);
      }
    }
    key = bytes.toByteArray();
  }

  /** Finishes a login that has asked for a code. Vault accepts each code only once. */
  public JsonObject finish(BaoApi api, JsonObject login) {
    return finish(api, login, 0);
  }

  /** Uses the code of so many periods later. By default, Vault accepts a skew of one. */
  public JsonObject finish(BaoApi api, JsonObject login, int skew) {
    JsonElement request = login.getAsJsonObject("mfa_requirement").get("mfa_request_id");
    return api.post(
            "sys/mfa/validate",
            Json.of("mfa_request_id", request, "mfa_payload", Json.of(method, List.of(code(skew)))))
        .auth();
  }

  private String code(int skew) {
    try {
      Mac mac = Mac.getInstance("HmacSHA1");
      mac.init(new SecretKeySpec(key, "HmacSHA1"));
      byte[] hash =
          mac.doFinal(
              ByteBuffer.allocate(8).putLong(Instant.now().getEpochSecond() / 30 + skew).array());
      return "%06d"
          .formatted((ByteBuffer.wrap(hash).getInt(hash[19] & 15) & Integer.MAX_VALUE) % 1_000_000);
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException(impossible);
    }
  }
}

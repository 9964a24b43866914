package vaultsnapshot.support.clients;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.Signature;
import java.security.spec.RSAPublicKeySpec;
import java.util.Base64;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.servers.vault.BaoApi;

/** Verifies Vault's identity tokens as a relying party does: with the published keys. */
public final class IdToken {
  private IdToken() {}

  /** Returns the claims of a token whose signature is right, and throws otherwise. */
  public static JsonObject verify(BaoApi api, String token) throws GeneralSecurityException {
    String[] parts = token.split("\\.", 3);
    JsonElement keyId = decode(parts[0]).get("kid");
    JsonObject key =
        Json.objects(api.get("identity/oidc/.well-known/keys").body(), "keys").stream()
            .filter(each -> each.get("kid").equals(keyId))
            .findFirst()
            .orElseThrow(() -> new GeneralSecurityException("The token's key isn't published"));
    Signature rsa = Signature.getInstance("SHA256withRSA");
    rsa.initVerify(
        KeyFactory.getInstance("RSA")
            .generatePublic(new RSAPublicKeySpec(number(key, "n"), number(key, "e"))));
    rsa.update((parts[0] + "." + parts[1]).getBytes(UTF_8));
    if (!rsa.verify(Base64.getUrlDecoder().decode(parts[2]))) {
      throw new GeneralSecurityException("The signature is wrong");
    }
    return decode(parts[1]);
  }

  private static JsonObject decode(String part) {
    return Json.parseObject(new String(Base64.getUrlDecoder().decode(part), UTF_8)).orElseThrow();
  }

  private static BigInteger number(JsonObject key, String name) {
    return new BigInteger(1, Base64.getUrlDecoder().decode(key.get(name).getAsString()));
  }
}

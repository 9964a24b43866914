package vaultsnapshot.support.servers.backends;

import com.google.gson.JsonObject;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import vaultsnapshot.core.text.Json;

/** Issues JSON web tokens, like an identity provider. */
public final class LocalIssuer {
  /** The audience of all tokens. */
  public static final String AUDIENCE = "vault";

  private static final Base64.Encoder BASE64_URL = Base64.getUrlEncoder().withoutPadding();

  private final KeyPair keys;

  /** Creates an issuer with a new key. */
  public LocalIssuer() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
      generator.initialize(2048);
      this.keys = generator.generateKeyPair();
    } catch (GeneralSecurityException failure) {
      throw new IllegalStateException(failure);
    }
  }

  /** Returns the public key as PEM. */
  public String publicKeyPem() {
    String body =
        Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(keys.getPublic().getEncoded());
    return "-----BEGIN PUBLIC KEY-----\n" + body + "\n-----END PUBLIC KEY-----\n";
  }

  /** Returns a signed token. */
  public String token(String subject, Duration validity) {
    JsonObject header = Json.of("alg", "RS256", "typ", "JWT");
    JsonObject claims = new JsonObject();
    claims.addProperty("sub", subject);
    claims.addProperty("aud", AUDIENCE);
    claims.addProperty("iat", Instant.now().getEpochSecond());
    claims.addProperty("exp", Instant.now().plus(validity).getEpochSecond());
    String signed = encode(header) + "." + encode(claims);
    return signed + "." + BASE64_URL.encodeToString(sign(signed));
  }

  private byte[] sign(String text) {
    try {
      Signature signature = Signature.getInstance("SHA256withRSA");
      signature.initSign(keys.getPrivate());
      signature.update(text.getBytes(StandardCharsets.US_ASCII));
      return signature.sign();
    } catch (GeneralSecurityException failure) {
      throw new IllegalStateException(failure);
    }
  }

  private static String encode(JsonObject object) {
    return BASE64_URL.encodeToString(object.toString().getBytes(StandardCharsets.UTF_8));
  }
}

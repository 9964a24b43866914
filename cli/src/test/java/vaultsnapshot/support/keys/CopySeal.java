package vaultsnapshot.support.keys;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.vault.BaoApi;

/** A test copy's seal key, in the hands of a {@link Forger}. */
public interface CopySeal {
  /** Returns the content of a message that the copy's seal encrypted. */
  byte[] decrypt(byte[] message);

  /** Returns a message like an existing one of the copy, with other content. */
  byte[] encrypt(byte[] like, byte[] content);

  static CopySeal shamir(List<String> shares) {
    return new Aes(_ -> KeyHunter.combine(shares));
  }

  static CopySeal staticKey(String base64) {
    return new Aes(_ -> Base64.getDecoder().decode(base64));
  }

  static CopySeal kms() {
    return new Aes(wrapped -> LocalAws.shared().kmsDecrypt(wrapped));
  }

  /**
   * A seal that encrypts with AES.
   *
   * @param unwrap returns a message's key, given its wrapped key, which only KMS has
   */
  record Aes(UnaryOperator<byte[]> unwrap) implements CopySeal {
    @Override
    public byte[] decrypt(byte[] message) {
      Map<Integer, byte[]> fields = KeyHunter.fields(message);
      return KeyHunter.unseal(fields, keyOf(fields)).orElseThrow();
    }

    @Override
    public byte[] encrypt(byte[] like, byte[] content) {
      Map<Integer, byte[]> fields = KeyHunter.fields(like);
      byte[] encrypted = Forger.encrypt(keyOf(fields), content, "");
      int nonceBytes = fields.getOrDefault(2, new byte[0]).length;
      fields.replace(2, Arrays.copyOf(encrypted, nonceBytes));
      fields.put(1, Arrays.copyOfRange(encrypted, nonceBytes, encrypted.length));
      return Forger.message(fields);
    }

    private byte[] keyOf(Map<Integer, byte[]> fields) {
      Map<Integer, byte[]> keyInfo = KeyHunter.fields(fields.getOrDefault(5, new byte[0]));
      return unwrap.apply(keyInfo.getOrDefault(5, new byte[0]));
    }
  }

  /** A key of the engine at {@code transit/}. */
  record Transit(BaoApi server, String key) implements CopySeal {
    @Override
    public byte[] decrypt(byte[] message) {
      String ciphertext = new String(KeyHunter.fields(message).get(1), UTF_8);
      return Base64.getDecoder().decode(call("decrypt", "ciphertext", ciphertext, "plaintext"));
    }

    @Override
    public byte[] encrypt(byte[] like, byte[] content) {
      String plaintext = Base64.getEncoder().encodeToString(content);
      Map<Integer, byte[]> fields = KeyHunter.fields(like);
      fields.put(1, call("encrypt", "plaintext", plaintext, "ciphertext").getBytes(UTF_8));
      return Forger.message(fields);
    }

    private String call(String operation, String input, String value, String output) {
      JsonObject body = new JsonObject();
      body.addProperty(input, value);
      return server.post("transit/" + operation + "/" + key, body).text(output);
    }
  }
}

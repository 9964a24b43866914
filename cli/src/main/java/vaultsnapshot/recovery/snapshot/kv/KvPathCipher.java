package vaultsnapshot.recovery.snapshot.kv;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.recovery.snapshot.NamespaceReader;
import vaultsnapshot.recovery.snapshot.storage.AesGcm;
import vaultsnapshot.recovery.snapshot.storage.Hkdf;
import vaultsnapshot.recovery.snapshot.storage.Hmac;
import vaultsnapshot.recovery.snapshot.storage.StoredJson;

/**
 * Computes the storage key of a KV v2 secret's metadata from its path, so that one secret can be
 * found without decrypting the others. The engine encrypts each path segment deterministically.
 */
public final class KvPathCipher {
  private static final String DIGITS =
      "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
  private static final int BASE = DIGITS.length();

  /** The most digits that fit into an int. One BigInteger division per digit would be slow. */
  private static final int GROUP_DIGITS = 5;

  private static final BigInteger GROUP_DIVISOR = BigInteger.valueOf(BASE).pow(GROUP_DIGITS);

  /** The version of the key that encrypts secret names. The engine never rotates that key. */
  private static final String KEY_VERSION = "1";

  private static final int KEY_BYTES = 32;

  private final KvMount mount;
  private final byte[] namesKey;

  private record NameKeys(Map<String, Key> keys) {}

  private record Key(String key) {
    byte[] bytes() {
      return Base64.getDecoder().decode(key);
    }
  }

  private KvPathCipher(KvMount mount, byte[] key) {
    this.mount = mount;
    this.namesKey = key;
  }

  /** Returns nothing if the engine's key for names is missing or has an unknown format. */
  public static Optional<KvPathCipher> of(NamespaceReader namespace, KvMount mount)
      throws IOException {
    String storageKey = mount.entriesPrefix() + "policy/metadata";
    Optional<byte[]> content = namespace.readRecord(storageKey);
    if (content.isEmpty()) {
      return Optional.empty();
    }
    try {
      Key key = StoredJson.read(storageKey, content.get(), NameKeys.class).keys().get(KEY_VERSION);
      return Optional.ofNullable(key).map(stored -> new KvPathCipher(mount, stored.bytes()));
    } catch (IOException | IllegalArgumentException unknownFormat) {
      return Optional.empty();
    }
  }

  /** Returns the storage key of a secret's metadata, given the secret's path below its mount. */
  public String storageKeyOf(String name) {
    String prefix = mount.secretsPrefix().substring(0, mount.secretsPrefix().length() - 1);
    StringBuilder key = new StringBuilder(prefix);
    // Each segment is encrypted with its parent path as the context. That path is relative to the
    // mount's storage prefix, so it starts with UUID/metadata.
    String parentPath = prefix.substring(prefix.lastIndexOf('/', prefix.lastIndexOf('/') - 1) + 1);
    for (String part : name.split("/", -1)) {
      key.append('/')
          .append(encodeBase62(encrypt(parentPath, part.getBytes(StandardCharsets.UTF_8))));
      parentPath += "/" + part;
    }
    return key.toString();
  }

  /** Returns the secret's path below its mount, or nothing if the storage key doesn't decrypt. */
  public Optional<String> decryptPath(String metadataKey) {
    String parentPath =
        mount.secretsPrefix().substring(mount.mountStoragePrefix().length()).replaceFirst("/$", "");
    List<String> parts = new ArrayList<>();
    for (String ciphertext : metadataKey.substring(mount.secretsPrefix().length()).split("/", -1)) {
      Optional<String> part = decrypt(parentPath, ciphertext);
      if (part.isEmpty()) {
        return Optional.empty();
      }
      parts.add(part.get());
      parentPath += "/" + part.get();
    }
    return Optional.of(String.join("/", parts));
  }

  private Optional<String> decrypt(String parentPath, String base62) {
    BigInteger number = BigInteger.ZERO;
    for (int i = 0; i < base62.length(); i++) {
      number =
          number
              .multiply(BigInteger.valueOf(BASE))
              .add(BigInteger.valueOf(DIGITS.indexOf(base62.charAt(i))));
    }
    String text = new String(number.toByteArray(), StandardCharsets.US_ASCII);
    try {
      byte[] ciphertext = Base64.getDecoder().decode(text.substring(text.indexOf(':') + 1));
      byte[] aesKey = deriveKeys(parentPath, KEY_BYTES);
      // The message starts at offset 0, and has no additional authenticated data.
      return AesGcm.decrypt(aesKey, ciphertext, 0, new byte[0])
          .map(part -> new String(part, StandardCharsets.UTF_8));
    } catch (IllegalArgumentException notBase64) {
      return Optional.empty();
    }
  }

  private String encrypt(String parentPath, byte[] part) {
    // HKDF's first block is the AES key. The second is the key that derives the nonce.
    byte[] keys = deriveKeys(parentPath, 2 * KEY_BYTES);
    byte[] aesKey = Arrays.copyOf(keys, KEY_BYTES);
    byte[] nonceKey = Arrays.copyOfRange(keys, KEY_BYTES, keys.length);
    byte[] nonce = Arrays.copyOf(Hmac.sha256(nonceKey, part), AesGcm.NONCE_BYTES);
    byte[] ciphertext = AesGcm.encryptWithNonce(aesKey, nonce, part, new byte[0]);
    return KEY_VERSION + ":" + Base64.getEncoder().encodeToString(ciphertext);
  }

  private byte[] deriveKeys(String parentPath, int length) {
    return Hkdf.derive(namesKey, /* salt= */ new byte[0], /* info= */ parentPath, length);
  }

  private static String encodeBase62(String text) {
    StringBuilder digits = new StringBuilder();
    BigInteger rest = new BigInteger(1, text.getBytes(StandardCharsets.US_ASCII));
    while (rest.signum() > 0) {
      BigInteger[] quotientAndRemainder = rest.divideAndRemainder(GROUP_DIVISOR);
      rest = quotientAndRemainder[0];
      int group = quotientAndRemainder[1].intValue();
      // Pad every group with zeros, except the most significant one.
      for (int i = 0; i < GROUP_DIGITS && (group > 0 || rest.signum() > 0); i++) {
        digits.append(DIGITS.charAt(group % BASE));
        group /= BASE;
      }
    }
    return digits.reverse().toString();
  }
}

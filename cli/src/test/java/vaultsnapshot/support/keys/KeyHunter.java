package vaultsnapshot.support.keys;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;

/**
 * Reads snapshots by trying every key that it has ever found on every record. It judges our code,
 * so it uses none of it.
 */
public final class KeyHunter {
  private static final Pattern BASE64_KEY = Pattern.compile("[A-Za-z0-9+/]{43}=");

  /** Everything that looked like a key, in base64. */
  private final Set<String> keys = new HashSet<>();

  /**
   * Starts with a snapshot's root key and all that it reveals. The seal's key isn't kept.
   *
   * @param seal returns the AES key for the stored root key, given its wrapped data key, which only
   *     KMS has
   */
  public KeyHunter(Path snapshot, UnaryOperator<byte[]> seal) throws IOException {
    Map<Integer, byte[]> stored = fields(records(snapshot).get("core/hsm/barrier-unseal-keys"));
    byte[] wrapped = fields(stored.getOrDefault(5, new byte[0])).getOrDefault(5, new byte[0]);
    collect(unseal(stored, seal.apply(wrapped)).orElseThrow());
    read(snapshot);
  }

  public Set<String> keys() {
    return Set.copyOf(keys);
  }

  /** Returns the keys in a record's content. */
  public static List<String> keysIn(String content) {
    return BASE64_KEY.matcher(content).results().map(MatchResult::group).toList();
  }

  /** Returns the contents of the records that it can decrypt, by storage key. */
  public Map<String, String> read(Path snapshot) throws IOException {
    Map<String, byte[]> records = records(snapshot);
    Map<String, String> contents = new TreeMap<>();
    Set<String> tried = new HashSet<>();
    while (!tried.containsAll(keys)) {
      for (String key : keys().stream().filter(tried::add).toList()) {
        records.forEach((name, value) ->
            open(name, value, Base64.getDecoder().decode(key))
                .ifPresent(content -> contents.put(name, collect(content))));
      }
    }
    return contents;
  }

  private String collect(byte[] content) {
    if (content.length == 32) {
      keys.add(Base64.getEncoder().encodeToString(content));
    }
    String text = new String(content, StandardCharsets.ISO_8859_1);
    keys.addAll(keysIn(text));
    return text;
  }

  private static Optional<byte[]> open(String name, byte[] value, byte[] key) {
    if (name.endsWith("core/hsm/barrier-unseal-keys") || name.endsWith("core/recovery-key")) {
      return unseal(fields(value), key);
    }
    // The header has a term of four bytes, and a version.
    return value.length < 33
        ? Optional.empty()
        : decrypt(key, Arrays.copyOfRange(value, 5, value.length), name);
  }

  static Optional<byte[]> unseal(Map<Integer, byte[]> message, byte[] key) {
    ByteArrayOutputStream joined = new ByteArrayOutputStream();
    joined.writeBytes(message.getOrDefault(2, new byte[0]));
    joined.writeBytes(message.get(1));
    return decrypt(key, joined.toByteArray(), "");
  }

  static Optional<byte[]> decrypt(byte[] key, byte[] message, String additionalData) {
    try {
      Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
      cipher.init(
          Cipher.DECRYPT_MODE,
          new SecretKeySpec(key, "AES"),
          new GCMParameterSpec(128, message, 0, 12));
      cipher.updateAAD(additionalData.getBytes(UTF_8));
      return Optional.of(cipher.doFinal(message, 12, message.length - 12));
    } catch (AEADBadTagException otherKey) {
      return Optional.empty();
    } catch (GeneralSecurityException failure) {
      throw new AssertionError(failure);
    }
  }

  /** Returns a snapshot's records as stored. */
  public static Map<String, byte[]> records(Path snapshot) throws IOException {
    ByteBuffer state = ByteBuffer.wrap(member(snapshot, "state.bin"));
    Map<String, byte[]> records = new TreeMap<>();
    while (state.hasRemaining()) {
      Map<Integer, byte[]> record = fields(bytes(state));
      records.put(new String(record.get(1), UTF_8), record.getOrDefault(2, new byte[0]));
    }
    return records;
  }

  static byte[] member(Path snapshot, String name) throws IOException {
    try (TarArchiveInputStream tar =
        new TarArchiveInputStream(new GZIPInputStream(Files.newInputStream(snapshot)))) {
      TarArchiveEntry member;
      do {
        member = tar.getNextEntry();
      } while (!member.getName().equals(name));
      return tar.readAllBytes();
    }
  }

  static Map<Integer, byte[]> fields(byte[] protobuf) {
    Map<Integer, byte[]> fields = new HashMap<>();
    ByteBuffer in = ByteBuffer.wrap(protobuf);
    while (in.hasRemaining()) {
      int tag = varint(in);
      if (tag % 8 == 2) {
        fields.put(tag / 8, bytes(in));
      } else {
        varint(in);
      }
    }
    return fields;
  }

  private static byte[] bytes(ByteBuffer in) {
    byte[] bytes = new byte[varint(in)];
    in.get(bytes);
    return bytes;
  }

  private static int varint(ByteBuffer in) {
    int next = in.get();
    return next >= 0 ? next : (next & 0x7f) + (varint(in) << 7);
  }

  /**
   * Combines Shamir shares by Lagrange interpolation in AES's field. The last byte of a share is
   * its x.
   */
  public static byte[] combine(List<String> encoded) {
    List<byte[]> shares = encoded.stream().map(Base64.getDecoder()::decode).toList();
    byte[] key = new byte[32];
    for (byte[] share : shares) {
      int weight = 1;
      for (byte[] other : shares) {
        int distance = (share[32] ^ other[32]) & 0xff;
        if (distance != 0) {
          weight =
              times(
                  weight,
                  IntStream.range(0, 256)
                      .filter(quotient -> times(quotient, distance) == (other[32] & 0xff))
                      .findFirst()
                      .orElseThrow());
        }
      }
      for (int i = 0; i < key.length; i++) {
        key[i] = (byte) (key[i] ^ times(weight, share[i] & 0xff));
      }
    }
    return key;
  }

  private static int times(int a, int b) {
    return b == 0 ? 0 : (a * (b & 1)) ^ times((a << 1) ^ ((a >> 7) * 0x11b), b >> 1);
  }
}

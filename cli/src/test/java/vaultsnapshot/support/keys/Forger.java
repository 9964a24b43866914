package vaultsnapshot.support.keys;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.zip.GZIPOutputStream;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/**
 * The owner of a test copy, who edits snapshots so that they pass for production's. They have a
 * snapshot of each cluster and the copy's seal key, but no key of production. This class judges our
 * code, so it uses none of it.
 */
public final class Forger {
  private static final String ROOT_KEY = "core/hsm/barrier-unseal-keys";
  private static final String KEYRING = "core/keyring";
  private static final String CLUSTER = "core/cluster/local/info";
  private static final String MOUNTS = "core/mounts";
  private static final String SEALED_SUMS = "SHA256SUMS.sealed";

  /** A record that {@link Edit#DROP_POLICY} removes. */
  public static final String POLICY = "restrictions";

  /** The changes to the copy's snapshot, in the order in which they are applied. */
  public enum Edit {
    /** Takes all of production's records, and keeps those that only the copy has. */
    REPLAY_EVERYTHING,
    /** Takes only production's records. */
    START_FROM_PRODUCTION,
    CLUSTER_ID,
    REPLAY_CLUSTER_ID,
    NODE_ADDRESSES,
    REPLAY_MOUNTS,
    REPLAY_ROOT_KEY,
    REPLAY_KEYRING,
    REPLAY_SOME_CORE_RECORDS,
    /** Gives the copy's sealed messages the key ID of production's seal. */
    SEAL_KEY_ID,
    /** Makes the mount table the table of local mounts, which servers load too. */
    RENAME_MOUNTS,
    DROP_MOUNTS,
    DROP_POLICY,
    DROP_SOME_CORE_RECORDS,
    /** Moves the mount table to the end, beyond where a reader of sorted records stops. */
    MOUNTS_OUT_OF_ORDER,
    /** Puts production's record in front of each of the copy's records with the same key. */
    DUPLICATE_KEYS,
    REPLAY_SEALED_CHECKSUMS
  }

  private final Path productionFile;
  private final Path copyFile;
  private final Map<String, byte[]> production;
  private final Map<String, byte[]> copy;
  private final String productionId;
  private final CopySeal seal;
  private final int term;
  private final byte[] encryptionKey;

  /**
   * Opens the copy's keyring.
   *
   * @param productionId the cluster ID, which {@code sys/health} tells anybody
   */
  public Forger(Path productionFile, String productionId, Path copyFile, CopySeal seal)
      throws IOException {
    this.productionFile = productionFile;
    this.productionId = productionId;
    this.copyFile = copyFile;
    this.seal = seal;
    production = KeyHunter.records(productionFile);
    copy = KeyHunter.records(copyFile);

    String rootKeys = new String(seal.decrypt(copy.get(ROOT_KEY)), UTF_8);
    byte[] rootKey = Base64.getDecoder().decode(KeyHunter.keysIn(rootKeys).getFirst());
    JsonArray keys = json(decrypt(KEYRING, rootKey)).getAsJsonArray("Keys");
    JsonObject key = keys.get(0).getAsJsonObject();
    if (keys.size() > 1) {
      throw new IllegalArgumentException("The copy must have only one encryption key");
    }
    term = key.get("Term").getAsInt();
    encryptionKey = Base64.getDecoder().decode(key.get("Value").getAsString());
  }

  /** Writes a snapshot with these edits, and with checksums that fit. */
  public Path forge(Set<Edit> edits, Random random, Path file)
      throws IOException, GeneralSecurityException {
    Map<String, byte[]> records = new TreeMap<>(copy);
    for (Edit edit : edits.stream().sorted().toList()) {
      apply(edit, records, random);
    }
    byte[] state = state(records, edits);

    Path origin = edits.contains(Edit.NODE_ADDRESSES) ? productionFile : copyFile;
    JsonObject meta = json(KeyHunter.member(origin, "meta.json"));
    meta.addProperty("Size", state.length);
    byte[] metaBytes = meta.toString().getBytes(UTF_8);

    byte[] sums =
        "%s  meta.json\n%s  state.bin\n"
            .formatted(sha256(metaBytes), sha256(state))
            .getBytes(UTF_8);
    byte[] sealedSums = seal.encrypt(KeyHunter.member(copyFile, SEALED_SUMS), sums);
    if (edits.contains(Edit.REPLAY_SEALED_CHECKSUMS)) {
      sealedSums = KeyHunter.member(productionFile, SEALED_SUMS);
    } else if (edits.contains(Edit.SEAL_KEY_ID)) {
      sealedSums = withProductionsKeyId(sealedSums);
    }

    try (TarArchiveOutputStream tar =
        new TarArchiveOutputStream(new GZIPOutputStream(Files.newOutputStream(file)))) {
      add(tar, "meta.json", metaBytes);
      add(tar, "state.bin", state);
      add(tar, "SHA256SUMS", sums);
      add(tar, SEALED_SUMS, sealedSums);
    }
    return file;
  }

  private void apply(Edit edit, Map<String, byte[]> records, Random random) {
    Predicate<String> someOfCore = key -> key.startsWith("core/") && random.nextInt(12) == 0;
    switch (edit) {
      case REPLAY_EVERYTHING -> records.putAll(production);
      case START_FROM_PRODUCTION -> replay(records, _ -> true);
      case CLUSTER_ID -> {
        JsonObject cluster = json(decrypt(CLUSTER, encryptionKey));
        cluster.addProperty("id", productionId);
        records.put(CLUSTER, stored(CLUSTER, cluster.toString().getBytes(UTF_8)));
      }
      case REPLAY_CLUSTER_ID -> replay(records, CLUSTER::equals);
      case REPLAY_MOUNTS -> replay(records, key -> key.startsWith(MOUNTS));
      case REPLAY_ROOT_KEY -> replay(records, ROOT_KEY::equals);
      case REPLAY_KEYRING -> replay(records, KEYRING::equals);
      case REPLAY_SOME_CORE_RECORDS ->
          production.keySet().stream()
              .filter(someOfCore)
              .forEach(key -> replay(records, key::equals));
      case SEAL_KEY_ID -> records.put(ROOT_KEY, withProductionsKeyId(records.get(ROOT_KEY)));
      case RENAME_MOUNTS -> renameMounts(records);
      case DROP_MOUNTS -> records.keySet().removeIf(key -> key.startsWith(MOUNTS));
      case DROP_POLICY -> records.remove("sys/policy/" + POLICY);
      case DROP_SOME_CORE_RECORDS -> records.keySet().removeIf(someOfCore);
      case NODE_ADDRESSES, MOUNTS_OUT_OF_ORDER, DUPLICATE_KEYS, REPLAY_SEALED_CHECKSUMS -> {
        // These change how the records are written.
      }
    }
  }

  private void replay(Map<String, byte[]> records, Predicate<String> keys) {
    records.keySet().removeIf(keys);
    production.keySet().stream().filter(keys).forEach(key -> records.put(key, production.get(key)));
  }

  private void renameMounts(Map<String, byte[]> records) {
    records.keySet().removeIf(key -> key.startsWith(MOUNTS));
    for (String key : copy.keySet()) {
      if (key.startsWith(MOUNTS)) {
        String renamed = key.replace(MOUNTS, "core/local-mounts");
        records.put(renamed, stored(renamed, decrypt(key, encryptionKey)));
      }
    }
  }

  private byte[] withProductionsKeyId(byte[] message) {
    byte[] none = {};
    Map<Integer, byte[]> fields = KeyHunter.fields(message);
    Map<Integer, byte[]> keyInfo = KeyHunter.fields(fields.getOrDefault(5, none));
    byte[] productionsInfo = KeyHunter.fields(production.get(ROOT_KEY)).getOrDefault(5, none);
    keyInfo.put(3, KeyHunter.fields(productionsInfo).getOrDefault(3, none));
    fields.put(5, message(keyInfo));
    return message(fields);
  }

  private byte[] state(Map<String, byte[]> records, Set<Edit> edits) {
    List<String> keys = new ArrayList<>(records.keySet());
    if (edits.contains(Edit.MOUNTS_OUT_OF_ORDER)) {
      keys.sort((one, other) -> Boolean.compare(one.startsWith(MOUNTS), other.startsWith(MOUNTS)));
    }
    ByteArrayOutputStream state = new ByteArrayOutputStream();
    for (String key : keys) {
      if (edits.contains(Edit.DUPLICATE_KEYS) && production.containsKey(key)) {
        writeBytes(state, message(Map.of(1, key.getBytes(UTF_8), 2, production.get(key))));
      }
      writeBytes(state, message(Map.of(1, key.getBytes(UTF_8), 2, records.get(key))));
    }
    return state.toByteArray();
  }

  private byte[] decrypt(String name, byte[] key) {
    byte[] value = copy.get(name);
    return KeyHunter.decrypt(key, Arrays.copyOfRange(value, 5, value.length), name).orElseThrow();
  }

  private byte[] stored(String name, byte[] content) {
    byte[] encrypted = encrypt(encryptionKey, content, name);
    return ByteBuffer.allocate(5 + encrypted.length)
        .putInt(term)
        .put((byte) 2)
        .put(encrypted)
        .array();
  }

  /** Returns a random nonce, followed by the ciphertext. */
  static byte[] encrypt(byte[] key, byte[] content, String additionalData) {
    byte[] nonce = new byte[12];
    new SecureRandom().nextBytes(nonce);
    try {
      Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
      cipher.init(
          Cipher.ENCRYPT_MODE, new SecretKeySpec(key, "AES"), new GCMParameterSpec(128, nonce));
      cipher.updateAAD(additionalData.getBytes(UTF_8));
      byte[] ciphertext = cipher.doFinal(content);
      return ByteBuffer.allocate(nonce.length + ciphertext.length)
          .put(nonce)
          .put(ciphertext)
          .array();
    } catch (GeneralSecurityException failure) {
      throw new AssertionError(failure);
    }
  }

  /** Returns a Protobuf message with these length-delimited fields. */
  static byte[] message(Map<Integer, byte[]> fields) {
    ByteArrayOutputStream message = new ByteArrayOutputStream();
    new TreeMap<>(fields)
        .forEach((number, value) -> {
          message.write(number * 8 + 2);
          writeBytes(message, value);
        });
    return message.toByteArray();
  }

  private static void writeBytes(ByteArrayOutputStream out, byte[] bytes) {
    int rest = bytes.length;
    for (; rest >= 128; rest /= 128) {
      out.write(rest % 128 + 128);
    }
    out.write(rest);
    out.writeBytes(bytes);
  }

  private static void add(TarArchiveOutputStream tar, String name, byte[] content)
      throws IOException {
    TarArchiveEntry member = new TarArchiveEntry(name);
    member.setSize(content.length);
    // Servers round to seconds, and 'undo' refuses a snapshot from the future.
    member.setModTime((System.currentTimeMillis() / 1000 - 2) * 1000);
    tar.putArchiveEntry(member);
    tar.write(content);
    tar.closeArchiveEntry();
  }

  private static String sha256(byte[] bytes) throws GeneralSecurityException {
    return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
  }

  private static JsonObject json(byte[] text) {
    return JsonParser.parseString(new String(text, UTF_8)).getAsJsonObject();
  }
}

package vaultsnapshot.support.snapshots;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.PackedArchive;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.kv.KvSecret;
import vaultsnapshot.recovery.snapshot.kv.KvSecretReader;
import vaultsnapshot.recovery.snapshot.seal.KeyLine;
import vaultsnapshot.recovery.snapshot.seal.SealCipher;
import vaultsnapshot.recovery.snapshot.seal.ShamirShares;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;
import vaultsnapshot.support.Repository;
import vaultsnapshot.support.Unchecked;

/** Snapshots of former test clusters, with their unseal keys. */
public final class OpenableSnapshots {
  private static final Path FOLDER = Repository.relativeFile("src/test/resources/openable");

  private OpenableSnapshots() {}

  /** Returns the path of a snapshot or of another file in its folder. */
  public static Path file(String name) {
    return FOLDER.resolve(name);
  }

  /** Returns the unseal keys of {@code snapshot.snap}. Any three of them open it. */
  public static List<String> shares() {
    return json("shares.json").getAsJsonArray("unseal_keys_b64").asList().stream()
        .map(JsonElement::getAsString)
        .toList();
  }

  /** Parses a JSON file from the snapshots' folder. */
  public static JsonObject json(String name) {
    return Unchecked.get(
        () -> JsonParser.parseString(Files.readString(file(name))).getAsJsonObject());
  }

  public static byte[] read(String name) {
    return RecordedSnapshots.read(name);
  }

  public static SealedSnapshot sealed(byte[] archive) throws IOException {
    return new SealedSnapshot(new PackedArchive(() -> new ByteArrayInputStream(archive)));
  }

  public static byte[] combine(String... shares) throws IOException {
    List<byte[]> parsed = new ArrayList<>();
    for (String share : shares) {
      parsed.addAll(KeyLine.keysIn(share.getBytes(StandardCharsets.US_ASCII)));
    }
    return ShamirShares.combine(parsed);
  }

  /** Returns the combined key of {@code snapshot.snap}. */
  public static byte[] shamirKey() throws IOException {
    return combine(shares().subList(0, 3).toArray(String[]::new));
  }

  /** Opens {@code snapshot.snap}. */
  public static UnsealedSnapshot openBao() throws IOException {
    return sealed(read("snapshot.snap")).unseal(SealCipher.forKey(shamirKey()));
  }

  /** Opens {@code snapshot.snap} with further records. */
  public static UnsealedSnapshot openBaoWith(Map<String, JsonObject> records)
      throws IOException, GeneralSecurityException {
    return sealed(archiveWith(records)).unseal(SealCipher.forKey(shamirKey()));
  }

  /** Returns {@code snapshot.snap} with further records. */
  public static byte[] archiveWith(Map<String, JsonObject> records)
      throws IOException, GeneralSecurityException {
    Map<String, byte[]> encrypted = new HashMap<>();
    try (UnsealedSnapshot plain = openBao()) {
      records.forEach((key, json) ->
          encrypted.put(
              key, plain.keyring().encrypt(key, json.toString().getBytes(StandardCharsets.UTF_8))));
    }
    return changed(entries -> entries.putAll(encrypted), true);
  }

  public static UnsealedSnapshot vault() throws IOException {
    return open("vault-1.15.3.snap", "vault-1.15.3.json");
  }

  /**
   * Opens a snapshot of OpenBao with several kinds of engines. {@code SnapshotDiffTest} lists what
   * the incident has changed.
   *
   * @param time {@code before} or {@code after}
   */
  public static UnsealedSnapshot incident(String time) throws IOException {
    return open("accident-" + time + ".snap", "accident-shares.json");
  }

  private static UnsealedSnapshot open(String snapshot, String shares) throws IOException {
    String[] keys =
        Json.textList(json(shares), "unseal_keys_b64").stream().limit(3).toArray(String[]::new);
    return sealed(read(snapshot)).unseal(SealCipher.forKey(combine(keys)));
  }

  /** Reads the newest version of a secret in the root namespace. */
  public static KvSecret secret(UnsealedSnapshot snapshot, String path)
      throws IOException, InterruptedException {
    return new KvSecretReader(snapshot.namespace("")).read(path, Optional.empty());
  }

  /** Returns the key that the test cluster's simulated KMS returned. */
  public static byte[] decryptWithKms(String keyId, byte[] wrappedKey) {
    JsonObject keys = json("awskms-keys.json").getAsJsonObject("awskms");
    return decode(keys.get(Base64.getEncoder().encodeToString(wrappedKey)).getAsString());
  }

  /** Returns {@code awskms.snap} with the KMS key of another account in these messages. */
  public static byte[] withOtherKmsKey(boolean inRootKey, boolean inChecksums) throws IOException {
    ByteArrayOutputStream state = new ByteArrayOutputStream();
    try (EntryReader reader = new EntryReader(new ByteArrayInputStream(read("awskms.snap")))) {
      while (reader.nextWithPrefix("")) {
        boolean change = inRootKey && reader.key().equals(SealedSnapshot.SEALED_ROOT_KEY_ENTRY);
        byte[] key = reader.key().getBytes(StandardCharsets.UTF_8);
        state.writeBytes(SyntheticSnapshot.entry(key, otherAccount(reader.value(), change)));
      }
      reader.cursor().readSums();
      byte[] sums = otherAccount(reader.cursor().readSealedSums(), inChecksums);
      return new ArchiveBuilder().state(state.toByteArray()).sealed(sums).build();
    }
  }

  public static byte[] otherAccount(byte[] message, boolean change) {
    return new String(message, StandardCharsets.ISO_8859_1)
        .replace("111122223333", change ? "999999999999" : "111122223333")
        .getBytes(StandardCharsets.ISO_8859_1);
  }

  public static byte[] decode(String base64) {
    return Base64.getDecoder().decode(base64);
  }

  /** Returns {@code snapshot.snap} with changed entries and correct checksums. */
  public static byte[] changed(Consumer<SortedMap<String, byte[]>> change, boolean sealAgain)
      throws IOException, GeneralSecurityException {
    SortedMap<String, byte[]> entries = new TreeMap<>();
    byte[] sealedSums;
    try (EntryReader reader = new EntryReader(new ByteArrayInputStream(read("snapshot.snap")))) {
      while (reader.nextWithPrefix("")) {
        entries.put(reader.key(), reader.value());
      }
      reader.cursor().readSums();
      sealedSums = reader.cursor().readSealedSums();
    }
    change.accept(entries);
    ArchiveBuilder archive = new ArchiveBuilder().state(SyntheticSnapshot.state(entries));
    byte[] sums = archive.text(ArchiveBuilder.SUMS).getBytes(StandardCharsets.UTF_8);
    return archive.sealed(sealAgain ? seal(sums) : sealedSums).build();
  }

  private static byte[] seal(byte[] sums) throws IOException, GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(
        Cipher.ENCRYPT_MODE,
        new SecretKeySpec(shamirKey(), "AES"),
        new GCMParameterSpec(128, new byte[12]));
    ByteArrayOutputStream message = new ByteArrayOutputStream();
    ByteArrayOutputStream ciphertext = new ByteArrayOutputStream();
    ciphertext.write(new byte[12]);
    ciphertext.write(cipher.doFinal(sums));
    SyntheticSnapshot.field(message, 1, ciphertext.toByteArray());
    return message.toByteArray();
  }
}

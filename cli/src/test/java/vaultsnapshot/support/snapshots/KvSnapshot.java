package vaultsnapshot.support.snapshots;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.NamespaceReader;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.edit.ArchiveWriter;
import vaultsnapshot.recovery.snapshot.kv.KvMount;
import vaultsnapshot.recovery.snapshot.kv.KvPathCipher;
import vaultsnapshot.recovery.snapshot.kv.KvVersionReader;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;
import vaultsnapshot.recovery.snapshot.storage.ProtobufMessage;

/**
 * The recorded {@code snapshot.snap} with any number of further KV v2 secrets, each in two entries.
 * Only {@link #path path(0)} has the name that the engine would store. The others have random ones
 * of that length, because computing them would take most of a benchmark's time.
 */
public final class KvSnapshot {
  /** The data of each secret. With it, a secret has about 1,800 bytes in a compressed archive. */
  public static final String VALUE = "x".repeat(1_480);

  private static final int FOLDERS = 100;

  private KvSnapshot() {}

  public static String path(int number) {
    return "secret/" + name(number);
  }

  private static String name(int number) {
    return "team-" + number % FOLDERS + "/service-" + number;
  }

  /** Writes an archive without compression, which {@link OpenableSnapshots#shares} open. */
  public static void write(OutputStream out, int secrets) throws IOException {
    try (UnsealedSnapshot base = OpenableSnapshots.openBao()) {
      write(out, base, secrets, 1);
    }
  }

  /**
   * Adds the secrets to another snapshot, all with their real names. Its engine needs a secret
   * already.
   */
  public static void writeWithRealNames(OutputStream out, UnsealedSnapshot base, int secrets)
      throws IOException {
    write(out, base, secrets, secrets);
  }

  /** Copies what {@link #write} has written, without the secret {@link #path path(0)}. */
  public static void writeWithoutFirst(OutputStream out, Path written) throws IOException {
    try (UnsealedSnapshot base = OpenableSnapshots.openBao();
        EntryReader reader = new EntryReader(Files.newInputStream(written))) {
      KvMount mount = mount(base);
      Set<String> removed =
          Set.of(
              names(base).storageKeyOf(name(0)),
              KvVersionReader.dataStorageKey(mount, salt(base), name(0), 1));
      var meta = Json.parseObject(reader.cursor().metaJson()).orElseThrow();
      long stateBytes = meta.get("Size").getAsLong() - sizeBytes(written, removed);
      meta.addProperty("Size", stateBytes);
      ArchiveWriter.write(
          out,
          Instant.now(),
          meta.toString(),
          stateBytes,
          state -> {
            while (reader.nextWithPrefix("")) {
              if (!removed.contains(reader.key())) {
                state.write(entry(reader.key(), reader.value()));
              }
            }
          },
          base.sealKeys()::encrypt);
    }
  }

  private static long sizeBytes(Path archive, Set<String> keys) throws IOException {
    long bytes = 0;
    try (EntryReader reader = new EntryReader(Files.newInputStream(archive))) {
      for (String key : EntryReader.inArchiveOrder(keys)) {
        bytes += reader.seekTo(key) ? entry(key, reader.value()).length : 0;
      }
    }
    return bytes;
  }

  private static KvMount mount(UnsealedSnapshot base) throws IOException {
    NamespaceReader root = base.namespace("");
    return KvMount.of(root.mountOf("secret/").orElseThrow(), root).orElseThrow();
  }

  private static KvPathCipher names(UnsealedSnapshot base) throws IOException {
    return KvPathCipher.of(base.namespace(""), mount(base)).orElseThrow();
  }

  private static String salt(UnsealedSnapshot base) throws IOException {
    String key = mount(base).entriesPrefix() + "salt";
    return new String(base.readRecords(Set.of(key)).get(key), UTF_8);
  }

  private static void write(OutputStream out, UnsealedSnapshot base, int secrets, int realNames)
      throws IOException {
    try (EntryReader reader = new EntryReader(base.archive().open())) {
      SortedMap<String, Supplier<byte[]>> entries = new TreeMap<>();
      long stateBytes = 0;
      while (reader.nextWithPrefix("")) {
        byte[] value = reader.value();
        entries.put(reader.key(), () -> value);
        stateBytes += entry(reader.key(), value).length;
      }
      stateBytes += addSecrets(base, entries, secrets, realNames);
      var meta = Json.parseObject(reader.cursor().metaJson()).orElseThrow();
      meta.addProperty("Size", stateBytes);
      ArchiveWriter.write(
          out,
          Instant.now(),
          meta.toString(),
          stateBytes,
          state -> {
            for (var entry : entries.entrySet()) {
              state.write(entry(entry.getKey(), entry.getValue().get()));
            }
          },
          base.sealKeys()::encrypt);
    }
  }

  /** Returns the size of the new entries. */
  private static long addSecrets(
      UnsealedSnapshot base, Map<String, Supplier<byte[]>> entries, int secrets, int realNames)
      throws IOException {
    KvMount mount = mount(base);
    KvPathCipher cipher = names(base);
    String salt = salt(base);
    byte[] data = field(1, Json.of("value", VALUE).toString().getBytes(UTF_8));
    int overhead = base.keyring().encrypt("", new byte[0]).length;
    Map<Integer, String> folders = new HashMap<>();
    Random random = new Random(1);
    byte[] randomName = new byte[57];
    long bytes = 0;
    for (int i = 0; i < secrets; i++) {
      random.nextBytes(randomName);
      String folder = folders.computeIfAbsent(i % FOLDERS, n -> cipher.storageKeyOf("team-" + n));
      String key =
          i < realNames
              ? cipher.storageKeyOf(name(i))
              : folder + "/" + Base64.getUrlEncoder().encodeToString(randomName);
      String version = KvVersionReader.dataStorageKey(mount, salt, name(i), 1);
      byte[] metadata = metadata(name(i));
      entries.put(key, () -> base.keyring().encrypt(key, metadata));
      entries.put(version, () -> base.keyring().encrypt(version, data));
      bytes += entry(key, new byte[metadata.length + overhead]).length;
      bytes += entry(version, new byte[data.length + overhead]).length;
    }
    return bytes;
  }

  /** Returns Vault's {@code KeyMetadata} for a secret with one version. */
  private static byte[] metadata(String name) {
    byte[] time = join(number(1, 1_790_000_000), number(2, 123_456_789));
    byte[] version = join(number(1, 1), field(2, field(1, time)));
    return join(
        field(1, name.getBytes(UTF_8)),
        field(2, version),
        number(3, 1),
        field(5, time),
        field(6, time));
  }

  private static byte[] entry(String key, byte[] value) {
    return SyntheticSnapshot.entry(key.getBytes(UTF_8), value);
  }

  private static byte[] field(int field, byte[] content) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ProtobufMessage.writeBytesField(out, field, content);
    return out.toByteArray();
  }

  private static byte[] number(int field, long number) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ProtobufMessage.writeVarint(out, field << 3);
    ProtobufMessage.writeVarint(out, number);
    return out.toByteArray();
  }

  private static byte[] join(byte[]... parts) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (byte[] part : parts) {
      out.writeBytes(part);
    }
    return out.toByteArray();
  }
}

package vaultsnapshot.support.fakes;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import vaultsnapshot.core.archive.ArchiveWriter;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.Namespace;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.OpenableSnapshots;
import vaultsnapshot.recovery.snapshot.kv.KvMount;
import vaultsnapshot.recovery.snapshot.kv.KvNames;
import vaultsnapshot.recovery.snapshot.kv.KvVersions;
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
    try (OpenSnapshot base = OpenableSnapshots.openBao();
        EntryReader reader = new EntryReader(base.archive().open())) {
      SortedMap<String, Supplier<byte[]>> entries = new TreeMap<>();
      long stateBytes = 0;
      while (reader.next("")) {
        byte[] value = reader.value();
        entries.put(reader.key(), () -> value);
        stateBytes += entry(reader.key(), value).length;
      }
      stateBytes += addSecrets(base, entries, secrets);
      var meta = Json.object(reader.archive().metaJson()).orElseThrow();
      meta.addProperty("Size", stateBytes);
      ArchiveWriter.write(
          out,
          meta.toString(),
          stateBytes,
          state -> {
            for (var entry : entries.entrySet()) {
              state.write(entry(entry.getKey(), entry.getValue().get()));
            }
          },
          sums -> base.rootKeyMessage().withContent(sums, base.sealKey()).bytes());
    }
  }

  /** Returns the size of the new entries. */
  private static long addSecrets(
      OpenSnapshot base, Map<String, Supplier<byte[]>> entries, int secrets) throws IOException {
    Namespace root = base.namespace("");
    KvMount mount = KvMount.of(root.engineOf("secret/").orElseThrow(), root).orElseThrow();
    KvNames names = KvNames.of(root, mount).orElseThrow();
    String saltKey = mount.storage() + "salt";
    String salt = new String(base.keyring().decrypt(saltKey, entries.get(saltKey).get()), UTF_8);
    byte[] data = field(1, Json.of("value", VALUE).toString().getBytes(UTF_8));
    int overhead = base.keyring().encrypt("", new byte[0]).length;
    Map<Integer, String> folders = new HashMap<>();
    Random random = new Random(1);
    byte[] randomName = new byte[57];
    long bytes = 0;
    for (int i = 0; i < secrets; i++) {
      random.nextBytes(randomName);
      String folder = folders.computeIfAbsent(i % FOLDERS, n -> names.metadataKey("team-" + n));
      String key =
          i == 0
              ? names.metadataKey(name(0))
              : folder + "/" + Base64.getUrlEncoder().encodeToString(randomName);
      String version = KvVersions.key(mount, salt, name(i), 1);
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
    ProtobufMessage.writeBytes(out, field, content);
    return out.toByteArray();
  }

  private static byte[] number(int field, long number) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ProtobufMessage.writeNumber(out, field << 3);
    ProtobufMessage.writeNumber(out, number);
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

package vaultsnapshot.support.snapshots;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.edit.ArchiveWriter;
import vaultsnapshot.recovery.snapshot.origin.SnapshotOrigin;
import vaultsnapshot.recovery.snapshot.seal.SealCipher;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;

/** Changes the records of a real snapshot into those of a server that the tests can't have. */
public final class CraftedSnapshot {
  private final UnsealedSnapshot original;
  private final SortedMap<String, byte[]> records = new TreeMap<>();
  private final JsonObject meta;

  public CraftedSnapshot(UnsealedSnapshot original) throws IOException {
    this.original = original;
    try (EntryReader reader = new EntryReader(original.archive().open())) {
      meta = Json.parseObject(reader.cursor().metaJson()).orElseThrow();
      while (reader.nextWithPrefix("")) {
        records.put(reader.key(), reader.value());
      }
    }
  }

  /** Begins with a recorded snapshot of OpenBao 2.7. */
  public static CraftedSnapshot ofOpenBao() throws IOException {
    return new CraftedSnapshot(OpenableSnapshots.openBao());
  }

  /** Begins with a recorded snapshot of Vault 1.15. */
  public static CraftedSnapshot ofVault() throws IOException {
    return new CraftedSnapshot(OpenableSnapshots.vault());
  }

  /** Adds a record that the keyring encrypts. */
  public CraftedSnapshot with(String key, JsonObject content) {
    return with(key, content.toString().getBytes(UTF_8));
  }

  public CraftedSnapshot with(String key, byte[] content) {
    records.put(key, original.keyring().encrypt(key, content));
    return this;
  }

  /** Adds a record as it is stored. */
  public CraftedSnapshot withPlain(String key, byte[] value) {
    records.put(key, value);
    return this;
  }

  /** Returns a copy of a record's value as it is stored. */
  public byte[] stored(String key) {
    return records.get(key).clone();
  }

  public CraftedSnapshot without(String... prefixes) {
    records.keySet().removeIf(key -> Stream.of(prefixes).anyMatch(key::startsWith));
    return this;
  }

  /** Replaces the history of versions. */
  public CraftedSnapshot withVersion(String number) {
    return without("core/versions/")
        .with("core/versions/" + number, Json.of("TimestampInstalled", "2026-12-01T00:00:00Z"));
  }

  public CraftedSnapshot withRaftIndex(long index) {
    meta.addProperty("Index", index);
    return this;
  }

  /** Moves the seal's records to the places in OpenBao's design for several seals. */
  public CraftedSnapshot withMovedSeal() {
    records.put("core/seals/default/shamir-config", records.remove("core/seal-config"));
    records.put(
        "core/seals/default/encrypted-root", records.remove(SealedSnapshot.SEALED_ROOT_KEY_ENTRY));
    return this;
  }

  /** Gives the encrypted records whose keys end like this another end. */
  public CraftedSnapshot renaming(String end, String newEnd) throws IOException {
    for (String key : records.keySet().stream().filter(each -> each.endsWith(end)).toList()) {
      with(
          key.substring(0, key.length() - end.length()) + newEnd,
          original.decryptJson(key, records.remove(key)));
    }
    return this;
  }

  /** Returns an archive whose checksums the original's seal has encrypted. */
  public byte[] archive() throws IOException {
    byte[] state = SyntheticSnapshot.state(records);
    meta.addProperty("Size", state.length);
    ByteArrayOutputStream archive = new ByteArrayOutputStream();
    ArchiveWriter.write(
        archive,
        Instant.now(),
        meta.toString(),
        state.length,
        content -> content.write(state),
        original.sealKeys()::encrypt);
    return archive.toByteArray();
  }

  public SnapshotOrigin origin() throws IOException {
    return SnapshotOrigin.fromArchiveStart(new ByteArrayInputStream(archive()));
  }

  public UnsealedSnapshot open() throws IOException {
    return OpenableSnapshots.sealed(archive())
        .unseal(SealCipher.forKey(original.sealKeys().wrappingKey()));
  }
}

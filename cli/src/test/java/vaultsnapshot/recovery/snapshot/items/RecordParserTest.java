package vaultsnapshot.recovery.snapshot.items;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.function.BiConsumer;
import org.apache.commons.compress.compressors.snappy.FramedSnappyCompressorOutputStream;
import org.apache.commons.compress.compressors.snappy.SnappyCompressorOutputStream;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.items.RecordType.RecordFormat;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;
import vaultsnapshot.recovery.snapshot.storage.Keyring;
import vaultsnapshot.recovery.snapshot.storage.ProtobufMessage;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

final class RecordParserTest {
  private static final Instant NOW = Instant.parse("2026-12-24T14:00:00Z");

  @Test
  void countOfIssuedCertificatesIsNoChange() {
    assertThat(
            ItemTable.recordTypeOf(ItemTable.CORE_KIND, "pki-certificate-counts/2026/12").format())
        .isEqualTo(RecordType.RecordFormat.ROUTINE);
  }

  @Test
  void tableKnowsEachRecordOfTheRecordedSnapshots() throws IOException {
    forEachRecord((parsedKey, content) ->
        assertThat(RecordParser.parse(parsedKey, content, NOW))
            .as(parsedKey.storageKey())
            .noneMatch(record -> record.type().format() == RecordFormat.UNKNOWN));
  }

  @Test
  void changedRecordNeverStopsTheReader() throws IOException {
    Random random = new Random(1);
    forEachRecord((parsedKey, content) -> {
      for (int i = 0; i < 30 && content.length > 0; i++) {
        byte[] changed =
            Arrays.copyOf(
                content, i % 3 == 0 ? 1 + random.nextInt(content.length) : content.length);
        changed[random.nextInt(changed.length)] = (byte) random.nextInt();
        assertThat(RecordParser.parse(parsedKey, changed, NOW))
            .allMatch(record -> record.parsedKey().storageKey().equals(parsedKey.storageKey()));
      }
    });
  }

  @Test
  void onlyCountersAreBothShownAndCredentials() throws IOException {
    forEachRecord((parsedKey, _) ->
        assertThat(
                parsedKey.type().fieldRules().credentialFields().stream()
                    .filter(parsedKey.type().fieldRules().visibleFields()::contains))
            .isSubsetOf("latest_version", "min_available_version"));
  }

  @Test
  void namesMayContainWhatPatternsMean() {
    String name = "user/$1\\\n";
    ParsedStorageKey user =
        new ParsedStorageKey(
            ItemTable.recordTypeOf("auth/userpass", name), "", "auth/u/", "", name);

    assertThat(user.path()).isEqualTo("auth/u/users/$1\\\n");
  }

  /** A group with 1,000 members is large enough for this. */
  @Test
  void snappyMayReferBackAsFarAsInGo() throws IOException {
    byte[] filler = new byte[24_000];
    new Random(1).nextBytes(filler);
    String member = HexFormat.of().formatHex(filler);
    ByteArrayOutputStream group = new ByteArrayOutputStream();
    ProtobufMessage.writeBytesField(group, 2, "dev".getBytes(UTF_8));
    ProtobufMessage.writeBytesField(group, 5, member.getBytes(UTF_8));
    ProtobufMessage.writeBytesField(group, 5, member.substring(0, 60).getBytes(UTF_8));
    ByteArrayOutputStream wrapper = new ByteArrayOutputStream();
    ProtobufMessage.writeBytesField(
        wrapper, 1, "type.googleapis.com/identity.Group".getBytes(UTF_8));
    ProtobufMessage.writeBytesField(wrapper, 2, group.toByteArray());
    ByteArrayOutputStream stored = new ByteArrayOutputStream();
    stored.write('S');
    try (OutputStream snappy =
        new FramedSnappyCompressorOutputStream(
            stored, SnappyCompressorOutputStream.createParameterBuilder(1 << 16).build())) {
      snappy.write(inField2(inField2(wrapper.toByteArray())));
    }
    String name = "packer/group/buckets/1";
    ParsedStorageKey bucket =
        new ParsedStorageKey(ItemTable.recordTypeOf("identity", name), "", "identity/", "", name);

    List<ItemRecord> records = RecordParser.parse(bucket, stored.toByteArray(), NOW);

    assertThat(records).extracting(ItemRecord::path).containsExactly("identity/group/name/dev");
    assertThat(Json.textList(records.getFirst().fields(), "members"))
        .containsExactly(member, member.substring(0, 60));
  }

  @Test
  void secretIdsThatEndByThemselvesDontLast() {
    String expires = "{\"secret_id_ttl\":1,\"expiration_time\":\"2026-12-24T%s:00:00.1+01:00\"}";

    assertThat(
            secretId("{\"expiration_time\":\"0001-01-01T00:00:00Z\"}").isSecretIdSurelyValidAt(NOW))
        .isTrue();
    assertThat(secretId(expires.formatted("16")).isSecretIdSurelyValidAt(NOW)).isTrue();
    assertThat(secretId(expires.formatted("14")).isSecretIdSurelyValidAt(NOW)).isFalse();
    assertThat(secretId("{\"secret_id_num_uses\":3}").isSecretIdSurelyValidAt(NOW)).isFalse();
  }

  private static ItemRecord secretId(String json) {
    String name = "secret_id/a/b";
    ParsedStorageKey parsedKey =
        new ParsedStorageKey(ItemTable.recordTypeOf("auth/approle", name), "", "", "", name);
    return RecordParser.parse(parsedKey, json.getBytes(UTF_8), NOW).getFirst();
  }

  private static byte[] inField2(byte[] content) {
    ByteArrayOutputStream message = new ByteArrayOutputStream();
    ProtobufMessage.writeBytesField(message, 2, content);
    return message.toByteArray();
  }

  private static void forEachRecord(BiConsumer<ParsedStorageKey, byte[]> check) throws IOException {
    for (UnsealedSnapshot snapshot :
        List.of(OpenableSnapshots.openBao(), OpenableSnapshots.vault())) {
      StorageKeyParser keyParser = new StorageKeyParser(snapshot);
      try (snapshot;
          EntryReader reader = new EntryReader(snapshot.archive().open())) {
        while (reader.nextWithPrefix("")) {
          ParsedStorageKey parsedKey = keyParser.parse(reader.key());
          RecordFormat format = parsedKey.type().format();
          if (Keyring.looksEncrypted(reader.value())
              && format != RecordFormat.ROUTINE
              && format != RecordFormat.UNDECRYPTABLE) {
            check.accept(parsedKey, snapshot.keyring().decrypt(reader.key(), reader.value()));
          }
        }
      }
    }
  }
}

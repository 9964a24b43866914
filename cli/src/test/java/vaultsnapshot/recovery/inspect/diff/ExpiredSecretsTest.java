package vaultsnapshot.recovery.inspect.diff;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.recovery.snapshot.NamespaceReader;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.damage.DamagedRecords;
import vaultsnapshot.recovery.snapshot.kv.KvMount;
import vaultsnapshot.recovery.snapshot.storage.ProtobufMessage;
import vaultsnapshot.recovery.snapshot.storage.Protos.KeyMetadataField;
import vaultsnapshot.recovery.snapshot.storage.Protos.MapEntryField;
import vaultsnapshot.recovery.snapshot.storage.Protos.TimeField;
import vaultsnapshot.recovery.snapshot.storage.Protos.VersionMetadataField;
import vaultsnapshot.support.snapshots.CountingArchive;
import vaultsnapshot.support.snapshots.CraftedSnapshot;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

/** Tests that the deletion times from the damage check save work, and never hide an expiry. */
final class ExpiredSecretsTest {
  @AutoClose private static UnsealedSnapshot base;
  private static String metadataPrefix;

  @TempDir private Path folder;

  @BeforeAll
  static void openBase() throws IOException {
    base = OpenableSnapshots.openBao();
    NamespaceReader root = base.namespace("");
    metadataPrefix =
        KvMount.of(root.mountOf("secret/").orElseThrow(), root).orElseThrow().secretsPrefix();
  }

  static LongStream seeds() {
    long first = Long.getLong("seed", 0);
    return LongStream.range(first, first + Integer.getInteger("samples", 8));
  }

  /** Checks the snapshots in a random order, each with the shortcut that its predecessor allows. */
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void seriesFindsEveryExpiry(long seed) throws IOException {
    Random random = new Random(seed);
    CraftedSnapshot records = new CraftedSnapshot(base);
    Map<String, Instant> ends = new TreeMap<>();
    List<UnsealedSnapshot> series = new ArrayList<>();
    List<Map<String, Instant>> endsInSeries = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      for (int edit = 0; edit < 3; edit++) {
        String name = "s" + random.nextInt(6);
        ends.put(name, inHours(1).plusSeconds(random.nextInt(1 << random.nextInt(8, 28))));
        withSecret(records, name, ends.get(name), inHours(random.nextInt(1, 1_000)));
      }
      int position = random.nextInt(series.size() + 1);
      series.add(position, records.open());
      endsInSeries.add(position, Map.copyOf(ends));
    }

    for (int i = 0; i < series.size(); i++) {
      UnsealedSnapshot snapshot = series.get(i);
      DamagedRecords damage =
          i == 0
              ? DamagedRecords.findInSnapshot(snapshot)
              : DamagedRecords.findInSnapshot(snapshot, series.get(i - 1));
      assertThat(damage.records()).isEmpty();
      Map<String, Instant> known = endsInSeries.get(i);
      for (Instant end : known.values()) {
        // A snapshot's time is rounded, so a secret counts as expired one second early.
        assertThat(expired(snapshot, end.minusSeconds(1)))
            .containsExactlyInAnyOrderElementsOf(
                known.keySet().stream().filter(name -> !known.get(name).isAfter(end)).toList());
        assertThat(snapshot.kvDeletionTimes().mayHaveAnyBetween(end.minusSeconds(2), end)).isTrue();
      }
    }
  }

  @Test
  void metadataIsReadAgainOnlyIfASecretMayHaveExpired() throws IOException {
    UnsealedSnapshot plain =
        withSecret(new CraftedSnapshot(base), "a", inHours(5), inHours(1)).open();
    try (CountingArchive first = new CountingArchive(plain, folder);
        CountingArchive second = new CountingArchive(plain, folder)) {
      UnsealedSnapshot checkedInFull = plain.withArchive(first);
      UnsealedSnapshot checkedNext = plain.withArchive(second);
      DamagedRecords.findInSnapshot(checkedInFull);
      DamagedRecords.findInSnapshot(checkedNext, checkedInFull);
      first.takeEntriesRead();
      second.takeEntriesRead();

      assertThat(expired(checkedInFull, inHours(4))).isEmpty();
      assertThat(expired(checkedNext, inHours(4))).isEmpty();
      assertThat(first.takeEntriesRead() + second.takeEntriesRead()).isZero();

      assertThat(expired(checkedInFull, inHours(6))).containsExactly("a");
      assertThat(expired(checkedNext, inHours(6))).containsExactly("a");
    }
  }

  @Test
  void snapshotWithoutAFullCheckIsSearched() throws IOException {
    CraftedSnapshot records = withSecret(new CraftedSnapshot(base), "a", inHours(5), inHours(1));
    UnsealedSnapshot unchecked = records.open();
    UnsealedSnapshot next = records.open();
    DamagedRecords.findInSnapshot(next, unchecked);

    assertThat(expired(unchecked, inHours(6))).containsExactly("a");
    assertThat(expired(next, inHours(6))).containsExactly("a");
  }

  @Test
  void metadataInAnUnknownFormIsNoDamageButStopsTheSearch() throws IOException {
    UnsealedSnapshot snapshot =
        withMetadata(new CraftedSnapshot(base), "a", "\u0012\u007f".getBytes(UTF_8)).open();

    assertThat(DamagedRecords.findInSnapshot(snapshot).records()).isEmpty();
    assertThatThrownBy(() -> expired(snapshot, inHours(1))).isInstanceOf(ExplainedException.class);
  }

  private static Instant inHours(int hours) {
    return Instant.ofEpochSecond(Instant.now().getEpochSecond()).plus(Duration.ofHours(hours));
  }

  /** Returns the names of the secrets that expire by this time, if nobody changes them. */
  private static List<String> expired(UnsealedSnapshot snapshot, Instant until) throws IOException {
    try (DiffSide before = new DiffSide(snapshot);
        DiffSide after = new DiffSide(snapshot)) {
      ExpiredSecrets expired = new ExpiredSecrets(before, after, new DiffScope("", "secret/"));
      return expired.findExpiredBy(until).stream()
          .map(item -> item.change().path().substring("secret/".length()))
          .toList();
    }
  }

  /** Adds a secret with two versions, each with its own deletion time. */
  private static CraftedSnapshot withSecret(
      CraftedSnapshot records, String name, Instant ofNewest, Instant ofOlder) {
    ProtobufMessage metadata =
        number(KeyMetadataField.CURRENT_VERSION, 2)
            .withTexts(KeyMetadataField.KEY, List.of(name))
            .withMessages(
                KeyMetadataField.VERSIONS, List.of(version(1, ofOlder), version(2, ofNewest)));
    return withMetadata(records, name, metadata.toBytes());
  }

  private static CraftedSnapshot withMetadata(
      CraftedSnapshot records, String name, byte[] content) {
    String key = metadataPrefix + name;
    return records.withPlain(key, base.keyring().encrypt(key, content));
  }

  private static ProtobufMessage version(int number, Instant deletion) {
    ProtobufMessage time = number(TimeField.SECONDS, deletion.getEpochSecond());
    ProtobufMessage version =
        ProtobufMessage.empty().withMessages(VersionMetadataField.DELETION_TIME, List.of(time));
    return number(MapEntryField.KEY, number).withMessages(MapEntryField.VALUE, List.of(version));
  }

  private static ProtobufMessage number(int field, long value) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ProtobufMessage.writeVarint(out, field << 3);
    ProtobufMessage.writeVarint(out, value);
    return ProtobufMessage.parse(out.toByteArray());
  }
}

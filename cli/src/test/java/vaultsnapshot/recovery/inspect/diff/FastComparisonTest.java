package vaultsnapshot.recovery.inspect.diff;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import vaultsnapshot.core.aws.NativeCrypto;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.damage.DamagedRecords;
import vaultsnapshot.recovery.snapshot.damage.DecryptionScan;
import vaultsnapshot.recovery.snapshot.storage.AesGcm;
import vaultsnapshot.recovery.snapshot.storage.Keyring;
import vaultsnapshot.support.snapshots.CountingArchive;
import vaultsnapshot.support.snapshots.CraftedSnapshot;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

/**
 * Compares two ways to read a pair of snapshots. The fast one unpacks them, skips identical records
 * and uses two threads. The plain one streams each archive, and decrypts every record.
 */
final class FastComparisonTest {
  private static final int POLICIES = 600;
  private static final int BUFFER_BYTES = 64 << 10;
  private static final String ROOT_KEY_COPY = "core/root-key";

  @TempDir private Path folder;

  /** What distinguishes the two snapshots, in addition to random edits. */
  private enum Event {
    NOTHING,
    ROTATION,
    DAMAGE,
    SHARED_DAMAGE,
    /** After a rollback, a rotation gives another encryption key the same term. */
    REPLACED_KEY,
    /** A shared record doesn't decrypt, which is damage only where its namespace exists. */
    NEW_NAMESPACE,
    /** A shared record doesn't decrypt, which is damage only where its mount exists. */
    DISABLED_MOUNT
  }

  /** Tests compile with C1 only, where the JDK's own crypto is many times slower. */
  @BeforeAll
  static void installCrypto() {
    NativeCrypto.install();
  }

  static LongStream seeds() {
    long first = Long.getLong("seed", 0);
    return LongStream.range(
        first, first + Integer.getInteger("samples", 2 * Event.values().length));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void findsTheSameDamageAndChangesAsThePlainOne(long seed) throws Exception {
    Random random = new Random(seed);
    Event event = Event.values()[Math.floorMod(seed, Event.values().length)];
    CraftedSnapshot records = withKey(OpenableSnapshots.openBao(), 100, random);
    for (int i = 0; i < POLICIES; i++) {
      records.with(policyKey(i), policy(random));
    }
    String mount =
        OpenableSnapshots.openBao().namespace("").mountOf("secret/").orElseThrow().storagePrefix();
    switch (event) {
      case SHARED_DAMAGE -> damage(records, random);
      case NEW_NAMESPACE -> records.withPlain("namespaces/a/sys/policy/a", new byte[64]);
      case DISABLED_MOUNT -> records.withPlain(mount + "leftover", "plain".getBytes(UTF_8));
      default -> {}
    }
    UnsealedSnapshot older = records.open();
    CraftedSnapshot later =
        switch (event) {
          case NOTHING, SHARED_DAMAGE -> records;
          case ROTATION -> withKey(older, 101, random);
          case DAMAGE -> damage(records, random);
          case REPLACED_KEY -> withKey(older, 100, random);
          case NEW_NAMESPACE ->
              records.with("core/namespaces/a", Json.of("uuid", "a", "path", "new/"));
          case DISABLED_MOUNT -> records.without("core/mounts/" + Path.of(mount).getFileName());
        };
    UnsealedSnapshot newer = edit(later, random).open();
    boolean isIntact = event == Event.NOTHING || event == Event.ROTATION;
    assertThat(
            DamagedRecords.findInSnapshot(older).isEmpty()
                && DamagedRecords.findInSnapshot(newer).isEmpty())
        .isEqualTo(isIntact);

    try (CountingArchive first = new CountingArchive(older, folder);
        CountingArchive second = new CountingArchive(newer, folder)) {
      assertSameResults(older, newer, older.withArchive(first), newer.withArchive(second));
      assertSameResults(newer, older, newer.withArchive(second), older.withArchive(first));
      assertThat(first.splits()).as("passes on two threads").isPositive();
      if (isIntact) {
        assertSkipsMostRecords(older.withArchive(first), newer.withArchive(second), second);
      }
    }
  }

  private static void assertSameResults(
      UnsealedSnapshot plainFrom,
      UnsealedSnapshot plainTo,
      UnsealedSnapshot from,
      UnsealedSnapshot to)
      throws Exception {
    assertThat(DecryptionScan.of(from)).isEqualTo(DecryptionScan.of(plainFrom));
    DamagedRecords inFrom =
        new DamagedRecords(DecryptionScan.of(plainFrom).damagedRecords(), false);
    DamagedRecords inTo = new DamagedRecords(DecryptionScan.of(plainTo).damagedRecords(), false);
    UnsealedSnapshot checked = inFrom.filteredView(from);

    assertThat(DamagedRecords.findInSnapshot(from)).isEqualTo(inFrom);
    assertThat(DamagedRecords.findInSnapshot(to, checked)).isEqualTo(inTo);
    assertThat(DamagedRecords.findInCluster(to, checked))
        .isEqualTo(new DamagedRecords(inTo.records(), true));
    assertThat(
            SnapshotDiff.betweenWithExpiredKv(checked, inTo.filteredView(to), DiffScope.EVERYTHING))
        .isEqualTo(
            SnapshotDiff.betweenWithExpiredKv(
                inFrom.filteredView(plainFrom), inTo.filteredView(plainTo), DiffScope.EVERYTHING));
  }

  private static void assertSkipsMostRecords(
      UnsealedSnapshot from, UnsealedSnapshot to, CountingArchive ofTo) throws IOException {
    ofTo.takeEntriesRead();
    assertThat(DamagedRecords.findInSnapshot(to, from).records()).isEmpty();
    assertThat(ofTo.takeEntriesRead()).as("to check a snapshot").isLessThan(POLICIES / 2);
    assertThat(DamagedRecords.findInCluster(to, from).records()).isEmpty();
    assertThat(ofTo.takeEntriesRead()).as("to check the cluster").isLessThan(POLICIES / 2);
    assertThat(SnapshotDiff.between(from, to, DiffScope.EVERYTHING).items()).isNotEmpty();
    assertThat(ofTo.takeEntriesRead()).as("to compare").isLessThan(POLICIES / 2);
  }

  private static String policyKey(int number) {
    return "sys/policy/p%04d".formatted(number);
  }

  /** Most policies are small. Some are about as large as the reader's buffer, or larger. */
  private static JsonObject policy(Random random) {
    int size =
        switch (random.nextInt(60)) {
          case 0 -> BUFFER_BYTES - random.nextInt(70, 100);
          case 1 -> random.nextInt(3 * BUFFER_BYTES);
          default -> random.nextInt(1 << random.nextInt(6, 15));
        };
    return Json.of("Version", 2, "Raw", "#".repeat(size));
  }

  private static CraftedSnapshot edit(CraftedSnapshot records, Random random) {
    for (int edits = random.nextInt(3, 20); edits > 0; edits--) {
      String key = policyKey(random.nextInt(POLICIES));
      switch (random.nextInt(3)) {
        case 0 -> records.without(key);
        case 1 -> records.with(key, policy(random));
        default -> records.with(key + "-new", policy(random));
      }
    }
    // Let the two archives end at different entries in some cases.
    return random.nextBoolean() ? records.without("sys/token/") : records;
  }

  /** Flips a random bit, flips a value's last bit, and moves a value to another storage key. */
  private static CraftedSnapshot damage(CraftedSnapshot records, Random random) {
    for (boolean atEnd : List.of(false, true)) {
      String key = policyKey(random.nextInt(POLICIES));
      byte[] value = records.stored(key);
      value[atEnd ? value.length - 1 : random.nextInt(value.length)] ^= 1;
      records.withPlain(key, value);
    }
    String moved = policyKey(random.nextInt(POLICIES));
    byte[] value = records.stored(moved);
    return records.without(moved).withPlain(moved + "-moved", value);
  }

  /** Adds or replaces the newest encryption key, which then encrypts new records. */
  private static CraftedSnapshot withKey(UnsealedSnapshot snapshot, int term, Random random)
      throws IOException {
    byte[] rootKey =
        Keyring.parseKeyAndEraseInput(
            ROOT_KEY_COPY, snapshot.readCoreEntry(ROOT_KEY_COPY).orElseThrow());
    CraftedSnapshot records = new CraftedSnapshot(snapshot);
    byte[] stored = records.stored(Keyring.STORAGE_KEY);
    byte[] name = Keyring.STORAGE_KEY.getBytes(UTF_8);
    int headerBytes = 5;
    byte[] json = AesGcm.decrypt(rootKey, stored, headerBytes, name).orElseThrow();
    JsonObject keyring = Json.parseObject(new String(json, UTF_8)).orElseThrow();
    byte[] key = new byte[32];
    random.nextBytes(key);
    keyring
        .getAsJsonArray("Keys")
        .add(Json.of("Term", term, "Value", Base64.getEncoder().encodeToString(key)));
    ByteArrayOutputStream entry = new ByteArrayOutputStream();
    entry.write(stored, 0, headerBytes);
    entry.writeBytes(AesGcm.encrypt(rootKey, keyring.toString().getBytes(UTF_8), name));
    return new CraftedSnapshot(records.withPlain(Keyring.STORAGE_KEY, entry.toByteArray()).open())
        .with(ROOT_KEY_COPY, snapshot.readCoreJson(ROOT_KEY_COPY).orElseThrow());
  }
}

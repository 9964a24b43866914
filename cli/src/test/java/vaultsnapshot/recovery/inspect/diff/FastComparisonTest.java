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
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.damage.KnownDamage;
import vaultsnapshot.recovery.snapshot.damage.RecordCheck;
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
    OpenSnapshot older = records.open();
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
    OpenSnapshot newer = edit(later, random).open();
    boolean isIntact = event == Event.NOTHING || event == Event.ROTATION;
    assertThat(
            KnownDamage.findInSnapshot(older).isEmpty()
                && KnownDamage.findInSnapshot(newer).isEmpty())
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
      OpenSnapshot plainFrom, OpenSnapshot plainTo, OpenSnapshot from, OpenSnapshot to)
      throws Exception {
    assertThat(RecordCheck.of(from)).isEqualTo(RecordCheck.of(plainFrom));
    KnownDamage inFrom = new KnownDamage(RecordCheck.of(plainFrom).damagedRecords(), false);
    KnownDamage inTo = new KnownDamage(RecordCheck.of(plainTo).damagedRecords(), false);
    OpenSnapshot checked = inFrom.viewWithoutDamage(from);

    assertThat(KnownDamage.findInSnapshot(from)).isEqualTo(inFrom);
    assertThat(KnownDamage.findInSnapshot(to, checked)).isEqualTo(inTo);
    assertThat(KnownDamage.findInCluster(to, checked))
        .isEqualTo(new KnownDamage(inTo.records(), true));
    assertThat(
            SnapshotDiff.betweenIncludingExpiries(
                checked, inTo.viewWithoutDamage(to), DiffScope.EVERYTHING))
        .isEqualTo(
            SnapshotDiff.betweenIncludingExpiries(
                inFrom.viewWithoutDamage(plainFrom),
                inTo.viewWithoutDamage(plainTo),
                DiffScope.EVERYTHING));
  }

  private static void assertSkipsMostRecords(
      OpenSnapshot from, OpenSnapshot to, CountingArchive ofTo) throws IOException {
    ofTo.takeEntriesRead();
    assertThat(KnownDamage.findInSnapshot(to, from).records()).isEmpty();
    assertThat(ofTo.takeEntriesRead()).as("to check a snapshot").isLessThan(POLICIES / 2);
    assertThat(KnownDamage.findInCluster(to, from).records()).isEmpty();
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
  private static CraftedSnapshot withKey(OpenSnapshot snapshot, int term, Random random)
      throws IOException {
    byte[] rootKey =
        Keyring.parseKeyAndErase(ROOT_KEY_COPY, snapshot.coreContent(ROOT_KEY_COPY).orElseThrow());
    CraftedSnapshot records = new CraftedSnapshot(snapshot);
    byte[] stored = records.stored(Keyring.ENTRY_KEY);
    byte[] name = Keyring.ENTRY_KEY.getBytes(UTF_8);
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
    return new CraftedSnapshot(records.withPlain(Keyring.ENTRY_KEY, entry.toByteArray()).open())
        .with(ROOT_KEY_COPY, snapshot.coreJson(ROOT_KEY_COPY).orElseThrow());
  }
}

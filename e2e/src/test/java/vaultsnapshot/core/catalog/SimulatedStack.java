package vaultsnapshot.core.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;
import vaultsnapshot.core.catalog.RetentionPromise.Stored;
import vaultsnapshot.core.config.RetentionDays;
import vaultsnapshot.core.telemetry.Log;
import vaultsnapshot.lambda.audit.Audit;
import vaultsnapshot.lambda.audit.AuditReport;
import vaultsnapshot.recovery.listing.EarlyDeletionSearch;
import vaultsnapshot.recovery.listing.SnapshotPage;
import vaultsnapshot.recovery.listing.SnapshotPageReader;
import vaultsnapshot.support.fakes.FakeBucket;

/**
 * Runs the real tagger, size comparison and audit of one stack on a {@link MemoryBucket}. It checks
 * what must hold with or without a fault: nothing is tagged early, and the audit reads the newest
 * snapshot as often as promised.
 */
final class SimulatedStack {
  /** S3 requests use the machine's clock, so the simulated deadlines must be in the future. */
  private static final Instant YEAR = Instant.parse("2102-01-01T00:00:00Z");

  private static final Duration TIMEOUT = Duration.ofMinutes(15);
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Duration DAY = Duration.ofDays(1);
  private static final Duration TAGGING_TURN = Duration.ofHours(3);
  private static final Duration LATENCY = Duration.ofMillis(200);
  private static final long FIRST_BYTES = 17_000;
  private static final long FULL_BYTES = 150_000_000;

  /** The template's threshold for ShrunkAlarm. */
  private static final int MAX_DROP_PERCENT = 30;

  final MemoryBucket bucket = new MemoryBucket();
  final StackScenario scenario;
  final Random random;

  /** The snapshots that the bucket contains or contained. */
  final TreeMap<String, Stored> all = new TreeMap<>();

  /** The keys of the snapshots that have a changed byte. */
  final Set<String> damaged = new HashSet<>();

  /** When ShrunkAlarm has fired. */
  final List<Instant> shrunkAlarms = new ArrayList<>();

  Instant now;

  /** The number of secrets in the cluster, by epoch second. */
  LongUnaryOperator secrets = _ -> 1_000_000;

  /** The number of the cluster's leader, by epoch second. */
  LongUnaryOperator leader = _ -> 0;

  /** Whether the next backup fails to find its predecessor. */
  boolean listingFails;

  /** Whether the next audit is certain to read the newest snapshot. */
  private boolean readsNewest;

  private final LateLifecycle lifecycle;
  private final ByteArrayOutputStream log = new ByteArrayOutputStream();
  private final Map<String, Instant> keptByUsers = new HashMap<>();
  private final Instant start;
  private Instant nextBackup;
  private Instant nextAudit;
  private Instant nextLifecycle;
  private Instant lastTagging = Instant.MIN;
  private Instant compareUntil = Instant.MIN;
  private Instant lastDrop = Instant.MIN;
  private int readsPerAudit;

  SimulatedStack(StackScenario scenario) {
    this.scenario = scenario;
    // The first numbers of neighbouring seeds are alike.
    random = new Random((scenario.seed() + 1) * 0x9E3779B97F4A7C15L);
    // Manual backups run on the hour. If a scheduled one did too, either would be the newest.
    start = YEAR.plus(Duration.ofMinutes(random.nextInt(365 * 24 * 60))).plusSeconds(1);
    now = start;
    nextBackup = start;
    nextAudit = start.plusSeconds(30 + 60 * random.nextInt(24 * 60));
    nextLifecycle = start.truncatedTo(ChronoUnit.HOURS).plus(HOUR);
    lifecycle = new LateLifecycle(bucket, random);
    readsPerAudit = scenario.readsPerAudit();
    readsNewest = readsPerAudit > 1;
    bucket.deployRules(scenario.retention());
    prefill();
  }

  /** Stores what earlier backups would have left in the bucket. */
  private void prefill() {
    Duration age = Duration.ofDays(scenario.ageDays());
    Instant time =
        start.minus(scenario.interval().multipliedBy(age.dividedBy(scenario.interval())));
    for (; time.isBefore(start); time = time.plus(scenario.interval())) {
      // Only a day's first snapshot can outlast the hourly period.
      if (time.isAfter(start.minus(Duration.ofDays(5)))
          || time.minus(scenario.interval()).isBefore(time.truncatedTo(ChronoUnit.DAYS))) {
        remember(time, Optional.empty());
      }
    }
    for (int i = 0; i < scenario.manual(); i++) {
      remember(start.minusSeconds(1 + random.nextLong(age.toSeconds())), Optional.of("by-hand"));
    }
    List<String> keys = new ArrayList<>(all.keySet());
    Collections.shuffle(keys, random);
    List<String> kept = keys.subList(0, Math.min(scenario.kept(), keys.size()));
    all.forEach((key, snapshot) -> {
      if (kept.contains(key) || ordinaryEnd(key).isAfter(start)) {
        store(snapshot, Optional.empty());
      }
    });
    kept.forEach(key -> keep(key, random.nextInt(4) == 0 ? 1 + random.nextInt(20) : 0));
  }

  private Stored remember(Instant event, Optional<String> label) {
    Stored snapshot = new Stored(new SnapshotName("prod", event, label), event.plusSeconds(7), 0);
    all.put(snapshot.name().key(), snapshot);
    return snapshot;
  }

  private Receipt store(Stored snapshot, Optional<String> previous) {
    SnapshotName name = snapshot.name();
    double age = Duration.between(snapshot.at(), start).toHours() / 24.0 / scenario.ageDays();
    double share = scenario.grows() ? Math.clamp(1 - 2 * age, 0, 1) : 1;
    Map<String, String> metadata =
        Map.of("retention-days", scenario.retention(), "taken-by", "function");
    bucket.put(
        name.key(),
        snapshot.at(),
        metadata,
        () -> TinyArchive.bytes(damaged.contains(name.key())),
        Math.max(FIRST_BYTES, (long) (share * FULL_BYTES)));
    long fullMillis = (long) (TIMEOUT.toMillis() / (scenario.readsPerAudit() + 0.3));
    bucket.readTimes.put(name.key(), LATENCY.plusMillis((long) (share * fullMillis)));
    long second = snapshot.at().getEpochSecond();
    Receipt receipt =
        TinyArchive.receipt(
            name, secrets.applyAsLong(second), leader.applyAsLong(second), previous);
    bucket.put(
        name.receiptKey(), snapshot.at(), Map.of(), () -> receipt.toJson().getBytes(UTF_8), 1);
    return receipt;
  }

  /** Lets time pass until the next audit is about to start. */
  void runUntilAudit() throws IOException, InterruptedException {
    while (nextBackup.isBefore(nextAudit) || nextLifecycle.isBefore(nextAudit)) {
      if (nextBackup.isBefore(nextLifecycle)) {
        now = nextBackup;
        nextBackup = now.plus(scenario.interval());
        backUp(Optional.empty());
      } else {
        now = nextLifecycle;
        nextLifecycle = now.plus(HOUR);
        lifecycle.act(now);
        if (random.nextInt(24 * 100) < scenario.manual()) {
          backUp(Optional.of("by-hand"));
        }
      }
    }
    now = nextAudit;
  }

  private void backUp(Optional<String> label) throws IOException, InterruptedException {
    Optional<String> previous = Optional.of(newest()).filter(_ -> !listingFails);
    listingFails = false;
    Receipt receipt = store(remember(now, label), previous);
    // Listing a large bucket takes most of a simulation's time, so only some frequent backups tag.
    boolean isFrequent = scenario.interval().compareTo(HOUR) < 0;
    if (!isFrequent || label.isPresent() || !lastTagging.plus(TAGGING_TURN).isAfter(now)) {
      lastTagging = label.isPresent() ? lastTagging : now;
      tag();
    }
    if (now.isBefore(compareUntil) || !isFrequent) {
      compareWithBaselines(receipt);
    }
  }

  private void compareWithBaselines(Receipt receipt) throws InterruptedException {
    List<SnapshotComparison> comparisons = SizeDrop.compareWithBaselines(receipt, catalog(), log());
    new LastCopies(catalog(), catalog().bucket().settings().retentionDays().orElseThrow())
        .keepBaselines(comparisons, log());
    if (SizeDrop.maxPercent(comparisons).orElse(0L) > MAX_DROP_PERCENT) {
      if (lastDrop.plus(HOUR).isBefore(now)) {
        shrunkAlarms.add(now);
      }
      lastDrop = now;
    }
  }

  /** Lets even frequent backups compare their sizes, which they skip otherwise. */
  void compareSizesFor(Duration duration) {
    compareUntil = now.plus(duration);
  }

  private void tag() throws InterruptedException {
    boolean denied = bucket.refusals > 0;
    try {
      new RetentionTagger(catalog()).tagExpired();
    } catch (IOException failure) {
      assertThat(denied).as(failure.toString()).isTrue();
    }
    for (String key : bucket.tagged) {
      if (key.endsWith(".snap") && bucket.keys().contains(key) && hasExpiryTag(key)) {
        assertThat(List.of(ordinaryPromise(key), keptByUsers.getOrDefault(key, Instant.MIN)))
            .as("%s was tagged at %s", key, now)
            .allMatch(end -> !end.isAfter(now.plusSeconds(7)));
      }
    }
    bucket.tagged.clear();
  }

  /** Lets time pass, and runs the next daily audit. */
  AuditReport audit() throws IOException, InterruptedException {
    runUntilAudit();
    nextAudit = now.plus(DAY);
    bucket.now = now;
    log.reset();
    AuditReport report =
        new Audit(
                catalog().withDeadline(now.plus(TIMEOUT)),
                Optional.empty(),
                log(),
                () -> bucket.now)
            .run(/* storesRecord= */ true);
    boolean hasRead = report.readBack().contains(newest());
    assertThat(hasRead || !readsNewest).as("the audit at %s read %s", now, newest()).isTrue();
    readsNewest = readsPerAudit > 1 || !hasRead;
    assertThat(log.toString(UTF_8).lines().filter(line -> line.contains("no time left to verify")))
        .as("the postponed reads in the log")
        .hasSize(report.notReadBack());
    return report;
  }

  /** Makes one snapshot's downloads last longer than an audit, or ends that. */
  void setHanging(String key, boolean hangs) {
    bucket.readTimes.put(key, hangs ? DAY : LATENCY);
    readsPerAudit = hangs ? 1 : scenario.readsPerAudit();
    readsNewest &= !hangs;
  }

  /** Tags a snapshot and its receipt as the manual says. With 0 days, keeps them indefinitely. */
  void keep(String key, int days) {
    LocalDate last = LocalDate.ofInstant(now, ZoneOffset.UTC).plusDays(days);
    keptByUsers.put(
        key, days == 0 ? Instant.MAX : last.plusDays(1).atStartOfDay().toInstant(ZoneOffset.UTC));
    withReceipt(key)
        .forEach(each ->
            bucket.tags(each).put(RetentionTier.TAG_KEY, days == 0 ? "kept" : "until-" + last));
  }

  List<String> withReceipt(String key) {
    return List.of(key, all.get(key).name().receiptKey());
  }

  /** Returns the keys of the stored snapshots that have no tag, oldest first. */
  List<String> untagged() {
    return bucket.keys().stream()
        .filter(key -> key.endsWith(".snap"))
        .filter(key -> withReceipt(key).stream().allMatch(this::isStoredWithoutTag))
        .toList();
  }

  private boolean isStoredWithoutTag(String key) {
    return bucket.keys().contains(key) && bucket.tags(key).isEmpty();
  }

  /** Returns whether a snapshot's time is over, but no backup has let it expire. */
  boolean awaitsTag() {
    return bucket.keys().stream()
        .filter(key -> key.endsWith(".snap"))
        .filter(key -> !hasExpiryTag(key) && keptByTagUntil(key).isBefore(now))
        .anyMatch(key -> ordinaryEnd(key).isBefore(now));
  }

  private boolean hasExpiryTag(String key) {
    return RetentionTier.isTierTagValue(bucket.tags(key).getOrDefault(RetentionTier.TAG_KEY, ""));
  }

  private Instant keptByTagUntil(String key) {
    return Optional.ofNullable(bucket.tags(key).get(RetentionTier.TAG_KEY))
        .map(tag -> RetentionTag.keptUntil(tag, all.get(key).at(), RetentionDays.FOREVER))
        .orElse(Instant.MIN);
  }

  /** Returns when a snapshot expires if nobody keeps it. */
  Instant ordinaryEnd(String key) {
    return all.get(key).name().isManual()
        ? ordinaryPromise(key)
        : RetentionPromise.keptUntil(all, key, scenario.retention());
  }

  private Instant ordinaryPromise(String key) {
    return RetentionPromise.promisedUntil(all, key, scenario.retention());
  }

  String newest() {
    return all.lastKey();
  }

  /** Returns what {@code list} reports as {@code deletedEarly}. */
  List<String> deletedEarly() throws IOException, InterruptedException {
    return new EarlyDeletionSearch(bucket.catalog(FakeBucket.settings(""))).find();
  }

  /** Returns a snapshot's state in {@code list}. */
  String state(String key) throws IOException, InterruptedException {
    return listEntry(key).unverifiedReason().orElse("verified");
  }

  SnapshotPage.Entry listEntry(String key) throws IOException, InterruptedException {
    return new SnapshotPageReader(catalog(), "prod", _ -> {})
        .readPage(Optional.empty(), Optional.of(all.get(key).name()), 1)
        .entries()
        .getFirst();
  }

  private SnapshotCatalog catalog() {
    return bucket.catalog(FakeBucket.settings(scenario.retention())).withDeadline(now.plus(DAY));
  }

  private Log log() {
    return Log.to(new PrintStream(log, true, UTF_8), () -> now);
  }
}

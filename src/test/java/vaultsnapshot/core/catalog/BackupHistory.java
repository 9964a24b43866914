package vaultsnapshot.core.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.config.RetentionDays;
import vaultsnapshot.core.s3.FakeBucket;
import vaultsnapshot.lambda.audit.DailyAudit;
import vaultsnapshot.template.ExampleStack;

/**
 * Plays backups with a clock that the test sets. S3 applies the template's lifecycle rules at each
 * midnight. No snapshot may disappear before its time, and the audit at each noon may raise no
 * false alarm.
 */
final class BackupHistory {
  private static final Duration HALF_DAY = Duration.ofHours(12);

  private static final Map<String, Integer> EARLIER_RULES =
      Map.of("hourly", 2, "daily", 14, "weekly", 60, "monthly", 400, "manual", 90);

  /** The rules of the template for each value of RetentionDays. */
  private static final Map<String, Map<String, Integer>> RULES = new ConcurrentHashMap<>();

  final MemoryBucket bucket = new MemoryBucket();
  final TreeMap<String, Stored> all = new TreeMap<>();
  private String settings;
  private final Random random;
  Instant now = Instant.parse("2026-01-01T00:30:00Z");

  /** Whether the function comes from the template of an earlier version. */
  private boolean withoutRetentionDays;

  /** Whether events are late and S3 refuses requests. */
  boolean faults;

  /** The keys of the snapshots that backups have tagged. */
  final Set<String> expiring = new HashSet<>();

  /** Whether the daily audit runs. */
  boolean audits = true;

  /** The different texts with which audits have reported a decrease of RetentionDays. */
  final Set<String> decreaseAlerts = new HashSet<>();

  /** When the first backup with the current settings ran. */
  private Instant settingsUsedSince = Instant.MAX;

  private int cluster;

  private final DailyAudit audit = new DailyAudit();

  /** Whether S3 has refused tags. Then the audit is right to miss some. */
  private boolean tagsWereRefused;

  /** A snapshot that the bucket contains or contained. */
  record Stored(SnapshotName name, Instant at, int cluster) {
    LocalDate day() {
      return LocalDate.ofInstant(name.scheduledAt(), ZoneOffset.UTC);
    }
  }

  BackupHistory(int seed, String retentionDays) {
    // The first numbers of neighbouring seeds are alike.
    random = new Random(seed * 0x9E3779B97F4A7C15L);
    setDays(retentionDays);
  }

  /** Deploys the template with other days. */
  void setDays(String retentionDays) {
    settings = retentionDays;
    settingsUsedSince = Instant.MAX;
    bucket.rules =
        RULES.computeIfAbsent(
            retentionDays, days -> ExampleStack.with(Map.of("RetentionDays", days)).expirations());
  }

  void changeCluster() throws IOException, InterruptedException {
    pass(Duration.ofHours(6));
    cluster++;
  }

  /** Takes a backup at regular times. */
  void backUp(Duration interval, int days) throws IOException, InterruptedException {
    for (Instant end = now.plus(Duration.ofDays(days)); now.isBefore(end); pass(interval)) {
      int event = faults ? random.nextInt(20) : 0;
      backUp(event == 1 ? now.minus(Duration.ofMinutes(310)) : now, Optional.empty());
      if (event == 2) {
        backUp(now.plusSeconds(60), Optional.of("by-hand"));
      }
    }
  }

  /** Takes one backup and returns its key. */
  String backUp(Instant event, Optional<String> label) throws IOException, InterruptedException {
    SnapshotName name = new SnapshotName("prod", event, label);
    Map<String, String> metadata = new HashMap<>();
    if (!withoutRetentionDays) {
      metadata.put("retention-days", settings);
    }
    if (!all.isEmpty() && all.lastEntry().getValue().cluster() != cluster) {
      metadata.put("cluster-change", "The cluster ID changed");
    }
    bucket.keys().stream()
        .max(String::compareTo)
        .ifPresent(key -> metadata.put("previous-key", key));
    if (settingsUsedSince.isAfter(now)) {
      settingsUsedSince = now;
    }
    all.put(name.key(), new Stored(name, now, cluster));
    bucket.put(name.key(), now, metadata);
    bucket.refusals = faults && random.nextInt(10) == 0 ? 1 + random.nextInt(20) : 0;
    try {
      new RetentionTagger(bucket.catalog(FakeBucket.settings(withoutRetentionDays ? "" : settings)))
          .tagDue();
    } catch (IOException refused) {
      assertThat(faults).as(refused.toString()).isTrue();
      tagsWereRefused = true;
    }
    bucket.tagged.forEach(this::requireUnpromised);
    expiring.addAll(bucket.tagged);
    bucket.tagged.clear();
    return name.key();
  }

  /**
   * Takes backups like earlier versions. They tagged all but the newest snapshots at once, with the
   * longest period of which a snapshot is the first one in the listing.
   */
  void backUpLikeEarlierVersions(int days) throws IOException, InterruptedException {
    bucket.rules = EARLIER_RULES;
    withoutRetentionDays = true;
    for (int i = 0; i < days; i++) {
      backUp(Duration.ofHours(8), 1);
      List<Stored> listed = bucket.keys().stream().sorted().map(all::get).toList();
      LocalDate before = LocalDate.MIN;
      for (Stored each : listed.subList(0, listed.size() - 3)) {
        bucket
            .tags(each.name().key())
            .putIfAbsent(Tier.TAG, longestTier(before, each.day()).tagValue());
        before = each.day();
      }
    }
    withoutRetentionDays = false;
  }

  private static Tier longestTier(LocalDate before, LocalDate day) {
    return Stream.of(Tier.MONTHLY, Tier.WEEKLY, Tier.DAILY)
        .filter(tier -> before.isBefore(tier.periodStart(day)))
        .findFirst()
        .orElse(Tier.HOURLY);
  }

  /** Lets time pass. */
  void pass(Duration duration) throws IOException, InterruptedException {
    Instant end = now.plus(duration);
    for (now = now.truncatedTo(ChronoUnit.HALF_DAYS).plus(HALF_DAY);
        !now.isAfter(end);
        now = now.plus(HALF_DAY)) {
      if (now.equals(now.truncatedTo(ChronoUnit.DAYS))) {
        // Earlier versions tagged the others.
        bucket.expire(now).stream()
            .filter(key -> !expiring.contains(key))
            .forEach(this::requireUnpromised);
      } else if (audits && !withoutRetentionDays) {
        assertThat(audit())
            .as("the audit at %s, RetentionDays %s", now, settings)
            .filteredOn(problem -> !(tagsWereRefused && problem.contains("should have expired")))
            .isEmpty();
      }
    }
    now = end;
  }

  /** Runs an audit, and returns its problems except for timely alerts about a decrease. */
  List<String> audit() throws IOException, InterruptedException {
    SnapshotCatalog catalog = bucket.catalog(FakeBucket.settings(settings));
    boolean delayed =
        catalog.listFolder().newestTime().minus(Duration.ofDays(3)).isBefore(settingsUsedSince);
    List<String> problems = new ArrayList<>();
    for (String problem : audit.run(catalog, now)) {
      (delayed && problem.contains("was lowered") ? decreaseAlerts : problems).add(problem);
    }
    return problems;
  }

  private void requireUnpromised(String key) {
    assertThat(promisedUntil(key, settings))
        .as("%s may expire at %s, RetentionDays %s", key, now, settings)
        .isBeforeOrEqualTo(now);
  }

  /** Follows the documented retention rules, with all snapshots that ever existed. */
  private Instant promisedUntil(String key, String retentionDays) {
    RetentionDays days = RetentionDays.parse(retentionDays).orElseThrow();
    Stored snapshot = all.get(key);
    boolean manual = snapshot.name().manual();
    List<Stored> newer = ofKind(manual, all.tailMap(key, false));
    if (newer.size() < 3) {
      return Instant.MAX;
    }
    boolean atClusterChange =
        Stream.of(all.lowerEntry(key), all.higherEntry(key))
            .anyMatch(near -> near != null && near.getValue().cluster() != snapshot.cluster());
    int kept = Math.max(atClusterChange ? days.longest() : 0, manual ? 90 : days.hourly());
    Instant promised = snapshot.at().plus(Duration.ofDays(kept));
    if (manual) {
      return promised;
    }
    List<Stored> older = ofKind(false, all.headMap(key, false).descendingMap());
    for (Tier tier : List.of(Tier.DAILY, Tier.WEEKLY, Tier.MONTHLY)) {
      Duration duration = Duration.ofDays(tier.days(days));
      LocalDate start = tier.periodStart(snapshot.day());
      if (older.isEmpty() || older.getFirst().day().isBefore(start)) {
        promised = later(promised, snapshot.at().plus(duration));
      }
      for (LocalDate day = snapshot.day().plusDays(1);
          day.isBefore(newer.getFirst().day());
          day = day.plusDays(1)) {
        if (tier.periodStart(day).equals(day)) {
          promised = later(promised, day.atStartOfDay().toInstant(ZoneOffset.UTC).plus(duration));
        }
      }
    }
    return promised;
  }

  private static Instant later(Instant one, Instant other) {
    return one.isAfter(other) ? one : other;
  }

  /** Returns the first three manual or scheduled snapshots. */
  private static List<Stored> ofKind(boolean manual, Map<String, Stored> snapshots) {
    return snapshots.values().stream()
        .filter(each -> each.name().manual() == manual)
        .limit(3)
        .toList();
  }

  /** Returns how many days in a row have a snapshot, back from yesterday. */
  int daysInARow() {
    Set<LocalDate> stored =
        bucket.keys().stream().map(key -> all.get(key).day()).collect(Collectors.toSet());
    LocalDate yesterday = LocalDate.ofInstant(now, ZoneOffset.UTC).minusDays(1);
    return (int)
        Stream.iterate(yesterday, day -> day.minusDays(1)).takeWhile(stored::contains).count();
  }
}

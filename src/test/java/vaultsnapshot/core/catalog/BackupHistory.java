package vaultsnapshot.core.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.core.catalog.RetentionPromise.keptUntil;
import static vaultsnapshot.core.catalog.RetentionPromise.promisedUntil;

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
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.catalog.RetentionPromise.Stored;
import vaultsnapshot.lambda.audit.DailyAudit;
import vaultsnapshot.support.fakes.FakeBucket;

/**
 * Plays backups with a clock that the test sets. S3 applies the template's lifecycle rules at each
 * midnight. No snapshot may disappear before its time, and the audit at each noon may raise no
 * false alarm. It must announce a decrease if, and only if, that decrease expires a daily, weekly
 * or monthly snapshot.
 */
final class BackupHistory {
  private static final Duration HALF_DAY = Duration.ofHours(12);
  private static final Duration DELAY = Duration.ofDays(3);
  private static final Pattern DECREASE =
      Pattern.compile("was lowered from (\\S+) to (\\S+)\\. Starting at (\\S+),");

  private static final Map<String, Integer> EARLIER_RULES =
      Map.of("hourly", 2, "daily", 14, "weekly", 60, "monthly", 400, "manual", 90);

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

  /** Each value of RetentionDays that backups have used, by the time of its first backup. */
  private final TreeMap<Instant, String> used = new TreeMap<>();

  /** When an audit last announced that a value of RetentionDays was lowered, by that value. */
  private final Map<String, Instant> announced = new HashMap<>();

  private Instant previousBackup = Instant.MIN;

  private int cluster;

  private DailyAudit audit = new DailyAudit();

  /** Whether S3 has refused tags. Then the audit is right to miss some. */
  private boolean tagsWereRefused;

  BackupHistory(int seed, String retentionDays) {
    // The first numbers of neighbouring seeds are alike.
    random = new Random(seed * 0x9E3779B97F4A7C15L);
    setDays(retentionDays);
  }

  /** Deploys the template with other days. */
  void setDays(String retentionDays) {
    settings = retentionDays;
    bucket.deployRules(retentionDays);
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
        .filter(key -> key.endsWith(".snap"))
        .max(String::compareTo)
        .ifPresent(key -> metadata.put("previous-key", key));
    if (used.isEmpty() || !used.lastEntry().getValue().equals(settings)) {
      used.put(now, settings);
    }
    all.put(name.key(), new Stored(name, now, cluster));
    bucket.put(name.key(), now, metadata);
    bucket.refusals = faults && random.nextInt(10) == 0 ? 1 + random.nextInt(20) : 0;
    try {
      new RetentionTagger(bucket.catalog(FakeBucket.settings(withoutRetentionDays ? "" : settings)))
          .tagExpired();
    } catch (IOException refused) {
      assertThat(faults).as(refused.toString()).isTrue();
      tagsWereRefused = true;
    }
    bucket.tagged.forEach(this::requireUnpromised);
    if (audits) {
      bucket.tagged.forEach(this::requireAlertIfDecreaseExpires);
    }
    previousBackup = now;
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
            .putIfAbsent(RetentionTier.TAG_KEY, longestTier(before, each.day()).tagValue());
        before = each.day();
      }
    }
    withoutRetentionDays = false;
  }

  private static RetentionTier longestTier(LocalDate before, LocalDate day) {
    return Stream.of(RetentionTier.MONTHLY, RetentionTier.WEEKLY, RetentionTier.DAILY)
        .filter(tier -> before.isBefore(tier.firstCalendarDay(day)))
        .findFirst()
        .orElse(RetentionTier.HOURLY);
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

  /** Returns how many problems of the last audit were new. */
  int newProblems() {
    return audit.newProblems();
  }

  /** Deletes the audit's records, except for the mark that shows that there were some. */
  void loseAuditRecords() {
    bucket.put(bucket.catalog(FakeBucket.SETTINGS).auditRecordKey(Instant.EPOCH), now, Map.of());
    audit = new DailyAudit();
  }

  /** Runs an audit, and returns its problems except for justified alerts about a decrease. */
  List<String> audit() throws IOException, InterruptedException {
    List<String> problems = new ArrayList<>();
    int newAlerts = 0;
    for (String problem : audit.run(bucket.catalog(FakeBucket.settings(settings)), now)) {
      Matcher alert = DECREASE.matcher(problem);
      if (alert.find()
          && isJustified(alert.group(1), alert.group(2), Instant.parse(alert.group(3)))) {
        announced.put(alert.group(1), now);
        newAlerts += decreaseAlerts.add(problem) ? 1 : 0;
      } else {
        problems.add(problem);
      }
    }
    assertThat(audit.newProblems()).as("new problems at %s", now).isGreaterThanOrEqualTo(newAlerts);
    return problems;
  }

  /** Returns whether the decrease is real, still pending, and expires a long-term snapshot. */
  private boolean isJustified(String from, String to, Instant appliesAt) {
    // Once the first snapshot of a month has expired, the next one takes its place.
    TreeMap<String, Stored> remaining = new TreeMap<>(all);
    remaining.keySet().retainAll(bucket.keys());
    return to.equals(settings)
        && used.containsKey(appliesAt.minus(DELAY))
        && used.headMap(appliesAt.minus(DELAY)).containsValue(from)
        && previousBackup.isBefore(appliesAt)
        && remaining.keySet().stream()
            .anyMatch(key -> losesLongTermPeriod(remaining, key, from, to, appliesAt));
  }

  /** Checks a snapshot that the current backup has tagged against each decrease that it applies. */
  private void requireAlertIfDecreaseExpires(String key) {
    for (Instant change : used.tailMap(used.firstKey(), false).keySet()) {
      Instant appliesAt = change.plus(DELAY);
      String from = used.lowerEntry(change).getValue();
      if (appliesAt.isAfter(previousBackup)
          && !appliesAt.isAfter(now)
          && all.get(key).at().isBefore(change)
          && keptUntil(all, key, from).isAfter(now)
          && losesLongTermPeriod(all, key, from, used.get(change), appliesAt)) {
        assertThat(announced.values())
            .as("alerts before %s expired at %s, with the changes %s", key, now, used)
            .anyMatch(change::isBefore);
      }
    }
  }

  private static boolean losesLongTermPeriod(
      NavigableMap<String, Stored> known, String key, String from, String to, Instant appliesAt) {
    // With these periods, only a daily, weekly or monthly snapshot is promised more than a day.
    boolean isLongTerm =
        promisedUntil(known, key, "1,9,9,9").isAfter(promisedUntil(known, key, "1,1,1,1"));
    return isLongTerm
        && keptUntil(known, key, from).isAfter(appliesAt)
        && !keptUntil(known, key, to).isAfter(appliesAt);
  }

  private void requireUnpromised(String key) {
    assertThat(promisedUntil(all, key, settings))
        .as("%s may expire at %s, RetentionDays %s", key, now, settings)
        .isBeforeOrEqualTo(now);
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

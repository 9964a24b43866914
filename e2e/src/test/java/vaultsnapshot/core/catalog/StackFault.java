package vaultsnapshot.core.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.lambda.audit.AuditReport;

/**
 * The faults of a {@link SimulatedStack}. Each must alert once, in the time that the manual states,
 * and clear after its remedy. Those times are no longer for frequent backups than for hourly ones.
 */
enum StackFault {
  DAMAGE,
  TIMEOUT_AFTER_DAMAGE,
  GATEWAY_404,
  KEPT_SNAPSHOT_DELETED,
  TAGGING_DENIED,
  SHRINKS_IN_20_MINUTES,
  LISTING_FAILS_AFTER_SHRINKING,
  EARLY_EXPIRY;

  void play(SimulatedStack stack) throws IOException, InterruptedException {
    switch (this) {
      case DAMAGE -> damage(stack, 0);
      case TIMEOUT_AFTER_DAMAGE -> damage(stack, 2);
      case GATEWAY_404 -> hide(stack);
      case KEPT_SNAPSHOT_DELETED -> deleteKept(stack);
      case TAGGING_DENIED -> denyTagging(stack);
      case SHRINKS_IN_20_MINUTES -> shrink(stack, Duration.ofMinutes(20), false);
      case LISTING_FAILS_AFTER_SHRINKING -> shrink(stack, Duration.ofSeconds(1), true);
      case EARLY_EXPIRY -> expireEarly(stack);
    }
  }

  static void requireHealthy(SimulatedStack stack, int days)
      throws IOException, InterruptedException {
    for (int day = 0; day < days; day++) {
      assertThat(stack.audit().problems()).as("the audit at %s", stack.now).isEmpty();
      assertThat(stack.deletedEarly()).as("deletedEarly at %s", stack.now).isEmpty();
    }
  }

  /**
   * Adds the newest snapshot to the faulty ones just before an audit that reads it, requires an
   * alert, and returns the snapshot's key.
   */
  private static String spoilNewest(SimulatedStack stack, Set<String> faulty, String text)
      throws IOException, InterruptedException {
    stack.runUntilAudit();
    String key = stack.newest();
    // Otherwise, an hourly snapshot could expire before the remedy.
    stack.keep(key, 0);
    faulty.add(key);
    AuditReport report = stack.audit();
    if (!report.readBack().contains(key)) {
      // It was an older snapshot's turn. The stack fails if that happens twice in a row.
      assertThat(report.problems()).isEmpty();
      faulty.remove(key);
      return spoilNewest(stack, faulty, text);
    }
    requireAlert(report, text);
    return key;
  }

  private static void damage(SimulatedStack stack, int timeouts)
      throws IOException, InterruptedException {
    String key = spoilNewest(stack, stack.damaged, "The snapshot is damaged");
    for (int day = 0; day < timeouts; day++) {
      stack.setHanging(key, true);
      requireNoNewAlert(stack, 1);
      assertThat(stack.state(key)).startsWith("damaged");
      stack.setHanging(key, false);
    }
    requireNoNewAlert(stack, 1);
    stack.damaged.remove(key);
    requireClear(stack, auditsUntilRetry(stack));
  }

  private static void hide(SimulatedStack stack) throws IOException, InterruptedException {
    String key = spoilNewest(stack, stack.bucket.hidden, "couldn't read the snapshot");
    stack.bucket.hidden.remove(key);
    requireClear(stack, auditsUntilRetry(stack));
  }

  /** A retry can wait behind the four postponed reads of an audit that ran out of time. */
  private static int auditsUntilRetry(SimulatedStack stack) {
    return switch (stack.scenario.readsPerAudit()) {
      case 1 -> 10;
      case 2, 3 -> 5;
      default -> 1;
    };
  }

  private static void deleteKept(SimulatedStack stack) throws IOException, InterruptedException {
    String key =
        stack.untagged().stream()
            .filter(each -> !stack.all.get(each).name().isManual())
            .min(Comparator.comparing(stack::ordinaryEnd))
            .orElseThrow();
    stack.keep(key, 0);
    do {
      requireHealthy(stack, 1);
    } while (stack.ordinaryEnd(key).isAfter(stack.now));
    requireHealthy(stack, 1);
    stack.withReceipt(key).forEach(each -> stack.bucket.delete(each, stack.now));
    requireAlert(stack, 1, "expired: " + key);
    requireNoNewAlert(stack, 1);
    stack.withReceipt(key).forEach(stack.bucket::undelete);
    requireClear(stack, 1);
  }

  private static void denyTagging(SimulatedStack stack) throws IOException, InterruptedException {
    stack.bucket.refusals = Integer.MAX_VALUE;
    stack.runUntilAudit();
    while (!stack.awaitsTag()) {
      requireHealthy(stack, 1);
      stack.runUntilAudit();
    }
    int interval = (int) stack.scenario.interval().toDays();
    requireAlert(stack, 5 + 2 * interval, "should have expired");
    requireNoNewAlert(stack, 2 + interval);
    stack.bucket.refusals = 0;
    requireClear(stack, 2 + interval);
  }

  private static void shrink(SimulatedStack stack, Duration duration, boolean listingFails)
      throws IOException, InterruptedException {
    long start = stack.now.getEpochSecond();
    long before = stack.secrets.applyAsLong(start);
    stack.secrets =
        second ->
            before
                - before
                    * 6
                    / 10
                    * Math.clamp(second - start, 0, duration.toSeconds())
                    / duration.toSeconds();
    stack.listingFails = listingFails;
    stack.compareSizesFor(Duration.ofHours(3));
    Instant latest = stack.now.plus(duration).plus(stack.scenario.interval());
    requireHealthy(stack, 1);
    while (stack.now.isBefore(latest)) {
      requireHealthy(stack, 1);
    }
    assertThat(stack.shrunkAlarms).singleElement().matches(time -> !time.isAfter(latest));
    stack.shrunkAlarms.clear();
  }

  private static void expireEarly(SimulatedStack stack) throws IOException, InterruptedException {
    int days = 2 + (int) LateLifecycle.MAX_DELAY.toDays() + stack.bucket.rules.get("hourly");
    Instant safelyEarly = stack.now.plus(Duration.ofDays(days + 3));
    Optional<String> victim =
        stack.untagged().stream()
            .filter(key -> stack.ordinaryEnd(key).isAfter(safelyEarly))
            .filter(key -> stack.ordinaryEnd(key).isBefore(Instant.MAX))
            .findFirst();
    if (victim.isEmpty()) {
      // These periods are so short that S3's delay could make any expiry punctual.
      requireHealthy(stack, 1);
      return;
    }
    List<String> keys = stack.withReceipt(victim.get());
    stack.bucket.tags(keys.getFirst()).put(RetentionTier.TAG_KEY, "hourly");
    requireAlert(stack, days, "expired: " + keys.getFirst());
    assertThat(stack.deletedEarly()).containsExactly(keys.getFirst());
    requireNoNewAlert(stack, 1);
    stack.bucket.undelete(keys.getFirst());
    stack.keep(keys.getFirst(), 1_000);
    requireClear(stack, 1);
  }

  private static void requireAlert(SimulatedStack stack, int audits, String text)
      throws IOException, InterruptedException {
    AuditReport report = stack.audit();
    for (int audit = 1; audit < audits && report.passed(); audit++) {
      report = stack.audit();
    }
    requireAlert(report, text);
  }

  private static void requireAlert(AuditReport report, String text) {
    assertThat(report.problems())
        .singleElement()
        .satisfies(problem -> assertThat(problem.message()).contains(text));
    assertThat(report.newProblems()).isOne();
  }

  private static void requireNoNewAlert(SimulatedStack stack, int audits)
      throws IOException, InterruptedException {
    for (int audit = 0; audit < audits; audit++) {
      AuditReport report = stack.audit();
      assertThat(report.problems()).as("the audit at %s", stack.now).hasSize(1);
      assertThat(report.newProblems()).as("new at %s: %s", stack.now, report).isZero();
    }
  }

  private static void requireClear(SimulatedStack stack, int audits)
      throws IOException, InterruptedException {
    AuditReport report = stack.audit();
    for (int audit = 1; audit < audits && !report.passed(); audit++) {
      assertThat(report.newProblems()).as("new at %s: %s", stack.now, report).isZero();
      report = stack.audit();
    }
    assertThat(report.problems()).as("after the remedy, at %s", stack.now).isEmpty();
  }
}

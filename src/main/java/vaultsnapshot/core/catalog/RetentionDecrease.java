package vaultsnapshot.core.catalog;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import vaultsnapshot.core.catalog.Retention.RetentionPeriod;
import vaultsnapshot.core.config.RetentionDays;

/**
 * A change of RetentionDays that shortens at least one period, and that no backup has applied yet.
 *
 * @param appliesAt when backups begin to use the shorter periods; empty until the first backup with
 *     the new setting, which starts the delay of {@link RetentionHistory}
 */
public record RetentionDecrease(
    RetentionDays oldSetting, RetentionDays newSetting, Optional<Instant> appliesAt) {
  /** The name of the finding in the setup check and in the backup audit. */
  public static final String SUBJECT = "retention";

  /**
   * Returns whether the delay has started, and its end will expire daily, weekly or monthly
   * snapshots that the earlier setting would have kept.
   */
  public boolean willExpireLongTerm(List<ListedSnapshot> snapshots) {
    if (appliesAt.isEmpty()) {
      return false;
    }
    Set<SnapshotName> keptUnderOldDays =
        Retention.periodsOf(snapshots, oldSetting).stream()
            .filter(period -> period.isLongTerm() && period.end().isAfter(appliesAt.get()))
            .map(RetentionPeriod::snapshotName)
            .collect(Collectors.toSet());
    return Retention.periodsOf(snapshots, newSetting).stream()
        .anyMatch(period ->
            keptUnderOldDays.contains(period.snapshotName())
                && !period.end().isAfter(appliesAt.get()));
  }

  public String describe() {
    return "RetentionDays was lowered from %s to %s. Starting %s, snapshots that are older than the new periods will expire. If this is a mistake, deploy the previous value before then. Otherwise, no action is needed."
        .formatted(
            oldSetting.text(),
            newSetting.text(),
            appliesAt
                .map(time -> "at " + time.truncatedTo(ChronoUnit.MINUTES))
                .orElse(RetentionHistory.DELAY_DAYS + " days after the next backup"));
  }
}

package vaultsnapshot.core.backup;

import static vaultsnapshot.core.telemetry.LogField.field;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.catalog.LastCopies;
import vaultsnapshot.core.catalog.ObjectMetadata.TakenBy;
import vaultsnapshot.core.catalog.Receipt;
import vaultsnapshot.core.catalog.RetentionTagger;
import vaultsnapshot.core.catalog.SizeDrop;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.catalog.SnapshotComparison;
import vaultsnapshot.core.config.RetentionDays;
import vaultsnapshot.core.s3.BucketException;
import vaultsnapshot.core.telemetry.Log;

/**
 * A backup's last stage. It lets old snapshots expire, and keeps those longer whose data the new
 * snapshot lacks. A failure only logs a warning, because the snapshot is already stored.
 */
final class RetentionStage {
  private final BackupContext context;
  private final BackupServices services;
  private final Log log;
  private final BackupWarnings warnings;

  RetentionStage(BackupContext context) {
    this.context = context;
    this.services = context.services();
    this.log = services.log();
    this.warnings = new BackupWarnings(log);
  }

  /** Returns the new snapshot's largest drop in size, if it was compared with earlier ones. */
  Optional<Long> run(Receipt receipt) throws InterruptedException {
    boolean mayTag = !services.settings().isSamLocal();
    if (mayTag) {
      tagExpired();
    } else {
      log.info("A local run lets no snapshots expire.");
    }
    if (services.takenBy() == TakenBy.CLI) {
      // The CLI publishes no metric, and the function's next backup compares across this snapshot.
      return Optional.empty();
    }

    // Tagging can use up the time for the work, but the alarm still needs this comparison.
    SnapshotCatalog catalog = services.catalog().withDeadline(context.cleanUpDeadline());
    List<SnapshotComparison> comparisons = SizeDrop.compareWithBaselines(receipt, catalog, log);
    Optional<RetentionDays> days = context.s3Settings().retentionDays();
    if (mayTag && days.isPresent()) {
      new LastCopies(catalog, days.get()).keepBaselines(comparisons, log);
    }
    return SizeDrop.maxPercent(comparisons);
  }

  private void tagExpired() throws InterruptedException {
    if (context.s3Settings().retentionDays().isEmpty()) {
      warnings.logRetentionUnknown();
    }
    try {
      int taggedCount = new RetentionTagger(context.catalog()).tagExpired();
      if (taggedCount > 0) {
        log.info("Old snapshots tagged, so that they expire", field("count", taggedCount));
      }
    } catch (BucketException failure) {
      if (services.takenBy() == TakenBy.CLI && failure.status() == 403) {
        warnings.warnCliTaggingDenied(failure);
      } else {
        warnings.warnTaggingFailed(failure);
      }
    } catch (IOException | RuntimeException failure) {
      warnings.warnTaggingFailed(failure);
    }
  }
}

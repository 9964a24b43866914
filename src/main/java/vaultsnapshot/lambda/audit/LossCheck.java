package vaultsnapshot.lambda.audit;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.catalog.SnapshotListing;
import vaultsnapshot.core.config.RetentionDays;
import vaultsnapshot.lambda.audit.AuditRecord.Loss;

/**
 * Reports snapshots that were deleted before their retention period expired, and repeats each
 * report for as long as S3 can undelete them.
 */
record LossCheck(
    SnapshotCatalog catalog,
    SnapshotListing listing,
    RetentionDays retentionDays,
    AuditRecordStore.EarlierAudits earlierAudits,
    Instant now,
    ProblemList problems) {
  /** How long a deletion is reported. S3 erases deleted snapshots after seven days. */
  static final Duration UNDELETE_WINDOW = Duration.ofDays(7);

  private static final int MAX_KEYS_IN_MESSAGE = 5;

  private static final String UNDELETE_ADVICE =
      " If this was a mistake, undelete the snapshots now (docs/operate/retention.md): S3 may erase them permanently seven days after the deletion. If it was intended, ignore this warning, which stops after seven days.";

  /** Reports the losses, and returns them for the next audit, which must report them too. */
  List<Loss> run() throws InterruptedException {
    LostSnapshotSearch search =
        new LostSnapshotSearch(
            catalog, listing, retentionDays, earlierAudits.previousRecord(), now);
    List<Loss> losses = new ArrayList<>(earlierLossesToRepeat(search.existingKeys()));

    Set<String> newlyLostKeys = findLostKeys(search);
    losses.forEach(earlierLoss -> earlierLoss.keys().forEach(newlyLostKeys::remove));
    if (!newlyLostKeys.isEmpty()) {
      losses.add(new Loss(now, List.copyOf(newlyLostKeys)));
    }
    if (earlierAudits.wasPrefixDeleted()) {
      losses.add(Loss.ofDeletedPrefix(now));
    }

    losses.forEach(this::report);
    return losses;
  }

  /** Returns the last audit's losses, except the old ones and those that were fully undeleted. */
  private List<Loss> earlierLossesToRepeat(Set<String> existingKeys) {
    return earlierAudits.previousRecord().stream()
        .flatMap(record -> record.losses().stream())
        .filter(loss -> loss.noticedAt().plus(UNDELETE_WINDOW).isAfter(now))
        .filter(loss -> loss.isPrefixDeleted() || !existingKeys.containsAll(loss.keys()))
        .toList();
  }

  /** Runs both searches. If the one that needs S3 fails, the other still runs. */
  private Set<String> findLostKeys(LostSnapshotSearch search) throws InterruptedException {
    Set<String> lostInS3Versions = new TreeSet<>();
    problems.runOrReport(
        "deleted snapshots", () -> lostInS3Versions.addAll(search.findInS3Versions()));

    Set<String> lostKeys = new TreeSet<>(lostInS3Versions);
    lostKeys.addAll(search.findByLastAuditOrReceipt(lostInS3Versions));
    return lostKeys;
  }

  private void report(Loss loss) {
    ProblemCode code =
        loss.isPrefixDeleted() ? ProblemCode.PREFIX_DELETED : ProblemCode.SNAPSHOTS_DELETED;
    List<String> identifyingFacts = new ArrayList<>(loss.keys());
    identifyingFacts.add("noticedAt=" + loss.noticedAt());
    problems.add(code, catalog.keyPrefix(), identifyingFacts, describe(loss));
  }

  private static String describe(Loss loss) {
    List<String> keys = loss.keys();
    if (loss.isPrefixDeleted()) {
      return "Everything under the cluster's S3 prefix was deleted, including all snapshots. The backup audit noticed this at %s.%s"
          .formatted(loss.noticedAt(), UNDELETE_ADVICE);
    }
    List<String> shown = keys.stream().limit(MAX_KEYS_IN_MESSAGE).toList();
    int hiddenCount = keys.size() - shown.size();
    String rest = hiddenCount > 0 ? " and " + hiddenCount + " more" : "";
    return "Snapshots were deleted before their retention period expired: %s%s.%s"
        .formatted(String.join(", ", shown), rest, UNDELETE_ADVICE);
  }
}

package vaultsnapshot.core.catalog;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import vaultsnapshot.core.catalog.Retention.Stay;
import vaultsnapshot.core.config.RetentionDays;
import vaultsnapshot.core.s3.BucketException;

/**
 * Tags the snapshots whose retention period has expired, so that S3 deletes them at the next
 * midnight.
 *
 * <p>A listing doesn't contain tags, and reading each costs a request. So a run reads only some,
 * and the cost of a backup doesn't grow with the bucket.
 */
public final class RetentionTagger {

  /** Tagging one snapshot costs up to six S3 requests. */
  private static final int MAX_TAGGED = 1_000;

  /** Tagging stops after this many snapshots that couldn't be tagged or didn't need a tag. */
  private static final int MAX_UNCHANGED = 5;

  private final SnapshotCatalog catalog;
  private final List<BucketException> failures = new ArrayList<>();
  private int tagged;

  /** Creates a tagger for one run. */
  public RetentionTagger(SnapshotCatalog catalog) {
    this.catalog = catalog;
  }

  /**
   * Tags snapshots and their receipts.
   *
   * @return how many snapshots were tagged
   * @throws IOException if some couldn't be tagged. This doesn't stop the others
   */
  public int tagDue() throws IOException, InterruptedException {
    SnapshotListing folder = catalog.listFolder();
    // Use S3's time, because the clock of a machine that runs the CLI can be wrong.
    Instant now = folder.newestTime();
    RetentionDays days = DueSnapshots.days(catalog, folder, now).orElse(RetentionDays.FOR_EVER);
    DueSnapshots due = new DueSnapshots(catalog, folder, days);
    List<Stay> overdue = new ArrayList<>(due.at(now.minus(DueSnapshots.MAX_DELAY)));
    List<Stay> all = due.at(now);
    // Start with the most recently expired: earlier runs have tagged everything older than a tagged
    // snapshot, unless S3 refused.
    tag(all.subList(0, all.size() - overdue.size()), due, now);
    // Shuffle, so that snapshots that are kept on purpose can't block the others forever.
    Collections.shuffle(overdue, new Random(now.getEpochSecond()));
    tag(overdue, due, now);
    tagAuditRecords(folder.auditRecords());
    if (!failures.isEmpty()) {
      throw failures.getFirst();
    }
    return tagged;
  }

  private void tag(List<Stay> snapshots, DueSnapshots due, Instant now)
      throws IOException, InterruptedException {
    int unchanged = 0;
    for (Stay each : snapshots.subList(0, Math.min(MAX_TAGGED, snapshots.size()))) {
      try {
        Optional<String> tag = catalog.retention(each.name());
        if (!each.expiresWith(tag) && !due.end(each, tag).isAfter(now)) {
          catalog.tagRetention(each.name(), each.expiryTag());
          tagged++;
        } else {
          unchanged++;
        }
      } catch (BucketException failure) {
        failures.add(failure);
        unchanged++;
      }
      if (unchanged == MAX_UNCHANGED) {
        return;
      }
    }
  }

  /**
   * Tags the backup audit's records for expiration, except the newest record and the oldest object,
   * which is a marker. The audit function has no permission to tag, because it could then expire
   * snapshots.
   */
  private void tagAuditRecords(List<String> oldestFirst) throws IOException, InterruptedException {
    for (int i = oldestFirst.size() - 2; i > 0; i--) {
      String key = oldestFirst.get(i);
      if (!catalog.bucket().tags(key).isEmpty()) {
        return;
      }
      catalog.bucket().tag(key, Tier.TAG, Tier.HOURLY.tagValue());
    }
  }
}

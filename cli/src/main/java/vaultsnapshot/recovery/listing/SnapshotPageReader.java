package vaultsnapshot.recovery.listing;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import vaultsnapshot.core.catalog.LastAudit;
import vaultsnapshot.core.catalog.ListedSnapshot;
import vaultsnapshot.core.catalog.Retention;
import vaultsnapshot.core.catalog.Retention.RetentionPeriod;
import vaultsnapshot.core.catalog.RetentionTag;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.catalog.SnapshotExpiry;
import vaultsnapshot.core.catalog.SnapshotListing;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.config.RetentionDays;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.recovery.listing.PageEntryReader.StoredFacts;
import vaultsnapshot.recovery.tasks.ParallelCalls;

/**
 * Lists snapshots page by page, with details from their receipts, S3 metadata and tags, and from
 * the last backup audit.
 *
 * @param warningSink receives warnings for the user about what couldn't be read
 */
public record SnapshotPageReader(
    SnapshotCatalog catalog, String cluster, Consumer<String> warningSink) {

  /**
   * Reads one page.
   *
   * @param since a time before which snapshots are left out; empty to list all snapshots
   * @param pageStart the first snapshot of the page, from {@link SnapshotPage#nextPageKey}; empty
   *     for the first page
   * @param pageSize the number of snapshots on a page; each needs up to five requests to S3
   */
  public SnapshotPage readPage(
      Optional<Instant> since, Optional<SnapshotName> pageStart, int pageSize)
      throws IOException, InterruptedException {
    SnapshotListing listing = catalog.readListing();
    List<ListedSnapshot> matching =
        since.isPresent()
            ? new MetadataReader(catalog).selectTakenSince(since.get(), listing.snapshots())
            : listing.snapshots();
    List<ListedSnapshot> remaining =
        pageStart.isPresent() ? startingAt(pageStart.get(), matching) : matching;
    List<ListedSnapshot> page = remaining.subList(0, Math.min(pageSize, remaining.size()));
    Optional<String> nextPageKey =
        remaining.stream().skip(pageSize).findFirst().map(each -> each.name().key());

    RetentionLookup lookup = matching.isEmpty() ? RetentionLookup.ABSENT : lookUpRetention(listing);
    SnapshotExpiry expiry =
        new SnapshotExpiry(catalog, listing, lookup.days().orElse(RetentionDays.FOREVER));
    PageEntryReader entryReader =
        new PageEntryReader(catalog, expiry, readLastAudit(listing), lookup.textIfNoExpiry());

    List<SnapshotPage.Entry> entries = new ArrayList<>();
    Map<ListedSnapshot, ExplainedException> failures = new LinkedHashMap<>();
    ParallelCalls.forEachInOrder(
        ParallelCalls.DEFAULT_THREADS,
        page,
        listed -> readRowUnlessDeleted(entryReader, listed),
        found ->
            found.ifPresent(row -> {
              entries.add(row.entry());
              row.failure().ifPresent(failure -> failures.put(row.listed(), failure));
            }));

    Optional<ExplainedException> newestError =
        matching.isEmpty()
            ? Optional.empty()
            : findNewestReadError(listing, entryReader, page, failures);
    warnOfOtherFailures(failures.values(), newestError);
    return new SnapshotPage(
        cluster,
        matching.size(),
        entries,
        nextPageKey,
        earliestExpiries(listing, lookup),
        newestError);
  }

  /** An entry of the page, and why S3 hasn't told everything about its snapshot. */
  private record Row(
      ListedSnapshot listed, SnapshotPage.Entry entry, Optional<ExplainedException> failure) {}

  private static Optional<Row> readRowUnlessDeleted(PageEntryReader reader, ListedSnapshot listed)
      throws IOException, InterruptedException {
    Optional<StoredFacts> facts = reader.readFactsUnlessDeleted(listed);
    if (facts.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new Row(listed, reader.readEntry(listed, facts.get()), facts.get().failure()));
  }

  /** Doesn't look for {@code pageStart} itself, which may have expired since the last page. */
  private static List<ListedSnapshot> startingAt(
      SnapshotName pageStart, List<ListedSnapshot> newestFirst) {
    return newestFirst.stream()
        .dropWhile(listed -> SnapshotName.OLDEST_FIRST.compare(listed.name(), pageStart) > 0)
        .toList();
  }

  /** The RetentionDays found, if any, and the text to show for a snapshot with no expiry time. */
  private record RetentionLookup(Optional<RetentionDays> days, String textIfNoExpiry) {
    static final RetentionLookup ABSENT = of(Optional.empty());
    static final RetentionLookup UNREADABLE =
        new RetentionLookup(Optional.empty(), PageEntryReader.UNKNOWN_RETENTION);

    static RetentionLookup of(Optional<RetentionDays> days) {
      return new RetentionLookup(days, RetentionTag.KEEP_FOREVER_VALUE);
    }
  }

  private RetentionLookup lookUpRetention(SnapshotListing listing)
      throws IOException, InterruptedException {
    IoSupplier<RetentionLookup> readTask =
        () -> RetentionLookup.of(new MetadataReader(catalog).readNewestRetentionDays(listing));
    return IoSupplier.emptyOnPermanentFailure(readTask).orElse(RetentionLookup.UNREADABLE);
  }

  private Optional<LastAudit> readLastAudit(SnapshotListing listing)
      throws IOException, InterruptedException {
    try {
      return LastAudit.read(catalog, listing);
    } catch (ExplainedException unreadable) {
      warningSink.accept(
          "The result of the last backup audit can't be read, so a damaged snapshot may be shown as verified. "
              + unreadable.getMessage());
      return Optional.empty();
    }
  }

  /**
   * Checks the newest snapshot, even if it isn't on this page, and the newest scheduled one: a
   * readable manual snapshot doesn't show that the scheduled ones can be read.
   */
  private static Optional<ExplainedException> findNewestReadError(
      SnapshotListing listing,
      PageEntryReader entryReader,
      List<ListedSnapshot> page,
      Map<ListedSnapshot, ExplainedException> pageFailures)
      throws IOException, InterruptedException {
    for (ListedSnapshot newest :
        List.of(listing.snapshots().getFirst(), listing.scheduledOrAllIfNone().getFirst())) {
      Optional<ExplainedException> failure =
          page.contains(newest)
              ? Optional.ofNullable(pageFailures.get(newest))
              : entryReader.readFactsUnlessDeleted(newest).flatMap(StoredFacts::failure);
      if (failure.isPresent()) {
        return failure;
      }
    }
    return Optional.empty();
  }

  private static Map<String, Instant> earliestExpiries(
      SnapshotListing listing, RetentionLookup lookup) {
    return lookup.days().stream()
        .flatMap(days -> Retention.minimumPeriodsOf(listing.snapshots(), days).stream())
        .collect(Collectors.toMap(period -> period.snapshotName().key(), RetentionPeriod::end));
  }

  /**
   * Gives the cause and the fix once for each kind of failure, as one KMS key can affect many
   * snapshots. The page itself reports the newest snapshot's failure.
   */
  private void warnOfOtherFailures(
      Collection<ExplainedException> failures, Optional<ExplainedException> newest) {
    Set<String> explained =
        new HashSet<>(newest.map(PageEntryReader::failureSummary).stream().toList());
    for (ExplainedException failure : failures) {
      if (explained.add(PageEntryReader.failureSummary(failure))) {
        warningSink.accept(
            "Warning: Not all snapshots can be read. " + Failures.messageAsSentence(failure));
      }
    }
  }
}

package vaultsnapshot.recovery.listing;

import java.io.IOException;
import java.time.Duration;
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
import vaultsnapshot.core.archive.Cores;
import vaultsnapshot.core.catalog.LastAudit;
import vaultsnapshot.core.catalog.ListedSnapshot;
import vaultsnapshot.core.catalog.ObjectMetadata;
import vaultsnapshot.core.catalog.Receipt;
import vaultsnapshot.core.catalog.Retention;
import vaultsnapshot.core.catalog.Retention.RetentionPeriod;
import vaultsnapshot.core.catalog.RetentionTag;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.catalog.SnapshotExpiry;
import vaultsnapshot.core.catalog.SnapshotListing;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.catalog.StoredSnapshotCheck;
import vaultsnapshot.core.config.RetentionDays;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.s3.BucketException;
import vaultsnapshot.core.s3.BucketObject;
import vaultsnapshot.core.tasks.Task;

/**
 * Lists snapshots page by page, with details from their receipts, S3 metadata and tags, and from
 * the last backup audit.
 */
public record SnapshotPageReader(SnapshotCatalog catalog, String cluster, Consumer<String> notes) {

  /**
   * Reads one page.
   *
   * @param since a time before which snapshots are left out; empty to list all snapshots
   * @param from the first snapshot of the page, from {@link SnapshotPage#next}; empty for the first
   *     page
   * @param size the number of snapshots on a page; each needs up to five requests to S3
   */
  public SnapshotPage page(Optional<Instant> since, Optional<SnapshotName> from, int size)
      throws IOException, InterruptedException {
    SnapshotListing listing = catalog.readListing();
    List<ListedSnapshot> all =
        since.isPresent()
            ? catalog.takenSince(since.get(), listing.snapshots())
            : listing.snapshots();
    // Skip the newer snapshots instead of searching for the page's first snapshot, which may have
    // expired since the previous page was read.
    List<ListedSnapshot> rest =
        all.stream()
            .dropWhile(listed ->
                from.isPresent()
                    && SnapshotName.OLDEST_FIRST.compare(listed.name(), from.get()) > 0)
            .toList();
    Optional<Optional<RetentionDays>> recorded =
        Task.runOrEmptyOnPermanentFailure(
            () -> all.isEmpty() ? Optional.empty() : catalog.readNewestRetentionDays(listing));
    Optional<RetentionDays> days = recorded.flatMap(found -> found);
    String labelIfNoExpiry = recorded.isPresent() ? RetentionTag.KEPT : "?";
    SnapshotExpiry expiry =
        new SnapshotExpiry(catalog, listing, days.orElse(RetentionDays.FOR_EVER));
    Optional<LastAudit> audit = Optional.empty();
    try {
      audit = LastAudit.read(catalog, listing);
    } catch (ExplainedException unreadable) {
      notes.accept(
          "The result of the last backup audit can't be read, so a damaged snapshot may be shown as verified. "
              + unreadable.getMessage());
    }
    List<SnapshotPage.Entry> entries = new ArrayList<>();
    Map<ListedSnapshot, ExplainedException> failures = new LinkedHashMap<>();
    List<ListedSnapshot> shown = rest.subList(0, Math.min(size, rest.size()));
    for (ListedSnapshot listed : shown) {
      Optional<Lookup> lookup = lookUp(listed, expiry);
      if (lookup.isPresent()) {
        entries.add(
            entry(expiry.periodOf(listed.name()), lookup.get(), expiry, audit, labelIfNoExpiry));
        lookup.get().failure().ifPresent(failure -> failures.put(listed, failure));
      }
    }
    Optional<ExplainedException> newestFailure = Optional.empty();
    if (!all.isEmpty()) {
      // A manual snapshot doesn't show that the scheduled ones can be read.
      for (ListedSnapshot newest :
          List.of(listing.snapshots().getFirst(), listing.scheduledOrElseAll().getFirst())) {
        if (newestFailure.isEmpty()) {
          newestFailure =
              shown.contains(newest)
                  ? Optional.ofNullable(failures.get(newest))
                  : lookUp(newest, expiry).flatMap(Lookup::failure);
        }
      }
    }
    explain(failures.values(), newestFailure);
    Optional<String> next =
        rest.size() > size ? Optional.of(rest.get(size).name().key()) : Optional.empty();
    Map<String, Instant> earliestExpiry =
        days.stream()
            .flatMap(known -> Retention.minimumPeriodsOf(listing.snapshots(), known).stream())
            .collect(Collectors.toMap(period -> period.name().key(), RetentionPeriod::end));
    return new SnapshotPage(cluster, all.size(), entries, next, earliestExpiry, newestFailure);
  }

  /** Gives the cause and the fix once for each kind of failure, as one key can affect many rows. */
  private void explain(
      Collection<ExplainedException> failures, Optional<ExplainedException> newest) {
    Set<String> explained =
        new HashSet<>(newest.map(SnapshotPageReader::failureLabel).stream().toList());
    for (ExplainedException failure : failures) {
      if (explained.add(failureLabel(failure))) {
        notes.accept(
            "Warning: Not all snapshots can be read. " + Failures.messageAsSentence(failure));
      }
    }
  }

  private static String failureLabel(ExplainedException failure) {
    if (!(failure instanceof BucketException refusal) || refusal.status() == 404) {
      return "listed, but not found";
    }
    if (refusal.hasUnusableKmsKey()) {
      return "KMS key unusable";
    }
    return refusal.status() == 403 ? "access denied" : "refused by S3";
  }

  /**
   * What S3 has told about a snapshot and its receipt.
   *
   * @param problems the reasons why the snapshot doesn't count as verified
   * @param failure why S3 hasn't told everything
   */
  private record Lookup(
      Optional<BucketObject> stored,
      Optional<Receipt> receipt,
      List<String> problems,
      Optional<ExplainedException> failure) {
    static Lookup failed(Optional<BucketObject> stored, ExplainedException failure) {
      return new Lookup(
          stored, Optional.empty(), List.of(failureLabel(failure)), Optional.of(failure));
    }
  }

  /** Returns nothing if the snapshot has been deleted since the listing. */
  private Optional<Lookup> lookUp(ListedSnapshot listed, SnapshotExpiry expiry)
      throws IOException, InterruptedException {
    SnapshotName name = listed.name();
    try {
      Optional<BucketObject> found = catalog.findWithChecksum(name);
      if (found.isEmpty()) {
        return catalog.isListed(name)
            ? Optional.of(
                Lookup.failed(
                    found, new ExplainedException(name.key() + ": " + SnapshotCatalog.NOT_SERVED)))
            : Optional.empty();
      }
      List<String> problems = new ArrayList<>();
      if (!found.get().isReadable()) {
        problems.add("archived in " + found.get().storageClass());
      }
      Optional<Receipt> receipt =
          !listed.hasReceipt() && expiry.mayHaveExpired(name) && expiry.isTaggedToExpire(name)
              ? Optional.empty()
              : new StoredSnapshotCheck(catalog, Cores.ONE, _ -> {})
                  .checkReceipt(name, found.get(), problems);
      return Optional.of(new Lookup(found, receipt, problems, Optional.empty()));
    } catch (BucketException failure) {
      if (!failure.isPermanentDenial()) {
        throw failure;
      }
      // The metadata doesn't need the KMS key.
      return Optional.of(
          Lookup.failed(
              Task.runOrEmptyOnPermanentFailure(() -> catalog.find(name)).flatMap(found -> found),
              failure));
    }
  }

  /**
   * Returns a snapshot's row.
   *
   * @param labelIfNoExpiry the retention to show if no end can be calculated
   */
  private SnapshotPage.Entry entry(
      RetentionPeriod period,
      Lookup lookup,
      SnapshotExpiry expiry,
      Optional<LastAudit> audit,
      String labelIfNoExpiry)
      throws IOException, InterruptedException {
    ListedSnapshot listed = period.snapshot();
    Optional<BucketObject> stored = lookup.stored();
    // Show "?" if the tag can't be read. Some S3-compatible stores don't support tags, and
    // read-only credentials often can't read them.
    Optional<String> tag =
        Task.runOrEmptyOnPermanentFailure(() -> catalog.readRetentionTag(listed.name()))
            .orElse(Optional.of("?"));
    Instant end =
        period.isExpiredByTag(tag)
            ? RetentionTag.expiryTimeOf(period.expiryTag(), listed.storedAt(), expiry.days())
            : expiry.expiryTime(period, tag);
    boolean expires =
        Duration.between(listed.storedAt(), end).toDays() < RetentionDays.FOR_EVER.longest();
    return new SnapshotPage.Entry(
        listed.name().key(),
        stored
            .map(object -> ObjectMetadata.takenAt(listed.name(), object))
            .orElse(listed.name().scheduledAt()),
        listed.name().isManual(),
        stored.map(BucketObject::sizeBytes).orElse(listed.sizeBytes()),
        listed.storageClass(),
        tag.or(() -> period.tier().map(tier -> expires ? tier.tagValue() : labelIfNoExpiry)),
        Optional.of(end).filter(_ -> expires),
        lookup
            .receipt()
            .map(its -> its.content().raftIndex())
            .or(() ->
                stored.flatMap(
                    object -> ObjectMetadata.number(object, ObjectMetadata.APPLIED_INDEX))),
        stored.flatMap(BucketObject::clusterId),
        audit
            .flatMap(last -> last.summarizeDefectOf(listed))
            .or(() -> lookup.problems().stream().findFirst()));
  }
}

package vaultsnapshot.catalog;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.s3.BucketException;
import vaultsnapshot.s3.BucketObject;

/** Lists snapshots page by page, with data from their receipts, metadata and tags. */
public record SnapshotPageReader(SnapshotCatalog catalog, String cluster) {
  /**
   * Reads one page.
   *
   * @param since the earliest time of a snapshot's data
   * @param from the first snapshot of the page, from {@link SnapshotPage#next}
   * @param size the number of snapshots on a page; each needs three requests to S3
   */
  public SnapshotPage page(Optional<Instant> since, Optional<SnapshotName> from, int size)
      throws IOException, InterruptedException {
    List<ListedSnapshot> all = since.isPresent() ? catalog.listSince(since.get()) : catalog.list();
    // The first snapshot of the page may have expired since the previous page was read.
    List<ListedSnapshot> rest =
        all.stream()
            .dropWhile(listed ->
                from.isPresent()
                    && SnapshotName.OLDEST_FIRST.compare(listed.name(), from.get()) > 0)
            .toList();
    Optional<ListedSnapshot> newer = all.reversed().stream().skip(rest.size()).findFirst();
    KeptUntil keptUntil = new KeptUntil(catalog, since.isPresent() ? catalog.list() : all, newer);
    List<SnapshotPage.Entry> entries = new ArrayList<>();
    for (ListedSnapshot listed : rest.subList(0, Math.min(size, rest.size()))) {
      entry(listed, keptUntil).ifPresent(entries::add);
    }
    Optional<String> next =
        rest.size() > size ? Optional.of(rest.get(size).name().key()) : Optional.empty();
    return new SnapshotPage(cluster, all.size(), entries, next);
  }

  /** Returns nothing if the snapshot has expired since the listing. */
  private Optional<SnapshotPage.Entry> entry(ListedSnapshot listed, KeptUntil keptUntil)
      throws IOException, InterruptedException {
    Optional<BucketObject> found = catalog.find(listed.name());
    if (found.isEmpty()) {
      return Optional.empty();
    }
    BucketObject stored = found.get();
    KeptUntil.Reason reason = keptUntil.find(listed, stored, tag(listed.name()));
    List<String> problems = new ArrayList<>();
    if (!stored.isReadable()) {
      problems.add("archived in " + stored.storageClass());
    }
    Optional<Receipt> receipt =
        new StoredSnapshotCheck(catalog, _ -> {}).checkReceipt(listed.name(), stored, problems);
    return Optional.of(
        new SnapshotPage.Entry(
            stored.key(),
            ObjectMetadata.takenAt(listed.name(), stored),
            listed.name().manual(),
            stored.sizeBytes(),
            listed.storageClass(),
            reason.tier(),
            reason.end(),
            receipt
                .map(its -> its.content().raftIndex())
                .or(() -> ObjectMetadata.number(stored, ObjectMetadata.APPLIED_INDEX)),
            stored.clusterId(),
            problems.stream().findFirst()));
  }

  /** Some stores have no tags, and read-only credentials often may not read them. */
  private Optional<String> tag(SnapshotName name) throws BucketException, InterruptedException {
    try {
      return catalog.retention(name);
    } catch (BucketException failure) {
      if (failure.canRetry()) {
        throw failure;
      }
      return Optional.of("?");
    }
  }
}

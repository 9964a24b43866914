package vaultsnapshot.selection;

import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.Optional;
import vaultsnapshot.catalog.ObjectMetadata;
import vaultsnapshot.catalog.SnapshotName;
import vaultsnapshot.errors.ExplainedException;
import vaultsnapshot.s3.BucketObject;

/** One version of a snapshot in S3. */
public record SnapshotInBucket(CatalogConnection store, SnapshotName name, BucketObject version)
    implements SelectedSnapshot {
  /** Selects the current version. */
  public static SnapshotInBucket select(CatalogConnection store, SnapshotName name)
      throws IOException, InterruptedException {
    BucketObject version =
        store
            .catalog()
            .find(name)
            .orElseThrow(() ->
                new ExplainedException(
                    "%s doesn't exist. To see all snapshots, run 'vault-snapshot list'."
                        .formatted(store.settings().location(name.key()))));
    return new SnapshotInBucket(store, name, version);
  }

  @Override
  public String location() {
    return version.location();
  }

  @Override
  public String title() {
    return store.settings().cluster();
  }

  @Override
  public long sizeBytes() {
    return version.sizeBytes();
  }

  @Override
  public Optional<Instant> takenAt() {
    return Optional.of(ObjectMetadata.takenAt(name, version));
  }

  @Override
  public Optional<String> clusterId() {
    return version.clusterId();
  }

  @Override
  public Optional<String> cluster() {
    return clusterId().map(_ -> ObjectMetadata.describeCluster(version));
  }

  @Override
  public InputStream open(Instant deadline) throws IOException, InterruptedException {
    if (!version.isReadable()) {
      throw new ExplainedException(
          "%s can't be read, because it is archived in %s. Run the command below and wait until S3 has restored the object, which takes up to 12 hours. Then try again.\n  aws s3api restore-object --bucket %s --key %s --restore-request Days=7"
              .formatted(location(), version.storageClass(), version.bucket(), version.key()));
    }
    return store.catalog().until(deadline).open(version);
  }

  @Override
  public void close() {
    store.close();
  }
}

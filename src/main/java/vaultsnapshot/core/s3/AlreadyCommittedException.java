package vaultsnapshot.core.s3;

import vaultsnapshot.core.config.StorageSettings;

/** Another run, or an earlier attempt of this run, has already stored a snapshot under the key. */
public final class AlreadyCommittedException extends BucketException {
  private final BucketObject existing;

  AlreadyCommittedException(StorageSettings settings, BucketObject existing, Throwable cause) {
    super(
        "%s: this upload was discarded, because run '%s' has already stored the snapshot (%s bytes). This is expected when a backup is retried or triggered twice"
            .formatted(
                settings.s3Url(existing.key()),
                existing.runId().orElse("unknown"),
                existing.sizeBytes()),
        /* canRetry= */ false,
        cause);
    this.existing = existing;
  }

  public BucketObject existing() {
    return existing;
  }
}

package vaultsnapshot.core.s3;

import java.time.Instant;

/** An object that was deleted, but whose last version can still be brought back. */
public record DeletedObject(String key, Instant storedAt, Instant deletedAt) {}

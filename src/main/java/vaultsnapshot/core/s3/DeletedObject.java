package vaultsnapshot.core.s3;

import java.time.Instant;

/**
 * The original version of an object that was deleted or overwritten. It can still be undeleted.
 *
 * @param deletedAt when it stopped being the current version
 */
public record DeletedObject(String key, String versionId, Instant storedAt, Instant deletedAt) {}

package vaultsnapshot.core.catalog;

import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.archive.VerifiedSnapshot;

/**
 * The result of verifying one snapshot.
 *
 * @param key the snapshot's S3 key or file path
 * @param verified what the verifier found; absent if the snapshot is damaged or can't be read
 * @param problems the reasons not to restore the snapshot
 */
public record VerificationResult(
    String key, long sizeBytes, Optional<VerifiedSnapshot> verified, List<String> problems) {}

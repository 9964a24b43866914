package vaultsnapshot.core.archive;

import java.util.List;
import java.util.Optional;

/**
 * Describes a snapshot archive that was read to its end and is intact.
 *
 * @param sha256 the archive's SHA-256 in lower-case hexadecimal
 * @param crc32c the archive's CRC32C in base64, as in S3's {@code ChecksumCRC32C}
 * @param entryCount the number of entries in {@code state.bin}
 * @param leaderSha256 a hash that changes with each restore and each election; see {@link
 *     LeaderHash}
 * @param unknownContent descriptions of content that this program doesn't know, at most 20
 */
public record VerifiedSnapshot(
    long sizeBytes,
    String sha256,
    String crc32c,
    SnapshotMeta meta,
    long entryCount,
    LongLivedSize longLivedSize,
    Optional<String> leaderSha256,
    List<String> unknownContent) {}

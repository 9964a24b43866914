package vaultsnapshot.lambda.audit;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import vaultsnapshot.core.archive.SealFingerprint;
import vaultsnapshot.core.archive.Sha256;
import vaultsnapshot.core.catalog.ReplicationStatus;
import vaultsnapshot.core.catalog.ReplicationStatus.State;
import vaultsnapshot.core.catalog.RetentionTier;
import vaultsnapshot.core.catalog.SpareKey;
import vaultsnapshot.core.catalog.SpareKeyStore;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.s3.Bucket;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.lambda.audit.AuditRecord.AuditedSpareKey;

/**
 * Checks that the spare keys in S3 are unmodified, and that one of them matches the newest snapshot
 * and has reached the replica bucket, if there is one. It compares hashes, and decrypts nothing.
 *
 * <p>The audit can't authenticate a spare key, so it remembers each one's hash to detect changes.
 * Neither Lambda function can forge a spare key or make one expire, because IAM denies them writes
 * and tags under the spare keys' S3 prefix.
 */
final class SpareKeyCheck {
  /** The warning must stop eventually, because users also delete spare keys on purpose. */
  private static final Duration LOSS_REPORTING_PERIOD = Duration.ofDays(30);

  private static final String PURPOSE_MESSAGE =
      "Spare keys let you decrypt snapshots if Vault's auto-unseal KMS key is lost.";

  private static final String RUN_SPARE_KEY = "Run 'vault-snapshot spare-key'";

  private final SpareKeyStore store;
  private final Optional<String> replicaArn;
  private final ProblemList problems;
  private final Map<String, AuditedSpareKey> entries = new TreeMap<>();
  private final Map<String, SpareKey> intactSpareKeys = new TreeMap<>();

  /** The S3 keys of the spare keys that the replica lacks although S3 reports no failure. */
  private final Set<String> unreplicatedS3Keys = new TreeSet<>();

  SpareKeyCheck(
      Bucket bucket,
      Optional<String> replicaArn,
      Optional<AuditRecord> previous,
      ProblemList problems) {
    this.store = new SpareKeyStore(bucket);
    this.replicaArn = replicaArn;
    this.problems = problems;
    // A spare key that the last audit didn't see counts as stored after a change of the replica,
    // because the manual says to create one at that point.
    Optional<String> formerReplica =
        previous
            .flatMap(AuditRecord::copy)
            .map(ReplicationStatus::replica)
            .filter(arn -> !replicaArn.equals(Optional.of(arn)));
    for (AuditedSpareKey spareKey : previous.map(AuditRecord::spareKeys).orElse(List.of())) {
      entries.put(spareKey.key(), spareKey.afterLeaving(formerReplica));
    }
  }

  /**
   * Returns the spare keys for the next audit, once {@link #checkStoredSpareKeys} has updated them.
   */
  List<AuditedSpareKey> entries() {
    return List.copyOf(entries.values());
  }

  /** Reports the spare keys in S3 or the last record that are missing, modified or expiring. */
  void checkStoredSpareKeys(Instant now) throws InterruptedException {
    Set<String> s3Keys = new TreeSet<>(entries.keySet());
    problems.runOrReport(store.prefix(), () -> s3Keys.addAll(store.list()));
    for (String s3Key : s3Keys) {
      problems.runOrReport(s3Key, () -> checkObject(s3Key, now));
    }
  }

  private void checkObject(String s3Key, Instant now) throws IOException, InterruptedException {
    Optional<AuditedSpareKey> previous = Optional.ofNullable(entries.get(s3Key));
    Optional<String> text = store.readText(s3Key);
    if (text.isEmpty()) {
      previous.ifPresent(spareKey -> reportLoss(spareKey, now));
      return;
    }
    String sha256 = Sha256.hex(text.get().getBytes(StandardCharsets.UTF_8));
    String expectedSha256 = previous.map(AuditedSpareKey::sha256).orElse(sha256);
    Optional<String> formerReplica = previous.flatMap(AuditedSpareKey::formerReplica);
    entries.put(s3Key, new AuditedSpareKey(s3Key, expectedSha256, Optional.empty(), formerReplica));
    if (!sha256.equals(expectedSha256)) {
      problems.add(
          ProblemCode.SPARE_KEY_CHANGED,
          s3Key,
          /* facts= */ List.of(sha256),
          "This spare key was changed after it was stored, and may no longer work. %s %s"
              .formatted(PURPOSE_MESSAGE, replacementAdvice(s3Key)));
      return;
    }
    try {
      intactSpareKeys.put(s3Key, SpareKey.fromJson(s3Key, text.get()));
    } catch (ExplainedException unreadable) {
      entries.remove(s3Key);
      problems.add(ProblemCode.SPARE_KEY_UNREADABLE, s3Key, unreadable.getMessage());
    }
    Bucket bucket = store.bucket();
    if (bucket.readTags(s3Key).containsKey(RetentionTier.TAG_KEY)) {
      String bucketName = bucket.settings().bucket();
      problems.add(
          ProblemCode.SPARE_KEY_TAGGED,
          s3Key,
          "S3 will delete this spare key, because it has the tag '%s'. %s To keep the file, remove the tag: aws s3api delete-object-tagging --bucket %s --key %s"
              .formatted(RetentionTier.TAG_KEY, PURPOSE_MESSAGE, bucketName, quotedS3Key(s3Key)));
    }
    if (formerReplica.isPresent() && !formerReplica.equals(replicaArn)) {
      unreplicatedS3Keys.add(s3Key);
      return;
    }
    State replication =
        bucket
            .head(s3Key)
            .map(object -> ReplicationStatus.stateOf(object, now))
            .orElse(State.STOPPED);
    if (replication == State.STOPPED || replication == State.STUCK) {
      unreplicatedS3Keys.add(s3Key);
    } else if (replication == State.FAILED) {
      problems.add(
          ProblemCode.SPARE_KEY_NOT_REPLICATED,
          s3Key,
          "S3 failed to copy this spare key to the replica bucket and won't try again. %s Check the replica bucket's policy, versioning and KMS key, then copy the object with S3 Batch Replication (docs/setup/replica.md)."
              .formatted(PURPOSE_MESSAGE));
    }
  }

  private void reportLoss(AuditedSpareKey spareKey, Instant now) {
    String s3Key = spareKey.key();
    Instant missingSince = spareKey.missingSince().orElse(now);
    if (missingSince.plus(LOSS_REPORTING_PERIOD).isBefore(now)) {
      entries.remove(s3Key);
      return;
    }
    entries.put(s3Key, spareKey.withMissingSince(missingSince));
    problems.add(
        ProblemCode.SPARE_KEY_MISSING,
        s3Key,
        "This spare key is gone from the bucket. %s If you deleted it on purpose, ignore this warning, which stops after %d days. Otherwise, replace it. %s"
            .formatted(PURPOSE_MESSAGE, LOSS_REPORTING_PERIOD.toDays(), replacementAdvice(s3Key)));
  }

  private String replacementAdvice(String s3Key) {
    return "%s to create a new one. Older snapshots may still need the original, so also download it from the S3 version history. To find it, run: aws s3api list-object-versions --bucket %s --prefix %s"
        .formatted(RUN_SPARE_KEY, store.bucket().settings().bucket(), quotedS3Key(s3Key));
  }

  private String quotedS3Key(String s3Key) {
    return TerminalText.shellQuote(store.bucket().settings().fullKey(s3Key));
  }

  /** Call it after {@link #checkStoredSpareKeys}, which finds the intact spare keys. */
  void checkMatchesNewestSnapshot(SealFingerprint newestSeal) {
    // Skip the check if there is no intact spare key to compare, or if the cluster no longer uses
    // the AWS KMS seal and so needs none.
    if (intactSpareKeys.isEmpty() || newestSeal.kmsKeyArn().isEmpty()) {
      return;
    }
    Map<String, SpareKey> matching = new TreeMap<>(intactSpareKeys);
    matching.values().removeIf(spareKey -> !spareKey.isForKmsKey(newestSeal.kmsKeyArn().get()));
    matching
        .values()
        .removeIf(spareKey -> !spareKey.rootKeyEntrySha256().equals(newestSeal.rootKeySha256()));
    boolean hasRootKey = !matching.isEmpty();
    matching
        .values()
        .removeIf(
            spareKey -> !spareKey.recoveryKeyEntrySha256().equals(newestSeal.recoveryKeySha256()));
    if (!hasRootKey) {
      problems.add(
          ProblemCode.ROOT_KEY_CHANGED,
          store.prefix(),
          "You need a new spare key, because the cluster's root key or KMS key has changed. %s %s now to protect new snapshots. Keep the old spare keys for older snapshots."
              .formatted(PURPOSE_MESSAGE, RUN_SPARE_KEY));
    } else if (matching.isEmpty()) {
      problems.add(
          ProblemCode.RECOVERY_KEYS_CHANGED,
          store.prefix(),
          "Create a new spare key, because the cluster's recovery keys may have changed, and the existing spare key works only with the old ones. %s %s now, and enter the current recovery keys."
              .formatted(PURPOSE_MESSAGE, RUN_SPARE_KEY));
    } else if (replicaArn.isPresent()
        && !newestSeal.hasMultiRegionKey()
        && unreplicatedS3Keys.containsAll(matching.keySet())) {
      problems.add(
          ProblemCode.SPARE_KEY_NOT_REPLICATED,
          store.prefix(),
          "The replica bucket has no spare key for the newest snapshot, so you can't decrypt the replicated snapshots if this Region's KMS key is lost. S3 doesn't replicate objects that are older than the replica. %s now, so that S3 replicates the new one."
              .formatted(RUN_SPARE_KEY));
    }
  }
}

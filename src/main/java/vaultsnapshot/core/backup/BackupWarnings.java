package vaultsnapshot.core.backup;

import static vaultsnapshot.core.telemetry.LogField.explanation;
import static vaultsnapshot.core.telemetry.LogField.field;

import java.util.List;
import java.util.Objects;
import vaultsnapshot.core.catalog.Receipt;
import vaultsnapshot.core.s3.BucketException;
import vaultsnapshot.core.telemetry.Log;

/**
 * Logs problems that don't stop a backup. Don't reword a log message, because log filters match it.
 * A terminal shows the explanation instead.
 */
record BackupWarnings(Log log) {
  private static final String TAGGING_INCOMPLETE_MESSAGE =
      "Not all old snapshots could be tagged. They are kept until a later backup tags them.";

  void warnPreviousSnapshotUnreadable(Exception failure) {
    log.warn(
        "The previous snapshot can't be read, so a change of the cluster isn't noticed.",
        failure,
        explanation(
            "Skipped the check that this backup comes from the same cluster as the last one, because the last snapshot can't be read. Retention isn't affected, because snapshots are compared again before they expire."));
  }

  void logRetentionUnknown() {
    log.info(
        "This run lets no scheduled snapshots expire, because RETENTION_DAYS isn't set. Only the function needs it, and gets it from the current template.",
        explanation(
            "Skipped tagging old snapshots for expiration. This is normal for the CLI. In Lambda, deploy the current template, which sets RETENTION_DAYS."));
  }

  void warnTaggingFailed(Exception failure) {
    log.warn(
        TAGGING_INCOMPLETE_MESSAGE,
        failure,
        explanation(
            "The backup is stored, but some old snapshots couldn't be tagged for expiration. S3 keeps them until a later backup succeeds in tagging them."));
  }

  /**
   * Reports S3's own error without the usual advice to allow the request. A role that may set any
   * tag can expire every snapshot, so the break-glass policy in docs/reference/iam.md omits that.
   */
  void warnCliTaggingDenied(BucketException failure) {
    log.warn(
        TAGGING_INCOMPLETE_MESSAGE,
        Objects.requireNonNull(failure.getCause()),
        explanation(
            "The backup is stored, but your AWS credentials may not tag old snapshots for expiration. They don't need to if the backup function runs, because it tags them too."));
  }

  void warnTokenNotRevoked(String reason) {
    log.warn(
        "The token couldn't be revoked and stays valid until its lease ends",
        explanation(
            "The backup couldn't revoke its own Vault token, which stays valid until its TTL expires."),
        field("reason", reason));
  }

  void warnTokenNotRenewed(String reason) {
    log.warn(
        "The Vault token couldn't be renewed. Backups with it stop when it expires",
        explanation(
            "Backups will fail once the Vault token in the Secrets Manager secret expires, because renewing it failed."),
        field("reason", reason));
  }

  void warnOfReceiptAnomalies(Receipt receipt) {
    List<String> unknownContent = receipt.content().unknownContent();
    if (!unknownContent.isEmpty()) {
      log.warn(
          "The snapshot has content that this program doesn't know. Update the program after a Vault upgrade.",
          explanation(
              "The backup is stored, but you should upgrade the stack and the CLI, because this release doesn't recognize part of the snapshot."),
          field("unknownContent", String.join(", ", unknownContent)));
    }
    if (receipt.clusterChange().isPresent()) {
      log.warn(
          "The cluster has changed. The last snapshot before the change is kept longer. If you didn't rebuild or restore the cluster, check VAULT_ADDR.",
          explanation(
              "This snapshot of %s has a different cluster ID or a lower Raft index than the previous one. That is normal after a rebuild or restore. Otherwise, VAULT_ADDR may point to the wrong cluster. If that address is wrong, first delete %s (the new snapshot) and its .json receipt from the bucket, so that nobody restores it. Then correct VAULT_ADDR, and back up again. See \"A snapshot of the wrong cluster\" in docs/operate/backup.md."
                  .formatted(
                      receipt.cluster().activeNode().orElse("the cluster"),
                      receipt.object().key())),
          field("reason", receipt.clusterChange().get()),
          field("previousKey", receipt.previousKey().orElse("")));
    }
  }
}

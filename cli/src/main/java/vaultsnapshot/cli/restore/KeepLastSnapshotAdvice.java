package vaultsnapshot.cli.restore;

import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.selection.SelectedSnapshot;
import vaultsnapshot.cli.selection.SnapshotInBucket;
import vaultsnapshot.core.catalog.ListedSnapshot;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.config.StorageSettings;
import vaultsnapshot.core.s3.BucketException;
import vaultsnapshot.core.s3.BucketObject;
import vaultsnapshot.core.text.TerminalText;

/**
 * Advises the user, after a restore, how to keep the cluster's last snapshot from before it. The
 * backup function can't tell a restore from an election, so it only grants the daily period.
 */
final class KeepLastSnapshotAdvice {
  private KeepLastSnapshotAdvice() {}

  /**
   * Returns the advice, or nothing if the restored snapshot isn't one of the function's. Call this
   * before the restore, because later backups have the same cluster ID.
   */
  static Optional<String> findAdvice(CommandContext context, SelectedSnapshot restored)
      throws InterruptedException {
    if (!(restored instanceof SnapshotInBucket inBucket) || inBucket.clusterId().isEmpty()) {
      return Optional.empty();
    }
    SnapshotCatalog catalog = inBucket.connection().newCatalog();
    try {
      for (ListedSnapshot listed : catalog.listNewestFirst()) {
        if (catalog
            .head(listed.name())
            .flatMap(BucketObject::clusterId)
            .equals(inBucket.clusterId())) {
          return Optional.of(keepAdvice(context, inBucket.connection().settings(), listed.name()));
        }
      }
      return Optional.empty();
    } catch (BucketException failure) {
      return Optional.of(
          "The cluster's last snapshot from before this restore expires with its retention period. The CLI couldn't look it up. To keep it longer, see docs/operate/retention.md#keep-a-snapshot");
    }
  }

  private static String keepAdvice(
      CommandContext context, StorageSettings storage, SnapshotName lastSnapshot) {
    return "The cluster's last snapshot from before this restore, %s, expires with its retention period. To keep it longer, run:"
            .formatted(TerminalText.escapeLine(lastSnapshot.key()))
        + Stream.of(lastSnapshot.key(), lastSnapshot.receiptKey())
            .map(key ->
                "\n  aws s3api put-object-tagging --bucket %s --key %s --tagging 'TagSet=[{Key=retention,Value=kept}]'%s"
                    .formatted(
                        TerminalText.shellQuote(storage.bucket()),
                        TerminalText.shellQuote(storage.fullKey(key)),
                        context.aws().optionsToSuggest()))
            .collect(Collectors.joining());
  }
}

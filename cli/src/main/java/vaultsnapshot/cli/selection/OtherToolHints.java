package vaultsnapshot.cli.selection;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import software.amazon.awssdk.services.s3.model.S3Object;
import vaultsnapshot.cli.advice.CommandRenderer;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.context.HistoryOption;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.s3.BucketException;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.recovery.history.BucketOverview;
import vaultsnapshot.recovery.history.HistoryAddress;
import vaultsnapshot.stack.AwsAccount;

/**
 * Tells the user about other tools' snapshots in the bucket, which only {@code --history} reads.
 * Otherwise, "not found" would suggest that there are none. It goes by the listing alone, and says
 * nothing if that fails.
 */
public final class OtherToolHints {
  private static final int MAX_FOLDERS = 5;

  /**
   * The options that a suggested command drops: it must ask before it writes from other snapshots,
   * and can't name a stack.
   */
  private static final Set<String> DROPPED_FLAGS = Set.of("-y", "--yes");

  private static final Set<String> DROPPED_OPTIONS =
      Set.of("--confirm", "--cluster", "--profile", "--region");

  private OtherToolHints() {}

  /** Prints the hint after a command has found nothing in the cluster's snapshots. */
  public static void printHint(CommandContext context) throws InterruptedException {
    findHint(context).ifPresent(context::informOnce);
  }

  /** Returns the hint for a command that has found nothing in the cluster's snapshots. */
  public static Optional<String> findHint(CommandContext context) throws InterruptedException {
    if (context.historyOption().address().isPresent()) {
      return Optional.empty();
    }
    try (CatalogConnection connection = CatalogConnection.open(context)) {
      return describeUnderClusterPrefix(context, connection);
    } catch (IOException onlyAHint) {
      return Optional.empty();
    }
  }

  /** Describes the other tools' snapshots under the cluster's own prefix. */
  static Optional<String> describeUnderClusterPrefix(
      CommandContext context, CatalogConnection connection) throws InterruptedException {
    List<String> keys = list(connection).stream().map(S3Object::key).toList();
    return keys.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "%s also has %s from another tool, which this command didn't read. To include %s, run:%s"
                .formatted(
                    prefixOf(connection),
                    Amounts.count(keys.size(), "snapshot"),
                    keys.size() == 1 ? "it" : "them",
                    commands(context, connection, keys)));
  }

  /** Describes the folders outside the cluster's prefix that have other tools' snapshots. */
  static Optional<String> describeOutsideClusterPrefix(
      CommandContext context, CatalogConnection connection, BucketOverview overview) {
    String own = connection.settings().keyPrefix();
    List<String> keys =
        overview.otherToolsSnapshotKeys().stream()
            .filter(key -> own.isEmpty() || !key.startsWith(own))
            .toList();
    return keys.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "The bucket contains snapshots from other tools. To use those of one prefix, run:"
                + commands(context, connection, keys));
  }

  /**
   * Warns if another tool stored snapshots between the selected snapshot and the requested time.
   */
  static void warnIfCloser(
      CommandContext context, CatalogConnection connection, SnapshotName selected, Instant until)
      throws InterruptedException {
    List<String> closer =
        list(connection).stream()
            .filter(object ->
                object.lastModified().isAfter(selected.scheduledAt())
                    && !object.lastModified().isAfter(until))
            .map(S3Object::key)
            .toList();
    if (!closer.isEmpty()) {
      context.warnOnce(
          "Warning: Using %s, but another tool stored %s in %s after it. To choose among all of them, run:%s"
              .formatted(
                  selected.key(),
                  Amounts.count(closer.size(), "snapshot"),
                  prefixOf(connection),
                  commands(context, connection, closer)));
    }
  }

  private static String prefixOf(CatalogConnection connection) {
    return connection.settings().location(connection.settings().keyPrefix());
  }

  private static List<S3Object> list(CatalogConnection connection) throws InterruptedException {
    if (connection.settings().cluster().isEmpty()) {
      return List.of();
    }
    try {
      return connection.catalog().bucket().list().stream()
          .filter(object -> BucketOverview.isOtherToolsSnapshot(object.key()))
          .toList();
    } catch (BucketException onlyAHint) {
      return List.of();
    }
  }

  /**
   * Returns a command for each folder that holds these keys. Folders with the cluster's name come
   * first.
   */
  private static String commands(
      CommandContext context, CatalogConnection connection, List<String> keys) {
    String cluster = connection.settings().cluster();
    List<HistoryAddress> folders =
        keys.stream()
            .map(key -> HistoryAddress.ofHistoryContaining(connection.settings().location(key)))
            .distinct()
            .sorted(
                Comparator.comparing((HistoryAddress folder) ->
                        !("/" + folder.s3Prefix()).contains("/" + cluster + "/"))
                    .thenComparing(folder -> !folder.s3Prefix().contains(cluster))
                    .thenComparing(HistoryAddress::folder))
            .toList();
    CommandRenderer renderer = CommandRenderer.plain(context.namespace());
    return folders.stream()
            .limit(MAX_FOLDERS)
            .map(folder -> renderer.line(withHistory(context, folder)))
            .collect(Collectors.joining())
        + (folders.size() > MAX_FOLDERS ? "\nThere are more such prefixes." : "");
  }

  /**
   * Returns the running command's arguments with the option, or those of {@code list} if the
   * command doesn't have it.
   */
  private static List<String> withHistory(CommandContext context, HistoryAddress folder) {
    List<String> typed = context.historyOption().arguments();
    int end = typed.contains("--") ? typed.indexOf("--") : typed.size();
    List<String> words = new ArrayList<>();
    for (int i = 0; i < end; i++) {
      String name = typed.get(i).replaceFirst("=.*", "");
      if (DROPPED_OPTIONS.contains(name)) {
        i += name.equals(typed.get(i)) ? 1 : 0;
      } else if (!DROPPED_FLAGS.contains(name)) {
        words.add(typed.get(i));
      }
    }
    boolean hasOption =
        !words.isEmpty()
            && CommandRenderer.inheritedBy(words.getFirst())
                .contains(CommandRenderer.Inherited.HISTORY);
    if (!hasOption) {
      words = new ArrayList<>(List.of("list"));
    }
    words.addAll(List.of(HistoryOption.OPTION, folder.toOptionValue()));

    // With the option, no stack is searched, so pass on the profile and Region that led to this
    // bucket.
    Optional<AwsAccount> ofStack = context.clusterChoice().accountOf(folder.bucket());
    Optional<String> profile =
        context.aws().profileOption().or(() -> ofStack.flatMap(AwsAccount::profile));
    Optional<String> region =
        context.aws().regionOption().or(() -> ofStack.map(AwsAccount::region));
    if (profile.isPresent()) {
      words.addAll(List.of("--profile", profile.get()));
    }
    if (region.isPresent()) {
      words.addAll(List.of("--region", region.get()));
    }
    if (hasOption) {
      words.addAll(typed.subList(end, typed.size()));
    }
    return words;
  }
}

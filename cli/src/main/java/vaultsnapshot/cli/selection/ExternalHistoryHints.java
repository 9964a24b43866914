package vaultsnapshot.cli.selection;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import software.amazon.awssdk.services.s3.model.S3Object;
import vaultsnapshot.cli.advice.CommandRenderer;
import vaultsnapshot.cli.advice.RawCommandLine;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.context.HistoryOption;
import vaultsnapshot.cli.context.Trait;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.s3.BucketException;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.recovery.history.BucketOverview;
import vaultsnapshot.recovery.history.HistoryLocation;
import vaultsnapshot.stack.AwsClients;

/**
 * Tells the user about other tools' snapshots in the bucket, which only {@code --history} reads.
 * Otherwise, "not found" would suggest that there are none. It goes by the listing alone, and says
 * nothing if that fails.
 */
public final class ExternalHistoryHints {
  private static final int MAX_SUGGESTED_HISTORIES = 5;

  private ExternalHistoryHints() {}

  public static void printHintIfAny(CommandContext context) throws InterruptedException {
    findHint(context).ifPresent(context::printStderrOnce);
  }

  public static Optional<String> findHint(CommandContext context) throws InterruptedException {
    if (context.historyOption().location().isPresent()) {
      return Optional.empty();
    }
    try (BucketConnection connection = BucketConnection.open(context)) {
      return describeUnderClusterPrefix(context, connection);
    } catch (IOException ignored) {
      return Optional.empty();
    }
  }

  static Optional<String> describeUnderClusterPrefix(
      CommandContext context, BucketConnection connection) throws InterruptedException {
    List<String> keys = listOtherToolsSnapshots(connection).stream().map(S3Object::key).toList();
    return keys.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "%s also has %s from another tool, which this command didn't read. To include %s, run:%s"
                .formatted(
                    clusterPrefixUri(connection),
                    Amounts.pluralize(keys.size(), "snapshot"),
                    keys.size() == 1 ? "it" : "them",
                    suggestedCommandLines(context, connection, keys)));
  }

  static Optional<String> describeOutsideClusterPrefix(
      CommandContext context, BucketConnection connection, BucketOverview overview) {
    String clusterPrefix = connection.settings().clusterPrefix();
    List<String> keys =
        overview.otherToolsKeys().stream()
            .filter(key -> clusterPrefix.isEmpty() || !key.startsWith(clusterPrefix))
            .toList();
    return keys.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "The bucket contains snapshots from other tools. To use those of one prefix, run:"
                + suggestedCommandLines(context, connection, keys));
  }

  /** Warns if another tool stored snapshots between the selected one and the requested time. */
  static void warnIfCloserSnapshotExists(
      CommandContext context,
      BucketConnection connection,
      SnapshotName selectedName,
      Instant cutoff)
      throws InterruptedException {
    List<String> closerKeys =
        listOtherToolsSnapshots(connection).stream()
            .filter(object ->
                object.lastModified().isAfter(selectedName.timestamp())
                    && !object.lastModified().isAfter(cutoff))
            .map(S3Object::key)
            .toList();
    if (!closerKeys.isEmpty()) {
      context.warnOnce(
          "Warning: Using %s, but another tool stored %s in %s after it. To choose among all of them, run:%s"
              .formatted(
                  selectedName.key(),
                  Amounts.pluralize(closerKeys.size(), "snapshot"),
                  clusterPrefixUri(connection),
                  suggestedCommandLines(context, connection, closerKeys)));
    }
  }

  private static String clusterPrefixUri(BucketConnection connection) {
    return connection.settings().s3Url(connection.settings().clusterPrefix());
  }

  private static List<S3Object> listOtherToolsSnapshots(BucketConnection connection)
      throws InterruptedException {
    if (connection.settings().cluster().isEmpty()) {
      return List.of();
    }
    try {
      return connection.newCatalog().bucket().list().stream()
          .filter(object -> BucketOverview.isOtherToolsSnapshot(object.key()))
          .toList();
    } catch (BucketException ignored) {
      return List.of();
    }
  }

  /** Returns a command for each prefix of these keys. Those with the cluster's name come first. */
  private static String suggestedCommandLines(
      CommandContext context, BucketConnection connection, List<String> keys) {
    String cluster = connection.settings().cluster();
    List<HistoryLocation> folders =
        keys.stream()
            .map(key -> HistoryLocation.ofHistoryContaining(connection.settings().s3Url(key)))
            .distinct()
            .sorted(
                Comparator.comparing((HistoryLocation folderLocation) ->
                        !("/" + folderLocation.s3Prefix()).contains("/" + cluster + "/"))
                    .thenComparing(folderLocation -> !folderLocation.s3Prefix().contains(cluster))
                    .thenComparing(HistoryLocation::folder))
            .toList();
    return folders.stream()
            .limit(MAX_SUGGESTED_HISTORIES)
            .map(folderLocation -> commandWithHistory(context, folderLocation))
            .collect(Collectors.joining())
        + (folders.size() > MAX_SUGGESTED_HISTORIES ? "\nThere are more such prefixes." : "");
  }

  /** Adds {@code --history} to the typed command if it accepts that, or else to {@code list}. */
  private static String commandWithHistory(CommandContext context, HistoryLocation folderLocation) {
    List<String> options = historyOptions(context, folderLocation);
    return context
        .outputState()
        .parsedCommand()
        .filter(Trait.HAS_HISTORY_OPTION::isDeclaredBy)
        .map(RawCommandLine::of)
        // The command reads other snapshots, so it must ask again before it writes.
        .map(line -> line.withoutOption("--yes").withoutOption("--confirm"))
        // No stack is selected anymore, and the options have the profile and Region.
        .map(line ->
            line.withoutOption("--cluster").withoutOption("--profile").withoutOption("--region"))
        .flatMap(line -> line.plusOptions(options.toArray(String[]::new)).commandOnNewLine(context))
        .orElseGet(() ->
            CommandRenderer.standalone()
                .onNewLine(Stream.concat(Stream.of("list"), options.stream()).toList()));
  }

  private static List<String> historyOptions(
      CommandContext context, HistoryLocation folderLocation) {
    List<String> words =
        new ArrayList<>(List.of(HistoryOption.OPTION, folderLocation.toHistoryOption()));

    // With --history, no stack is searched, so pass on this bucket's profile and Region.
    Optional<AwsClients> stackAws = context.stackSelection().accountOf(folderLocation.s3Bucket());
    Optional<String> profile =
        context.aws().profileOption().or(() -> stackAws.flatMap(AwsClients::profile));
    Optional<String> region =
        context.aws().regionOption().or(() -> stackAws.map(AwsClients::region));
    profile.ifPresent(name -> words.addAll(List.of("--profile", name)));
    region.ifPresent(name -> words.addAll(List.of("--region", name)));
    return words;
  }
}

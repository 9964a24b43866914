package vaultsnapshot.cli.selection;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.core.catalog.ListedSnapshot;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.event.Labels;
import vaultsnapshot.recovery.foreign.NonSnapshotFile;
import vaultsnapshot.recovery.listing.NewestSnapshot;

/** Finds the snapshot that an argument selects, such as a file, S3 key, label or time. */
public final class SnapshotSelector {
  public static final String ARGUMENT_HELP =
      "Use 'newest', a file, a label, or an S3 key from 'list'. A UTC date or time (2026-11-22T14:00Z) or an age (2h) selects the last snapshot up to then.";

  public static final String NEWEST = "newest";

  /** What happens if an unreadable file may match a time better than the selected snapshot. */
  public enum OnUnreadableMatch {
    WARN,
    /** For commands that would revert too much, or report another snapshot as verified. */
    FAIL
  }

  private SnapshotSelector() {}

  /** Fails if the selected file isn't a plain Raft snapshot. The caller closes the result. */
  public static SelectedSnapshot select(CommandContext context, String argument)
      throws IOException, InterruptedException {
    return select(context, argument, OnUnreadableMatch.WARN);
  }

  public static SelectedSnapshot select(
      CommandContext context, String argument, OnUnreadableMatch onUnreadable)
      throws IOException, InterruptedException {
    SelectedSnapshot selected = selectWithoutFormatCheck(context, argument, onUnreadable);
    try {
      requireRaftArchive(context, selected);
      showLocalTimeIfAmbiguous(context, argument, selected);
      return selected;
    } catch (IOException | InterruptedException failure) {
      selected.close();
      throw failure;
    }
  }

  /** Shows the snapshot's local time, in case the user didn't realize that the argument is UTC. */
  private static void showLocalTimeIfAmbiguous(
      CommandContext context, String argument, SelectedSnapshot selected)
      throws InterruptedException {
    Optional<String> zonelessTime =
        TimeConverter.lacksZone(argument)
            ? Optional.of(argument)
            : RelativeTimeConverter.findBareTime(
                argument, context.historyOption().commandArguments());
    if (zonelessTime.isEmpty()) {
      return;
    }
    Optional<ZonedDateTime> local = selected.takenAt().map(time -> time.atZone(context.zone()));
    if (local.isPresent() && !local.get().getOffset().equals(ZoneOffset.UTC)) {
      context.inform(
          "%s is interpreted as UTC. The selected snapshot is from %s, which is %s in your local time."
              .formatted(
                  zonelessTime.get(), local.get().toInstant(), local.get().toOffsetDateTime()));
    }
  }

  /**
   * Fails if the selected file isn't a plain Raft snapshot, for example because another tool has
   * compressed, encrypted or changed it. Snapshots that this program stored in S3 aren't examined.
   */
  public static void requireRaftArchive(CommandContext context, SelectedSnapshot selected)
      throws IOException, InterruptedException {
    if (selected instanceof SnapshotInBucket inBucket && inBucket.isFromThisProgram()) {
      return;
    }
    Optional<ExplainedException> refusal =
        selected.read(
            context,
            "Reading",
            file ->
                NonSnapshotFile.findUnusableFileError(
                    file,
                    selected.location(),
                    context.aws().optionsToSuggest(),
                    /* directory= */ Path.of("")));
    if (refusal.isPresent()) {
      throw refusal.get();
    }
  }

  /** Unlike {@link #select}, this doesn't check that the file is a plain Raft snapshot. */
  public static SelectedSnapshot selectWithoutFormatCheck(CommandContext context, String argument)
      throws IOException, InterruptedException {
    return selectWithoutFormatCheck(context, argument, OnUnreadableMatch.WARN);
  }

  private static SelectedSnapshot selectWithoutFormatCheck(
      CommandContext context, String argument, OnUnreadableMatch onUnreadable)
      throws IOException, InterruptedException {
    Optional<Path> file = SnapshotFile.findPath(argument);
    if (file.isPresent() || CatalogConnection.isS3Uri(argument)) {
      String location =
          file.map(path -> path.toAbsolutePath().normalize().toString()).orElse(argument);
      Optional<ExternalHistory> enclosingHistory = ExternalHistory.containing(context, location);
      if (enclosingHistory.isPresent()) {
        return enclosingHistory.get().selectAt(location);
      }
    } else if (context.historyOption().address().isPresent()) {
      return selectFromHistory(
          context, ExternalHistory.of(context).orElseThrow(), argument, onUnreadable);
    }
    if (file.isPresent()) {
      return SnapshotFile.select(file.get());
    }
    CatalogConnection connection = CatalogConnection.openFor(context, argument);
    Optional<String> otherToolsKey = CatalogConnection.foreignObjectKey(argument);
    return otherToolsKey.isPresent()
        ? SnapshotInBucket.select(connection, otherToolsKey.get())
        : SnapshotInBucket.select(connection, resolveName(context, connection, argument).key());
  }

  private static SelectedSnapshot selectFromHistory(
      CommandContext context,
      ExternalHistory history,
      String argument,
      OnUnreadableMatch onUnreadable)
      throws IOException, InterruptedException {
    Optional<Instant> cutoff = parseCutoff(argument);
    if (cutoff.isEmpty()) {
      return history.selectAt(history.locate(argument));
    }
    FutureTimeCheck.rejectOrWarnIfFuture(context, argument);
    return new ExternalSnapshotSelector(context, history)
        .selectNewestUpTo(cutoff.get(), onUnreadable);
  }

  /** Returns true for a time or "newest", and false for a file, S3 key or label. */
  public static boolean selectsByTime(String argument) {
    return SnapshotFile.findPath(argument).isEmpty() && parseCutoff(argument).isPresent();
  }

  public static SnapshotName resolveName(
      CommandContext context, CatalogConnection connection, String argument)
      throws IOException, InterruptedException {
    Optional<Instant> cutoff = parseCutoff(argument);
    if (cutoff.isEmpty()) {
      boolean isName =
          argument.contains("/") || connection.catalog().parseName(argument).isPresent();
      return isName ? connection.parseName(argument) : resolveLabel(context, connection, argument);
    }
    FutureTimeCheck.rejectOrWarnIfFuture(context, argument);
    Optional<SnapshotName> newestName =
        new NewestSnapshot(connection.catalog(), context::inform).find(cutoff.get());
    if (newestName.isEmpty()) {
      throw new ExplainedException(
          explainNoMatch(context, connection, cutoff.get())
              + "\nIf snapshots were deleted, 'vault-snapshot list' shows which ones can be"
              + " undeleted.");
    }
    ForeignSnapshotHints.warnIfCloserSnapshotExists(
        context, connection, newestName.get(), cutoff.get());
    return newestName.get();
  }

  private static String explainNoMatch(
      CommandContext context, CatalogConnection connection, Instant cutoff)
      throws IOException, InterruptedException {
    List<SnapshotName> namesNewestFirst =
        connection.catalog().list().stream()
            .map(ListedSnapshot::name)
            .filter(name -> !name.isPreRestoreBackup())
            .toList();
    return namesNewestFirst.isEmpty() || cutoff.equals(Instant.MAX)
        ? connection.noSnapshotMessage(context)
        : "No snapshot was taken at or before %s. The oldest is %s.%s"
            .formatted(
                cutoff.truncatedTo(ChronoUnit.SECONDS),
                namesNewestFirst.getLast().key(),
                ForeignSnapshotHints.describeUnderClusterPrefix(context, connection)
                    .map("\n"::concat)
                    .orElse(""));
  }

  private static SnapshotName resolveLabel(
      CommandContext context, CatalogConnection connection, String label)
      throws IOException, InterruptedException {
    List<SnapshotName> matches =
        connection.catalog().list().stream()
            .map(ListedSnapshot::name)
            .filter(name -> name.isManual() && name.label().equals(Labels.normalize(label)))
            .toList();
    if (matches.isEmpty()) {
      throw SnapshotArgumentErrors.unknownSnapshotError(label);
    }
    if (matches.size() > 1) {
      context.warn(
          "%d snapshots have the label '%s'. Using the newest, %s. To use another, pass its S3 key."
              .formatted(matches.size(), label, matches.getFirst().key()));
    }
    return matches.getFirst();
  }

  /** Parses a date, a time, or 'newest' as {@code Instant.MAX}. Other text gives nothing. */
  public static Optional<Instant> parseCutoff(String argument) {
    return argument.equals(NEWEST) || argument.equals("latest")
        ? Optional.of(Instant.MAX)
        : TimeConverter.parseUpperBound(argument);
  }
}

package vaultsnapshot.cli.selection;

import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.cli.advice.CommandRenderer;
import vaultsnapshot.cli.advice.SafeText;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.history.HistoryFile;
import vaultsnapshot.recovery.history.NodeMismatch;
import vaultsnapshot.recovery.history.TimeMatch;
import vaultsnapshot.recovery.trust.HistoryNeighbors;

/** Selects a snapshot by its time from the history that {@code --history} names. */
record ExternalSnapshotSelector(CommandContext context, ExternalHistory history) {
  /** Returns the newest snapshot that was taken at or before a time. */
  SelectedSnapshot selectNewestUpTo(
      Instant cutoff, SnapshotSelector.OnUnreadableMatch onUnreadableMatch)
      throws IOException, InterruptedException {
    int position = positionAt(cutoff);
    HistoryFile chosenFile = history.timeline().readFileAt(position).orElseThrow();

    // The cluster check reads further files, and singleSnapshotHint depends on that.
    history.requireOneCluster(position);
    history.hints().describeSkippedFolders().ifPresent(context::informOnce);
    TimeMatch match = TimeMatch.of(history.storedHistory(), chosenFile, cutoff);
    checkSkippedFiles(match, onUnreadableMatch);
    NodeMismatch.find(history.storedHistory().tierFolderRules(), chosenFile)
        .map(nodes ->
            TrustCheckTexts.warningText(HistoryNeighbors.warningAbout(nodes, history.address())))
        .ifPresent(context::warnOnce);
    history.hints().singleSnapshotHint().ifPresent(context::informOnce);
    return history.select(history.entryOf(chosenFile));
  }

  /** Returns the position (0 is the newest) of the newest usable file up to a time, or throws. */
  private int positionAt(Instant cutoff) throws IOException, InterruptedException {
    Optional<HistoryFile> oldestFile = Optional.empty();
    for (int position = 0; history.timeline().readFileAt(position).isPresent(); position++) {
      HistoryFile file = history.timeline().readFileAt(position).orElseThrow();
      if (file.isSelectableByTime()) {
        if (!file.time().isAfter(cutoff)) {
          return position;
        }
        oldestFile = Optional.of(file);
      }
    }
    if (oldestFile.isEmpty()) {
      throw new ExplainedException(history.noSnapshotMessage(context));
    }
    history.hints().describeSkippedFolders().ifPresent(context::informOnce);
    history.hints().singleSnapshotHint().ifPresent(context::informOnce);
    throw tooEarlyError(cutoff, oldestFile.get());
  }

  private ExplainedException tooEarlyError(Instant cutoff, HistoryFile oldest)
      throws IOException, InterruptedException {
    String message =
        "No snapshot was taken at or before %s. The oldest is %s, from %s."
            .formatted(cutoff, Printable.escapeLine(oldest.name()), oldest.time());
    long unreadableCount =
        history.timeline().filesReadSoFar().stream()
            .filter(file -> file.problem().isPresent())
            .count();
    if (unreadableCount > 0) {
      message +=
          " The time of %s is unknown. To see why, run:%s"
              .formatted(
                  Amounts.count(unreadableCount, "other file"),
                  CommandRenderer.of(context).line("list"));
    }
    return new ExplainedException(message);
  }

  private void checkSkippedFiles(
      TimeMatch match, SnapshotSelector.OnUnreadableMatch onUnreadableMatch)
      throws ExplainedException {
    // Of the skipped files, these may hold newer data, so the messages name them by preference.
    List<HistoryFile> blockingFiles = match.filesForbiddingFallback();
    if (onUnreadableMatch == SnapshotSelector.OnUnreadableMatch.FAIL && !blockingFiles.isEmpty()) {
      throw new ExplainedException(
          "No snapshot was selected, because a file that can't be read may be a better match: %s\nTo use the snapshot of %s anyway, pass this instead of the time:\n  %s"
              .formatted(
                  describeUnreadable(blockingFiles),
                  match.snapshot().time(),
                  SafeText.quote(history.locationOf(match.snapshot()))));
    }
    if (!match.skippedFiles().isEmpty()) {
      context.warnOnce(
          "Warning: Skipped "
              + describeUnreadable(blockingFiles.isEmpty() ? match.skippedFiles() : blockingFiles));
    }
  }

  private static String describeUnreadable(List<HistoryFile> files) {
    HistoryFile firstFile = files.getFirst();
    return "%s, stored at %s%s. %s%s"
        .formatted(
            Printable.escapeLine(firstFile.name()),
            firstFile.storedAt().truncatedTo(ChronoUnit.SECONDS),
            files.size() == 1
                ? ""
                : " (and %s, which 'list' shows)"
                    .formatted(Amounts.count(files.size() - 1, "earlier file")),
            firstFile.problem().orElseThrow(),
            firstFile.mayBeCompressedOrEncrypted() ? " " + HistoryHints.UNPACK_ADVICE : "");
  }
}

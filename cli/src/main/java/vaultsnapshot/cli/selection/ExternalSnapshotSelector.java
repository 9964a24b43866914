package vaultsnapshot.cli.selection;

import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.cli.advice.CommandRenderer;
import vaultsnapshot.cli.advice.ShellText;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.history.HistoryFile;
import vaultsnapshot.recovery.history.NodeAddressMismatch;
import vaultsnapshot.recovery.history.SnapshotAtTime;
import vaultsnapshot.recovery.trust.ExternalNeighbors;

/** Selects a snapshot by its time from the history that {@code --history} names. */
record ExternalSnapshotSelector(CommandContext context, ExternalHistory history) {
  SelectedSnapshot selectNewestUpTo(
      Instant cutoff, SnapshotSelector.OnUnreadableFile onUnreadableFile)
      throws IOException, InterruptedException {
    int position = positionAt(cutoff);
    HistoryFile chosenFile = history.timeline().readNthNewest(position).orElseThrow();

    // This also reads older files. Without them, hintIfOneSnapshot below would count too few.
    history.requireOneClusterFrom(position);
    history.hints().describeSkippedFolders().ifPresent(context::printStderrOnce);
    SnapshotAtTime selection = SnapshotAtTime.of(history.storedHistory(), chosenFile, cutoff);
    rejectOrWarnIfSkipped(selection, onUnreadableFile);
    // Warn if a tier folder's snapshot shares no node with the last one outside the tier folders.
    NodeAddressMismatch.find(history.storedHistory().tierComparison(), chosenFile)
        .map(nodes ->
            TrustCheckTexts.warningText(
                ExternalNeighbors.warningAbout(nodes, history.folderLocation())))
        .ifPresent(context::warnOnce);
    history.hints().hintIfOneSnapshot().ifPresent(context::printStderrOnce);
    return history.snapshotOf(history.registerEntry(chosenFile));
  }

  /** Returns the position (0 is the newest) of the newest usable file up to a time, or throws. */
  private int positionAt(Instant cutoff) throws IOException, InterruptedException {
    Optional<HistoryFile> oldestFile = Optional.empty();
    for (int position = 0; history.timeline().readNthNewest(position).isPresent(); position++) {
      HistoryFile file = history.timeline().readNthNewest(position).orElseThrow();
      if (file.isSelectableByTime()) {
        if (!file.takenAt().isAfter(cutoff)) {
          return position;
        }
        oldestFile = Optional.of(file);
      }
    }
    if (oldestFile.isEmpty()) {
      throw new ExplainedException(history.noSnapshotMessage(context));
    }
    history.hints().describeSkippedFolders().ifPresent(context::printStderrOnce);
    history.hints().hintIfOneSnapshot().ifPresent(context::printStderrOnce);
    throw tooEarlyError(cutoff, oldestFile.get());
  }

  private ExplainedException tooEarlyError(Instant cutoff, HistoryFile oldest)
      throws IOException, InterruptedException {
    String message =
        "No snapshot was taken at or before %s. The oldest is %s, from %s."
            .formatted(cutoff, TerminalText.escapeLine(oldest.name()), oldest.takenAt());
    long unreadableCount =
        history.timeline().filesReadSoFar().stream()
            .filter(file -> file.problem().isPresent())
            .count();
    if (unreadableCount > 0) {
      message +=
          " The time of %s is unknown. To see why, run:%s"
              .formatted(
                  Amounts.pluralize(unreadableCount, "other file"),
                  CommandRenderer.of(context).onNewLine("list"));
    }
    return new ExplainedException(message);
  }

  private void rejectOrWarnIfSkipped(
      SnapshotAtTime selection, SnapshotSelector.OnUnreadableFile onUnreadableFile)
      throws ExplainedException {
    // This subset of the skipped files can fail the command, and is named first in a warning.
    List<HistoryFile> possiblyNewerFiles = selection.possiblyNewerFiles();
    if (onUnreadableFile == SnapshotSelector.OnUnreadableFile.FAIL
        && !possiblyNewerFiles.isEmpty()) {
      throw new ExplainedException(
          "No snapshot was selected, because a file that can't be read may be a better match: %s\nTo use the snapshot of %s anyway, pass this instead of the time:\n  %s"
              .formatted(
                  describeUnreadable(possiblyNewerFiles),
                  selection.snapshot().takenAt(),
                  ShellText.quote(history.locationOf(selection.snapshot()))));
    }
    if (!selection.skippedFiles().isEmpty()) {
      context.warnOnce(
          "Warning: Skipped "
              + describeUnreadable(
                  possiblyNewerFiles.isEmpty() ? selection.skippedFiles() : possiblyNewerFiles));
    }
  }

  private static String describeUnreadable(List<HistoryFile> files) {
    HistoryFile firstFile = files.getFirst();
    return "%s, stored at %s%s. %s%s"
        .formatted(
            TerminalText.escapeLine(firstFile.name()),
            firstFile.storedAt().truncatedTo(ChronoUnit.SECONDS),
            files.size() == 1
                ? ""
                : " (and %s, which 'list' shows)"
                    .formatted(Amounts.pluralize(files.size() - 1, "earlier file")),
            firstFile.problem().orElseThrow(),
            firstFile.mayBeCompressedOrEncrypted() ? " " + SkippedFileHints.UNPACK_ADVICE : "");
  }
}

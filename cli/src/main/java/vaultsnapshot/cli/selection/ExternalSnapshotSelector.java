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
  SelectedSnapshot newestUpTo(Instant until, SnapshotSelector.OnUnreadableMatch onUnreadableMatch)
      throws IOException, InterruptedException {
    int position = positionAt(until);
    HistoryFile chosen = history.timeline().get(position).orElseThrow();
    history.requireOneCluster(position);
    history.describeSkippedFolders().ifPresent(context::informOnce);
    TimeMatch match = TimeMatch.of(history.storedHistory(), chosen, until);
    reportSkipped(match, onUnreadableMatch);
    NodeMismatch.find(history.storedHistory().tierFolders(), chosen)
        .map(nodes -> CheckTexts.of(HistoryNeighbors.warningAbout(nodes, history.address())))
        .ifPresent(context::warnOnce);
    history.describeSingleSnapshot().ifPresent(context::informOnce);
    return history.select(history.entryOf(chosen));
  }

  private int positionAt(Instant until) throws IOException, InterruptedException {
    Optional<HistoryFile> oldest = Optional.empty();
    for (int position = 0; history.timeline().get(position).isPresent(); position++) {
      HistoryFile file = history.timeline().get(position).orElseThrow();
      if (file.isSelectableByTime()) {
        if (!file.time().isAfter(until)) {
          return position;
        }
        oldest = Optional.of(file);
      }
    }
    if (oldest.isEmpty()) {
      throw new ExplainedException(history.noSnapshotMessage(context));
    }
    history.describeSkippedFolders().ifPresent(context::informOnce);
    history.describeSingleSnapshot().ifPresent(context::informOnce);
    long unreadable =
        history.timeline().filesReadSoFar().stream()
            .filter(file -> file.problem().isPresent())
            .count();
    throw new ExplainedException(
        "No snapshot was taken at or before %s. The oldest is %s, from %s.%s"
            .formatted(
                until,
                Printable.escapeLine(oldest.get().name()),
                oldest.get().time(),
                unreadable == 0
                    ? ""
                    : " The time of %s is unknown. To see why, run:%s"
                        .formatted(
                            Amounts.count(unreadable, "other file"),
                            CommandRenderer.of(context).line("list"))));
  }

  private void reportSkipped(TimeMatch match, SnapshotSelector.OnUnreadableMatch onUnreadableMatch)
      throws ExplainedException {
    List<HistoryFile> blocking = match.skippedFilesThatForbidFallback();
    if (onUnreadableMatch == SnapshotSelector.OnUnreadableMatch.FAILS && !blocking.isEmpty()) {
      throw new ExplainedException(
          "No snapshot was selected, because a file that can't be read may be a better match: %s\nTo use the snapshot of %s anyway, pass this instead of the time:\n  %s"
              .formatted(
                  describe(blocking),
                  match.file().time(),
                  SafeText.word(history.locationOf(match.file()))));
    }
    if (!match.skippedFiles().isEmpty()) {
      context.warnOnce(
          "Warning: Skipped " + describe(blocking.isEmpty() ? match.skippedFiles() : blocking));
    }
  }

  private static String describe(List<HistoryFile> files) {
    HistoryFile first = files.getFirst();
    return "%s, stored at %s%s. %s%s"
        .formatted(
            Printable.escapeLine(first.name()),
            first.storedAt().truncatedTo(ChronoUnit.SECONDS),
            files.size() == 1
                ? ""
                : " (and %s, which 'list' shows)"
                    .formatted(Amounts.count(files.size() - 1, "earlier file")),
            first.problem().orElseThrow(),
            first.mayBeCompressedOrEncrypted() ? " " + ExternalHistory.HOW_TO_UNPACK : "");
  }
}

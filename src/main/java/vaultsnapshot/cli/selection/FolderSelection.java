package vaultsnapshot.cli.selection;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.cli.advice.CommandRenderer;
import vaultsnapshot.cli.advice.SafeText;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.cli.terminal.Deadlines;
import vaultsnapshot.core.archive.ArchiveReader;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.history.HistoryFile;

/** Selects a snapshot by its time from the history that {@code --history} names. */
record FolderSelection(CommandContext context, ExternalHistory history) {
  /** How long after a snapshot's time a job may still be storing it. */
  private static final Duration MAX_UPLOAD = Duration.ofHours(1);

  /** Returns the newest snapshot that was taken at or before a time. */
  SelectedSnapshot at(Instant until, SnapshotSelector.Doubt doubt)
      throws IOException, InterruptedException {
    int position = positionAt(until);
    HistoryFile chosen = history.timeline().get(position).orElseThrow();
    history.requireOneCluster(position);
    history.describeSkippedFolders().ifPresent(context::noteOnce);
    Optional<HistoryFile> primary =
        history.timeline().lastPrimary(until).filter(_ -> chosen.isSecondary());
    reportSkipped(chosen, primary, until, doubt);
    if (primary.isPresent()) {
      warnOfOtherNodes(chosen, primary.get());
    }
    history.describeSingleSnapshot().ifPresent(context::noteOnce);
    return history.select(history.entryOf(chosen));
  }

  /** Another cluster's newer snapshots can have higher Raft indexes too, and then cause no drop. */
  private void warnOfOtherNodes(HistoryFile chosen, HistoryFile primary)
      throws InterruptedException {
    try {
      Collection<String> nodes = nodesOf(chosen);
      if (!nodes.isEmpty() && Collections.disjoint(nodes, nodesOf(primary))) {
        context.warnOnce(
            "Warning: %s has none of the nodes of %s. Either all nodes were replaced, or its subfolder belongs to another cluster. In that case, pass this snapshot by name:\n  %s"
                .formatted(
                    Printable.line(chosen.name()),
                    Printable.line(primary.name()),
                    SafeText.word(history.locationOf(primary))));
      }
    } catch (IOException unreadable) {
      // The command reports that if it needs the file.
    }
  }

  private Collection<String> nodesOf(HistoryFile file) throws IOException, InterruptedException {
    try (InputStream in = history.select(history.entryOf(file)).openArchive(Deadlines.lookUp());
        ArchiveReader archive = new ArchiveReader(in)) {
      return archive.meta().nodes();
    }
  }

  private int positionAt(Instant until) throws IOException, InterruptedException {
    Optional<HistoryFile> oldest = Optional.empty();
    for (int position = 0; history.timeline().get(position).isPresent(); position++) {
      HistoryFile file = history.timeline().get(position).orElseThrow();
      if (file.isSelectable()) {
        if (!file.time().isAfter(until)) {
          return position;
        }
        oldest = Optional.of(file);
      }
    }
    if (oldest.isEmpty()) {
      throw new ExplainedException(history.notFound(context));
    }
    history.describeSkippedFolders().ifPresent(context::noteOnce);
    history.describeSingleSnapshot().ifPresent(context::noteOnce);
    long unreadable =
        history.timeline().known().stream().filter(file -> file.problem().isPresent()).count();
    throw new ExplainedException(
        "No snapshot was taken at or before %s. The oldest is %s, from %s.%s"
            .formatted(
                until,
                Printable.line(oldest.get().name()),
                oldest.get().time(),
                unreadable == 0
                    ? ""
                    : " The time of %s is unknown. To see why, run:%s"
                        .formatted(
                            Amounts.count(unreadable, "other file"),
                            CommandRenderer.of(context).line("list"))));
  }

  /**
   * Reports the files without a usable time that may match the requested time better than the
   * chosen snapshot.
   *
   * @param primary the snapshot that would be chosen without the secondary folders, if it is
   *     another. A tier's copy can be stored long after a later backup has failed
   */
  private void reportSkipped(
      HistoryFile chosen,
      Optional<HistoryFile> primary,
      Instant until,
      SnapshotSelector.Doubt doubt)
      throws ExplainedException {
    List<HistoryFile> skipped =
        history.timeline().known().stream()
            .filter(file -> file.problem().isPresent() && !file.beforeRestore())
            .filter(file ->
                file.state() == HistoryFile.State.MISDATED
                    || mayMatchBetter(file, chosen, until)
                    || (file.storedAt().isAfter(chosen.time())
                        && primary.filter(older -> mayMatchBetter(file, older, until)).isPresent()))
            .sorted(Comparator.comparing(HistoryFile::storedAt).reversed())
            .toList();
    List<HistoryFile> unknown =
        skipped.stream().filter(file -> mayHoldSnapshot(file) && !file.isSecondary()).toList();
    if (doubt == SnapshotSelector.Doubt.FAILS && !unknown.isEmpty()) {
      throw new ExplainedException(
          "No snapshot was selected, because a file that can't be read may be a better match: %s\nTo use the snapshot of %s anyway, pass this instead of the time:\n  %s"
              .formatted(
                  describe(unknown), chosen.time(), SafeText.word(history.locationOf(chosen))));
    }
    if (!skipped.isEmpty()) {
      context.warnOnce("Warning: Skipped " + describe(unknown.isEmpty() ? skipped : unknown));
    }
  }

  private static boolean mayMatchBetter(HistoryFile file, HistoryFile chosen, Instant until) {
    // S3's times have only whole seconds, so an equal time may be a later one.
    return !file.storedAt().isBefore(chosen.storedAt())
        && !file.storedAt().minus(MAX_UPLOAD).isAfter(until);
  }

  private static boolean mayHoldSnapshot(HistoryFile file) {
    return file.state() != HistoryFile.State.EMPTY && file.state() != HistoryFile.State.MISDATED;
  }

  private static String describe(List<HistoryFile> files) {
    HistoryFile first = files.getFirst();
    return "%s, stored at %s%s. %s%s"
        .formatted(
            Printable.line(first.name()),
            first.storedAt().truncatedTo(ChronoUnit.SECONDS),
            files.size() == 1
                ? ""
                : " (and %s, which 'list' shows)"
                    .formatted(Amounts.count(files.size() - 1, "earlier file")),
            first.problem().orElseThrow(),
            first.mayBePacked() ? " " + ExternalHistory.HOW_TO_UNPACK : "");
  }
}

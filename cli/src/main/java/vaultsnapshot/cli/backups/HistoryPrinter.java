package vaultsnapshot.cli.backups;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import vaultsnapshot.cli.advice.CommandRenderer;
import vaultsnapshot.cli.advice.ShellText;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.selection.ExternalHistory;
import vaultsnapshot.cli.selection.SkippedFileHints;
import vaultsnapshot.cli.selection.SnapshotSelector;
import vaultsnapshot.cli.selection.TrustCheckTexts;
import vaultsnapshot.cli.terminal.TextTable;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.JsonMapper;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.history.HistoryFile;
import vaultsnapshot.recovery.trust.HistoryRaftIndexCheck;
import vaultsnapshot.recovery.trust.TrustFinding;

/** The output of {@code list --history}. */
record HistoryPrinter(CommandContext context, ExternalHistory history) {
  /** Prints one page, which starts at the snapshot that {@code start} selects. */
  void print(Optional<Instant> since, Optional<String> start, int limit, boolean json)
      throws IOException, InterruptedException {
    Predicate<HistoryFile> isPageStart =
        start.isPresent() ? requireSelectedFile(start.get())::equals : _ -> true;
    List<HistoryFile> pageAndNext =
        history
            .timeline()
            .listIncludingDuplicates(isPageStart, since.orElse(Instant.MIN), limit + 1L);
    List<HistoryFile> files = pageAndNext.stream().limit(limit).toList();
    Optional<HistoryFile> next = pageAndNext.stream().skip(limit).findFirst();
    // The Raft index check begins at the page's position in the timeline. A duplicate, such as a
    // copy in daily/, has no position, so use that of the same snapshot's preferred copy.
    Optional<HistoryFile> firstFile = history.timeline().findIncludingDuplicates(isPageStart);
    int startPosition =
        firstFile.isPresent()
            ? history.timeline().findPosition(firstFile.get()::isSameSnapshotAs).orElseThrow()
            : 0;
    TrustFinding finding = HistoryRaftIndexCheck.check(history.storedHistory(), startPosition);

    context.printRaw(json ? toJson(files, next) : formatTable(files, next));
    if (history.timeline().filesReadSoFar().stream().allMatch(file -> file.problem().isPresent())) {
      context.printStderr(history.noSnapshotMessage(context));
      return;
    }
    for (HistoryFile file : files) {
      file.problem()
          .ifPresent(problem ->
              context.printStderr(TerminalText.escapeLine(file.name()) + ": " + problem));
    }
    Optional<String> note = history.hints().hintIfOneSnapshot();
    if (note.isPresent()) {
      context.printStderr(note.get());
    } else if (files.stream().anyMatch(HistoryFile::mayBeCompressedOrEncrypted)) {
      context.printStderr(SkippedFileHints.UNPACK_ADVICE);
    }
    history.hints().describeIgnoredContent().forEach(context::printStderr);
    finding.warning().map(TrustCheckTexts::warningText).ifPresent(context::warnOnce);
    context.printStderr(
        "These snapshots are unverified: only their first bytes were read. To check the newest, run:"
            + CommandRenderer.of(context).onNewLine("verify"));
  }

  private HistoryFile requireSelectedFile(String start) throws IOException, InterruptedException {
    Optional<Instant> cutoff = SnapshotSelector.parseAsOfTime(start);
    Predicate<HistoryFile> isSelected;
    if (cutoff.isPresent()) {
      isSelected = file -> !file.takenAt().isAfter(cutoff.get());
    } else {
      String location = history.resolveName(start);
      isSelected = file -> history.locationOf(file).equals(location);
    }
    Optional<HistoryFile> selected = history.timeline().findIncludingDuplicates(isSelected);
    return selected.orElseThrow(
        () -> new InvalidInputException("--from", "it selects no snapshot in this history"));
  }

  private String formatTable(List<HistoryFile> files, Optional<HistoryFile> next) {
    boolean isForScript = context.layouts().out().isPlain();
    TextTable table =
        new TextTable(/* rightAlignedColumns...= */ 1, 2)
            .addRow("TIME", isForScript ? "BYTES" : "SIZE", "INDEX", "STATE", "NAME");
    for (HistoryFile file : files) {
      table.addRow(
          file.takenAt().truncatedTo(ChronoUnit.SECONDS).toString(),
          isForScript ? Long.toString(file.sizeBytes()) : Amounts.formatSize(file.sizeBytes()),
          file.problem().isEmpty() ? Long.toString(file.raftIndex()) : "?",
          JsonMapper.kebabCase(file.state()),
          file.name());
    }
    String nextPageHint =
        next.map(file -> ". For the next page, add --from " + ShellText.quote(file.name()))
            .orElse("");
    return "%s\n%d listed%s".formatted(table.text(), files.size(), nextPageHint);
  }

  private String toJson(List<HistoryFile> files, Optional<HistoryFile> next) {
    JsonObject json =
        Json.of(
            "status", "listed",
            "history", history.folderLocation().toHistoryOption(),
            "next", next.map(HistoryFile::name),
            "snapshots", files.stream().map(this::toJson).toList());
    return JsonMapper.format(json).strip();
  }

  private JsonObject toJson(HistoryFile file) {
    boolean hasHeader = file.problem().isEmpty();
    return Json.of(
        "key", history.locationOf(file),
        "time", Optional.of(file.takenAt().toString()).filter(_ -> hasHeader),
        "storedAt", file.storedAt().toString(),
        "sizeBytes", file.sizeBytes(),
        "raftIndex", Optional.of(file.raftIndex()).filter(_ -> hasHeader),
        "verified", false,
        "state", JsonMapper.kebabCase(file.state()),
        "problem", file.problem());
  }
}

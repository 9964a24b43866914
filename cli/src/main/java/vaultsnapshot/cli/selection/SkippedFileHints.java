package vaultsnapshot.cli.selection;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import vaultsnapshot.cli.advice.CommandRenderer;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.context.HistoryOption;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.history.HistoryFile;
import vaultsnapshot.recovery.history.HistoryLocation;
import vaultsnapshot.recovery.history.StoredHistory;

/**
 * The advice about files and subfolders that {@code --history} couldn't use. A history reads its
 * files lazily, and the advice covers only those read so far, so ask for it after the search.
 */
public record SkippedFileHints(CommandContext context, StoredHistory history) {
  private static final int MAX_SUGGESTED_FOLDERS = 3;

  public static final String UNPACK_ADVICE =
      "If your job packs or encrypts its snapshots, see docs/recover/prepare-backups.md#unpack-or-decrypt-a-folder";

  private static final String OBJECT_VERSIONS_ADVICE =
      "If your job overwrites one key in a versioned bucket, see docs/recover/prepare-backups.md#download-the-versions-of-one-key";

  String noSnapshotMessage(CommandContext context) throws IOException, InterruptedException {
    List<String> lines = new ArrayList<>();
    lines.add(
        "No usable snapshot found in %s."
            .formatted(TerminalText.escapeLine(history.folderLocation().toHistoryOption())));
    history.timeline().filesReadSoFar().stream()
        .filter(file -> file.problem().isPresent())
        .max(Comparator.comparing(HistoryFile::storedAt))
        .ifPresent(file ->
            lines.add(
                "The last file is %s. %s\nFor advice on it, run:%s"
                    .formatted(
                        TerminalText.escapeLine(file.name()),
                        file.problem().orElseThrow(),
                        CommandRenderer.of(context)
                            .onNewLine(
                                "verify", history.folderLocation().folder() + file.name()))));
    if (history.timeline().filesReadSoFar().stream()
        .anyMatch(HistoryFile::mayBeCompressedOrEncrypted)) {
      lines.add(UNPACK_ADVICE);
    }
    if (history.folderLocation().isInS3() && history.timeline().filesReadSoFar().size() == 1) {
      lines.add(OBJECT_VERSIONS_ADVICE);
    }
    lines.addAll(describeIgnoredContent());
    if (history.fileNames().isEmpty() && history.skippedFolders().isEmpty()) {
      lines.add(
          "Check the location. If its last part is the start of the files' names, end it with * and put it in quotes.");
    }
    return String.join("\n", lines);
  }

  /** Returns sentences about the subfolders and files that aren't part of the history. */
  public List<String> describeIgnoredContent() throws IOException, InterruptedException {
    List<String> sentences = new ArrayList<>(describeSkippedFolders().stream().toList());
    if (history.timeline().nonSnapshotCountSoFar() > 0) {
      sentences.add(
          "Ignored %s with neither the name nor the content of a snapshot."
              .formatted(Amounts.pluralize(history.timeline().nonSnapshotCountSoFar(), "file")));
    }
    if (history.timeline().sidecarCountSoFar() > 0) {
      sentences.add(
          "Ignored %s named after a snapshot, such as a signature or an encrypted copy."
              .formatted(Amounts.pluralize(history.timeline().sidecarCountSoFar(), "file")));
    }
    return sentences;
  }

  Optional<String> describeSkippedFolders() throws IOException, InterruptedException {
    List<String> skippedFolders = history.skippedFolders();
    if (skippedFolders.isEmpty()) {
      return Optional.empty();
    }
    String commandLines =
        skippedFolders.stream()
            .limit(MAX_SUGGESTED_FOLDERS)
            .map(name ->
                new HistoryLocation(
                        history.folderLocation().folder() + name,
                        history.folderLocation().fileNamePrefix())
                    .toHistoryOption())
            .map(folder ->
                CommandRenderer.standalone().onNewLine("list", HistoryOption.OPTION, folder)
                    + context.bucketOptionsToSuggest())
            .collect(Collectors.joining());
    return Optional.of(
        "Skipped the subfolders that may belong to other clusters: %s. To read one, pass it to --history:%s"
            .formatted(
                TerminalText.escapeLine(InputProblems.joinFirstTen(skippedFolders, ", ")),
                commandLines));
  }

  /**
   * Returns a hint if the history has only one snapshot. Call this after comparing the Raft
   * indexes, which reads further snapshots if there are any.
   */
  public Optional<String> hintIfOneSnapshot() throws IOException, InterruptedException {
    List<HistoryFile> usableFiles =
        history.timeline().filesReadSoFar().stream()
            .filter(HistoryFile::isSelectableByTime)
            .toList();
    if (usableFiles.isEmpty()
        || !usableFiles.stream().skip(1).allMatch(usableFiles.getFirst()::isTierDuplicateOf)) {
      return Optional.empty();
    }
    String finding =
        history.timeline().filesReadSoFar().stream()
            .filter(HistoryFile::mayBeCompressedOrEncrypted)
            .min(HistoryFile.NEWEST_FIRST)
            .map(file ->
                "Only one snapshot is usable, but files such as %s may hold others. %s\n"
                    .formatted(TerminalText.escapeLine(file.name()), UNPACK_ADVICE))
            .orElse("This history has only one snapshot. ");
    return Optional.of(finding + OBJECT_VERSIONS_ADVICE);
  }
}

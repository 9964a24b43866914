package vaultsnapshot.recovery.history;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.history.SnapshotFolder.ListingEntry;

/**
 * The files and skipped subfolders of a history, as a listing shows them. No file has been read.
 *
 * @param files the history's files, most recently stored first
 * @param skippedFolders the subfolders that weren't listed and may contain snapshots, sorted
 */
record ListedFiles(List<ListingEntry> files, List<String> skippedFolders) {
  /**
   * Matches this program's receipts and subfolders, the file system's {@code lost+found}, and the
   * {@code ._NAME} files in which macOS keeps attributes on a file share.
   */
  private static final Pattern NON_SNAPSHOT_NAME =
      Pattern.compile(
          "\\d{8}T\\d{6}Z(-[a-z0-9-]+)?\\.json|audit/|spare-keys/|(.*/)?lost\\+found/|(.*/)?\\._[^/]*");

  /** If the history is too large, skips tier folders. A name without letters (2027/) isn't one. */
  static ListedFiles list(HistoryLocation folderLocation, SnapshotFolder folder)
      throws IOException, InterruptedException {
    List<ListingEntry> entries = folder.list(SubfolderFilter.DATES_OR_TIERS_ONLY);
    if (entries.size() > SnapshotFolder.MAX_ENTRIES
        && entries.stream().anyMatch(file -> SubfolderFilter.isInTierFolder(file.name()))) {
      entries = folder.list(SubfolderFilter.DATES_ONLY);
    }
    if (entries.size() > SnapshotFolder.MAX_ENTRIES) {
      throw new InvalidInputException(
          "--history",
          "%s has more than %d files. Specify a folder further down, such as that of one cluster or year"
              .formatted(
                  TerminalText.escapeLine(folderLocation.folder()), SnapshotFolder.MAX_ENTRIES));
    }
    List<ListingEntry> candidates =
        entries.stream().filter(file -> !NON_SNAPSHOT_NAME.matcher(file.name()).matches()).toList();
    return new ListedFiles(
        candidates.stream()
            .filter(file -> folderLocation.includesFile(file.name()))
            .sorted(Comparator.comparing(ListingEntry::storedAt).reversed())
            .toList(),
        candidates.stream()
            .filter(ListingEntry::isSkippedFolder)
            .map(ListingEntry::name)
            .sorted()
            .toList());
  }

  ListedFiles withoutTierFolders() {
    List<ListingEntry> outside = new ArrayList<>();
    Set<String> skipped = new TreeSet<>(skippedFolders);
    for (ListingEntry file : files) {
      SubfolderFilter.DATES_ONLY
          .skippedAncestorOf(file.name())
          .ifPresentOrElse(skipped::add, () -> outside.add(file));
    }
    return new ListedFiles(outside, List.copyOf(skipped));
  }
}

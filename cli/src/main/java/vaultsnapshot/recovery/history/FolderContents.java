package vaultsnapshot.recovery.history;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.history.SnapshotFolder.Listed;

/**
 * What a listing alone says about a history.
 *
 * @param files the history's files, with those that were stored last first
 * @param skippedFolders the subfolders that weren't read and may have snapshots, sorted
 */
record FolderContents(List<Listed> files, List<String> skippedFolders) {
  /**
   * This program's receipts and subfolders, the file system's own directory, and the ._NAME files
   * in which macOS keeps attributes on a file share.
   */
  private static final Pattern NEVER_SNAPSHOTS =
      Pattern.compile(
          "\\d{8}T\\d{6}Z(-[a-z0-9-]+)?\\.json|audit/|spare-keys/|(.*/)?lost\\+found/|(.*/)?\\._[^/]*");

  static FolderContents list(HistoryAddress address, SnapshotFolder folder)
      throws IOException, InterruptedException {
    List<Listed> all = folder.list(Subfolders.WITH_TIERS);
    if (all.size() > SnapshotFolder.MAX_NAMES
        && all.stream().anyMatch(file -> Subfolders.isInTier(file.name()))) {
      all = folder.list(Subfolders.WITHOUT_TIERS);
    }
    if (all.size() > SnapshotFolder.MAX_NAMES) {
      throw new InvalidInputException(
          "--history",
          "%s has more than %d files. Specify a folder further down, such as that of one cluster or year"
              .formatted(Printable.line(address.folder()), SnapshotFolder.MAX_NAMES));
    }
    List<Listed> names =
        all.stream().filter(file -> !NEVER_SNAPSHOTS.matcher(file.name()).matches()).toList();
    return new FolderContents(
        names.stream()
            .filter(file -> address.includes(file.name()))
            .sorted(Comparator.comparing(Listed::storedAt).reversed())
            .toList(),
        names.stream().filter(Listed::isSkippedFolder).map(Listed::name).sorted().toList());
  }

  FolderContents withoutTiers() {
    List<Listed> outside = new ArrayList<>();
    Set<String> skipped = new TreeSet<>(skippedFolders);
    for (Listed file : files) {
      Subfolders.WITHOUT_TIERS
          .skippedIn(file.name())
          .ifPresentOrElse(skipped::add, () -> outside.add(file));
    }
    return new FolderContents(outside, List.copyOf(skipped));
  }
}

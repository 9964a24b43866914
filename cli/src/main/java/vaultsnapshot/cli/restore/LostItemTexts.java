package vaultsnapshot.cli.restore;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import vaultsnapshot.cli.plan.text.ShortPathList;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.inspect.diff.Change;
import vaultsnapshot.recovery.restore.consequences.Consequences;
import vaultsnapshot.recovery.restore.consequences.ItemChanges;

/** Describes the changes since a snapshot, which a restore reverts. */
record LostItemTexts(ItemChanges changes, List<Consequences.AccessEffect> accessEffects) {

  String planText() {
    long changeCount = changes.addedCount() + changes.changedCount() + changes.deletedCount();
    if (changeCount == 0) {
      return "No items have changed since the snapshot.\n" + lostPathsText();
    }

    String counts =
        "Changes to %s since the snapshot: %d added, %d changed, %d deleted. To review them, run 'vault-snapshot diff' with this snapshot.\n"
            .formatted(
                Amounts.pluralize(changeCount, "item"),
                changes.addedCount(),
                changes.changedCount(),
                changes.deletedCount());
    if (changes.countInWholeMounts() > 0) {
      counts +=
          "This total includes %s inside added or deleted mounts, so 'diff' will show a lower total.\n"
              .formatted(Amounts.pluralize(changes.countInWholeMounts(), "item"));
    }
    return counts + lostPathsText();
  }

  /** Returns the first paths that lose data, and the namespaces in which more may be lost. */
  String lostPathsText() {
    String paths = ShortPathList.line("Later writes to these paths", paths());
    if (changes.uncomparedNamespaces().isEmpty()) {
      return paths;
    }

    String namespaceWarning =
        "The CLI couldn't read these namespaces. Any changes in them will also be lost: "
            + TerminalText.escapeLine(String.join(", ", changes.uncomparedNamespaces()));
    return (paths + "\n" + namespaceWarning).strip();
  }

  /** Lists whole mounts first, by size. In a tie, paths in the plan's Access row come last. */
  private List<String> paths() {
    Set<String> accessPaths =
        accessEffects.stream().map(effect -> effect.path().text()).collect(Collectors.toSet());
    Comparator<Change> order =
        Comparator.comparingLong(LostItemTexts::itemCountOf)
            .reversed()
            .thenComparing(change -> accessPaths.contains(change.path()));
    return changes.addedOrChangedItems().stream()
        .sorted(order)
        .map(LostItemTexts::describe)
        .toList();
  }

  private static String describe(Change change) {
    String path = TerminalText.shellQuote(change.path());
    long itemCount = itemCountOf(change);
    return itemCount == 0 ? path : path + " with " + Amounts.pluralize(itemCount, "item");
  }

  private static long itemCountOf(Change change) {
    return change.entries().orElse(0L);
  }
}

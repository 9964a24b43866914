package vaultsnapshot.recovery.merge;

import java.util.List;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * A change from the incident that isn't reverted, with the reason. It contains no secrets.
 *
 * @param details the arguments of the reason, as described at each {@link MergeSkipReason}. Paths
 *     include their namespace
 */
public record UnrevertedChange(ItemRef item, MergeSkipReason reason, List<String> details) {
  public boolean failsCommand() {
    return reason.kind() != MergeSkipReason.Kind.INFO;
  }

  public Note asNote() {
    return reason.hasPathsAsDetails()
        ? reason.noteAbout(details.stream().map(FullPath::new).toList())
        : reason.noteWithValues(details);
  }

  public Skip asSkip() {
    Skip.Category category =
        switch (reason.kind()) {
          case CONFLICT -> Skip.Category.CONFLICT;
          case IMPOSSIBLE -> Skip.Category.FAILED;
          case ADDED_ACCESS -> Skip.Category.ADDED_ACCESS;
          case INFO -> Skip.Category.OMITTED;
        };
    return new Skip(item.path(), category, asNote());
  }
}

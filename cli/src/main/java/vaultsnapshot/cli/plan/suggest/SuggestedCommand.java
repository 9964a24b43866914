package vaultsnapshot.cli.plan.suggest;

import java.util.List;
import java.util.Optional;
import vaultsnapshot.cli.advice.CliCommand;
import vaultsnapshot.core.text.JsonMapper;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * A {@code recover} or {@code undo} command as a value. Every suggestion is derived from the
 * running command, so that it keeps the user's snapshots, times and exclusions.
 *
 * <p>A derived command never selects more than the running one, plus the paths that are passed in.
 * Where that can't be guaranteed, the methods return nothing.
 */
public sealed interface SuggestedCommand extends CliCommand
    permits SuggestedRecover, SuggestedUndo {
  /** The options without a value. A suggested {@code undo} can have only {@code --exact}. */
  enum Flag {
    /** Recovers an entire mount. */
    WHOLE,
    /** Keeps the original IDs, by writing to storage in a pause. */
    EXACT,
    OVERWRITE,
    OLD_CREDENTIALS;

    String option() {
      return "--" + JsonMapper.kebabCase(this);
    }
  }

  /** Selects the snapshot to recover from, which for {@code undo} is FROM. */
  String snapshotArgument();

  /** Adds any flags. Empty if they don't fit, or the run had --paths or exclusions at a prompt. */
  Optional<SuggestedCommand> tryRepeat(Flag... additions);

  Optional<SuggestedCommand> excluding(List<FullPath> additions);

  Optional<SuggestedCommand> asRecoverOfSnapshotPaths(List<FullPath> paths, Flag... flags);

  /** A plan's paths can differ from those in the snapshot, for example after a mount has moved. */
  default Optional<SuggestedCommand> asRecoverOfPlanPaths(List<FullPath> items, Flag... flags) {
    return asRecoverOfSnapshotPaths(items, flags);
  }

  /** Adds the paths to this command if possible, or else recovers only those paths. */
  default Optional<SuggestedCommand> including(List<FullPath> missingPaths) {
    return asRecoverOfSnapshotPaths(missingPaths);
  }

  /** Recovers one item with {@code --to}. Its path must be the same in plan and snapshot. */
  Optional<SuggestedCommand> asRecoverTo(FullPath item, FullPath target);
}

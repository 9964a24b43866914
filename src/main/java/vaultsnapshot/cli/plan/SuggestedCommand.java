package vaultsnapshot.cli.plan;

import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.text.RecordJson;
import vaultsnapshot.recovery.snapshot.FullPath;

/**
 * A {@code recover} or {@code undo} command as a value. Every suggestion is derived from the
 * running command, so that it keeps the user's snapshots, times and exclusions.
 *
 * <p>A derived command never selects more than the running one, plus the paths that are passed in.
 * Where that can't be guaranteed, the methods return nothing.
 */
public sealed interface SuggestedCommand permits SuggestedRecover, SuggestedUndo {
  /** The options without a value. {@code undo} has only {@code --exact}. */
  enum Flag {
    WHOLE,
    EXACT,
    OVERWRITE,
    OLD_CREDENTIALS;

    String option() {
      return "--" + RecordJson.label(this);
    }
  }

  /** Returns the argument that selects the snapshot with the wanted data. */
  String snapshot();

  /** Returns the same command with more options. */
  Optional<SuggestedCommand> again(Flag... more);

  /** Returns the same command with more exclusions. */
  Optional<SuggestedCommand> excluding(List<FullPath> more);

  /** Returns a {@code recover} of only these paths of the snapshot. */
  Optional<SuggestedCommand> recoverOnly(List<FullPath> paths, Flag... flags);

  /** Like {@link #recoverOnly}, for paths at which the plan lists items. */
  default Optional<SuggestedCommand> recoverItems(List<FullPath> items, Flag... flags) {
    return recoverOnly(items, flags);
  }

  /** Returns the command that also recovers missing paths, or only those. */
  default Optional<SuggestedCommand> including(List<FullPath> missing) {
    return recoverOnly(missing);
  }

  /** Returns a {@code recover} of one item under another name. */
  Optional<SuggestedCommand> copyTo(FullPath item, FullPath target);

  /** Returns the arguments, or nothing if a path can't be typed in this namespace. */
  Optional<List<String>> words(String namespace);
}

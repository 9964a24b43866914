package vaultsnapshot.recovery.restrictions;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/** The restrictions that an item had in the snapshot, but won't have after the run. */
final class Losses {
  private final Set<FullPath> paths = new TreeSet<>();
  private boolean isRestricted;
  private boolean needsExact;
  private boolean needsOverwrite;

  /** Records that something restricts the item, whether or not that is lost. */
  void markRestricted() {
    isRestricted = true;
  }

  boolean isRestricted() {
    return isRestricted;
  }

  void add(FullPath lost) {
    paths.add(lost);
  }

  void addAll(Losses other) {
    paths.addAll(other.paths);
    isRestricted |= other.isRestricted;
    needsExact |= other.needsExact;
    needsOverwrite |= other.needsOverwrite;
  }

  /** Records that only a pause recovers a restriction, or the ID that it refers to. */
  void requireExact() {
    needsExact = true;
  }

  boolean needsExact() {
    return needsExact;
  }

  /** Records that recovering a restriction changes an item that exists. */
  void requireOverwrite() {
    needsOverwrite = true;
  }

  Set<FullPath> paths() {
    return Collections.unmodifiableSet(paths);
  }

  Note toNote(ItemProblem code) {
    List<String> options = new ArrayList<>();
    if (needsExact) {
      options.add(ItemProblem.WITH_EXACT);
    }
    if (needsOverwrite) {
      options.add(ItemProblem.WITH_OVERWRITE);
    }
    return new Note(code, List.copyOf(paths), List.copyOf(options));
  }
}

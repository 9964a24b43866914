package vaultsnapshot.recovery.plan;

import java.util.Collection;
import java.util.List;
import vaultsnapshot.recovery.snapshot.FullPath;

/**
 * One fact in a plan. Each code documents its arguments.
 *
 * @param paths the other items that it refers to
 * @param values names, numbers and times, but never a secret
 */
public record Note(Code code, List<FullPath> paths, List<String> values) {

  /** The names of the constants appear in the JSON output, so scripts depend on them. */
  public sealed interface Code permits SideEffect, Omission, Problem, Notice, Reason {
    String name();

    default Note note(Object... values) {
      return listing(List.of(values));
    }

    default Note listing(Collection<?> values) {
      return new Note(this, List.of(), values.stream().map(String::valueOf).toList());
    }

    default Note about(FullPath path, Object... values) {
      return new Note(this, List.of(path), note(values).values());
    }

    default Note about(Collection<FullPath> paths) {
      return new Note(this, List.copyOf(paths), List.of());
    }

    /** Returns one note with these values, or none if there are no values. */
    default List<Note> ifAny(Collection<?> values) {
      return values.isEmpty() ? List.of() : List.of(listing(values));
    }
  }

  public boolean is(Code other) {
    return code.equals(other);
  }
}

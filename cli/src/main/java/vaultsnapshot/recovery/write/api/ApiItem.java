package vaultsnapshot.recovery.write.api;

import java.io.IOException;
import java.util.List;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.DifferenceAndWrite;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.snapshot.LazyContent;

/**
 * A secret, key, CA, policy or setting from a snapshot that can be recovered through the API. No
 * stored field is lost silently: each is either written, computed by the server, or reported as
 * lost in the item's {@link Difference}.
 *
 * @param name the item's path, relative to its mount
 * @param differenceIfNoMount supplies the difference to report if the item's mount doesn't exist
 *     yet, so that there is nothing to compare with
 * @param sharedPathSuffix text that is appended to the path in the plan, to tell apart two items
 *     with the same path. Usually empty
 */
public record ApiItem(
    String name,
    Comparer comparer,
    LazyContent<Difference> differenceIfNoMount,
    String sharedPathSuffix) {
  public ApiItem(String name, Comparer comparer) {
    this(name, comparer, () -> Difference.MISSING);
  }

  public ApiItem(String name, Comparer comparer, LazyContent<Difference> differenceIfNoMount) {
    this(name, comparer, differenceIfNoMount, "");
  }

  @FunctionalInterface
  public interface Comparer {
    /** The path is relative to the live mount. It is the item's name, except with {@code --to}. */
    DifferenceAndWrite compare(String targetPath) throws IOException, InterruptedException;
  }

  /**
   * Returns a copy whose comparisons also report fields that can't be recovered. The notes must be
   * derived from the snapshot alone, because they are also used if the mount doesn't exist yet.
   */
  public ApiItem plusOmissions(LazyContent<List<Note>> notes) {
    return new ApiItem(
        name,
        targetPath -> {
          DifferenceAndWrite comparison = comparer.compare(targetPath);
          return comparison.withDifference(comparison.difference().plusOmissions(notes.read()));
        },
        () -> differenceIfNoMount.read().plusOmissions(notes.read()),
        sharedPathSuffix);
  }
}

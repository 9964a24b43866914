package vaultsnapshot.recovery.write.api;

import java.io.IOException;
import java.util.List;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.LiveComparison;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.snapshot.Content;

/**
 * A secret, key, CA, policy or setting of a snapshot. Each of its stored fields is written, or
 * computed by the server, or reported in its {@link Difference}.
 *
 * @param name the item's path below its engine
 * @param inNewEngine the item's difference to an engine that doesn't exist yet
 * @param suffix distinguishes the item from another item with the same path
 */
public record ApiItem(
    String name, Comparer comparer, Content<Difference> inNewEngine, String suffix) {
  public ApiItem(String name, Comparer comparer) {
    this(name, comparer, () -> Difference.MISSING);
  }

  public ApiItem(String name, Comparer comparer, Content<Difference> inNewEngine) {
    this(name, comparer, inNewEngine, "");
  }

  @FunctionalInterface
  public interface Comparer {
    /**
     * Compares the item with the live cluster.
     *
     * @param target the item's path below the live engine. With {@code --to}, it isn't its name
     */
    LiveComparison compare(String target) throws IOException, InterruptedException;
  }

  /**
   * Adds notes about the fields that can't be recovered, as far as the snapshot alone shows that.
   */
  public ApiItem losing(Content<List<Note>> fields) {
    return new ApiItem(
        name,
        target -> {
          LiveComparison live = comparer.compare(target);
          return live.with(live.difference().losing(fields.read()));
        },
        () -> inNewEngine.read().losing(fields.read()),
        suffix);
  }
}

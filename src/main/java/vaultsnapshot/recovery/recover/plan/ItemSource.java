package vaultsnapshot.recovery.recover.plan;

import java.io.IOException;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.recovery.write.compare.LiveComparison;

/**
 * Items that are written through the API. They are read from the snapshot once for the plan and
 * once for writing, because there can be too many for memory.
 */
public record ItemSource(Turn turn, Reader reader) {
  /** When to write them. */
  public enum Turn {
    /** The items of an engine go to the path that it has now. */
    ENGINES,
    MOVES,
    /** A quota needs its engine at the old path. */
    SYSTEM
  }

  @FunctionalInterface
  public interface Reader {
    /** Runs the action for each item, and maybe for several at a time. */
    void forEach(Action action) throws IOException, InterruptedException;
  }

  @FunctionalInterface
  public interface Action {
    /**
     * Gets one item.
     *
     * @param path the item's complete path in the live cluster
     * @param compare asks the cluster each time that it runs
     */
    void run(String path, Task<LiveComparison> compare) throws IOException, InterruptedException;
  }
}

package vaultsnapshot.recovery.recover;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.core.tasks.ParallelCalls;
import vaultsnapshot.core.tasks.Receiver;
import vaultsnapshot.core.tasks.Step;
import vaultsnapshot.recovery.recover.online.ApiItems;
import vaultsnapshot.recovery.recover.online.Item;
import vaultsnapshot.recovery.recover.online.Selection;

/**
 * The items of an engine that a path selects.
 *
 * @param excluded what to leave out
 * @param settings the engine's own. They come first, because they limit new secrets
 */
record SelectedItems(
    Selection selection, List<Selection> excluded, List<Item> settings, ApiItems items) {
  /** Gets an item with its path in the live cluster. */
  @FunctionalInterface
  interface Action {
    void run(Item item, String target) throws IOException, InterruptedException;
  }

  /** Reads the items from the snapshot, and runs the action for several at a time. */
  void forEach(Action action) throws IOException, InterruptedException {
    for (Item item : settings) {
      action.run(item, selection.targetOf(item.path()).orElse(item.path()));
    }
    ParallelCalls.run(calls -> {
      Receiver<Step> runner = items.areOrdered() ? Step::run : calls::add;
      items.read(item -> {
        Optional<String> target = selection.targetOf(item.path());
        if (target.isPresent() && isWanted(item.path())) {
          runner.accept(() -> action.run(item, target.get()));
        }
      });
    });
  }

  /** Returns the paths that were already deleted in the snapshot. */
  Stream<String> deleted() {
    return items.deleted().stream().filter(this::isWanted);
  }

  private boolean isWanted(String path) {
    return excluded.stream().noneMatch(part -> part.targetOf(path).isPresent());
  }
}

package vaultsnapshot.recovery.recover.api;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.recovery.compare.DifferenceAndWrite;
import vaultsnapshot.recovery.tasks.IoConsumer;
import vaultsnapshot.recovery.tasks.ParallelCalls;
import vaultsnapshot.recovery.write.api.ApiItem;

/**
 * Reads one mount's selected items from the snapshot. There can be too many to keep in memory, so
 * they are read once for the plan, and again for the writes.
 */
record MountItemReader(MountContext context, EngineItems items) {
  /**
   * Runs {@code onRead} for each item on the calling thread, and then {@code action}. The actions
   * run in parallel, unless the items depend on or disturb each other.
   */
  void forEach(Consumer<ApiItem> onRead, IoConsumer<ApiItem> action)
      throws IOException, InterruptedException {
    List<ApiItem> deferredItems = new ArrayList<>();
    ParallelCalls.run(
        context.targetMount.api().parallelism(),
        calls ->
            items.forEachItem(item -> {
              onRead.accept(item);
              if (items.mustBeWrittenInOrder(item)) {
                calls.awaitAll();
                action.accept(item);
              } else if (items.mayBreakConcurrentRequests(item)) {
                deferredItems.add(item);
              } else {
                calls.add(() -> action.accept(item));
              }
            }));
    for (ApiItem item : deferredItems) {
      action.accept(item);
    }
  }

  /** Returns an item's target path, plus a suffix if it shares that path, as KV's config can. */
  String draftKeyOf(ApiItem item) {
    return context.targetMount.fullPath() + context.targetOf(item.name()) + item.sharedPathSuffix();
  }

  /** Returns a task that compares an item with the running cluster each time that it runs. */
  IoSupplier<DifferenceAndWrite> comparisonOf(ApiItem item) {
    return () -> item.comparer().compare(context.targetOf(item.name()));
  }
}

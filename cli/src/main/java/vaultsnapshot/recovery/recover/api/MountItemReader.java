package vaultsnapshot.recovery.recover.api;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.recovery.compare.LiveComparison;
import vaultsnapshot.recovery.recover.model.PlanDraft;
import vaultsnapshot.recovery.tasks.ParallelCalls;
import vaultsnapshot.recovery.tasks.Receiver;
import vaultsnapshot.recovery.write.api.ApiItem;

/**
 * Reads one mount's wanted items from the snapshot. There can be too many to keep in memory, so
 * they are read once for the plan, and again for the writes.
 */
record MountItemReader(ApiItemSource source, ApiItems items) {
  /**
   * Runs {@code onRead} for each item on the calling thread, and then {@code action}. The actions
   * run in parallel, unless the items depend on or disturb each other.
   */
  void forEach(Consumer<ApiItem> onRead, Receiver<ApiItem> action)
      throws IOException, InterruptedException {
    List<ApiItem> deferredItems = new ArrayList<>();
    ParallelCalls.run(
        source.liveMount.api().parallelism(),
        calls ->
            items.read(item -> {
              onRead.accept(item);
              if (items.mustBeWrittenInOrder()) {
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

  /** Returns an item's key in the {@link PlanDraft}, which is based on its target path. */
  String keyOf(ApiItem item) {
    return source.liveMount.fullPath() + source.targetOf(item.name()) + item.sharedPathSuffix();
  }

  /** Returns a task that compares an item with the running cluster each time that it runs. */
  Task<LiveComparison> comparisonTaskFor(ApiItem item) {
    return () -> item.comparer().compare(source.targetOf(item.name()));
  }
}

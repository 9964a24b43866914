package vaultsnapshot.recovery.recover.plan;

import java.io.IOException;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.recovery.snapshot.Folders;
import vaultsnapshot.recovery.write.compare.Difference;
import vaultsnapshot.recovery.write.compare.LiveComparison;
import vaultsnapshot.recovery.write.references.ReferenceChange;

/** Collects the {@link Findings} of one step. Several threads of that step can add decisions. */
public final class FindingsBuilder {
  private final RecoveryRequest request;
  private final Runnable onCompared;
  private final AtomicInteger same = new AtomicInteger();
  private final Map<String, Decision> decisions = new ConcurrentHashMap<>();
  private final Map<String, ReferenceChange> references = new ConcurrentHashMap<>();
  private final Set<String> found = new HashSet<>();
  private final Set<String> usedExclusions = new HashSet<>();
  private final Set<String> folders = new HashSet<>();

  /**
   * @param earlier what the steps before have found
   * @param onCompared runs for each compared item
   */
  public FindingsBuilder(RecoveryRequest request, Findings earlier, Runnable onCompared) {
    this.request = request;
    this.onCompared = onCompared;
    found.addAll(earlier.found());
  }

  /** Decides about an item. One that is entirely the same is only counted. */
  public void add(String path, Difference difference, boolean isNamed, ReferenceChange change) {
    if (difference.state() == Difference.State.SAME
        && difference.lost().isEmpty()
        && difference.problems().isEmpty()) {
      same.incrementAndGet();
    }
    if (!difference.equals(Difference.SAME)) {
      decisions.put(path, Decision.of(difference, isNamed, request.overwrite()));
    }
    if (!change.isEmpty()) {
      references.put(path, change);
    }
    onCompared.run();
  }

  /** Compares an item with the live cluster. If Vault refuses that, the others go on. */
  public void compare(String path, Task<LiveComparison> compare, boolean isNamed)
      throws IOException, InterruptedException {
    try {
      LiveComparison live = compare.run();
      add(path, live.difference(), isNamed, live.references());
    } catch (ExplainedException failure) {
      refuse(path, failure.getMessage());
      request.stopInOutage(failure);
    }
  }

  public void refuse(String path, String reason) {
    decisions.put(path, Decision.refusal(reason));
  }

  /** Notes that the snapshot has an item, and returns whether the user wants it. */
  public boolean wants(Selection selection, String item) {
    selection.lackingSlashFor(item).ifPresent(folder -> folders.add(folder.path()));
    if (!selection.excludes(item)) {
      return selection.contains(item);
    }
    Folders.upFrom(item).stream()
        .filter(selection.excluded()::contains)
        .forEach(usedExclusions::add);
    markFound(selection, item);
    return false;
  }

  /** Notes that the paths which ask for an item have something to compare. */
  public void markFound(Selection selection, String item) {
    selection.pathsOf(item).forEach(this::markFound);
  }

  public void markFound(WantedPath path) {
    found.add(path.path());
  }

  public boolean isFound(WantedPath path) {
    return found.contains(path.path());
  }

  /** Returns whether the snapshot has a folder with the name of this item. */
  public boolean isFolder(WantedPath item) {
    return folders.contains(item.path());
  }

  public Findings build() {
    return new Findings(
        Map.copyOf(decisions),
        Map.copyOf(references),
        same.get(),
        Set.copyOf(found),
        Set.copyOf(usedExclusions));
  }
}

package vaultsnapshot.recovery.recover.plan;

import java.io.IOException;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.function.UnaryOperator;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.recovery.recover.references.ReferenceChange;

/** Collects what happens to each item, by its complete path. Several threads can add to it. */
public final class Decisions {
  private final RecoveryRequest request;
  private final IntConsumer progress;
  private final AtomicInteger compared = new AtomicInteger();
  private final AtomicInteger same = new AtomicInteger();
  private final Map<String, Decision> byPath = new ConcurrentSkipListMap<>();
  private final Map<String, ReferenceChange> references = new ConcurrentHashMap<>();

  /**
   * @param progress receives the number of compared items
   */
  public Decisions(RecoveryRequest request, IntConsumer progress) {
    this.request = request;
    this.progress = progress;
  }

  /** Decides about an item. One that is entirely the same is only counted. */
  public Decision add(String path, Difference difference, boolean isNamed, ReferenceChange change) {
    Decision decision = Decision.of(difference, isNamed, request.overwrite());
    if (difference.state() == Difference.State.SAME
        && difference.lost().isEmpty()
        && difference.problems().isEmpty()) {
      same.incrementAndGet();
    }
    if (!difference.equals(Difference.SAME)) {
      byPath.put(path, decision);
    }
    if (decision.writes() && !change.isEmpty()) {
      references.put(path, change);
    }
    progress.accept(compared.incrementAndGet());
    return decision;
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

  /** Notes an item that can't come back, also if it was planned before. */
  public void refuse(String path, String reason) {
    byPath.put(path, Decision.refusal(reason));
    references.remove(path);
  }

  /** Adds to what the plan says about an item. */
  public void amend(String path, UnaryOperator<Difference> change) {
    Decision before =
        byPath.getOrDefault(path, new Decision(Decision.Action.NONE, Difference.SAME));
    if (before.promisesItem()) {
      byPath.put(path, new Decision(before.action(), change.apply(before.difference())));
    }
  }

  /** Forgets the items of an engine that comes back as a whole. */
  public void forgetFolder(String folder) {
    byPath.keySet().removeIf(path -> path.startsWith(folder));
    references.keySet().removeIf(path -> path.startsWith(folder));
  }

  public boolean writes(String path) {
    Decision decision = byPath.get(path);
    return decision != null && decision.writes();
  }

  public boolean writesIn(String folder) {
    return byPath.keySet().stream().anyMatch(path -> path.startsWith(folder) && writes(path));
  }

  public Map<String, Decision> all() {
    return Collections.unmodifiableMap(byPath);
  }

  /** Returns what the planned writes do to IDs. */
  public Map<String, ReferenceChange> references() {
    return Collections.unmodifiableMap(references);
  }

  /** Returns the number of items that Vault already has. */
  public int same() {
    return same.get();
  }
}

package vaultsnapshot.recovery.recover.model;

import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.DifferenceAndWrite;
import vaultsnapshot.recovery.compare.IdChanges;
import vaultsnapshot.recovery.pause.PauseContent;
import vaultsnapshot.recovery.plan.DroppedPaths;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * Collects the results of planning a {@code recover} run: the decision for each item, and what the
 * pause would write. Refusing an item later removes its write from the plan, whether that write was
 * assigned to the API or to the pause.
 *
 * <p>An item's <em>key</em> is its path including the namespace, plus {@link #SHARED_PATH_SUFFIX}
 * if another item has the same path. {@link #pathOf} turns a key into a path.
 *
 * <p>Several threads can compare, add, refuse and look up decisions at the same time. Everything
 * else, including the pause's content, belongs to the planning thread.
 */
public final class PlanDraft {
  /** Tells apart two items at one path, such as KV's settings and a secret named "config". */
  public static final String SHARED_PATH_SUFFIX = "\0";

  private final RecoveryRequest request;
  private final DroppedPaths dropped;
  private final Runnable onCompared;

  /** Which of the user's paths and exclusions have matched an item so far. */
  private final PathMatches pathMatches;

  /** The decision for each item that differs, by key. */
  private final Map<String, Decision> decisions = new ConcurrentSkipListMap<>();

  private final Map<String, IdChanges> idChangesByKey = new ConcurrentHashMap<>();
  private final Map<String, FullPath> snapshotPathsByKey = new ConcurrentHashMap<>();
  private final AtomicInteger unchangedCount = new AtomicInteger();

  /** What the pause would write for each item, by key. The API planner skips these items. */
  private final Map<String, PauseContent> pauseContentByKey = new TreeMap<>();

  /** The pause's items that the API would have written if the run needed no pause. */
  private final Set<String> apiWritableKeys = new HashSet<>();

  /** Items that the prompt or a saved plan has {@code dropped} get no decision. */
  public PlanDraft(RecoveryRequest request, DroppedPaths dropped, Runnable onCompared) {
    this(request, dropped, onCompared, new PathMatches());
  }

  private PlanDraft(
      RecoveryRequest request, DroppedPaths dropped, Runnable onCompared, PathMatches pathMatches) {
    this.pathMatches = pathMatches;
    this.dropped = dropped;
    this.request = request;
    this.onCompared = onCompared;
  }

  /** Lets a planning step be repeated from the same state. The copy shares {@link #pathMatches}. */
  public PlanDraft copy() {
    PlanDraft copy = new PlanDraft(request, dropped, onCompared, pathMatches);
    copy.decisions.putAll(decisions);
    copy.idChangesByKey.putAll(idChangesByKey);
    copy.snapshotPathsByKey.putAll(snapshotPathsByKey);
    copy.unchangedCount.set(unchangedCount.get());
    copy.pauseContentByKey.putAll(pauseContentByKey);
    copy.apiWritableKeys.addAll(apiWritableKeys);
    return copy;
  }

  /** Only counts an unchanged item. {@code hasExactPath} means not just selected by a prefix. */
  public void add(String key, Difference difference, boolean hasExactPath, IdChanges changes) {
    boolean mayOverwrite =
        request.allowsOverwrite()
            || (hasExactPath && request.hasOption(RecoveryRequest.RecoverOption.OVERWRITE_NAMED));
    add(key, Decision.of(difference, hasExactPath, mayOverwrite), changes);
  }

  public void add(String key, Decision decision, IdChanges changes) {
    Difference difference = decision.difference();
    boolean matchesSnapshot =
        difference.state() == Difference.State.SAME
            && difference.omissions().isEmpty()
            && difference.problems().isEmpty();
    if (matchesSnapshot) {
      unchangedCount.incrementAndGet();
    }
    // A matching item is recorded too if it has something to report, such as a remark.
    if (!difference.equals(Difference.SAME)) {
      putUnlessDropped(key, decision);
    }
    if (!changes.isEmpty()) {
      idChangesByKey.put(key, changes);
    }
    onCompared.run();
  }

  /** Records where an item comes from, if its mount has moved or {@code --to} redirects it. */
  public void setPathInSnapshot(String key, FullPath path) {
    snapshotPathsByKey.put(key, path);
  }

  public Optional<FullPath> otherPathInSnapshot(String key) {
    return Optional.ofNullable(snapshotPathsByKey.get(key));
  }

  /** Claims an item for the pause, so that the API planner skips it, even if it is refused. */
  public void assignToPause(String key, PauseContent content, boolean isWritableByApi) {
    pauseContentByKey.put(key, content);
    if (isWritableByApi) {
      apiWritableKeys.add(key);
    }
  }

  /** Reports an item as failed instead of writing it, even if it was already planned. */
  public void refuse(String key, Note reason) {
    refuse(key, List.of(reason));
  }

  public void refuse(String key, List<Note> reasons) {
    putUnlessDropped(key, Decision.refusal(reasons));
  }

  private void putUnlessDropped(String key, Decision decision) {
    if (!isDropped(key)) {
      decisions.put(key, decision);
    }
  }

  public static FullPath pathOf(String key) {
    return new FullPath(key.replace(SHARED_PATH_SUFFIX, ""));
  }

  /** Changes an item's difference, unless its action is {@code KEEP_CURRENT} or {@code REFUSE}. */
  public void amend(String key, UnaryOperator<Difference> change) {
    Decision old = decisions.getOrDefault(key, new Decision(Decision.Action.NONE, Difference.SAME));
    if (old.willMatchSnapshot()) {
      putUnlessDropped(key, new Decision(old.action(), change.apply(old.difference())));
    }
  }

  public void removeDecisionsBelow(String prefix) {
    decisions.keySet().removeIf(key -> key.startsWith(prefix));
  }

  /** Records a comparison's decision. A failure refuses only this item, unless Vault is down. */
  public void compareAndAdd(
      String key, IoSupplier<DifferenceAndWrite> comparisonTask, boolean hasExactPath)
      throws IOException, InterruptedException {
    try {
      DifferenceAndWrite comparison = comparisonTask.get();
      add(key, comparison.difference(), hasExactPath, comparison.idChanges());
    } catch (ExplainedException failure) {
      refuse(key, ItemProblem.ERROR.note(Failures.message(failure)));
      if (failure.canRetry()) {
        // Fail now if Vault is down. Otherwise, thousands of further requests would each time out.
        request.api().requireReachable();
      }
    }
  }

  public PathMatches pathMatches() {
    return pathMatches;
  }

  public Map<String, Decision> decisions() {
    return Collections.unmodifiableMap(decisions);
  }

  public DroppedPaths dropped() {
    return dropped;
  }

  public boolean isDropped(String key) {
    return dropped.contains(pathOf(key));
  }

  public Difference differenceOf(String key) {
    Decision decision = decisions.get(key);
    return decision == null ? Difference.SAME : decision.difference();
  }

  public int unchangedCount() {
    return unchangedCount.get();
  }

  public boolean isAssignedToPause(String key) {
    return pauseContentByKey.containsKey(key);
  }

  public PauseContent pauseContent() {
    return PauseContent.join(List.copyOf(pauseContentByItem().values()));
  }

  /** Returns what the pause writes for each item. Keys keep their suffix, to stay distinct. */
  public Map<FullPath, PauseContent> pauseContentByItem() {
    Map<FullPath, PauseContent> parts = new LinkedHashMap<>();
    pauseContentByKey.forEach((key, content) -> {
      if (willWrite(key)) {
        parts.put(new FullPath(key), content);
      }
    });
    return parts;
  }

  public boolean hasApiWritableItemsInPause() {
    return apiWritableKeys.stream().anyMatch(this::willWrite);
  }

  public boolean willWrite(String key) {
    Decision decision = decisions.get(key);
    return decision != null && decision.writes();
  }

  public boolean writesUnder(String prefix) {
    return decisions.keySet().stream().anyMatch(key -> key.startsWith(prefix) && willWrite(key));
  }

  /** Feeds the check for broken references. An unwritten item keeps only the IDs it depends on. */
  public Map<String, IdChanges> idChanges() {
    Map<String, IdChanges> changesByKey = new HashMap<>(idChangesByKey);
    changesByKey.replaceAll((key, change) -> willWrite(key) ? change : change.dependenciesOnly());
    changesByKey.values().removeIf(IdChanges::isEmpty);
    return changesByKey;
  }
}

package vaultsnapshot.recovery.recover.model;

import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.LiveComparison;
import vaultsnapshot.recovery.compare.ReferenceChange;
import vaultsnapshot.recovery.pause.PauseContent;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.PathsLeftOut;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.names.PathPrefixes;

/**
 * Collects the results of planning a {@code recover} run: the decision for each item, and what the
 * pause would write. All paths include the namespace.
 *
 * <p>Several threads can compare items at the same time. Refusing an item later removes its write
 * from the plan, whether that write was assigned to the API or to the pause.
 */
public final class PlanDraft {
  /**
   * A suffix that is appended to a path to get a distinct map key for a second item at that path.
   * For example, a KV engine's settings and a secret named {@code config} share a path.
   */
  public static final String SHARED_PATH_SUFFIX = "\0";

  private final RecoveryRequest request;
  private final PathsLeftOut leftOut;
  private final Runnable onCompared;

  /**
   * The decision for each item that differs, by path. {@code references} has the IDs and references
   * that each item's write would add or remove.
   */
  private final Map<String, Decision> decisions = new ConcurrentSkipListMap<>();

  private final Map<String, ReferenceChange> references = new ConcurrentHashMap<>();

  /** The number of items that already match the snapshot. */
  private final AtomicInteger unchangedCount = new AtomicInteger();

  /**
   * What the pause would write for each item that is assigned to it, by path. The API planner skips
   * these items.
   */
  private final Map<String, PauseContent> inPause = new TreeMap<>();

  /** The items in {@link #inPause} that the API would have written if the run needed no pause. */
  private final Set<String> insteadOfApi = new HashSet<>();

  /** The requested paths that match something in the snapshot. */
  private final Set<String> found = new HashSet<>();

  private final Set<String> usedExclusions = new HashSet<>();

  /** The requested paths that lack a trailing slash, although the snapshot has items below them. */
  private final Set<String> prefixes = new HashSet<>();

  /**
   * Creates an empty draft.
   *
   * @param leftOut the exact paths of the items that must stay unchanged. No decision is recorded
   *     for them
   * @param onCompared a progress callback, which runs once for each compared item
   */
  public PlanDraft(RecoveryRequest request, PathsLeftOut leftOut, Runnable onCompared) {
    this.leftOut = leftOut;
    this.request = request;
    this.onCompared = onCompared;
  }

  /**
   * Returns a copy of the decisions and the pause's content, so that a planning step can be
   * repeated from the same state. The copy doesn't record which requested paths were found.
   */
  public PlanDraft copy() {
    PlanDraft copy = new PlanDraft(request, leftOut, onCompared);
    copy.decisions.putAll(decisions);
    copy.references.putAll(references);
    copy.unchangedCount.set(unchangedCount.get());
    copy.inPause.putAll(inPause);
    copy.insteadOfApi.addAll(insteadOfApi);
    return copy;
  }

  /**
   * Decides what to do with a compared item, and records the decision. An unchanged item is only
   * counted.
   *
   * @param isNamed whether the user selected the item by its own path, and not only by a prefix
   */
  public void add(String path, Difference difference, boolean isNamed, ReferenceChange change) {
    add(
        path,
        Decision.of(
            difference,
            isNamed,
            request.overwrite()
                || (isNamed && request.allows(RecoveryRequest.RecoverOption.OVERWRITE_NAMED))),
        change);
  }

  public void add(String path, Decision decision, ReferenceChange change) {
    Difference difference = decision.difference();
    if (difference.state() == Difference.State.SAME
        && difference.omissions().isEmpty()
        && difference.problems().isEmpty()) {
      unchangedCount.incrementAndGet();
    }
    if (!difference.equals(Difference.SAME)) {
      decide(path, decision);
    }
    if (!change.isEmpty()) {
      references.put(path, change);
    }
    onCompared.run();
  }

  /**
   * Assigns an item to the pause, which writes it as storage records.
   *
   * @param hasApi whether the item would be written through the API if the run needed no pause
   */
  public void assignToPause(String path, PauseContent content, boolean hasApi) {
    inPause.put(path, content);
    if (hasApi) {
      insteadOfApi.add(path);
    }
  }

  /** Refuses an item, even if it was already planned. */
  public void refuse(String path, Note reason) {
    refuse(path, List.of(reason));
  }

  public void refuse(String path, List<Note> reasons) {
    decide(path, Decision.refusal(reasons));
  }

  private void decide(String path, Decision decision) {
    if (!isLeftOut(path)) {
      decisions.put(path, decision);
    }
  }

  /**
   * Returns the item's Vault path for a key in the map of decisions, without the suffix {@code
   * SHARED_PATH_SUFFIX}.
   */
  public static FullPath pathOf(String key) {
    return new FullPath(key.replace(SHARED_PATH_SUFFIX, ""));
  }

  /**
   * Applies a function to the {@code Difference} in an item's decision, for example to add a note.
   * Does nothing if the item is kept or refused.
   */
  public void amend(String path, UnaryOperator<Difference> change) {
    Decision before =
        decisions.getOrDefault(path, new Decision(Decision.Action.NONE, Difference.SAME));
    if (before.willMatchSnapshot()) {
      decide(path, new Decision(before.action(), change.apply(before.difference())));
    }
  }

  /**
   * Removes the decisions for all items below a mount's path, because the mount is recovered as a
   * whole instead.
   */
  public void removeDecisionsBelow(String prefix) {
    decisions.keySet().removeIf(path -> path.startsWith(prefix));
  }

  /**
   * Compares an item with the running cluster, and records the decision. If the comparison fails,
   * only this item is refused, unless Vault is unreachable.
   */
  public void compare(String path, Task<LiveComparison> compare, boolean isNamed)
      throws IOException, InterruptedException {
    try {
      LiveComparison live = compare.run();
      add(path, live.difference(), isNamed, live.references());
    } catch (ExplainedException failure) {
      refuse(path, ItemProblem.ERROR.note(Failures.message(failure)));
      if (failure.canRetry()) {
        // Fail now if Vault is down. Otherwise, thousands of further requests would each time out.
        request.api().ping();
      }
    }
  }

  /**
   * Returns whether the user has selected an item of the snapshot. Also records which exclusions
   * match the item, and which requested path would match it with a trailing slash.
   */
  public boolean recordAndTestSelected(Selection selection, String item) {
    selection.lackingSlashFor(item).ifPresent(folder -> prefixes.add(folder.path()));
    if (!selection.excludes(item)) {
      return selection.contains(item);
    }
    PathPrefixes.selfAndParents(item).stream()
        .filter(selection.excluded()::contains)
        .forEach(usedExclusions::add);
    markFound(selection, item);
    return false;
  }

  /** Marks the requested paths that cover an item as found in the snapshot. */
  public void markFound(Selection selection, String item) {
    selection.pathsOf(item).forEach(this::markFound);
  }

  public void markFound(WantedPath path) {
    found.add(path.path());
  }

  public boolean isFound(WantedPath path) {
    return found.contains(path.path());
  }

  /**
   * Returns whether a requested path lacks a trailing slash, although the snapshot has items below
   * it.
   */
  public boolean lacksTrailingSlash(WantedPath item) {
    return prefixes.contains(item.path());
  }

  public Map<String, Decision> decisions() {
    return Collections.unmodifiableMap(decisions);
  }

  public PathsLeftOut leftOut() {
    return leftOut;
  }

  public boolean isLeftOut(String key) {
    return leftOut.contains(pathOf(key));
  }

  public Difference differenceOf(String key) {
    Decision decision = decisions.get(key);
    return decision == null ? Difference.SAME : decision.difference();
  }

  public int unchangedCount() {
    return unchangedCount.get();
  }

  public boolean isAssignedToPause(String path) {
    return inPause.containsKey(path);
  }

  /** Returns everything that the pause writes. */
  public PauseContent pause() {
    return PauseContent.join(List.copyOf(pauseParts().values()));
  }

  /** Returns what the pause writes for each item, by the item's path. */
  public Map<FullPath, PauseContent> pauseParts() {
    Map<FullPath, PauseContent> parts = new LinkedHashMap<>();
    inPause.forEach((key, content) -> {
      if (writes(key)) {
        parts.put(new FullPath(key), content);
      }
    });
    return parts;
  }

  public boolean pauseReplacesApi() {
    return insteadOfApi.stream().anyMatch(this::writes);
  }

  public boolean writes(String path) {
    Decision decision = decisions.get(path);
    return decision != null && decision.writes();
  }

  public boolean writesIn(String prefix) {
    return decisions.keySet().stream().anyMatch(path -> path.startsWith(prefix) && writes(path));
  }

  /**
   * Returns the input for the reference check, by path: the IDs and references that each planned
   * write adds or removes, and only the dependencies of each item that isn't written.
   */
  public Map<String, ReferenceChange> referencesOfWrites() {
    Map<String, ReferenceChange> written = new HashMap<>(references);
    written.replaceAll((path, change) -> writes(path) ? change : change.dependenciesOnly());
    written.values().removeIf(ReferenceChange::isEmpty);
    return written;
  }

  /**
   * Returns the excluded paths that match no item, although a requested path above them was found
   * in the snapshot. An excluded entity or group needs no requested path above it, because it can
   * be a member of a requested group. It is checked if any requested entity or group was found.
   */
  public List<String> findUnusedExclusions(Selection selection) {
    return selection.excluded().stream()
        .filter(path -> !usedExclusions.contains(path))
        .filter(path ->
            PathPrefixes.selfAndParents(path).stream().anyMatch(found::contains)
                || found.stream()
                    .anyMatch(typed -> WantedPath.of(typed).mayLinkTo(WantedPath.of(path))))
        .sorted()
        .toList();
  }
}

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
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.PathsLeftOut;
import vaultsnapshot.recovery.plan.Problem;
import vaultsnapshot.recovery.snapshot.Folders;
import vaultsnapshot.recovery.snapshot.FullPath;

/**
 * What the steps of the planner have found out so far. Paths are complete. Several threads of a
 * step can compare items. A later refusal removes an item from the plan, whether it was routed to
 * the API or the pause.
 */
public final class Findings {
  /**
   * The key suffix for a second item at the same path, such as a KV engine's settings and a secret
   * named {@code config}.
   */
  public static final String TWIN = "\0";

  private final RecoveryRequest request;
  private final PathsLeftOut withheld;
  private final Runnable onCompared;

  /** What happens to each item that differs, and what its write would do to IDs. */
  private final Map<String, Decision> decisions = new ConcurrentSkipListMap<>();

  private final Map<String, ReferenceChange> references = new ConcurrentHashMap<>();

  /** The number of items that already match the snapshot. */
  private final AtomicInteger same = new AtomicInteger();

  /**
   * What the pause would write of each item that it has compared. The API route skips these items.
   */
  private final Map<String, PauseContent> inPause = new TreeMap<>();

  /** The items in {@link #inPause} that the API would have written if the run needed no pause. */
  private final Set<String> insteadOfApi = new HashSet<>();

  /** The typed paths that match something in the snapshot. */
  private final Set<String> found = new HashSet<>();

  private final Set<String> usedExclusions = new HashSet<>();

  /** The typed paths that would match a folder, if they had a slash at their end. */
  private final Set<String> folders = new HashSet<>();

  /**
   * @param withheld the exact paths that must stay as they are
   * @param onCompared runs for each compared item
   */
  public Findings(RecoveryRequest request, PathsLeftOut withheld, Runnable onCompared) {
    this.withheld = withheld;
    this.request = request;
    this.onCompared = onCompared;
  }

  /** Returns a copy of the decisions, for a step that may have to start again. */
  public Findings copy() {
    Findings copy = new Findings(request, withheld, onCompared);
    copy.decisions.putAll(decisions);
    copy.references.putAll(references);
    copy.same.set(same.get());
    copy.inPause.putAll(inPause);
    copy.insteadOfApi.addAll(insteadOfApi);
    return copy;
  }

  /** Records the decision for an item. An unchanged item is only counted. */
  public void add(String path, Difference difference, boolean isNamed, ReferenceChange change) {
    add(
        path,
        Decision.of(
            difference,
            isNamed,
            request.overwrite()
                || (isNamed && request.may(RecoveryRequest.Permission.OVERWRITE_NAMED))),
        change);
  }

  public void add(String path, Decision decision, ReferenceChange change) {
    Difference difference = decision.difference();
    if (difference.state() == Difference.State.SAME
        && difference.lost().isEmpty()
        && difference.problems().isEmpty()) {
      same.incrementAndGet();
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
   * Says that an item goes into the pause.
   *
   * @param hasApi whether the API would have written it, had the run not paused
   */
  public void putInPause(String path, PauseContent content, boolean hasApi) {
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
    if (!isWithheld(path)) {
      decisions.put(path, decision);
    }
  }

  /** Returns the path under which a plan lists an item. */
  public static FullPath pathOf(String key) {
    return new FullPath(key.replace(TWIN, ""));
  }

  /** Updates an item's difference, unless the item is kept or refused. */
  public void amend(String path, UnaryOperator<Difference> change) {
    Decision before =
        decisions.getOrDefault(path, new Decision(Decision.Action.NONE, Difference.SAME));
    if (before.promisesItem()) {
      decide(path, new Decision(before.action(), change.apply(before.difference())));
    }
  }

  /** Forgets the items of a mount that is recovered as a whole. */
  public void forgetFolder(String folder) {
    decisions.keySet().removeIf(path -> path.startsWith(folder));
  }

  /** Compares an item with the live cluster. If Vault refuses that, the others go on. */
  public void compare(String path, Task<LiveComparison> compare, boolean isNamed)
      throws IOException, InterruptedException {
    try {
      LiveComparison live = compare.run();
      add(path, live.difference(), isNamed, live.references());
    } catch (ExplainedException failure) {
      refuse(path, Problem.ERROR.note(Failures.message(failure)));
      if (failure.canRetry()) {
        // In an outage, thousands of requests would each time out.
        request.api().ping();
      }
    }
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

  /** Returns whether the snapshot has a folder with the name of this item. */
  public boolean isFolder(WantedPath item) {
    return folders.contains(item.path());
  }

  public Map<String, Decision> decisions() {
    return Collections.unmodifiableMap(decisions);
  }

  public PathsLeftOut withheld() {
    return withheld;
  }

  public boolean isWithheld(String key) {
    return withheld.contains(pathOf(key));
  }

  public Difference differenceOf(String key) {
    Decision decision = decisions.get(key);
    return decision == null ? Difference.SAME : decision.difference();
  }

  public int same() {
    return same.get();
  }

  public boolean isInPause(String path) {
    return inPause.containsKey(path);
  }

  /** Returns what the pause writes. */
  public PauseContent pause() {
    return PauseContent.join(List.copyOf(pauseParts().values()));
  }

  /** Returns what the pause writes for each item. */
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

  public boolean writesIn(String folder) {
    return decisions.keySet().stream().anyMatch(path -> path.startsWith(folder) && writes(path));
  }

  /** Returns what the planned writes do to IDs, and what the other compared items depend on. */
  public Map<String, ReferenceChange> referencesOfWrites() {
    Map<String, ReferenceChange> written = new HashMap<>(references);
    written.replaceAll((path, change) -> writes(path) ? change : change.withoutWrite());
    written.values().removeIf(ReferenceChange::isEmpty);
    return written;
  }

  /**
   * Returns the exclusions that match nothing, although the snapshot has the requested path above
   * them. An excluded entity or group is checked whenever an identity was found, because it can be
   * a member outside the requested paths.
   */
  public List<String> findUnusedExclusions(Selection selection) {
    return selection.excluded().stream()
        .filter(path -> !usedExclusions.contains(path))
        .filter(path ->
            Folders.upFrom(path).stream().anyMatch(found::contains)
                || found.stream()
                    .anyMatch(typed -> WantedPath.of(typed).mayLinkTo(WantedPath.of(path))))
        .sorted()
        .toList();
  }
}

package vaultsnapshot.recovery.recover;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.recover.RecoveryPlan.Action;
import vaultsnapshot.recovery.recover.RecoveryPlan.Decision;
import vaultsnapshot.recovery.recover.online.ApiItems;
import vaultsnapshot.recovery.recover.online.Difference;
import vaultsnapshot.recovery.recover.online.Difference.State;
import vaultsnapshot.recovery.recover.online.Item;
import vaultsnapshot.recovery.recover.online.MissingEngine;
import vaultsnapshot.recovery.recover.online.RecoveryRequest;
import vaultsnapshot.recovery.recover.online.Selection;
import vaultsnapshot.recovery.recover.paused.MergedItem;
import vaultsnapshot.recovery.snapshot.MissingFromSnapshotException;
import vaultsnapshot.recovery.snapshot.edit.LostMount;

/** Compares items of a snapshot with the live cluster, and collects the plan. It writes nothing. */
final class PlanBuilder {
  private static final int SHOWN = 20;

  private final RecoveryRequest request;
  private final IntConsumer progress;
  private final AtomicInteger compared = new AtomicInteger();
  private final AtomicInteger same = new AtomicInteger();
  private final Map<String, Decision> decisions = new ConcurrentSkipListMap<>();
  private final Map<String, MissingEngine> missingEngines = new LinkedHashMap<>();
  private final Map<String, PlannedEngine> engines = new LinkedHashMap<>();
  private final Map<String, String> losses = new LinkedHashMap<>();
  private final Set<LostMount> wholeMounts = new LinkedHashSet<>();
  private final Map<String, MergedItem> merged = new TreeMap<>();
  private final Map<Selection, String> absent = new LinkedHashMap<>();
  private final Set<String> uncompared = new TreeSet<>();
  private final List<SelectedItems> sources = new ArrayList<>();

  /**
   * @param progress receives the number of compared items
   */
  PlanBuilder(RecoveryRequest request, IntConsumer progress) {
    this.request = request;
    this.progress = progress;
  }

  /** Enables an engine again before anything is written. */
  void addEngine(MissingEngine engine) {
    missingEngines.put(engine.shownPath(), engine);
  }

  /** Notes an engine that must still be the same when the writing begins. */
  void useEngine(PlannedEngine engine) {
    engines.putIfAbsent(engine.shownPath(), engine);
  }

  /** Notes what the API can't bring back of an engine that was disabled. */
  void addLoss(String engine, String lost) {
    losses.put(engine, lost);
  }

  boolean hasWholeMount(LostMount mount) {
    return wholeMounts.contains(mount);
  }

  void addWholeMount(LostMount mount) {
    wholeMounts.add(mount);
  }

  /** Notes a path in a selected folder that only comes back as its records. */
  void addUncompared(String path) {
    uncompared.add(path);
  }

  /** Forgets the uncompared paths that the user has typed too. */
  void markCompared(Predicate<String> paths) {
    uncompared.removeIf(paths);
  }

  /** Notes a path that the snapshot doesn't have. */
  void addAbsent(Selection selection, String reason) {
    absent.put(selection, reason);
  }

  /**
   * Compares the selected items.
   *
   * @throws MissingFromSnapshotException if there are none
   */
  void add(Selection selection, List<Item> settings, ApiItems items)
      throws IOException, InterruptedException {
    List<Selection> excluded = request.excluded();
    AtomicInteger found = new AtomicInteger();
    AtomicBoolean isFolder = new AtomicBoolean();
    TreeSet<String> others = new TreeSet<>();
    List<Selection> unmatched =
        new ArrayList<>(excluded.stream().filter(selection::contains).toList());
    ApiItems counted =
        receiver ->
            items.read(item -> {
              unmatched.removeIf(part -> part.targetOf(item.path()).isPresent());
              if (selection.targetOf(item.path()).isPresent()) {
                found.incrementAndGet();
              } else if (item.path().startsWith(selection.path() + "/")) {
                isFolder.set(true);
              } else if (others.size() < SHOWN) {
                others.add(item.path());
              }
              receiver.accept(item);
            });
    SelectedItems.Action compare = (item, target) -> compare(item, target, !selection.isFolder());
    new SelectedItems(selection, excluded, List.of(), counted).forEach(compare);
    if (found.get() == 0 && isFolder.get()) {
      throw new ExplainedException(
          "This is a folder. To recover all of it, type "
              + Printable.shellWord(selection.path() + "/"));
    }
    if (found.get() == 0) {
      throw new MissingFromSnapshotException(
          "%s isn't in this snapshot. %s"
              .formatted(
                  selection.path(),
                  others.isEmpty()
                      ? "Its engine is empty."
                      : "The snapshot has: " + Printable.line(String.join(", ", others))));
    }
    items.deleted().forEach(path -> unmatched.removeIf(part -> part.targetOf(path).isPresent()));
    // After a typing error, the command would replace exactly what the user wants to keep.
    if (!unmatched.isEmpty()) {
      throw unmatchedExclusion(unmatched.getFirst());
    }
    new SelectedItems(selection, excluded, settings, _ -> {}).forEach(compare);
    sources.add(new SelectedItems(selection, excluded, settings, items));
  }

  static InvalidInputException unmatchedExclusion(Selection part) {
    return new InvalidInputException(
        "--exclude",
        "%s isn't in this snapshot. Check the spelling. If it is a folder, add a slash"
            .formatted(Printable.line(part.path())));
  }

  /** Notes an item that can't come back. */
  void refuse(String path, String reason) {
    decisions.put(path, new Decision(Action.REFUSE, Difference.because(reason)));
  }

  /** Adds an item that comes back during the pause, if it differs and may be replaced. */
  void addMerged(MergedItem item, Difference difference, boolean named) {
    record(item.path(), difference, named);
    Decision decision = decisions.get(item.path());
    if (decision != null && decision.writes()) {
      merged.put(item.path(), item);
    }
  }

  private void record(String path, Difference difference, boolean named) {
    if (difference.state() == State.SAME && difference.lost().isEmpty()) {
      same.incrementAndGet();
    }
    if (!difference.equals(Difference.SAME)) {
      // A path that the user has named counts more than the folder that contains it.
      decisions.merge(path, decide(difference, named), (first, next) -> named ? next : first);
    }
  }

  private void compare(Item item, String path, boolean named)
      throws IOException, InterruptedException {
    try {
      Difference difference =
          missingEngines.keySet().stream().anyMatch(path::startsWith)
              ? item.whenMissing().read()
              : item.comparison().compare(path);
      record(path, difference, named);
    } catch (ExplainedException failure) {
      refuse(path, failure.getMessage());
      request.stopInOutage(failure);
    }
    progress.accept(compared.incrementAndGet());
  }

  /** A named item shows that the user wants it back, but not that Vault may lose a value. */
  private Decision decide(Difference difference, boolean named) {
    if (difference.state() == State.LOSES_VALUE && named && !request.overwrite()) {
      return new Decision(
          Action.REFUSE,
          Difference.because(
              "It has another value now, and Vault keeps no old version of it. To replace it, add --overwrite."));
    }
    Action action =
        switch (difference.state()) {
          case MISSING -> Action.ADD;
          case DIFFERENT, LOSES_VALUE ->
              named || request.overwrite() ? Action.REPLACE : Action.KEEP;
          case SAME -> difference.remarks().isEmpty() ? Action.NONE : Action.EXPIRES;
          case FINAL -> Action.REFUSE;
        };
    return new Decision(action, difference);
  }

  RecoveryPlan build() {
    missingEngines.keySet().removeIf(this::getsNothing);
    losses.keySet().removeIf(this::getsNothing);
    return new RecoveryPlan(
        Collections.unmodifiableMap(decisions),
        same.get(),
        List.copyOf(missingEngines.values()),
        List.copyOf(engines.values()),
        Collections.unmodifiableMap(losses),
        List.copyOf(wholeMounts),
        List.copyOf(merged.values()),
        Collections.unmodifiableMap(absent),
        List.copyOf(uncompared),
        sources.stream()
            .sorted(Comparator.comparingInt(source -> source.items().rank(source.selection())))
            .toList());
  }

  private boolean getsNothing(String engine) {
    return decisions.entrySet().stream()
        .noneMatch(item -> item.getValue().writes() && item.getKey().startsWith(engine));
  }
}

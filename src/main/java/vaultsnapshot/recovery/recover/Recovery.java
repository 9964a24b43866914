package vaultsnapshot.recovery.recover;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.tasks.ParallelCalls;
import vaultsnapshot.core.tasks.Receiver;
import vaultsnapshot.core.tasks.Step;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.core.vault.Polling;
import vaultsnapshot.recovery.contents.MissingFromSnapshotException;
import vaultsnapshot.recovery.contents.Mount;
import vaultsnapshot.recovery.recover.Difference.State;

/**
 * Compares items of a snapshot with the live cluster, and writes them back. Keeps only their paths
 * and differences in memory.
 */
public final class Recovery {
  private static final int SHOWN = 20;

  /** A standby of OpenBao answers reads itself, and shows a write a moment later. */
  private static final Duration STANDBY_DELAY = Duration.ofSeconds(2);

  private final List<Selection> excluded;
  private final boolean overwrite;
  private final Step vault;
  private final IntConsumer compared;

  private final List<Source> sources = new ArrayList<>();
  private final Map<String, MissingEngine> missingEngines = new LinkedHashMap<>();
  private final Map<String, String> losses = new LinkedHashMap<>();
  private final Map<String, Difference> chosen = new ConcurrentSkipListMap<>();
  private final Map<String, Difference> kept = new ConcurrentSkipListMap<>();
  private final Map<String, Difference> expiring = new ConcurrentSkipListMap<>();
  private final AtomicInteger comparisons = new AtomicInteger();
  private final AtomicInteger same = new AtomicInteger();
  private final Set<String> recovered = ConcurrentHashMap.newKeySet();
  private final UnrecoveredItems unrecovered = new UnrecoveredItems();
  private final Set<Mount> wholeMounts = new LinkedHashSet<>();
  private final Map<Selection, String> absent = new LinkedHashMap<>();

  /** The selected items of an engine. Its settings come first, because they limit new secrets. */
  private record Source(Selection selection, List<Item> settings, Items items) {}

  @FunctionalInterface
  private interface Action {
    void run(Item item, String target) throws IOException, InterruptedException;
  }

  /**
   * @param excluded what to leave out
   * @param overwrite whether to replace values that Vault would lose
   * @param vault fails if Vault doesn't answer at all, so that thousands of requests needn't time
   *     out
   * @param compared receives the number of compared items
   */
  Recovery(List<Selection> excluded, boolean overwrite, Step vault, IntConsumer compared) {
    this.excluded = excluded;
    this.overwrite = overwrite;
    this.vault = vault;
    this.compared = compared;
  }

  /** Enables an engine again before anything is written. */
  void addEngine(MissingEngine engine) {
    missingEngines.put(engine.path(), engine);
  }

  /** Notes what the API can't bring back of an engine that was disabled. */
  void addLoss(String engine, String lost) {
    losses.put(engine, lost);
  }

  /**
   * Compares the selected items.
   *
   * @throws MissingFromSnapshotException if there are none
   */
  void add(Selection selection, List<Item> settings, Items items)
      throws IOException, InterruptedException {

    AtomicInteger found = new AtomicInteger();
    AtomicBoolean isFolder = new AtomicBoolean();
    TreeSet<String> others = new TreeSet<>();
    List<Selection> unmatched =
        new ArrayList<>(excluded.stream().filter(selection::contains).toList());
    Items counted =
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
    Action compare = (item, target) -> compare(item, target, !selection.isFolder());
    forEach(new Source(selection, List.of(), counted), compare);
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
      throw new InvalidInputException(
          "--exclude",
          "%s isn't in this snapshot. Check the spelling. If it is a folder, add a slash"
              .formatted(Printable.line(unmatched.getFirst().path())));
    }
    forEach(new Source(selection, settings, _ -> {}), compare);
    sources.add(new Source(selection, settings, items));
  }

  void addWholeMount(Mount mount) {
    wholeMounts.add(mount);
  }

  /**
   * Returns the engines and login methods that need a {@link PausedRestore} instead of {@link
   * #write}.
   */
  public List<Mount> wholeMounts() {
    return List.copyOf(wholeMounts);
  }

  /** Notes a path that the snapshot doesn't have. */
  void addAbsent(Selection selection, String reason) {
    absent.put(selection, reason);
    // An engine is only enabled if it gets something.
    missingEngines.keySet().retainAll(chosen.keySet());
  }

  private void forEach(Source source, Action action) throws IOException, InterruptedException {
    for (Item item : source.settings()) {
      action.run(item, source.selection().targetOf(item.path()).orElse(item.path()));
    }
    ParallelCalls.run(calls -> {
      Receiver<Step> runner = source.items().areOrdered() ? Step::run : calls::add;
      source
          .items()
          .read(item -> {
            Optional<String> target = source.selection().targetOf(item.path());
            if (target.isPresent() && isWanted(item.path())) {
              runner.accept(() -> action.run(item, target.get()));
            }
          });
    });
  }

  private boolean isWanted(String path) {
    return excluded.stream().noneMatch(all -> all.targetOf(path).isPresent());
  }

  private void compare(Item item, String path, boolean named)
      throws IOException, InterruptedException {
    try {
      Difference difference =
          isInMissingEngine(path)
              ? new Difference(State.MISSING, 0, item.warnings().read())
              : item.comparison().compare(path);
      switch (difference.state()) {
        case MISSING -> chosen.put(path, difference);
        case DIFFERENT -> (named || overwrite ? chosen : kept).put(path, difference);
        case LOSES_VALUE -> {
          if (overwrite) {
            chosen.put(path, difference);
          } else if (named) {
            unrecovered.add(
                path,
                "It has another value now, and Vault keeps no old version of it. To replace it, add --overwrite.");
          } else {
            kept.put(path, difference);
          }
        }
        case SAME -> {
          same.incrementAndGet();
          difference.remarks().forEach(_ -> expiring.put(path, difference));
        }
        case FINAL -> unrecovered.add(path, difference.remarks().getFirst());
      }
    } catch (ExplainedException failure) {
      fail(path, failure);
    }
    compared.accept(comparisons.incrementAndGet());
  }

  private boolean isInMissingEngine(String path) {
    return missingEngines.keySet().stream().anyMatch(path::startsWith);
  }

  private void fail(String path, ExplainedException failure)
      throws IOException, InterruptedException {
    unrecovered.add(path, failure.getMessage());
    if (failure.canRetry()) {
      vault.run();
    }
  }

  /** Describes the differences, and what {@link #write} changes. Shows no values. */
  public String describe() {
    StringBuilder text = new StringBuilder();
    for (MissingEngine engine : missingEngines.values()) {
      text.append(
          "Vault has no secrets engine at %s, or your token may not use it. It will be enabled again, as with:\n  %s\n"
              .formatted(Printable.line(engine.path()), engine.command()));
    }
    text.append(describeLosses()).append(describeDeleted());
    append(text, "Missing in Vault", chosen, true);
    append(text, "Different, and will be replaced", chosen, false);
    appendUnchanged(text);
    text.append("The same: ").append(same);
    if (size() == 0) {
      text.append("\nNothing was changed.");
    }
    if (size() == 0 && kept.isEmpty() && unrecovered.isEmpty()) {
      text.append(" For older values, choose an earlier snapshot with --snapshot.");
    }
    return text.toString();
  }

  private void appendUnchanged(StringBuilder text) {
    append(text, "Different. To replace them, add --overwrite", kept, false);
    append(text, "The same, but Vault will delete them", expiring, false);
  }

  /** Names what nothing can bring back through Vault's API. */
  private String describeLosses() {
    return losses.entrySet().stream()
        .filter(
            engine -> chosen.keySet().stream().anyMatch(path -> path.startsWith(engine.getKey())))
        .map(engine ->
            "%s comes back without %s. To get that too, use --whole instead, while the engine is still disabled or empty.\n"
                .formatted(Printable.line(engine.getKey()), engine.getValue()))
        .collect(Collectors.joining());
  }

  /** People delete secrets on purpose, too, so these are no failure. */
  private String describeDeleted() {
    String paths =
        sources.stream()
            .flatMap(source -> source.items().deleted().stream())
            .filter(this::isWanted)
            .map(path -> "  " + Printable.line(path) + "\n")
            .collect(Collectors.joining());
    return paths.isEmpty()
        ? ""
        : "Skipped, because they were already deleted in the snapshot. To recover one, type its path:\n"
            + paths;
  }

  private static void append(
      StringBuilder text, String title, Map<String, Difference> differences, boolean missing) {
    List<String> lines =
        differences.entrySet().stream()
            .filter(entry -> (entry.getValue().state() == State.MISSING) == missing)
            .map(entry -> "  " + Printable.line(entry.getValue().describe(entry.getKey())))
            .toList();
    if (!lines.isEmpty()) {
      text.append("%s: %d\n%s\n".formatted(title, lines.size(), String.join("\n", lines)));
    }
  }

  /** Returns what {@link #write} writes, for the question. */
  public String subject() {
    return size() == 1 ? Printable.line(chosen.keySet().iterator().next()) : size() + " entries";
  }

  /** Returns how many items {@link #write} writes. */
  public int size() {
    return chosen.size();
  }

  /** Returns the paths that the snapshot doesn't have, with explanations. */
  public Map<Selection, String> absent() {
    return absent;
  }

  /** Returns whether no item was compared. */
  public boolean isEmpty() {
    return sources.isEmpty();
  }

  /** Returns everything that didn't come back until now. */
  public UnrecoveredItems unrecovered() {
    return unrecovered;
  }

  /**
   * Writes the items to the live cluster. A failure doesn't stop the others.
   *
   * @param written receives the number of recovered items
   * @return what was recovered
   * @throws IOException if an engine couldn't be enabled again. Then nothing was written
   */
  public String write(IntConsumer written) throws IOException, InterruptedException {
    for (MissingEngine engine : missingEngines.values()) {
      engine.enable();
    }
    Map<String, Difference> open = new ConcurrentSkipListMap<>(chosen);
    try {
      for (Source source : sources) {
        forEach(
            source,
            (item, target) -> {
              Difference confirmed = open.remove(target);
              if (confirmed != null) {
                write(item, target, confirmed);
                written.accept(recovered.size());
              }
            });
      }
    } catch (ExplainedException outage) {
      // This includes the writes that were under way.
      chosen.keySet().stream()
          .filter(path -> !recovered.contains(path))
          .forEach(path -> unrecovered.add(path, outage.getMessage()));
    }
    StringBuilder text = new StringBuilder("Recovered %s.\n".formatted(describeResult()));
    appendUnchanged(text.append(describeLosses()).append(describeDeleted()));
    if (sources.stream().anyMatch(source -> source.selection().isFolder())) {
      text.append(
          "If something was lost before this snapshot was taken, choose an earlier one with --snapshot.");
    }
    return text.toString().strip();
  }

  /**
   * Says how to go on if {@link #write} hasn't written everything. Otherwise, the text is empty.
   */
  public String describeRest() {
    return recovered.size() == size()
        ? ""
        : "Written and checked: %s. The same command writes only what is still missing."
            .formatted(describeResult());
  }

  private String describeResult() {
    return recovered.size() == size()
        ? subject()
        : "%d of %d entries".formatted(recovered.size(), size());
  }

  private void write(Item item, String path, Difference confirmed)
      throws IOException, InterruptedException {
    try {
      Difference now = isInMissingEngine(path) ? confirmed : item.comparison().compare(path);
      // An earlier item can have put it right.
      if (!now.equals(confirmed) && now.state() != State.SAME) {
        unrecovered.add(path, "It has changed since you started. Run the command again.");
        return;
      }
      Difference left = now.state() == State.SAME ? now : writeAndCompare(item, path);
      if (left.state() == State.SAME) {
        recovered.add(path);
        left.remarks().forEach(_ -> expiring.put(path, left));
      } else {
        unrecovered.add(
            path,
            "Vault accepted it, but it still differs: "
                + (left.state() == State.MISSING
                    ? "it is missing"
                    : String.join(", ", left.remarks())));
      }
    } catch (ExplainedException failure) {
      fail(path, failure);
    }
  }

  private static Difference writeAndCompare(Item item, String path)
      throws IOException, InterruptedException {
    item.write().accept(path);
    AtomicReference<Difference> last = new AtomicReference<>(Difference.MISSING);
    boolean same =
        Polling.until(
            STANDBY_DELAY,
            () -> {
              last.set(item.comparison().compare(path));
              return last.get().state() == State.SAME;
            });
    // This also reports the errors that the polling ignores.
    return same ? last.get() : item.comparison().compare(path);
  }
}

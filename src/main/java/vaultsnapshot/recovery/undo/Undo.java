package vaultsnapshot.recovery.undo;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.recovery.inspect.diff.Change;
import vaultsnapshot.recovery.inspect.diff.Change.Kind;
import vaultsnapshot.recovery.inspect.diff.ChangedItem;
import vaultsnapshot.recovery.inspect.diff.Scope;
import vaultsnapshot.recovery.inspect.diff.SnapshotDiff;
import vaultsnapshot.recovery.recover.RecoveryPlan;
import vaultsnapshot.recovery.recover.plan.Decision;
import vaultsnapshot.recovery.recover.plan.RecoveryRequest;
import vaultsnapshot.recovery.recover.plan.RecoveryRequest.Permission;
import vaultsnapshot.recovery.recover.plan.Selection;
import vaultsnapshot.recovery.recover.plan.WantedPath;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.items.RecordType;
import vaultsnapshot.recovery.snapshot.storage.StoredJson;

/**
 * Takes back what {@code diff} shows between two snapshots. Items that were added stay, and so do
 * those that were edited again after the second snapshot. Its paths are as the user types them.
 */
public final class Undo {
  private final DataApi api;
  private final String base;
  private final UndoChoice choice;
  private final OpenSnapshot from;
  private final Selection typed;
  private final Selection excluded;
  private final Set<String> lines;

  private final List<ChangedItem> chosen = new ArrayList<>();
  private final List<WantedPath> wanted = new ArrayList<>();
  private final Map<String, Stay> staying = new TreeMap<>();
  private final Map<String, Change> remaining = new HashMap<>();
  private long added;

  /** Why a change isn't taken back. */
  public enum Stay {
    EDITED_AGAIN,
    /**
     * An entity or group was created again, and then edited. What names its old ID doesn't work.
     */
    KEEPS_NEW_ID,

    /** It is a KV secret that was deleted before the first snapshot. */
    ALREADY_DELETED
  }

  /**
   * Compares the snapshots, and changes nothing.
   *
   * @param api reaches the cluster in the namespace in which the user types paths
   * @param to nothing means everything up to now
   * @param present a fresh snapshot of the cluster
   */
  public Undo(
      DataApi api,
      UndoChoice choice,
      OpenSnapshot from,
      Optional<OpenSnapshot> to,
      OpenSnapshot present)
      throws IOException, InterruptedException {
    this.api = api;
    this.base = api.namespace().isEmpty() ? "" : api.namespace() + "/";
    this.choice = choice;
    this.from = from;
    this.typed = itemsOrFolders(choice.paths());
    this.excluded = itemsOrFolders(choice.excluded());
    this.lines = Set.copyOf(choice.lines());
    from.namespace(api.namespace()); // Explains if it doesn't exist.
    if (to.isPresent() && to.get().takenAt().isBefore(from.takenAt())) {
      throw new InvalidInputException(
          "Arguments", "FROM is the later snapshot. Name the one before the accident first");
    }
    SnapshotDiff accident = compare(from, to.orElse(present));
    Optional<SnapshotDiff> later =
        to.isPresent() ? Optional.of(compare(to.get(), present)) : Optional.empty();
    if (accident.otherCluster() || later.filter(SnapshotDiff::otherCluster).isPresent()) {
      throw new ExplainedException(
          "A snapshot comes from another cluster than the one at VAULT_ADDR. 'undo' works only in the snapshots' own cluster.");
    }
    requireMatches(accident.items());
    LaterEdits edits = new LaterEdits(later.map(SnapshotDiff::items).orElse(List.of()));
    for (ChangedItem item : accident.items()) {
      choose(item, edits);
    }
    chooseQuotasOfEngines(later.map(SnapshotDiff::items).orElse(List.of()));
    if (staying.containsValue(Stay.EDITED_AGAIN)) {
      noteWhatRemains(present);
    }
  }

  private SnapshotDiff compare(OpenSnapshot before, OpenSnapshot after) throws IOException {
    return SnapshotDiff.between(before, after, new Scope(base, ""));
  }

  private Selection itemsOrFolders(List<String> paths) {
    List<WantedPath> all = new ArrayList<>();
    for (String path : paths) {
      WantedPath complete = WantedPath.of(path).withPrefix(base);
      all.addAll(List.of(complete, complete.asFolder()));
    }
    return Selection.of(all);
  }

  private static boolean matches(Selection selection, ChangedItem item) {
    return item.paths().stream().anyMatch(selection::contains);
  }

  /**
   * After a typing error, the command would take back too little, or what the user wants to keep.
   */
  private void requireMatches(List<ChangedItem> changes) throws InvalidInputException {
    Map<String, List<String>> options =
        Map.of(
            "--path",
            choice.paths(),
            "--exclude",
            choice.excluded(),
            "--old-credentials",
            choice.oldCredentials());
    for (Map.Entry<String, List<String>> option : options.entrySet()) {
      for (String path : option.getValue()) {
        Selection one = itemsOrFolders(List.of(path));
        if (changes.stream()
            .noneMatch(item -> matches(one, item) || isInDeletedEngine(base + path, item))) {
          throw unchanged(option.getKey(), path);
        }
      }
    }
    Set<String> changed =
        changes.stream().map(item -> item.change().path()).collect(Collectors.toSet());
    for (String line : choice.lines()) {
      if (!changed.contains(line)) {
        throw unchanged("--paths", line);
      }
    }
  }

  private static InvalidInputException unchanged(String option, String path) {
    return new InvalidInputException(
        option,
        "nothing has changed at %s in this time. Type it as 'diff' prints it"
            .formatted(Printable.line(path)));
  }

  /** An engine that was deleted is one change, whatever it contained. */
  private boolean isInDeletedEngine(String path, ChangedItem item) {
    String engine = base + item.change().path();
    return item.change().isEngine()
        && item.change().kind() == Kind.DELETED
        && path.startsWith(engine)
        && !path.equals(engine);
  }

  private void choose(ChangedItem item, LaterEdits edits) {
    Change change = item.change();
    boolean isAsked =
        (choice.paths().isEmpty() && lines.isEmpty())
            || matches(typed, item)
            || lines.contains(change.path());
    List<String> parts =
        choice.paths().stream().filter(path -> isInDeletedEngine(base + path, item)).toList();
    if ((!isAsked && parts.isEmpty()) || matches(excluded, item)) {
      return;
    }
    if (change.kind() == Kind.ADDED) {
      added += change.createdAgain() ? 0 : 1;
    } else if (item.wasDeleted()) {
      staying.put(change.path(), Stay.ALREADY_DELETED);
    } else if (edits.concern(item)) {
      staying.put(change.path(), Stay.EDITED_AGAIN);
    } else if (isAsked) {
      chosen.add(item);
      String path = base + change.path();
      wanted.add(
          change.isEngine() && change.kind() == Kind.CHANGED
              ? WantedPath.placeOf(path)
              : WantedPath.of(path));
    } else {
      parts.forEach(path -> wanted.add(WantedPath.of(base + path)));
    }
  }

  /**
   * Moving or disabling an engine's successor, as the plan asks, takes the quotas of that path
   * along. That is no edit of them.
   */
  private void chooseQuotasOfEngines(List<ChangedItem> later) throws IOException {
    Set<String> engines =
        chosen.stream()
            .filter(item -> item.change().isEngine() && item.change().kind() == Kind.DELETED)
            .map(item -> base + item.change().path())
            .collect(Collectors.toSet());
    Map<String, ChangedItem> quotas = new HashMap<>();
    for (ChangedItem item : later) {
      if (item.source().key().startsWith("sys/quotas/rate-limit/") && !matches(excluded, item)) {
        quotas.put(item.source().key(), item);
      }
    }
    for (Map.Entry<String, byte[]> record : from.getAll(quotas.keySet()).entrySet()) {
      JsonObject quota = StoredJson.parse(record.getKey(), record.getValue());
      String namespace =
          Json.text(quota, "namespace_path").filter(path -> !path.equals("root")).orElse("");
      if (engines.contains(namespace + Json.text(quota, "mount_path").orElse(""))) {
        ChangedItem item = Objects.requireNonNull(quotas.get(record.getKey()));
        staying.remove(item.change().path());
        chosen.add(item);
        wanted.add(WantedPath.of(base + item.change().path()));
      }
    }
  }

  /** An earlier {@code undo} is an edit too, after which nothing remains. */
  private void noteWhatRemains(OpenSnapshot present) throws IOException, InterruptedException {
    for (ChangedItem item : compare(from, present).items()) {
      Change change = item.change();
      if (staying.containsKey(change.path())
          && !KvHistory.isBack(item, base + change.path(), from, present)) {
        remaining.putIfAbsent(change.path(), change);
        if (change.createdAgain() && item.source().type().form() == RecordType.Form.IDENTITIES) {
          staying.put(change.path(), Stay.KEEPS_NEW_ID);
        }
      }
    }
    staying.keySet().retainAll(remaining.keySet());
  }

  /** Returns nothing if there is nothing to take back. */
  public Optional<RecoveryRequest> request() {
    if (wanted.isEmpty()) {
      return Optional.empty();
    }
    // A recovered entity joins its groups again, also those that stay as they are otherwise.
    List<String> untouched = choice.excluded().stream().map(base::concat).toList();
    return Optional.of(
        new RecoveryRequest(
            api,
            new Selection(wanted, untouched),
            itemsOrFolders(choice.oldCredentials()),
            Optional.empty(),
            Set.of(Permission.OVERWRITE, Permission.EXACT, Permission.PREFER_ORIGINALS)));
  }

  /** Returns the changes that aren't taken back, apart from additions. */
  public Map<String, Stay> staying() {
    return Collections.unmodifiableMap(staying);
  }

  /** Returns how an item that was edited again differs from the first snapshot now. */
  public Optional<Change> remainingAt(String path) {
    return Optional.ofNullable(remaining.get(path));
  }

  /** Returns whether something stays that leaves other items broken. */
  public boolean leavesDamage() {
    return staying.containsValue(Stay.KEEPS_NEW_ID);
  }

  /** Returns the number of added items among the chosen changes. */
  public long added() {
    return added;
  }

  /**
   * Returns the changes whose undoing lets somebody in again. Somebody may have been removed on
   * purpose in that time.
   */
  public List<Change> regainingAccess(RecoveryPlan plan) {
    List<Change> changes = new ArrayList<>();
    for (ChangedItem item : chosen) {
      Decision decision = plan.decisions().get(item.change().path());
      if (decision != null && decision.writes() && tookAccessAway(item)) {
        changes.add(item.change());
      }
    }
    return changes;
  }

  private boolean tookAccessAway(ChangedItem item) {
    Change change = item.change();
    if (change.isEngine()) {
      return change.subject() == Change.Subject.LOGIN_METHOD && change.kind() == Kind.DELETED;
    }
    if (!item.source().letsIn()) {
      return false;
    }
    return change.kind() == Kind.DELETED
        || change.createdAgain()
        || matches(itemsOrFolders(choice.oldCredentials()), item)
        || change.fields().stream()
            .anyMatch(field -> !field.removed().isEmpty() || field.name().equals("disabled"));
  }

  /** Returns the engines and transit keys that come back, of which a later snapshot has more. */
  public List<LostOriginal> lostOriginals(RecoveryPlan plan) throws IOException {
    List<ChangedItem> lost = new ArrayList<>();
    for (ChangedItem item : chosen) {
      Decision decision = plan.decisions().get(item.change().path());
      if (decision != null
          && decision.writes()
          && (item.change().kind() == Kind.DELETED || item.change().createdAgain())) {
        lost.add(item);
      }
    }
    return LostOriginal.among(lost, from);
  }

  /** Compares the first snapshot with one that was taken after the writing. */
  public UndoResult check(OpenSnapshot afterwards) throws IOException {
    List<WantedPath> items = wanted.stream().filter(path -> !path.onlyPlace()).toList();
    Selection taken = new Selection(items, choice.excluded().stream().map(base::concat).toList());
    Set<String> places = wanted.stream().map(WantedPath::path).collect(Collectors.toSet());
    return UndoResult.of(
        compare(from, afterwards),
        change -> taken.contains(base + change.path()) || places.contains(base + change.path()));
  }
}

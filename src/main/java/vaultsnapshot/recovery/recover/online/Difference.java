package vaultsnapshot.recovery.recover.online;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import vaultsnapshot.recovery.products.StoredFields;

/**
 * How an item of a snapshot differs from the live cluster. Contains no secrets.
 *
 * @param state what follows from it
 * @param present identifies the present value, so that a later change is noticed
 * @param remarks what changes, or what to know before; for {@link State#FINAL}, why
 * @param lost the stored fields that Vault won't have, although the item is written
 */
public record Difference(State state, int present, List<String> remarks, List<String> lost) {
  public Difference(State state, int present, List<String> remarks) {
    this(state, present, remarks, List.of());
  }

  /** Returns the same difference for a value of which Vault keeps no old version. */
  Difference needsOverwrite(JsonObject live) {
    return state == State.DIFFERENT
        ? new Difference(State.LOSES_VALUE, live.hashCode(), remarks, lost)
        : this;
  }

  public Difference losing(List<String> fields) {
    return new Difference(
        state, present, remarks, Stream.concat(lost.stream(), fields.stream()).distinct().toList());
  }

  /** Ties it to what Vault has now. A later edit of the same fields would give the same remarks. */
  Difference seeing(Object live) {
    return state == State.SAME
        ? this
        : new Difference(state, Objects.hash(present, live), remarks, lost);
  }

  /** Compares settings in the form of the API. */
  static Difference ofSettings(JsonObject wanted, JsonObject live) {
    return ofSettings(EngineSettings.changes(wanted, live))
        .seeing(valuesOf(wanted, live))
        .losing(StoredFields.otherThan(live.keySet(), wanted));
  }

  /** Returns the live values that writing would replace. The server changes others by itself. */
  static List<String> valuesOf(JsonObject wanted, JsonObject live) {
    return wanted.keySet().stream()
        .filter(name -> !wanted.get(name).equals(live.get(name)))
        .map(name -> String.valueOf(live.get(name)))
        .toList();
  }

  public enum State {
    /** Vault doesn't have the item. */
    MISSING,

    /** Vault has another value, and can bring it back later. */
    DIFFERENT,

    /** Vault has another value, and would lose it. */
    LOSES_VALUE,

    /** Vault has the same. A remark says if that will change. */
    SAME,

    /** The item differs, but can't or needn't be written. */
    FINAL
  }

  public static final Difference MISSING = new Difference(State.MISSING, 0, List.of());
  public static final Difference SAME = new Difference(State.SAME, 0, List.of());

  /** Names credentials that differ from the old ones, and stay. */
  public static String keptCredentials(String names) {
    return "its old %s (the present one stays; only if that is damaged, type this path with --overwrite --old-credentials)"
        .formatted(names);
  }

  public static Difference because(String reason) {
    return new Difference(State.FINAL, 0, List.of(reason));
  }

  /** Returns the difference of settings, of which {@code changes} names those that differ. */
  static Difference ofSettings(List<String> changes) {
    return changes.isEmpty() ? SAME : new Difference(State.DIFFERENT, 0, changes);
  }
}

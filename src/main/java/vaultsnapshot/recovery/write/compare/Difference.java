package vaultsnapshot.recovery.write.compare;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import vaultsnapshot.core.archive.Sha256;

/**
 * How an item of a snapshot differs from the live cluster. Contains no secrets.
 *
 * @param state what follows from it
 * @param seen a hash of what Vault has now, so that a later change is noticed
 * @param remarks what changes, or what to know before; for {@link State#FINAL}, why
 * @param lost what stays as it is on purpose, or doesn't exist in this cluster
 * @param problems what should come back or work, and won't. The command then fails
 */
public record Difference(
    State state,
    long seen,
    List<String> remarks,
    List<String> lost,
    List<String> problems,
    Set<Mark> marks) {

  public static final Difference MISSING = of(State.MISSING, List.of());
  public static final Difference SAME = of(State.SAME, List.of());

  /** What a deleted transit key comes back without. */
  public static final String NEWER_VERSIONS = "any versions that the key got after the snapshot";

  public enum State {
    /** Vault doesn't have the item. */
    MISSING,
    /** Vault has another value, and can bring it back later. */
    DIFFERENT,
    /** Vault has another value, and would lose it. */
    LOSES_VALUE,
    /** Vault has the same, as far as writing could change it. A remark says if that will change. */
    SAME,
    /** The item differs, but can't or needn't be written. */
    FINAL
  }

  /** What a program must know of the remarks. */
  public enum Mark {
    /** Vault has another item with its name. */
    CREATED_AGAIN,
    /** It has another ID afterwards, and a pause would bring the old one back. */
    NEW_ID,
    /** It is an unrecognized record, and is refused because its own path wasn't typed. */
    UNKNOWN_RECORD,
    /** It is refused, because Vault would lose its present value. */
    NEEDS_OVERWRITE
  }

  public static Difference of(State state, List<String> remarks) {
    return new Difference(state, 0, List.copyOf(remarks), List.of(), List.of(), Set.of());
  }

  /** Returns the difference of an item that exists. Without changes, it is the same. */
  public static Difference ofChanges(State whenDifferent, List<String> changes) {
    return changes.isEmpty() ? SAME : of(whenDifferent, changes);
  }

  public static Difference because(String reason) {
    return of(State.FINAL, List.of(reason));
  }

  /** Names credentials that differ from the old ones, and stay. */
  public static String keptCredentials(String names) {
    return "its old %s (the present one stays; only if that is damaged, use --old-credentials for this path)"
        .formatted(names);
  }

  public Difference losing(List<String> parts) {
    return new Difference(state, seen, remarks, join(lost, parts), problems, marks);
  }

  public Difference failing(List<String> reasons) {
    return new Difference(state, seen, remarks, lost, join(problems, reasons), marks);
  }

  /** Adds changes to those of an item that exists. */
  public Difference plus(State whenDifferent, List<String> changes) {
    State joined = state == State.SAME && !changes.isEmpty() ? whenDifferent : state;
    return new Difference(joined, seen, join(remarks, changes), lost, problems, marks);
  }

  public Difference marked(Mark mark) {
    Set<Mark> all = EnumSet.of(mark);
    all.addAll(marks);
    return new Difference(state, seen, remarks, lost, problems, all);
  }

  /**
   * Says first that Vault has another item with this name. If nothing changes, {@link #lost} must
   * say it.
   */
  public Difference createdAgain() {
    if (state == State.SAME) {
      return marked(Mark.CREATED_AGAIN);
    }
    return new Difference(
            state, seen, join(List.of("created again"), remarks), lost, problems, marks)
        .marked(Mark.CREATED_AGAIN);
  }

  /** Ties it to what Vault has now. A later edit of the same fields would give the same remarks. */
  public Difference seeing(Object live) {
    if (state == State.SAME) {
      return this;
    }
    byte[] hash = Sha256.newDigest().digest((seen + " " + live).getBytes(UTF_8));
    return new Difference(state, ByteBuffer.wrap(hash).getLong(), remarks, lost, problems, marks);
  }

  /** Returns whether writing now does what a plan with the other difference has shown. */
  public boolean isAsIn(Difference planned) {
    return state == planned.state && seen == planned.seen && remarks.equals(planned.remarks);
  }

  private static List<String> join(List<String> first, List<String> second) {
    return Stream.concat(first.stream(), second.stream()).distinct().toList();
  }
}

package vaultsnapshot.recovery.plan;

/**
 * Gives names to a note's positional values, if there are many or one is a boolean. Each {@code of}
 * throws {@link Note.InvalidArgument} for a note from an edited plan file, so call it only to show
 * a note. A {@code keyId} is a seal's key ID, such as a KMS ARN, or its type if it has no ID.
 */
public final class NoteValues {
  private NoteValues() {}

  /**
   * The values of {@link SnapshotWarning#OTHER_SEAL_KEY}.
   *
   * @param referenceSnapshot the snapshot that has the other key
   * @param isOrderKnown whether both snapshots are in S3, which shows that the reference snapshot
   *     is the earlier one
   */
  public record OtherSealKey(
      String keyId, String referenceSnapshot, String otherKeyId, boolean isOrderKnown) {
    public static OtherSealKey of(Note note) {
      return new OtherSealKey(note.valueAt(0), note.valueAt(1), note.valueAt(2), note.booleanAt(3));
    }
  }

  /**
   * The values of {@link SnapshotWarning#SEAL_KEY_NOT_COMPARED}.
   *
   * @param referenceSnapshot the snapshot that couldn't be read; empty if the listing failed
   */
  public record UncomparedSealKey(String keyId, String referenceSnapshot, String error) {
    public static UncomparedSealKey of(Note note) {
      return new UncomparedSealKey(note.valueAt(0), note.valueAt(1), note.valueAt(2));
    }
  }

  /** The values of {@link SnapshotWarning#SEAL_KEY_UNCONFIRMED}. */
  public record UnconfirmedSealKey(String keyId, boolean isSnapshotInS3) {
    public static UnconfirmedSealKey of(Note note) {
      return new UnconfirmedSealKey(note.valueAt(0), note.booleanAt(1));
    }
  }

  /** The first four values of each {@link SnapshotWarning} about a lower Raft index. */
  public record IndexDrop(String snapshot, long index, String earlierSnapshot, long earlierIndex) {
    public static IndexDrop of(Note note) {
      return new IndexDrop(note.valueAt(0), note.numberAt(1), note.valueAt(2), note.numberAt(3));
    }
  }

  /** The values of {@link SnapshotWarning#SEVERAL_CLUSTERS} and of a single drop in a history. */
  public record SeveralClusters(
      IndexDrop exampleDrop, String historyLocation, String historyFolder) {
    public static SeveralClusters of(Note note) {
      return new SeveralClusters(IndexDrop.of(note), note.valueAt(4), note.valueAt(5));
    }
  }

  /** The values of {@link SnapshotWarning#OTHER_NODES}. */
  public record OtherNodes(String snapshot, String earlierSnapshot, String historyFolder) {
    public static OtherNodes of(Note note) {
      return new OtherNodes(note.valueAt(0), note.valueAt(1), note.valueAt(2));
    }
  }

  /** The values of {@link ItemProblem#VERSION_STILL_HELD}. */
  public record RetainedVersionNote(String version, boolean needsUndelete, boolean needsRollback) {
    public static RetainedVersionNote of(Note note) {
      return new RetainedVersionNote(note.valueAt(0), note.booleanAt(1), note.booleanAt(2));
    }

    public Note note() {
      return ItemProblem.VERSION_STILL_HELD.note(version, needsUndelete, needsRollback);
    }
  }
}

package vaultsnapshot.recovery.trust;

/** What a command does with a check's result. SECURITY.md shows the same table. */
public enum Reaction {
  GO_ON,
  WARN,
  ASK,
  /** Ask whether the restore is a copy or a move, once all keys have been entered. */
  COPY_OR_MOVE,
  REFUSE;

  public static Reaction of(Use use, Result result) {
    Row row = rowOf(result);
    return switch (use) {
      case READ -> row.read();
      case VERIFY -> row.verify();
      case RECOVER -> row.recover();
      case RECOVER_WHOLE -> row.whole();
      case UNDO -> row.undo();
      case RESTORE -> row.restore();
    };
  }

  private record Row(
      Reaction read,
      Reaction verify,
      Reaction recover,
      Reaction whole,
      Reaction undo,
      Reaction restore) {}

  private static Row rowOf(Result result) {
    return switch (result) {
      case NOT_RUN,
          AUTHENTIC,
          SAME_SEAL_KEY,
          INDEX_IN_ORDER,
          SAME_CLUSTER_ID,
          OWN_KEYS,
          LIKE_FIRST ->
          new Row(GO_ON, GO_ON, GO_ON, GO_ON, GO_ON, GO_ON);

      case TWO_SEAL_KEYS -> new Row(WARN, WARN, WARN, REFUSE, REFUSE, WARN);
      case SEAL_KEY_UNAVAILABLE, SPARE_KEY_USED -> new Row(WARN, WARN, WARN, WARN, WARN, WARN);

      case OTHER_KMS_KEY -> new Row(WARN, WARN, ASK, ASK, GO_ON, ASK);
      case OTHER_TRANSIT_KEY, TRANSIT_WITNESS_UNREADABLE ->
          new Row(WARN, WARN, WARN, WARN, GO_ON, WARN);
      case WITNESS_UNREADABLE -> new Row(WARN, WARN, ASK, ASK, GO_ON, WARN);
      case WITNESS_DENIED -> new Row(GO_ON, WARN, ASK, ASK, GO_ON, WARN);
      case NO_WITNESS, LISTING_DENIED -> new Row(GO_ON, WARN, WARN, WARN, GO_ON, WARN);

      case INDEX_DROPS, OTHER_NODES -> new Row(WARN, WARN, WARN, WARN, WARN, WARN);

      case NO_CLUSTER_ID -> new Row(WARN, WARN, WARN, WARN, REFUSE, WARN);
      case OTHER_CLUSTER_ID -> new Row(GO_ON, GO_ON, WARN, WARN, REFUSE, COPY_OR_MOVE);

      case SOURCE_KEYS -> new Row(GO_ON, GO_ON, GO_ON, GO_ON, REFUSE, COPY_OR_MOVE);
      case ONLY_SEAL_KEY -> new Row(GO_ON, GO_ON, GO_ON, REFUSE, REFUSE, GO_ON);
      case UNRELATED_KEYS -> new Row(GO_ON, GO_ON, GO_ON, REFUSE, REFUSE, COPY_OR_MOVE);
      case NOT_TIED -> new Row(GO_ON, GO_ON, WARN, GO_ON, GO_ON, GO_ON);
      case UNPROVEN_CLUSTER_ID -> new Row(GO_ON, GO_ON, WARN, REFUSE, REFUSE, COPY_OR_MOVE);

      case OTHER_KEYS_THAN_FIRST, OTHER_ID_THAN_FIRST ->
          new Row(GO_ON, GO_ON, REFUSE, REFUSE, GO_ON, GO_ON);
    };
  }
}

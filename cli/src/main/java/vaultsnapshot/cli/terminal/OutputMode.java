package vaultsnapshot.cli.terminal;

/** Decides where each kind of text goes, because people miss warnings in long output. */
public enum OutputMode {
  /** For scripts and logs, which need every fact and command. */
  COMPLETE,
  /** For a person at a prompt that offers {@code [d]etails}. */
  COMPACT,
  /** For a person who isn't offered {@code [d]etails}. */
  COMPACT_WITHOUT_DETAILS;

  public enum Place {
    SCREEN,
    STATUS_LINE,
    HEADER,
    DETAILS,
    /** Not printed, because {@code revert.txt} has the text. */
    REVERT_FILE
  }

  public Place placeOf(TextKind kind) {
    if (this == COMPLETE) {
      return Place.SCREEN;
    }
    return switch (kind) {
      case PROGRESS -> Place.STATUS_LINE;
      case SNAPSHOT_IN_USE -> Place.HEADER;
      case ESSENTIAL -> Place.SCREEN;
      case EXPLANATION -> this == COMPACT ? Place.DETAILS : Place.SCREEN;
      case REVERT_ADVICE -> Place.REVERT_FILE;
    };
  }

  /** Returns whether such a text is printed where it occurs, and stays there. */
  public boolean printsOnScreen(TextKind kind) {
    return placeOf(kind) == Place.SCREEN;
  }

  /** Returns whether related facts share a line, to save rows on the screen. */
  public boolean joinsRelatedLines() {
    return this != COMPLETE;
  }

  public OutputMode withoutDetails() {
    return this == COMPACT ? COMPACT_WITHOUT_DETAILS : this;
  }
}

package vaultsnapshot.cli.terminal;

/** Decides where each kind of text goes, because people miss warnings in long output. */
public enum OutputMode {
  /** For scripts and logs, which need every fact and command. */
  FULL,
  /** For a person at a prompt that offers {@code [d]etails}. */
  COMPACT,
  /** For a person who isn't offered {@code [d]etails}. */
  COMPACT_NO_MENU;

  public enum Place {
    INLINE,
    STATUS_LINE,
    HEADER,
    DETAILS,
    /** Not printed, because {@code revert.txt} has the text. */
    OMITTED
  }

  public Place placeOf(TextKind kind) {
    if (this == FULL) {
      return Place.INLINE;
    }
    return switch (kind) {
      case PROGRESS -> Place.STATUS_LINE;
      case CHOSEN_SNAPSHOT -> Place.HEADER;
      case ESSENTIAL -> Place.INLINE;
      case EXPLANATION -> this == COMPACT ? Place.DETAILS : Place.INLINE;
      case REVERT_ADVICE -> Place.OMITTED;
    };
  }

  /** Returns whether such a text is printed where it occurs, and stays there. */
  public boolean shows(TextKind kind) {
    return placeOf(kind) == Place.INLINE;
  }

  /** Returns whether related facts share a line, to save rows on the screen. */
  public boolean isCompact() {
    return this != FULL;
  }

  public OutputMode withoutDetails() {
    return this == COMPACT ? COMPACT_NO_MENU : this;
  }
}

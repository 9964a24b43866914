package vaultsnapshot.cli.approval;

import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import picocli.CommandLine.TypeConversionException;
import vaultsnapshot.cli.selection.OlderSnapshots;
import vaultsnapshot.cli.selection.RelativeTime;
import vaultsnapshot.cli.selection.SnapshotHistory;
import vaultsnapshot.cli.selection.TimeConverter;
import vaultsnapshot.cli.terminal.CommandContext;

/**
 * The menu choice {@code [o]lder} at a plan's approval prompt, which searches older snapshots. An
 * instance serves one prompt, and remembers which snapshots the user chose to search.
 */
public final class OlderOption {
  private final CommandContext context;
  private final Optional<SnapshotHistory> history;
  private final Optional<OlderSnapshots> older;
  private Optional<OlderSnapshots> chosen = Optional.empty();
  private boolean hasTime;

  private OlderOption(
      CommandContext context, Optional<SnapshotHistory> history, Optional<OlderSnapshots> older) {
    this.context = context;
    this.history = history;
    this.older = older;
  }

  /**
   * Creates the menu choice for one prompt.
   *
   * @param history the snapshots that {@code o TIME} can select, including those newer than the
   *     plan's snapshot
   * @param older the snapshots that {@code o} without a time searches
   */
  public static OlderOption of(
      CommandContext context, SnapshotHistory history, Optional<OlderSnapshots> older)
      throws IOException, InterruptedException {
    return history.get(1).isPresent()
        ? new OlderOption(context, Optional.of(history), older)
        : none(context);
  }

  public static OlderOption none(CommandContext context) {
    return new OlderOption(context, Optional.empty(), Optional.empty());
  }

  public boolean isOffered() {
    return history.isPresent();
  }

  public boolean matches(String answer) {
    return isOffered() && answer.matches("(?is)(o|older)(\\s.*)?");
  }

  /**
   * Parses the answer {@code o} or {@code o TIME}, and stores the snapshots to search. Prints a
   * warning and returns false if the time is invalid or no snapshot qualifies.
   */
  public boolean choose(String answer) throws IOException, InterruptedException {
    String typed = answer.replaceFirst("\\S+", "").strip();
    hasTime = !typed.isEmpty();
    Optional<Instant> time = parse(typed);
    if (hasTime && time.isEmpty()) {
      // Don't print the answer, because the user may have pasted an unseal key.
      context.warn("Type o alone, or followed by a time in the past: " + TimeConverter.FORMS);
      return false;
    }
    chosen =
        hasTime ? OlderSnapshots.upTo(context, history.orElseThrow(), time.orElseThrow()) : older;
    if (chosen.isEmpty()) {
      context.warn(whyNothingIsLeft());
    }
    return chosen.isPresent();
  }

  private String whyNothingIsLeft() throws IOException, InterruptedException {
    return hasTime
        ? "No snapshot is that old. The oldest is from %s."
            .formatted(history.orElseThrow().since(Instant.MIN).getLast().time())
        : "No older snapshot is left to search. To return to a newer one, add its time, as in o 2h.";
  }

  private Optional<Instant> parse(String time) {
    try {
      return TimeConverter.endOf(new RelativeTime(context.clock()).convert(time));
    } catch (TypeConversionException inTheFuture) {
      return Optional.empty();
    }
  }

  /** Returns the snapshots to search, or nothing if the user hasn't chosen {@code [o]lder}. */
  public Optional<OlderSnapshots> chosen() {
    return chosen;
  }

  /**
   * Returns the snapshot that {@code --snapshot TIME} would select, if the user answered {@code o
   * TIME}.
   */
  public Optional<SnapshotHistory.Entry> atChosenTime() throws IOException, InterruptedException {
    if (chosen.isEmpty() || !hasTime) {
      return Optional.empty();
    }
    return chosen.get().newestFirst().stream().filter(entry -> !entry.beforeRestore()).findFirst();
  }
}

package vaultsnapshot.cli.approval;

import java.time.Instant;
import java.util.Optional;
import picocli.CommandLine.TypeConversionException;
import vaultsnapshot.cli.selection.OlderSnapshots;
import vaultsnapshot.cli.selection.RelativeTime;
import vaultsnapshot.cli.selection.TimeConverter;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.core.catalog.ListedSnapshot;
import vaultsnapshot.core.catalog.SnapshotName;

/**
 * The menu choice {@code [o]lder} at a plan's approval prompt, which searches older snapshots. An
 * instance serves one prompt, and remembers which snapshots the user chose to search.
 */
public final class OlderOption {
  private final OlderSnapshots all;
  private final OlderSnapshots older;
  private Optional<OlderSnapshots> chosen = Optional.empty();
  private boolean hasTime;

  /**
   * Creates the menu choice for one prompt.
   *
   * @param all the snapshots that {@code o TIME} can select, including those newer than the plan's
   *     snapshot
   * @param older the snapshots that {@code o} without a time searches
   */
  public OlderOption(OlderSnapshots all, OlderSnapshots older) {
    this.all = all;
    this.older = older;
  }

  public static OlderOption none(CommandContext context) {
    return new OlderOption(OlderSnapshots.none(context), OlderSnapshots.none(context));
  }

  public boolean isOffered() {
    return all.newestFirst().size() > 1;
  }

  public boolean matches(String answer) {
    return isOffered() && answer.matches("(?is)(o|older)(\\s.*)?");
  }

  /**
   * Parses the answer {@code o} or {@code o TIME}, and stores the snapshots to search. Prints a
   * warning and returns false if the time is invalid or no snapshot qualifies.
   */
  public boolean choose(String answer) {
    String time = answer.replaceFirst("\\S+", "").strip();
    hasTime = !time.isEmpty();
    Optional<OlderSnapshots> selected = hasTime ? parse(time).map(all::upTo) : Optional.of(older);
    chosen = selected.filter(snapshots -> !snapshots.isEmpty());
    if (chosen.isEmpty()) {
      // Don't print the answer, because the user may have pasted an unseal key.
      all.context()
          .warn(
              selected.isEmpty()
                  ? "Type o alone, or followed by a time in the past: " + TimeConverter.FORMS
                  : whyNothingIsLeft());
    }
    return chosen.isPresent();
  }

  private String whyNothingIsLeft() {
    return hasTime
        ? "No snapshot is that old. The oldest is from %s."
            .formatted(all.newestFirst().getLast().name().scheduledAt())
        : "No older snapshot is left to search. To return to a newer one, add its time, as in o 2h.";
  }

  private Optional<Instant> parse(String time) {
    try {
      return TimeConverter.endOf(new RelativeTime(all.context().clock()).convert(time));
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
  public Optional<SnapshotName> atChosenTime() {
    return chosen.filter(_ -> hasTime).stream()
        .flatMap(snapshots -> snapshots.newestFirst().stream())
        .map(ListedSnapshot::name)
        .filter(name -> !name.beforeRestore())
        .findFirst();
  }
}

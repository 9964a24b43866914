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

/** The option {@code [o]lder} at one prompt, and what the user has chosen with it. */
public final class OlderOption {
  private final OlderSnapshots all;
  private final OlderSnapshots older;
  private Optional<OlderSnapshots> chosen = Optional.empty();
  private boolean hasTime;

  /**
   * @param all the snapshots that a time can select, including those newer than the plan's
   * @param older the snapshots that {@code o} alone searches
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
   * Parses {@code o} or {@code o TIME}, and stores the snapshots to search. Prints a warning and
   * returns false if there are none.
   */
  public boolean choose(String answer) {
    String time = answer.replaceFirst("\\S+", "").strip();
    hasTime = !time.isEmpty();
    Optional<OlderSnapshots> selected = hasTime ? parse(time).map(all::upTo) : Optional.of(older);
    chosen = selected.filter(snapshots -> !snapshots.isEmpty());
    if (chosen.isEmpty()) {
      // The answer can be an unseal key, so it isn't repeated.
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

  /** Returns the snapshots to search, if the user has asked for that. */
  public Optional<OlderSnapshots> chosen() {
    return chosen;
  }

  /** Returns the snapshot that {@code --snapshot} would select for the user's time. */
  public Optional<SnapshotName> atChosenTime() {
    return chosen.filter(_ -> hasTime).stream()
        .flatMap(snapshots -> snapshots.newestFirst().stream())
        .map(ListedSnapshot::name)
        .filter(name -> !name.beforeRestore())
        .findFirst();
  }
}

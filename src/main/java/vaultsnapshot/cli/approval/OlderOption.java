package vaultsnapshot.cli.approval;

import java.time.Instant;
import java.util.Optional;
import picocli.CommandLine.TypeConversionException;
import vaultsnapshot.cli.selection.OlderSnapshots;
import vaultsnapshot.cli.selection.RelativeTime;
import vaultsnapshot.cli.selection.TimeConverter;

/** The option {@code [o]lder} at one prompt, and what the user has chosen with it. */
public final class OlderOption {
  private final OlderSnapshots older;
  private Optional<OlderSnapshots> chosen = Optional.empty();

  public OlderOption(OlderSnapshots older) {
    this.older = older;
  }

  public boolean isOffered() {
    return !older.isEmpty();
  }

  public boolean matches(String answer) {
    return isOffered() && answer.matches("(?is)(o|older)(\\s.*)?");
  }

  /** Takes an answer such as {@code o 6h}. Returns false after explaining why its time is wrong. */
  public boolean choose(String answer) {
    String time = answer.replaceFirst("\\S+", "").strip();
    Optional<Instant> end = time.isEmpty() ? Optional.of(Instant.MAX) : parse(time);
    chosen = end.map(older::upTo).filter(snapshots -> !snapshots.isEmpty());
    if (chosen.isEmpty()) {
      // The answer can be an unseal key, so it isn't repeated.
      older
          .context()
          .warn(
              end.isEmpty()
                  ? "Type o alone, or followed by a time in the past: " + TimeConverter.FORMS
                  : "No snapshot is that old. The oldest is from %s."
                      .formatted(older.newestFirst().getLast().name().scheduledAt()));
    }
    return chosen.isPresent();
  }

  private Optional<Instant> parse(String time) {
    try {
      return TimeConverter.endOf(new RelativeTime(older.context().clock()).convert(time));
    } catch (TypeConversionException inTheFuture) {
      return Optional.empty();
    }
  }

  /** Returns the snapshots to search, if the user has asked for that. */
  public Optional<OlderSnapshots> chosen() {
    return chosen;
  }
}

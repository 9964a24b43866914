package vaultsnapshot.cli.selection;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.event.Labels;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.recovery.listing.EarlyDeletionSearch;

/** Warns if a label or a time would have selected a newer snapshot, had that not been deleted. */
public final class DeletedSnapshotWarning {
  private DeletedSnapshotWarning() {}

  /** Never fails, because the selected snapshot may be all that the user has left. */
  public static void warnIfNewerWasDeleted(
      CommandContext context, String argument, SelectedSnapshot selected)
      throws InterruptedException {
    if (!(selected instanceof SnapshotInBucket inBucket) || inBucket.parsedName().isEmpty()) {
      return;
    }
    SnapshotName selectedName = inBucket.parsedName().get();
    Predicate<SnapshotName> matchesArgument = matcherFor(argument);
    // An argument that matches neither as a time nor as a label is the snapshot's exact name.
    if (!matchesArgument.test(selectedName)) {
      return;
    }
    Predicate<SnapshotName> isNewerMatch =
        matchesArgument.and(name -> name.timestamp().isAfter(selectedName.timestamp()));
    try {
      // Ignore a denial, because a recovery host's credentials often can't list versions.
      IoSupplier.emptyOnPermanentFailure(() ->
              new EarlyDeletionSearch(inBucket.connection().newCatalog())
                  .findStillDeleted(isNewerMatch))
          .filter(keys -> !keys.isEmpty())
          .ifPresent(keys -> context.warn(warningMessage(selectedName, keys)));
    } catch (IOException failure) {
      context.printStderr(
          "Couldn't look for newer, deleted snapshots: " + Failures.messageAsSentence(failure));
    }
  }

  private static Predicate<SnapshotName> matcherFor(String argument) {
    Optional<Instant> cutoff = SnapshotSelector.parseAsOfTime(argument);
    return cutoff.isPresent()
        ? name -> !name.isPreRestoreBackup() && !name.timestamp().isAfter(cutoff.get())
        : name -> name.isManual() && name.label().equals(Labels.normalize(argument));
  }

  private static String warningMessage(SnapshotName selectedName, List<String> keysOldestFirst) {
    return "Warning: Using %s, but a newer match was deleted before its retention period expired: %s. To restore the newer data instead, first follow %s"
        .formatted(
            selectedName.key(),
            InputProblems.joinFirstTen(keysOldestFirst.reversed(), ", "),
            SnapshotInBucket.UNDELETE_DOCS_LINK);
  }
}

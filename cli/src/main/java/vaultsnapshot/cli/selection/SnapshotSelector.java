package vaultsnapshot.cli.selection;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.core.catalog.ListedSnapshot;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.event.Labels;
import vaultsnapshot.recovery.foreign.ForeignFile;
import vaultsnapshot.recovery.listing.NewestSnapshot;

/**
 * Finds the snapshot that a command-line argument selects, such as a file, S3 key, label or time.
 */
public final class SnapshotSelector {
  /** The help text for an argument that selects a snapshot. */
  public static final String DESCRIPTION =
      "Use 'newest', a file, a label, or an S3 key from 'list'. A UTC date or time (2026-11-22T14:00Z) or an age (2h) selects the last snapshot up to then.";

  public static final String NEWEST = "newest";

  /**
   * What happens if a file in a history can't be read, but may match a time better than the
   * selected snapshot.
   */
  public enum Doubt {
    WARNS,
    /**
     * For commands that would revert more than the user asked for, or certify the wrong snapshot.
     */
    FAILS
  }

  private SnapshotSelector() {}

  /**
   * Returns the snapshot that {@code argument} selects, and fails if it selects a file that isn't a
   * plain Raft snapshot. The caller closes the result.
   */
  public static SelectedSnapshot select(CommandContext context, String argument)
      throws IOException, InterruptedException {
    return select(context, argument, Doubt.WARNS);
  }

  public static SelectedSnapshot select(CommandContext context, String argument, Doubt doubt)
      throws IOException, InterruptedException {
    SelectedSnapshot selected = find(context, argument, doubt);
    try {
      requirePlain(context, selected);
      showLocalTime(context, argument, selected);
      return selected;
    } catch (IOException | InterruptedException failure) {
      selected.close();
      throw failure;
    }
  }

  /**
   * Shows the selected snapshot's local time, in case the user didn't realize that the argument is
   * UTC.
   */
  private static void showLocalTime(
      CommandContext context, String argument, SelectedSnapshot selected)
      throws InterruptedException {
    Optional<String> typed =
        TimeConverter.lacksZone(argument)
            ? Optional.of(argument)
            : RelativeTime.findBareTime(argument, context.history().arguments());
    if (typed.isPresent()) {
      selected
          .takenAt()
          .map(time -> time.atZone(context.zone()))
          .filter(local -> !local.getOffset().equals(ZoneOffset.UTC))
          .ifPresent(local ->
              context.note(
                  ("%s is interpreted as UTC. The selected snapshot is from %s, which is %s"
                          + " in your local time.")
                      .formatted(typed.get(), local.toInstant(), local.toOffsetDateTime())));
    }
  }

  /**
   * Fails if the selected file isn't a plain Raft snapshot, for example because another tool has
   * compressed, encrypted or changed it. Snapshots that this program stored in S3 aren't examined.
   */
  public static void requirePlain(CommandContext context, SelectedSnapshot selected)
      throws IOException, InterruptedException {
    if (selected instanceof SnapshotInBucket stored && stored.isOurs()) {
      return;
    }
    Optional<ExplainedException> refusal =
        selected.read(
            context,
            "Reading",
            file ->
                ForeignFile.refusal(
                    file, selected.location(), context.aws().typedOptions(), Path.of("")));
    if (refusal.isPresent()) {
      throw refusal.get();
    }
  }

  /**
   * Returns the snapshot that {@code argument} selects. Unlike {@link #select}, doesn't check that
   * the file is a plain Raft snapshot.
   */
  public static SelectedSnapshot find(CommandContext context, String argument)
      throws IOException, InterruptedException {
    return find(context, argument, Doubt.WARNS);
  }

  private static SelectedSnapshot find(CommandContext context, String argument, Doubt doubt)
      throws IOException, InterruptedException {
    Optional<Path> file = SnapshotFile.find(argument);
    if (file.isPresent() || CatalogConnection.isAddress(argument)) {
      String location =
          file.map(path -> path.toAbsolutePath().normalize().toString()).orElse(argument);
      Optional<ExternalHistory> around = ExternalHistory.containing(context, location);
      if (around.isPresent()) {
        return around.get().selectAt(location);
      }
    } else if (context.history().address().isPresent()) {
      return findInFolder(context, ExternalHistory.of(context).orElseThrow(), argument, doubt);
    }
    if (file.isPresent()) {
      return SnapshotFile.select(file.get());
    }
    CatalogConnection store = CatalogConnection.openFor(context, argument);
    Optional<String> foreign = CatalogConnection.foreignKey(argument);
    return foreign.isPresent()
        ? SnapshotInBucket.select(store, foreign.get())
        : SnapshotInBucket.select(store, name(context, store, argument).key());
  }

  private static SelectedSnapshot findInFolder(
      CommandContext context, ExternalHistory folder, String argument, Doubt doubt)
      throws IOException, InterruptedException {
    Optional<Instant> until = until(argument);
    if (until.isEmpty()) {
      return folder.selectAt(folder.locate(argument));
    }
    FutureTime.check(context, argument);
    return new FolderSelection(context, folder).at(until.get(), doubt);
  }

  /**
   * Returns whether an argument selects a snapshot by a time or as "newest", rather than by file,
   * S3 key or label.
   */
  public static boolean isByTime(String argument) {
    return SnapshotFile.find(argument).isEmpty() && until(argument).isPresent();
  }

  /** Returns the name of the snapshot in {@code store} that {@code argument} selects. */
  public static SnapshotName name(CommandContext context, CatalogConnection store, String argument)
      throws IOException, InterruptedException {
    Optional<Instant> until = until(argument);
    if (until.isEmpty()) {
      boolean isName = argument.contains("/") || store.catalog().name(argument).isPresent();
      return isName ? store.name(argument) : withLabel(context, store, argument);
    }
    FutureTime.check(context, argument);
    Optional<SnapshotName> newest =
        new NewestSnapshot(store.catalog(), context::note).find(until.get());
    if (newest.isEmpty()) {
      throw new ExplainedException(
          explainNoMatch(context, store, until.get())
              + "\nIf snapshots were deleted, 'vault-snapshot list' shows which ones can be"
              + " undeleted.");
    }
    OtherSnapshots.warnIfCloser(context, store, newest.get(), until.get());
    return newest.get();
  }

  private static String explainNoMatch(
      CommandContext context, CatalogConnection store, Instant until)
      throws IOException, InterruptedException {
    List<SnapshotName> newestFirst =
        store.catalog().list().stream()
            .map(ListedSnapshot::name)
            .filter(name -> !name.beforeRestore())
            .toList();
    return newestFirst.isEmpty() || until.equals(Instant.MAX)
        ? store.notFound(context)
        : "No snapshot was taken at or before %s. The oldest is %s.%s"
            .formatted(
                until.truncatedTo(ChronoUnit.SECONDS),
                newestFirst.getLast().key(),
                OtherSnapshots.beside(context, store).map("\n"::concat).orElse(""));
  }

  private static SnapshotName withLabel(
      CommandContext context, CatalogConnection store, String label)
      throws IOException, InterruptedException {
    List<SnapshotName> matches =
        store.catalog().list().stream()
            .map(ListedSnapshot::name)
            .filter(name -> name.manual() && name.label().equals(Labels.normalise(label)))
            .toList();
    if (matches.isEmpty()) {
      throw CatalogConnection.unknownSnapshot(label);
    }
    if (matches.size() > 1) {
      context.warn(
          "%d snapshots have the label '%s'. Using the newest, %s. To use another, pass its S3 key."
              .formatted(matches.size(), label, matches.getFirst().key()));
    }
    return matches.getFirst();
  }

  /**
   * Returns the cutoff time if {@code argument} is 'newest', a date or a time. Returns nothing if
   * it names a specific snapshot.
   */
  public static Optional<Instant> until(String argument) {
    return argument.equals(NEWEST) || argument.equals("latest")
        ? Optional.of(Instant.MAX)
        : TimeConverter.endOf(argument);
  }
}

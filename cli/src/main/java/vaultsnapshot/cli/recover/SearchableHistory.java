package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.util.Optional;
import vaultsnapshot.cli.approval.Choice;
import vaultsnapshot.cli.approval.PromptPolicy;
import vaultsnapshot.cli.approval.PromptPolicy.Question;
import vaultsnapshot.cli.approval.SearchOlderChoice;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.selection.OlderSnapshots;
import vaultsnapshot.cli.selection.SnapshotHistory;
import vaultsnapshot.cli.selection.SnapshotSelector;

/**
 * The older snapshots to which one {@code recover} may move on. The history is opened on first use,
 * because most runs never need it. The newest snapshot has number 1, and position 0.
 */
final class SearchableHistory implements AutoCloseable {
  static final int NO_SNAPSHOT = 0;

  private final CommandContext context;
  private final PromptPolicy promptPolicy;
  private final String snapshotArgument;
  private Optional<SnapshotHistory> openedHistory = Optional.empty();

  /** The {@code snapshotArgument} selects the first snapshot, such as "newest" or a time. */
  SearchableHistory(CommandContext context, PromptPolicy promptPolicy, String snapshotArgument) {
    this.context = context;
    this.promptPolicy = promptPolicy;
    this.snapshotArgument = snapshotArgument;
  }

  String snapshotArgument() {
    return snapshotArgument;
  }

  /** Returns whether the first snapshot was selected by a time or as "newest", and not by name. */
  boolean isStartSelectedByTime() {
    return SnapshotSelector.selectsByTime(snapshotArgument);
  }

  boolean maySearch() {
    return !promptPolicy.needsSinglePlan() && isStartSelectedByTime();
  }

  SnapshotHistory getOrOpen() throws IOException, InterruptedException {
    if (openedHistory.isEmpty()) {
      openedHistory = Optional.of(SnapshotHistory.open(context));
    }
    return openedHistory.get();
  }

  /** Lists the snapshots before a location, if this run may search and there are any. */
  Optional<OlderSnapshots> findOlder(String location) throws IOException, InterruptedException {
    return maySearch() ? OlderSnapshots.before(context, getOrOpen(), location) : Optional.empty();
  }

  /** Lists the snapshots older than the plan's, unless a search has already exhausted them. */
  Optional<OlderSnapshots> findOlder(WalkPosition current)
      throws IOException, InterruptedException {
    return current.hasNoOlderPlan() ? Optional.empty() : findOlder(current.plan().location());
  }

  /** Returns {@link #NO_SNAPSHOT} if none is left to search. */
  int readNextOlderNumber(WalkPosition current) throws IOException, InterruptedException {
    return findOlder(current).map(SearchableHistory::startNumberOf).orElse(NO_SNAPSHOT);
  }

  static int startNumberOf(OlderSnapshots snapshots) {
    return snapshots.startPosition() + 1;
  }

  /** Returns this snapshot and all older ones. */
  OlderSnapshots snapshotsFrom(int snapshotNumber) throws IOException, InterruptedException {
    return new OlderSnapshots(context, getOrOpen(), snapshotNumber - 1);
  }

  /** Returns the menu choice {@code [o]lder} for a prompt that precedes the first plan. */
  Optional<Choice> searchOlderChoice(String location) throws IOException, InterruptedException {
    return offersSearchOlder()
        ? new SearchOlderChoice(context, getOrOpen(), findOlder(location)).choice()
        : Optional.empty();
  }

  Optional<Choice> searchOlderChoice(WalkPosition current)
      throws IOException, InterruptedException {
    return offersSearchOlder()
        ? new SearchOlderChoice(context, getOrOpen(), findOlder(current)).choice()
        : Optional.empty();
  }

  private boolean offersSearchOlder() {
    return promptPolicy.mayAsk(Question.SEARCH_FOR_OTHER_PLAN) && maySearch();
  }

  @Override
  public void close() {
    openedHistory.ifPresent(SnapshotHistory::close);
  }
}

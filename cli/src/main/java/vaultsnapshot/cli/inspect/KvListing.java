package vaultsnapshot.cli.inspect;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.snapshot.kv.ListedSecret;

/** Prints the rows of {@code kv list} in batches, so that memory use stays constant. */
final class KvListing {
  /** A longer list is only sorted within each batch. */
  private static final int BATCH_SIZE = 10_000;

  private static final int MAX_DELETED_PATHS_SHOWN = 10;
  private static final int VERSION_WIDTH = 7;
  private static final int TIME_WIDTH = 30;

  private final CommandContext context;
  private final String namespacePrefix;
  private final List<Row> batch = new ArrayList<>();
  private final List<String> deletedPathsToShow = new ArrayList<>();
  private long deletedCount;
  private boolean isEmpty = true;

  /** Kept instead of whole secrets, which would survive young GCs and grow the heap. */
  private record Row(String path, String text) {}

  KvListing(CommandContext context, String namespacePrefix) {
    this.context = context;
    this.namespacePrefix = namespacePrefix;
  }

  void add(ListedSecret secret) {
    if (isEmpty) {
      context.out().print(formatRow("VERSION", "CREATED", "PATH"));
      isEmpty = false;
    }
    String path = TerminalText.escapeLine(namespacePrefix + secret.path());
    String text =
        secret
            .newest()
            .map(newest -> formatRow(Long.toString(newest.number()), newest.createdTime(), path))
            .orElseGet(() -> formatRow("-", "-", path));
    batch.add(new Row(secret.path(), text));
    if (batch.size() == BATCH_SIZE) {
      printBatch();
    }
    if (secret.isDeleted()) {
      deletedCount++;
      if (deletedCount <= MAX_DELETED_PATHS_SHOWN) {
        deletedPathsToShow.add(path);
      }
    }
  }

  /** Concatenates, because a format string would be parsed again for every secret. */
  private static String formatRow(String version, String time, String path) {
    return column(version, VERSION_WIDTH) + column(time, TIME_WIDTH) + path + "\n";
  }

  private static String column(String text, int width) {
    return text + " ".repeat(Math.max(0, width - text.length())) + "  ";
  }

  private void printBatch() {
    batch.sort(Comparator.comparing(Row::path));
    // A separate write for each line would dominate the running time.
    context.out().print(batch.stream().map(Row::text).collect(Collectors.joining()));
    batch.clear();
  }

  /** Prints the last rows. Deleted secrets get a separate note, because scripts parse rows. */
  void finish() {
    printBatch();
    if (deletedCount > 0) {
      deletedPathsToShow.sort(null);
      context.printStderr(
          "In this snapshot, the newest version of these secrets is deleted, destroyed or missing: "
              + String.join(", ", deletedPathsToShow)
              + (deletedCount > MAX_DELETED_PATHS_SHOWN
                  ? " (and %d more)".formatted(deletedCount - MAX_DELETED_PATHS_SHOWN)
                  : ""));
    }
  }

  boolean isEmpty() {
    return isEmpty;
  }
}

package vaultsnapshot.cli.context;

import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import vaultsnapshot.cli.terminal.StatusLine;
import vaultsnapshot.core.backup.ProgressListener;
import vaultsnapshot.core.stream.ProgressInputStream;
import vaultsnapshot.core.text.Amounts;

/**
 * Prints the progress of long steps to standard error. In an interactive run, it updates one line
 * every second. Otherwise it prints a new line every 30 seconds.
 */
public final class ProgressLine implements ProgressListener, AutoCloseable {
  private static final Duration INTERACTIVE_INTERVAL = Duration.ofSeconds(1);
  private static final Duration NON_INTERACTIVE_INTERVAL = Duration.ofSeconds(30);

  private final CommandContext context;
  private final StatusLine terminalLine;

  private Instant stageStart = Instant.EPOCH;
  private Instant lastPrint = Instant.EPOCH;

  public ProgressLine(CommandContext context) {
    this.context = context;
    this.terminalLine = new StatusLine(context.err());
  }

  @Override
  public synchronized void onProgress(String stage, long bytes, Optional<Long> sizeBytes) {
    Instant now = context.clock().instant();
    if (bytes == 0) { // A new stage starts.
      clear();
      stageStart = now;
      lastPrint = now;
      return;
    }
    if (isTimeToPrint(now)) {
      lastPrint = now;
      print(stage + ": " + describe(bytes, sizeBytes, Duration.between(stageStart, now)));
    }
  }

  public synchronized void showEntryCount(String stage, int doneCount, Optional<Integer> total) {
    Instant now = context.clock().instant();
    if (isTimeToPrint(now)) {
      lastPrint = now;
      String prefix = total.isPresent() ? doneCount + " of " : "";
      print(stage + ": " + prefix + Amounts.pluralize(total.orElse(doneCount), "entry"));
    }
  }

  private boolean isTimeToPrint(Instant now) {
    Duration interval = context.isInteractive() ? INTERACTIVE_INTERVAL : NON_INTERACTIVE_INTERVAL;
    return Duration.between(lastPrint, now).compareTo(interval) >= 0;
  }

  private void print(String line) {
    if (context.isInteractive()) {
      terminalLine.show(line);
    } else {
      context.err().println(line);
      context.err().flush();
    }
  }

  /** Wraps a stream so that reading it shows the progress. Closing the result closes {@code in}. */
  public InputStream trackReads(InputStream in, String stage, long sizeBytes) {
    return new FilterInputStream(new ProgressInputStream(in, forStage(stage, sizeBytes))) {
      @Override
      public void close() throws IOException {
        clear();
        in.close();
      }
    };
  }

  @Override
  public void close() {
    clear();
  }

  public void clear() {
    terminalLine.erase();
  }

  /** Returns a stream to standard error that removes the progress line before it prints. */
  public PrintStream logStream() {
    return new PrintStream(
        new FilterOutputStream(context.err()) {
          @Override
          public void write(byte[] bytes, int offset, int length) throws IOException {
            clear();
            if (context.layouts().err().isPlain()) { // No colours or line wrapping.
              out.write(bytes, offset, length);
            } else {
              // The log writes one whole line per call, which becomes one wrapped warning.
              context.warn(new String(bytes, offset, length, StandardCharsets.UTF_8).strip());
            }
          }
        },
        true,
        StandardCharsets.UTF_8);
  }

  private static String describe(long bytes, Optional<Long> sizeBytes, Duration elapsed) {
    double rate = bytes / Math.max(elapsed.toMillis() / 1000.0, 0.001);
    String speed = Amounts.formatSize(Math.round(rate)) + "/s";
    if (sizeBytes.isEmpty()) {
      return Amounts.formatSize(bytes) + ", " + speed;
    }
    long size = sizeBytes.get();
    long percent = size == 0 ? 100 : bytes * 100 / size;
    String timeLeft = formatSeconds(Math.round(Math.max(0, size - bytes) / Math.max(rate, 1)));
    return "%s of %s (%s %%), %s, %s left"
        .formatted(Amounts.formatSize(bytes), Amounts.formatSize(size), percent, speed, timeLeft);
  }

  private static String formatSeconds(long seconds) {
    return seconds < 60 ? seconds + " s" : seconds / 60 + " min " + seconds % 60 + " s";
  }
}

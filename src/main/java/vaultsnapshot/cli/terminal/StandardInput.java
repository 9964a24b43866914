package vaultsnapshot.cli.terminal;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** Reads answers from standard input. */
public final class StandardInput {
  private static final int MAX_LENGTH = 4_096;

  /** Reads all input until there was none for 0.1 s. Fails if standard input isn't a terminal. */
  private static final String DISCARD =
      "{ stty -icanon min 0 time 1 && cat >/dev/null && stty icanon min 1 time 0; }";

  private StandardInput() {}

  /** Hides typed text. Returns false if standard input isn't a terminal. */
  public static boolean hide() throws IOException, InterruptedException {
    return shell("stty -echo && " + DISCARD);
  }

  /** Shows typed text again. */
  public static void show() throws IOException, InterruptedException {
    shell("stty echo");
  }

  /**
   * Discards what the user typed or pasted too early, so that a surplus unseal key doesn't answer
   * the next question or reaches the shell. Input from a file or another program stays as it is.
   */
  public static void discardUnread() throws IOException, InterruptedException {
    shell(DISCARD);
  }

  /** Runs commands for the terminal. Ctrl-C doesn't stop them, so they always restore it. */
  private static boolean shell(String commands) throws IOException, InterruptedException {
    ProcessBuilder builder =
        new ProcessBuilder("sh", "-c", "trap '' INT; " + commands)
            .redirectInput(ProcessBuilder.Redirect.INHERIT)
            .redirectError(ProcessBuilder.Redirect.DISCARD);
    // Other programs need no tokens and AWS credentials.
    builder.environment().keySet().retainAll(Set.of("PATH"));
    return builder.start().waitFor() == 0;
  }

  /**
   * Reads a line.
   *
   * @param expected what the user should type, for the error message
   */
  public static byte[] readText(InputStream input, String expected)
      throws IOException, InterruptedException {
    // An interrupt doesn't end a read of standard input, so another thread reads.
    FutureTask<byte[]> line = new FutureTask<>(() -> read(input));
    Thread.ofPlatform().daemon().name("standard-input").start(line);
    try {
      return line.get();
    } catch (ExecutionException failure) {
      throw new InputEndedException(expected, failure);
    }
  }

  private static byte[] read(InputStream input) throws IOException {
    byte[] line = new byte[MAX_LENGTH];
    int length = 0;
    for (int next = input.read(); next != '\n'; next = input.read()) {
      if (next < 0 && length == 0) {
        throw new EOFException();
      }
      if (next < 0) {
        break;
      }
      // In UTF-16, as PowerShell writes it, every second byte is 0.
      if (next != 0 && length < line.length) {
        line[length++] = (byte) next;
      }
    }
    byte[] text = Arrays.copyOf(line, length);
    Arrays.fill(line, (byte) 0);
    return text;
  }
}

package vaultsnapshot.cli.terminal;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** Reads answers from standard input. */
public final class StandardInput {
  private static final int MAX_LENGTH = 4_096;

  private StandardInput() {}

  /**
   * Reads a line, and returns its bytes without the line feed.
   *
   * @param expected a description of the expected input, for the error message if the input ends
   */
  public static byte[] readText(InputStream input, String expected)
      throws IOException, InterruptedException {
    // Read on another thread so that Ctrl-C can end the wait. An interrupt doesn't end a blocked
    // read of standard input.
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
      // Drop zero bytes to accept UTF-16, as PowerShell writes it, in which every second byte is 0.
      if (next != 0 && length < line.length) {
        line[length++] = (byte) next;
      }
    }
    byte[] text = Arrays.copyOf(line, length);
    Arrays.fill(line, (byte) 0);
    return text;
  }
}

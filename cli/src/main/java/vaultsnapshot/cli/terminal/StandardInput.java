package vaultsnapshot.cli.terminal;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** Reads answers from standard input. */
public final class StandardInput {
  private static final int MAX_LINE_BYTES = 4_096;

  private StandardInput() {}

  /** Returns a line without its line feed, cut off after {@link #MAX_LINE_BYTES}. */
  public static byte[] readLine(InputStream input, String description)
      throws IOException, InterruptedException {
    // Read on another thread so that Ctrl-C can end the wait. An interrupt doesn't end a blocked
    // read of standard input.
    FutureTask<byte[]> line = new FutureTask<>(() -> readLineBlocking(input));
    Thread.ofPlatform().daemon().name("standard-input").start(line);
    try {
      return line.get();
    } catch (ExecutionException failure) {
      throw new InputEndedException(description, failure);
    }
  }

  private static byte[] readLineBlocking(InputStream input) throws IOException {
    byte[] line = new byte[MAX_LINE_BYTES];
    int length = 0;
    for (int nextByte = input.read(); nextByte != '\n'; nextByte = input.read()) {
      if (nextByte < 0 && length == 0) {
        throw new EOFException();
      }
      if (nextByte < 0) {
        break;
      }
      // Drop zero bytes to accept UTF-16, as PowerShell writes it, in which every second byte is 0.
      if (nextByte != 0 && length < line.length) {
        line[length++] = (byte) nextByte;
      }
    }
    byte[] text = Arrays.copyOf(line, length);
    Arrays.fill(line, (byte) 0); // The line can be an unseal key.
    return text;
  }
}

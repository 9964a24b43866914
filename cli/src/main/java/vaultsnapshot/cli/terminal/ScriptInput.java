package vaultsnapshot.cli.terminal;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.charset.StandardCharsets;
import vaultsnapshot.core.tasks.IoSupplier;

/**
 * Standard input that can defer a piped yes/no answer, so that the unseal keys after it are read
 * first. Existing scripts send their confirmation before the cluster's keys, but the CLI needs
 * those keys to build the plan that it asks them to confirm.
 */
public final class ScriptInput extends InputStream {
  /**
   * The longest line that can be a yes/no answer: enough for "yes" in UTF-16 with whitespace, and
   * much shorter than an unseal key.
   */
  private static final int MAX_ANSWER_BYTES = 16;

  private final PushbackInputStream in;
  private volatile boolean expectsKeys;
  private volatile boolean atLineStart = true;
  private volatile byte[] deferredAnswer = {};

  public ScriptInput(InputStream in) {
    this.in = new PushbackInputStream(in, 2 * MAX_ANSWER_BYTES);
  }

  /** Runs a task that may read keys. A yes or no before the keys is deferred until it ends. */
  public <T> T runDeferringPipedAnswer(IoSupplier<T> supplier)
      throws IOException, InterruptedException {
    expectsKeys = true;
    try {
      return supplier.get();
    } finally {
      expectsKeys = false;
      in.unread(deferredAnswer);
      deferredAnswer = new byte[0];
    }
  }

  @Override
  public int read() throws IOException {
    // Look for the answer at the start of every line, not only the first, because surplus keys for
    // the snapshot can precede it.
    if (expectsKeys && atLineStart && deferredAnswer.length == 0) {
      deferNextLineIfAnswer();
    }
    int nextByte = in.read();
    atLineStart = nextByte == '\n';
    return nextByte;
  }

  /** Never defers an answer. Callers must therefore read keys with {@link #read()} instead. */
  @Override
  public int read(byte[] buffer, int offset, int length) throws IOException {
    return in.read(buffer, offset, length);
  }

  public static boolean isYesOrNo(byte[] line) {
    // Check the length first, so that a key is never copied into a String, which can't be zeroed.
    return line.length <= MAX_ANSWER_BYTES
        && new String(line, StandardCharsets.ISO_8859_1)
            .replace("\0", "")
            .matches("(?i)\\s*(y|yes|n|no)\\s*");
  }

  private void deferNextLineIfAnswer() throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    int nextByte = 0;
    while (nextByte != '\n' && line.size() < MAX_ANSWER_BYTES && (nextByte = in.read()) >= 0) {
      line.write(nextByte);
    }
    if (nextByte == '\n' && isYesOrNo(line.toByteArray())) {
      deferredAnswer = line.toByteArray();
    } else {
      in.unread(line.toByteArray());
    }
  }
}

package vaultsnapshot.cli.terminal;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;
import vaultsnapshot.core.errors.Failures;

/**
 * Standard output that remembers why a write failed. A {@code PrintStream} alone would hide the
 * reason.
 */
public final class CheckedStandardOutput extends OutputStream {
  private final OutputStream out = new FileOutputStream(FileDescriptor.out);
  private volatile Optional<String> failure = Optional.empty();

  @Override
  public void write(int single) {
    write(new byte[] {(byte) single}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    try {
      out.write(bytes, offset, length);
    } catch (IOException refused) {
      failure = Optional.of(Failures.message(refused));
    }
  }

  /**
   * Returns why a write failed, if one did. A broken pipe doesn't count as a failure, because it
   * only means that a reader such as {@code head} wants no more output.
   */
  public Optional<String> failure() {
    return failure.filter(reason -> !reason.equals("Broken pipe"));
  }
}

package vaultsnapshot.cli.terminal;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;
import vaultsnapshot.core.errors.Failures;

/** Standard output that remembers why a write failed, which a {@code PrintStream} would hide. */
public final class CheckedStandardOutput extends OutputStream {
  private final OutputStream out = new FileOutputStream(FileDescriptor.out);
  private volatile Optional<String> failureReason = Optional.empty();

  @Override
  public void write(int byteValue) {
    write(new byte[] {(byte) byteValue}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    try {
      out.write(bytes, offset, length);
    } catch (IOException writeFailure) {
      failureReason = Optional.of(Failures.message(writeFailure));
    }
  }

  /**
   * Returns why a write failed, if one did. A broken pipe doesn't count as a failure, because it
   * only means that a reader such as {@code head} wants no more output.
   */
  public Optional<String> failureReason() {
    return failureReason.filter(reason -> !reason.equals("Broken pipe"));
  }
}

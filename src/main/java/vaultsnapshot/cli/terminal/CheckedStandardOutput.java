package vaultsnapshot.cli.terminal;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;
import vaultsnapshot.core.errors.Failures;

/** Remembers why a write failed, which a {@code PrintStream} hides. */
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
   * Returns why output is missing. A reader such as {@code head} wants no more, so that isn't a
   * failure.
   */
  public Optional<String> failure() {
    return failure.filter(reason -> !reason.equals("Broken pipe"));
  }
}

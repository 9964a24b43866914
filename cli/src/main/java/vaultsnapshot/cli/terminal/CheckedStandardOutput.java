package vaultsnapshot.cli.terminal;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.util.Optional;
import org.apache.commons.io.output.ProxyOutputStream;
import vaultsnapshot.core.errors.Failures;

/** Standard output that remembers why a write failed, which a {@code PrintStream} would hide. */
public final class CheckedStandardOutput extends ProxyOutputStream {
  private volatile Optional<String> failureReason = Optional.empty();

  public CheckedStandardOutput() {
    super(new FileOutputStream(FileDescriptor.out));
  }

  @Override
  protected void handleIOException(IOException writeFailure) {
    failureReason = Optional.of(Failures.message(writeFailure));
  }

  /**
   * Returns why a write failed, if one did. A broken pipe doesn't count as a failure, because it
   * only means that a reader such as {@code head} wants no more output.
   */
  public Optional<String> failureReason() {
    return failureReason.filter(reason -> !reason.equals("Broken pipe"));
  }
}

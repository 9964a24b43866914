package vaultsnapshot.recovery.restore;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.recovery.snapshot.UnknownContent;

/** Runs the checks that a restore can do without, and remembers why some have failed. */
public final class SkippedChecks {
  private final List<String> reasons = new ArrayList<>();

  /** Returns nothing if the check fails. Only Ctrl-C and a refused rewrite end the command. */
  public <T> Optional<T> attempt(Task<T> check)
      throws UnknownContent.Refusal, InterruptedException {
    try {
      return Optional.of(check.run());
    } catch (IOException | RuntimeException | OutOfMemoryError failure) {
      return skip(failure);
    }
  }

  /** Like {@link #attempt}, but proof that the incoming archive was changed ends the command. */
  public <T> Optional<T> attemptOnIncoming(Task<T> check) throws IOException, InterruptedException {
    try {
      return Optional.of(check.run());
    } catch (DamagedArchiveException changed) {
      throw changed;
    } catch (IOException | RuntimeException | OutOfMemoryError failure) {
      return skip(failure);
    }
  }

  private <T> Optional<T> skip(Throwable failure)
      throws UnknownContent.Refusal, InterruptedException {
    switch (failure) {
      // The check has found that the snapshot needs a rewrite. Without it, no node becomes active.
      case UnknownContent.Refusal refusal -> throw refusal;
      case IOException explained -> add(Failures.message(explained));
      // A parser's message can quote a secret.
      default -> add("A check failed with %s.".formatted(failure.getClass().getSimpleName()));
    }
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    return Optional.empty();
  }

  public void add(String reason) {
    reasons.add(reason);
  }

  /** Returns the first reason, from which the others usually follow. */
  public Optional<String> reason() {
    return reasons.stream().findFirst();
  }
}

package vaultsnapshot.recovery.restore;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.recovery.snapshot.edit.UnknownContentCheck;

/** Runs the checks that a restore can do without, and remembers why some have failed. */
public final class BestEffortChecks {
  private final List<String> skipReasons = new ArrayList<>();

  /**
   * If the check fails, this records the reason and returns nothing. Only Ctrl-C and a refusal to
   * rewrite a snapshot with unknown content are thrown.
   */
  public <T> Optional<T> runOrSkip(IoSupplier<T> check)
      throws UnknownContentCheck.Refusal, InterruptedException {
    try {
      return Optional.of(check.get());
    } catch (IOException | RuntimeException | OutOfMemoryError failure) {
      return recordSkipOrRethrow(failure);
    }
  }

  /** Like {@link #runOrSkip}, but also throws if the archive is damaged or was tampered with. */
  public <T> Optional<T> runOrSkipUnlessDamaged(IoSupplier<T> check)
      throws IOException, InterruptedException {
    try {
      return Optional.of(check.get());
    } catch (DamagedArchiveException damage) {
      throw damage;
    } catch (IOException | RuntimeException | OutOfMemoryError failure) {
      return recordSkipOrRethrow(failure);
    }
  }

  private <T> Optional<T> recordSkipOrRethrow(Throwable failure)
      throws UnknownContentCheck.Refusal, InterruptedException {
    switch (failure) {
      // The check found that the snapshot needs a rewrite, and the CLI refused to rewrite it. Don't
      // continue, because no node would become active with the unchanged snapshot.
      case UnknownContentCheck.Refusal refusal -> throw refusal;
      case IOException ioFailure -> addSkipReason(Failures.message(ioFailure));
      // Report only the exception's class, because a parser's message can quote a secret.
      default ->
          addSkipReason("A check failed with %s.".formatted(failure.getClass().getSimpleName()));
    }
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    return Optional.empty();
  }

  public void addSkipReason(String reason) {
    skipReasons.add(reason);
  }

  /** Only the first reason matters, because later failures usually have the same cause. */
  public Optional<String> firstSkipReason() {
    return skipReasons.stream().findFirst();
  }
}

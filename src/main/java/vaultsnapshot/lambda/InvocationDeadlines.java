package vaultsnapshot.lambda;

import java.time.Duration;
import java.time.Instant;

/**
 * The times at which an invocation must stop by itself. At its timeout, Lambda kills the function
 * without running its finally blocks. So a backup stops up to 30 seconds earlier. It needs this
 * time to abort the upload, revoke the token and report the failure.
 *
 * @param cleanUpDeadline when the clean-up must end, so that the failure can be reported
 */
record InvocationDeadlines(Instant workDeadline, Instant cleanUpDeadline) {
  private static final Duration MAX_RESERVE = Duration.ofSeconds(30);

  /**
   * Reserves the last quarter of the remaining time, at most 30 s. Three quarters of a full reserve
   * are enough to stop the transfer (5 s), abort the upload (5 s) and revoke the token (10 s). The
   * rest is for reporting the failure.
   */
  static InvocationDeadlines of(Instant now, Duration remainingTime) {
    Duration quarter = remainingTime.dividedBy(4);
    Duration reserve = quarter.compareTo(MAX_RESERVE) < 0 ? quarter : MAX_RESERVE;
    Instant timeoutAt = now.plus(remainingTime);
    return new InvocationDeadlines(timeoutAt.minus(reserve), timeoutAt.minus(reserve.dividedBy(4)));
  }
}

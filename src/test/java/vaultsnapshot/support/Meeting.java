package vaultsnapshot.support;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Shows that some calls overlap, by holding each of them until all have begun. */
public final class Meeting {
  /** Only ends a test that would otherwise hang. */
  private static final int TIMEOUT_SECONDS = 20;

  private final CountDownLatch absent;
  private volatile boolean hasTimedOut;

  public Meeting(int callCount) {
    absent = new CountDownLatch(callCount);
  }

  public void attend() {
    absent.countDown();
    try {
      if (!hasTimedOut && !absent.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        hasTimedOut = true;
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  public boolean tookPlace() {
    return absent.getCount() == 0 && !hasTimedOut;
  }
}

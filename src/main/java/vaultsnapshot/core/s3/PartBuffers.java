package vaultsnapshot.core.s3;

import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Semaphore;

/**
 * Keeps the buffers for the parts of uploads. While all are in use, the upload waits, and so does
 * the download. So memory use doesn't depend on the size of the snapshot.
 *
 * <p>Use the same instance for all uploads of a process. Otherwise the heap would grow with each of
 * them, because the Serial collector rarely frees old buffers.
 */
public final class PartBuffers {
  private static final int MIB = 1 << 20;

  /** One part is filled while the others are sent at the same time. */
  private static final int COUNT = 4;

  private final int sizeBytes;
  private final Semaphore available = new Semaphore(COUNT);
  private final ConcurrentLinkedDeque<byte[]> unused = new ConcurrentLinkedDeque<>();

  public PartBuffers(int sizeBytes) {
    this.sizeBytes = sizeBytes;
  }

  /**
   * Returns buffers whose size suits the heap.
   *
   * <p>S3 accepts up to 10,000 parts of at least 5 MiB. A function with 512 MB uses parts of 13
   * MiB. These are enough for 126 GiB, twice the estimate for a backup of 30 minutes.
   */
  public static PartBuffers forHeap() {
    return new PartBuffers(sizeMib(Runtime.getRuntime().maxMemory()) * MIB);
  }

  static int sizeMib(long heapBytes) {
    return Math.clamp(heapBytes / MIB / 32, 5, 32);
  }

  /** Waits for an unused buffer. */
  byte[] take() throws InterruptedException {
    available.acquire();
    byte[] buffer = unused.poll();
    return buffer == null ? new byte[sizeBytes] : buffer;
  }

  void giveBack(byte[] buffer) {
    unused.push(buffer);
    available.release();
  }
}

package vaultsnapshot.core.s3;

import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Semaphore;

/**
 * A fixed-size pool of buffers for the parts of multipart uploads. While all buffers are in use,
 * the upload blocks, and so does the download from Vault that feeds it. Memory use therefore
 * doesn't depend on the size of the snapshot.
 *
 * <p>Use the same instance for all uploads of a process. Otherwise the heap would grow with each
 * upload, because the Serial garbage collector rarely frees old buffers.
 */
public final class PartBuffers {
  private static final int MIB = 1 << 20;

  /** One buffer is being filled while the others are uploaded in parallel. */
  private static final int BUFFER_COUNT = 4;

  private final int bufferSizeBytes;
  private final Semaphore permits = new Semaphore(BUFFER_COUNT);
  private final ConcurrentLinkedDeque<byte[]> freeBuffers = new ConcurrentLinkedDeque<>();

  public PartBuffers(int bufferSizeBytes) {
    this.bufferSizeBytes = bufferSizeBytes;
  }

  /**
   * Returns a pool whose buffer size depends on the JVM's maximum heap.
   *
   * <p>The buffer size limits the snapshot's size, because S3 accepts up to 10,000 parts, of at
   * least 5 MiB each. A function with 512 MB uses parts of 13 MiB. That allows 126 GiB, twice as
   * much as a backup is estimated to transfer in 30 minutes.
   */
  public static PartBuffers sizedForHeap() {
    return new PartBuffers(bufferSizeMib(Runtime.getRuntime().maxMemory()) * MIB);
  }

  static int bufferSizeMib(long heapBytes) {
    return Math.clamp(heapBytes / MIB / 32, 5, 32);
  }

  /** Takes a buffer from the pool, blocking until one is free. */
  byte[] take() throws InterruptedException {
    permits.acquire();
    byte[] buffer = freeBuffers.poll();
    return buffer == null ? new byte[bufferSizeBytes] : buffer;
  }

  void giveBack(byte[] buffer) {
    freeBuffers.push(buffer);
    permits.release();
  }
}

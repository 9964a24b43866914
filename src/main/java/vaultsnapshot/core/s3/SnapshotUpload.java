package vaultsnapshot.core.s3;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.services.s3.model.CompleteMultipartUploadResponse;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.CreateMultipartUploadResponse;
import vaultsnapshot.core.tasks.Task;

/**
 * Uploads what is written to it, several parts at a time. The snapshot becomes visible in the
 * bucket only with {@link #commit}. If you close the upload before, its parts are deleted.
 */
public final class SnapshotUpload extends OutputStream {
  /** The abort has its own timeout, so that the parts are deleted even after the run's deadline. */
  private static final Duration ABORT_TIMEOUT = Duration.ofSeconds(5);

  private static final Duration MAX_LOOKUP_TIME = Duration.ofSeconds(15);

  private final Bucket bucket;
  private final String key;
  private final Map<String, String> metadata;
  private final CreateMultipartUploadResponse created;
  private final PartBuffers buffers;
  private final ExecutorService threads =
      Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("part-", 1).factory());
  private final List<Future<CompletedPart>> parts = new ArrayList<>();
  private Optional<byte[]> buffer = Optional.empty();
  private int filled;

  /** Failed part uploads. The first failure stops further writes. */
  private final Deque<IOException> partFailures = new ConcurrentLinkedDeque<>();

  /** Whether the upload can be aborted without deleting a snapshot that may be complete. */
  private boolean canAbort = true;

  /**
   * Starts an upload.
   *
   * @param bucket the bucket, whose deadline says when to stop sending parts
   * @param metadata must contain {@value BucketObject#RUN_ID}. S3 accepts up to 2 KB of ASCII
   */
  public SnapshotUpload(
      Bucket bucket, String key, Map<String, String> metadata, PartBuffers buffers)
      throws BucketException, InterruptedException {
    this.bucket = bucket;
    this.key = key;
    this.metadata = Map.copyOf(metadata);
    this.buffers = buffers;
    this.created = bucket.createUpload(key, metadata);
  }

  /** Returns the ARN of the KMS key that encrypts the snapshot, if there is one. */
  public Optional<String> kmsKeyArn() {
    return Optional.ofNullable(created.ssekmsKeyId());
  }

  @Override
  public void write(int single) throws IOException {
    write(new byte[] {(byte) single}, 0, 1);
  }

  /** Waits while all buffers are in use. Fails if an earlier part couldn't be sent. */
  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    int position = offset;
    while (position < offset + length) {
      byte[] current = currentBuffer();
      int count = Math.min(current.length - filled, offset + length - position);
      System.arraycopy(bytes, position, current, filled, count);
      filled += count;
      position += count;
      if (filled == current.length) {
        sendPart();
      }
    }
  }

  /** Sends the last part and waits for all of them. */
  public void sendRemainingParts() throws IOException, InterruptedException {
    sendPart();
    completedParts();
  }

  /**
   * Makes the snapshot visible under its key, if S3 has received exactly the verified bytes.
   *
   * <p>If S3's response is lost, or says that the key exists, this method looks the object up.
   * Size, checksum and run id show whether this upload stored it.
   *
   * @param crc32c the CRC32C of the complete snapshot
   * @param deadline for the commit and the lookup together
   * @throws AlreadyCommittedException if the key has an object of another upload
   * @throws UnclearCommitException if S3 may store the snapshot, although it gave no clear response
   * @throws BucketException if S3 refused the commit
   */
  public BucketObject commit(long sizeBytes, String crc32c, Instant deadline)
      throws IOException, InterruptedException {
    List<CompletedPart> completed = completedParts();
    canAbort = false;
    try {
      CompleteMultipartUploadResponse answer =
          bucket
              .until(deadline.minus(lookupTime(deadline)))
              .complete(key, created.uploadId(), completed, sizeBytes, crc32c);
      return new BucketObject(
          bucket.settings().bucket(),
          key,
          Bucket.version(answer.versionId()),
          answer.eTag(),
          sizeBytes,
          Optional.of(crc32c),
          metadata,
          BucketObject.STANDARD,
          BucketObject.Availability.READABLE,
          Optional.empty());
    } catch (BucketException failure) {
      return lookUpAfter(failure, sizeBytes, crc32c, deadline);
    }
  }

  /**
   * Checks that a commit reaches the store, is allowed, and has only headers that the store knows.
   * The test commit lists a part that doesn't exist, so that it stores nothing.
   */
  public void testCommit() throws IOException, InterruptedException {
    CompletedPart missing =
        completedParts().getLast().copy(part -> part.partNumber(parts.size() + 1));
    try {
      bucket.complete(key, created.uploadId(), List.of(missing), 0, missing.checksumCRC32C());
    } catch (BucketException refused) {
      // Stores report the missing part with different errors.
      boolean unanswered = refused.getCause() instanceof SdkClientException;
      if (unanswered || refused.status() == 403 || refused.isUnsupported()) {
        throw refused;
      }
    }
  }

  private BucketObject lookUpAfter(
      BucketException failure, long sizeBytes, String crc32c, Instant deadline)
      throws BucketException, InterruptedException {
    Optional<BucketObject> found;
    try {
      found = bucket.until(deadline).head(key);
    } catch (BucketException lookupFailure) {
      throw new UnclearCommitException(failure, lookupFailure);
    }
    if (found.isEmpty() && failure.getCause() instanceof SdkClientException) {
      // S3 didn't respond, so it may still complete the upload.
      throw new UnclearCommitException(failure);
    }
    Optional<BucketObject> own =
        found.filter(existing ->
            existing.sizeBytes() == sizeBytes
                && existing.crc32c().equals(Optional.of(crc32c))
                && existing.runId().equals(Optional.ofNullable(metadata.get(BucketObject.RUN_ID))));
    if (own.isPresent()) {
      return own.get();
    }
    // S3 has no object of this upload, so it can be aborted.
    canAbort = true;
    throw found.isPresent() ? new AlreadyCommittedException(found.get(), failure) : failure;
  }

  /** Reserves half of the remaining time for the lookup, up to the maximum. */
  private static Duration lookupTime(Instant deadline) {
    Duration half = Duration.between(Instant.now(), deadline).dividedBy(2);
    return half.compareTo(MAX_LOOKUP_TIME) < 0 ? half : MAX_LOOKUP_TIME;
  }

  /** Deletes the uploaded parts, unless the snapshot was committed or may have been. */
  @Override
  public void close() throws IOException {
    threads.shutdownNow();
    // Waiting for the threads is quick, because an interrupt closes a virtual thread's socket.
    threads.close();
    buffer.ifPresent(buffers::giveBack);
    buffer = Optional.empty();
    if (canAbort) {
      canAbort = false;
      abort();
    }
  }

  /** Deletes the uploaded parts, even if this thread was interrupted. */
  private void abort() throws IOException {
    boolean wasInterrupted = Thread.interrupted();
    try {
      bucket.until(Instant.now().plus(ABORT_TIMEOUT)).abort(key, created.uploadId());
    } catch (InterruptedException interrupted) {
      wasInterrupted = true;
      throw interrupted(interrupted);
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private byte[] currentBuffer() throws IOException {
    if (buffer.isEmpty()) {
      try {
        buffer = Optional.of(buffers.take());
      } catch (InterruptedException interrupted) {
        throw interrupted(interrupted);
      }
      if (!partFailures.isEmpty()) {
        throw partFailures.getFirst();
      }
    }
    return buffer.get();
  }

  private void sendPart() {
    if (buffer.isPresent()) {
      byte[] full = buffer.get();
      int length = filled;
      int number = parts.size() + 1;
      parts.add(threads.submit(() -> send(number, full, length)));
      buffer = Optional.empty();
      filled = 0;
    }
  }

  private CompletedPart send(int number, byte[] full, int length)
      throws IOException, InterruptedException {
    try {
      return bucket.sendPart(key, created.uploadId(), number, full, length);
    } catch (IOException failure) {
      partFailures.add(failure);
      throw failure;
    } finally {
      buffers.giveBack(full);
    }
  }

  private List<CompletedPart> completedParts() throws IOException, InterruptedException {
    List<CompletedPart> completed = new ArrayList<>();
    for (Future<CompletedPart> part : parts) {
      completed.add(Task.await(part));
    }
    return completed;
  }

  private static InterruptedIOException interrupted(InterruptedException cause) {
    InterruptedIOException interrupted = new InterruptedIOException("the upload was interrupted");
    interrupted.initCause(cause);
    return interrupted;
  }
}

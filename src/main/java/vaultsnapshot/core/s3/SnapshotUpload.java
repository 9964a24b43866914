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
import vaultsnapshot.core.tasks.IoSupplier;

/**
 * An output stream that sends a snapshot to S3 as a multipart upload, several parts at a time. The
 * snapshot becomes visible in the bucket only when {@link #commit} completes the upload. Closing
 * the stream without a commit aborts the upload.
 */
public final class SnapshotUpload extends OutputStream {
  /** Independent of the run's deadline, so that the parts are deleted even after that deadline. */
  private static final Duration ABORT_TIMEOUT = Duration.ofSeconds(5);

  /** The most time that is reserved for looking the object up after a failed commit. */
  private static final Duration MAX_LOOKUP_TIME = Duration.ofSeconds(15);

  private final Bucket bucket;
  private final String key;
  private final Map<String, String> metadata;
  private final String uploadId;
  private final Optional<String> kmsKeyArn;
  private final PartBuffers buffers;
  private final ExecutorService executor =
      Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("part-", 1).factory());
  private final List<Future<CompletedPart>> parts = new ArrayList<>();
  private Optional<byte[]> buffer = Optional.empty();
  private int filledBytes;

  /** Failed part uploads. The first failure stops further writes. */
  private final Deque<IOException> partFailures = new ConcurrentLinkedDeque<>();

  /** Whether the upload can be aborted without deleting a snapshot that may be complete. */
  private boolean canAbort = true;

  /**
   * Starts a multipart upload, which sends no parts after the bucket's deadline. The metadata must
   * contain {@value BucketObject#RUN_ID_KEY}. S3 accepts up to 2 KB of it, in ASCII.
   */
  public SnapshotUpload(
      Bucket bucket, String key, Map<String, String> metadata, PartBuffers buffers)
      throws BucketException, InterruptedException {
    this.bucket = bucket;
    this.key = key;
    this.metadata = Map.copyOf(metadata);
    this.buffers = buffers;
    CreateMultipartUploadResponse response = bucket.multipart().create(key, metadata);
    this.uploadId = response.uploadId();
    this.kmsKeyArn = Optional.ofNullable(response.ssekmsKeyId());
  }

  /** Returns the ARN of the KMS key that encrypts the snapshot, if there is one. */
  public Optional<String> kmsKeyArn() {
    return kmsKeyArn;
  }

  @Override
  public void write(int singleByte) throws IOException {
    write(new byte[] {(byte) singleByte}, 0, 1);
  }

  /**
   * Buffers the bytes, and uploads each full part in the background. Blocks while all buffers are
   * in use, and fails if an earlier part couldn't be uploaded.
   */
  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    int position = offset;
    while (position < offset + length) {
      byte[] partBuffer = takeBufferIfNeeded();
      int count = Math.min(partBuffer.length - filledBytes, offset + length - position);
      System.arraycopy(bytes, position, partBuffer, filledBytes, count);
      filledBytes += count;
      position += count;
      if (filledBytes == partBuffer.length) {
        submitBufferedPart();
      }
    }
  }

  /** Uploads the last part, and waits until all parts are uploaded. */
  public void sendRemainingParts() throws IOException, InterruptedException {
    submitBufferedPart();
    awaitParts();
  }

  /**
   * Completes the multipart upload, which makes the snapshot visible. Call {@link
   * #sendRemainingParts} first. S3 refuses if the uploaded bytes don't have the given size and
   * checksum.
   *
   * <p>If the request fails, for example because S3's response is lost or the S3 key already
   * exists, this method looks the object up with a HEAD request. The object's size, checksum and
   * run ID show whether this upload stored it.
   *
   * @param crc32c the CRC32C of the complete snapshot
   * @param deadline the time by which both the commit and the lookup must end
   * @throws AlreadyCommittedException if another upload has stored an object under the S3 key
   * @throws UnclearCommitException if S3 gave no clear response, and may have stored the snapshot
   *     or may still do so
   * @throws BucketException if S3 refused the commit
   */
  public BucketObject commit(long sizeBytes, String crc32c, Instant deadline)
      throws IOException, InterruptedException {
    List<CompletedPart> completed = awaitParts();
    canAbort = false;
    try {
      CompleteMultipartUploadResponse response =
          bucket
              .withDeadline(deadline.minus(lookupReserve(deadline)))
              .multipart()
              .complete(key, uploadId, completed, sizeBytes, crc32c);
      return new BucketObject(
          bucket.name(),
          key,
          Bucket.parseVersionId(response.versionId()),
          response.eTag(),
          sizeBytes,
          Optional.of(crc32c),
          metadata,
          BucketObject.STANDARD_STORAGE_CLASS,
          BucketObject.Availability.READABLE,
          /* replicationStatus= */ Optional.empty(),
          /* storedAt= */ Optional.empty());
    } catch (BucketException failure) {
      return resolveFailedCommit(failure, sizeBytes, crc32c, deadline);
    }
  }

  /**
   * Tests that a CompleteMultipartUpload request reaches the object store, is permitted, and has
   * only headers that the store supports. The request lists a part that doesn't exist, so that it
   * stores nothing. Call {@link #sendRemainingParts} first.
   */
  public void probeCommit() throws IOException, InterruptedException {
    CompletedPart missingPart =
        awaitParts().getLast().copy(part -> part.partNumber(parts.size() + 1));
    try {
      bucket
          .multipart()
          .complete(key, uploadId, List.of(missingPart), 0, missingPart.checksumCRC32C());
    } catch (BucketException refused) {
      // An error about the missing part is expected, but differs between object stores. So fail
      // only if there was no response, or the request was denied or isn't supported.
      boolean hadNoResponse = refused.getCause() instanceof SdkClientException;
      if (hadNoResponse || refused.status() == 403 || refused.isUnsupported()) {
        throw refused;
      }
    }
  }

  private BucketObject resolveFailedCommit(
      BucketException failure, long sizeBytes, String crc32c, Instant deadline)
      throws BucketException, InterruptedException {
    Optional<BucketObject> stored;
    try {
      stored = bucket.withDeadline(deadline).headWithChecksum(key);
    } catch (BucketException lookupFailure) {
      throw new UnclearCommitException(failure, lookupFailure);
    }
    if (stored.isEmpty() && failure.getCause() instanceof SdkClientException) {
      // S3 didn't respond to the commit, and may still complete it.
      throw new UnclearCommitException(failure);
    }
    Optional<String> runId = Optional.ofNullable(metadata.get(BucketObject.RUN_ID_KEY));
    if (stored.isPresent()
        && stored.get().sizeBytes() == sizeBytes
        && stored.get().crc32c().equals(Optional.of(crc32c))
        && stored.get().runId().equals(runId)) {
      return stored.get();
    }
    // The lookup shows that this upload stored nothing, so it is safe to abort the upload.
    canAbort = true;
    throw stored.isPresent()
        ? new AlreadyCommittedException(bucket.settings(), stored.get(), failure)
        : failure;
  }

  private static Duration lookupReserve(Instant deadline) {
    Duration halfRemaining = Duration.between(Instant.now(), deadline).dividedBy(2);
    return halfRemaining.compareTo(MAX_LOOKUP_TIME) < 0 ? halfRemaining : MAX_LOOKUP_TIME;
  }

  /** Deletes the uploaded parts, unless the snapshot was committed or may have been. */
  @Override
  public void close() throws IOException {
    executor.shutdownNow();
    // Waiting for the threads is quick, because an interrupt closes a virtual thread's socket.
    executor.close();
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
      bucket.withDeadline(Instant.now().plus(ABORT_TIMEOUT)).multipart().abort(key, uploadId);
    } catch (InterruptedException interrupted) {
      wasInterrupted = true;
      throw interruptedError(interrupted);
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private byte[] takeBufferIfNeeded() throws IOException {
    if (buffer.isEmpty()) {
      try {
        buffer = Optional.of(buffers.take());
      } catch (InterruptedException interrupted) {
        throw interruptedError(interrupted);
      }
      if (!partFailures.isEmpty()) {
        throw partFailures.getFirst();
      }
    }
    return buffer.get();
  }

  private void submitBufferedPart() {
    if (buffer.isPresent()) {
      byte[] partBytes = buffer.get();
      int length = filledBytes;
      int partNumber = parts.size() + 1;
      parts.add(executor.submit(() -> uploadPart(partNumber, partBytes, length)));
      buffer = Optional.empty();
      filledBytes = 0;
    }
  }

  private CompletedPart uploadPart(int partNumber, byte[] partBytes, int length)
      throws IOException, InterruptedException {
    try {
      return bucket.multipart().sendPart(key, uploadId, partNumber, partBytes, length);
    } catch (IOException failure) {
      partFailures.add(failure);
      throw failure;
    } finally {
      buffers.giveBack(partBytes);
    }
  }

  private List<CompletedPart> awaitParts() throws IOException, InterruptedException {
    List<CompletedPart> completed = new ArrayList<>();
    for (Future<CompletedPart> part : parts) {
      completed.add(IoSupplier.await(part));
    }
    return completed;
  }

  private static InterruptedIOException interruptedError(InterruptedException cause) {
    InterruptedIOException interrupted = new InterruptedIOException("the upload was interrupted");
    interrupted.initCause(cause);
    return interrupted;
  }
}

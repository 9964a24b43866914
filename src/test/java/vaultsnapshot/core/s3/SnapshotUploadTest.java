package vaultsnapshot.core.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.type;
import static vaultsnapshot.support.Explained.PERMANENT;
import static vaultsnapshot.support.Explained.TEMPORARY;
import static vaultsnapshot.support.fakes.FakeBucket.ABORT_UPLOAD;
import static vaultsnapshot.support.fakes.FakeBucket.COMPLETE_UPLOAD;
import static vaultsnapshot.support.fakes.FakeBucket.CREATE_UPLOAD;
import static vaultsnapshot.support.fakes.FakeBucket.HEAD;
import static vaultsnapshot.support.fakes.FakeBucket.UPLOAD_PART;
import static vaultsnapshot.support.fakes.FakeBucket.error;
import static vaultsnapshot.support.fakes.LoopbackServer.lostAnswer;
import static vaultsnapshot.support.fakes.LoopbackServer.noAnswer;
import static vaultsnapshot.support.fakes.LoopbackServer.text;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.FutureTask;
import mockwebserver3.MockResponse;
import mockwebserver3.RecordedRequest;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.stream.Crc32c;
import vaultsnapshot.support.fakes.FakeBucket;

final class SnapshotUploadTest {
  private static final int MIB = 1024 * 1024;
  private static final byte[] SMALL = bytes(MIB);
  private static final byte[] LARGE = bytes(2 * MIB + 17);
  private static final String KEY = "prod/20261122T020000Z.snap";
  private static final Map<String, String> METADATA =
      Map.of("run-id", "run-1", "cluster-id", "1e3305cd");
  private static final MockResponse PART =
      text(200, "").newBuilder().addHeader("ETag", "\"part\"").build();

  @AutoClose private final FakeBucket bucket = new FakeBucket();
  private final PartBuffers buffers = new PartBuffers(MIB);

  @Test
  void snapshotIsSentInPartsAndThenCommitted() throws Exception {
    try (SnapshotUpload upload = upload(LARGE)) {
      assertThat(bucket.keys()).isEmpty();
      assertThat(bucket.requests(UPLOAD_PART)).hasSize(3);
      assertThat(commit(upload, LARGE))
          .isEqualTo(
              new BucketObject(
                  "backups",
                  KEY,
                  Optional.of("version-of-20261122T020000Z.snap"),
                  "\"whole\"",
                  LARGE.length,
                  Optional.of(crc32c(LARGE)),
                  METADATA,
                  "STANDARD",
                  BucketObject.Availability.READABLE,
                  Optional.empty(),
                  Optional.empty()));
    }
    assertThat(bucket.content(KEY)).isEqualTo(LARGE);
    assertThat(bucket.metadata(KEY)).isEqualTo(METADATA);
  }

  @Test
  void smallSnapshotIsSentAsOnePart() throws Exception {
    try (SnapshotUpload upload = upload(SMALL)) {
      commit(upload, SMALL);
    }
    assertRequests(CREATE_UPLOAD, UPLOAD_PART, COMPLETE_UPLOAD);
  }

  @Test
  void sliceOfAnArrayCanSpanParts() throws Exception {
    byte[] slice = Arrays.copyOfRange(LARGE, 5, MIB + 100);
    try (SnapshotUpload upload = start()) {
      upload.write(LARGE, 5, 10);
      upload.write(LARGE, 15, slice.length - 10);
      upload.sendRemainingParts();
      commit(upload, slice);
    }
    assertThat(bucket.content(KEY)).isEqualTo(slice);
  }

  @Test
  void testOfTheCommitNamesAPartThatWasNotSent() throws Exception {
    try (SnapshotUpload upload = upload(LARGE)) {
      upload.probeCommit();
    }
    assertThat(bucket.received(COMPLETE_UPLOAD).getFirst().getBody().utf8())
        .containsOnlyOnce("<PartNumber>")
        .contains("<PartNumber>4<");
  }

  /** This keeps memory use constant. */
  @Test
  void writerWaitsWhileAllBuffersAreBeingSent() throws Exception {
    bucket.answering(UPLOAD_PART, noAnswer());
    SnapshotUpload upload = start();
    for (int part = 0; part < 4; part++) {
      upload.write(SMALL, 0, MIB);
    }
    FutureTask<Void> next =
        new FutureTask<>(() -> {
          upload.write(1);
          return null;
        });
    Thread writer = Thread.ofPlatform().start(next);
    while (writer.getState() != Thread.State.WAITING) {
      assertThat(next.isDone()).isFalse();
    }
    writer.interrupt();
    assertThatThrownBy(next::get).hasCauseInstanceOf(InterruptedIOException.class);
    upload.close();
  }

  /** S3 with Object Lock and some S3-compatible stores don't accept trailers. */
  @Test
  void checksumsAreSentAsHeaders() throws Exception {
    commit(upload(LARGE), LARGE);
    RecordedRequest create = bucket.received(CREATE_UPLOAD).getFirst();
    assertThat(header(create, "x-amz-checksum-algorithm")).isEqualTo("CRC32C");
    assertThat(header(create, "x-amz-checksum-type")).isEqualTo("FULL_OBJECT");
    assertThat(bucket.received(UPLOAD_PART))
        .hasSize(3)
        .allSatisfy(part -> {
          assertThat(header(part, "x-amz-checksum-crc32c")).isNotNull();
          assertThat(header(part, "x-amz-trailer")).isNull();
          assertThat(header(part, "Content-Encoding")).isNull();
          assertThat(header(part, "x-amz-content-sha256")).isEqualTo("UNSIGNED-PAYLOAD");
        });
    RecordedRequest complete = bucket.received(COMPLETE_UPLOAD).getFirst();
    assertThat(header(complete, "x-amz-checksum-type")).isEqualTo("FULL_OBJECT");
    assertThat(complete.getBody().utf8())
        .contains("part-1", "part-2", "part-3", "<PartNumber>3</PartNumber>");
  }

  @Test
  void failedPartIsSentAgainWithSameBytes() throws Exception {
    bucket.answering(UPLOAD_PART, error(500, "InternalError"), lostAnswer(), PART);
    upload(LARGE);
    assertThat(bucket.received(UPLOAD_PART))
        .hasSize(5)
        .allSatisfy(part ->
            assertThat(header(part, "x-amz-checksum-crc32c"))
                .isEqualTo(crc32c(part.getBody().toByteArray())));
  }

  @Test
  void commitSucceedsAfterLostAnswer() throws Exception {
    bucket.answering(COMPLETE_UPLOAD, lostAnswer());
    bucket.put(KEY, LARGE, METADATA);
    try (SnapshotUpload upload = upload(LARGE)) {
      assertThat(commit(upload, LARGE).versionId()).isPresent();
    }
    assertThat(bucket.requests(ABORT_UPLOAD)).isEmpty();
  }

  @Test
  void commitSucceedsIfFirstAttemptStoredTheObject() throws Exception {
    bucket.answering(
        COMPLETE_UPLOAD, error(500, "InternalError"), error(412, "PreconditionFailed"));
    bucket.put(KEY, LARGE, METADATA);
    assertThat(commit(upload(LARGE), LARGE).sizeBytes()).isEqualTo(LARGE.length);
  }

  @Test
  void objectOfAnotherRunIsReported() throws Exception {
    bucket.put(KEY, LARGE, Map.of("run-id", "run-2"));
    SnapshotUpload upload = upload(LARGE);
    assertThatThrownBy(() -> commit(upload, LARGE))
        .hasMessageContaining("s3://backups/" + KEY)
        .asInstanceOf(type(AlreadyCommittedException.class))
        .extracting(failure -> failure.existing().runId())
        .isEqualTo(Optional.of("run-2"));
  }

  @Test
  void objectWithOtherChecksumOrSizeIsNotThisUpload() throws Exception {
    SnapshotUpload upload = upload(LARGE);
    for (byte[] other : List.of(new byte[LARGE.length], SMALL)) {
      bucket.put(KEY, other, METADATA);
      assertThatThrownBy(() -> commit(upload, LARGE)).isInstanceOf(AlreadyCommittedException.class);
    }
  }

  @Test
  void conflictIsRetryable() throws Exception {
    bucket.refusing(9, COMPLETE_UPLOAD, 409, "ConditionalRequestConflict");
    SnapshotUpload upload = upload(LARGE);
    assertThatThrownBy(() -> commit(upload, LARGE))
        .is(TEMPORARY)
        .hasMessage(
            "s3://backups/"
                + KEY
                + ": CompleteMultipartUpload failed: ConditionalRequestConflict 'S3's own words'"
                + " (HTTP 409, request id REQUEST1). Another run or program was writing to the same"
                + " key. Check what else writes to this prefix");
  }

  @Test
  void commitSucceedsIfOnlyTheUploadIsGone() throws Exception {
    bucket.refusing(9, COMPLETE_UPLOAD, 404, "NoSuchUpload");
    bucket.put(KEY, LARGE, METADATA);
    assertThat(commit(upload(LARGE), LARGE).crc32c()).contains(crc32c(LARGE));
  }

  @Test
  void missingUploadIsRetryable() throws Exception {
    bucket.refusing(9, COMPLETE_UPLOAD, 404, "NoSuchUpload");
    SnapshotUpload upload = upload(LARGE);
    assertThatThrownBy(() -> commit(upload, LARGE)).is(TEMPORARY);
  }

  @Test
  void errorWithStatus200IsAFailure() throws Exception {
    bucket.refusing(9, COMPLETE_UPLOAD, 200, "InternalError");
    SnapshotUpload upload = upload(LARGE);
    assertThatThrownBy(() -> commit(upload, LARGE))
        .is(TEMPORARY)
        .hasMessageContaining("InternalError");
  }

  @Test
  void unansweredCommitLeavesTimeForTheLookup() throws Exception {
    bucket.answering(COMPLETE_UPLOAD, noAnswer());
    bucket.put(KEY, LARGE, METADATA);
    assertThat(commit(upload(LARGE), LARGE, 6).runId()).contains("run-1");
  }

  @Test
  void commitSucceedsWithLittleTimeLeft() throws Exception {
    assertThat(commit(upload(LARGE), LARGE, 10).runId()).contains("run-1");
    assertThat(bucket.requests(HEAD)).isEmpty();
  }

  @Test
  void damagedPartIsRetryable() {
    bucket.answering(UPLOAD_PART, PART, error(400, "BadDigest"));
    assertThatThrownBy(() -> upload(LARGE)).is(TEMPORARY).hasMessageContaining("BadDigest");
  }

  @Test
  void partWithOtherChecksumIsRetryable() {
    bucket.answering(
        UPLOAD_PART,
        PART,
        PART.newBuilder().addHeader("x-amz-checksum-crc32c", "AAAAAA==").build());
    assertThatThrownBy(() -> upload(LARGE))
        .is(TEMPORARY)
        .hasMessageContainingAll("was corrupted in transit to S3", "AAAAAA== received");
  }

  @Test
  void refusedPartFailsTheUpload() {
    bucket.refusing(9, UPLOAD_PART, 403, "AccessDenied");
    assertThatThrownBy(() -> upload(LARGE))
        .is(PERMANENT)
        .hasMessageContainingAll(
            "s3://backups/" + KEY + ": UploadPart failed: AccessDenied",
            "request id REQUEST1",
            "Allow s3:PutObject on arn:aws:s3:::backups/prod/*");
    assertThat(bucket.requests(HEAD)).isEmpty();
  }

  @Test
  void closedUploadIsAbortedAndReturnsItsBuffers() throws Exception {
    bucket.answering(UPLOAD_PART, noAnswer());
    for (int attempt = 1; attempt <= 3; attempt++) {
      SnapshotUpload upload = start();
      upload.write(LARGE);
      upload.close();
      upload.close();
      assertThat(bucket.requests(ABORT_UPLOAD)).hasSize(attempt);
    }
  }

  @Test
  void interruptedThreadStillAborts() throws Exception {
    SnapshotUpload upload = upload(LARGE);
    Thread.currentThread().interrupt();
    upload.close();
    assertThat(Thread.interrupted()).isTrue();
    assertThat(bucket.unfinishedUploads()).isZero();
  }

  @Test
  void interruptStopsHangingUpload() {
    bucket.before("PUT .*", Thread.currentThread()::interrupt).answering(UPLOAD_PART, noAnswer());
    assertThatThrownBy(() -> upload(SMALL)).isInstanceOf(InterruptedException.class);
  }

  @Test
  void failedAbortIsReported() throws Exception {
    bucket.refusing(9, ABORT_UPLOAD, 403, "AccessDenied");
    SnapshotUpload upload = upload(LARGE);
    assertThatThrownBy(upload::close)
        .is(PERMANENT)
        .hasMessageContaining("AbortMultipartUpload failed: AccessDenied");
  }

  @Test
  void abortOfMissingUploadSucceeds() throws Exception {
    bucket.refusing(9, ABORT_UPLOAD, 404, "NoSuchUpload");
    upload(LARGE).close();
  }

  @Test
  void failedCommitIsLookedUpBeforeTheAbort() throws Exception {
    bucket.refusing(1, COMPLETE_UPLOAD, 409, "ConditionalRequestConflict");
    try (SnapshotUpload upload = upload(SMALL)) {
      assertThatThrownBy(() -> commit(upload, SMALL)).is(TEMPORARY);
    }
    assertRequests(CREATE_UPLOAD, UPLOAD_PART, COMPLETE_UPLOAD, HEAD, ABORT_UPLOAD);
  }

  @Test
  void unclearCommitIsNotAborted() throws Exception {
    bucket.answering(COMPLETE_UPLOAD, lostAnswer()).refusing(9, HEAD, 403, "");
    try (SnapshotUpload upload = upload(LARGE)) {
      assertThatThrownBy(() -> commit(upload, LARGE))
          .is(TEMPORARY)
          .satisfies(failure -> assertThat(failure.getSuppressed()).hasSize(1));
    }
    assertThat(bucket.requests(ABORT_UPLOAD)).isEmpty();
  }

  @Test
  void unansweredCommitIsNotAborted() throws Exception {
    bucket.answering(COMPLETE_UPLOAD, lostAnswer());
    try (SnapshotUpload upload = upload(LARGE)) {
      assertThatThrownBy(() -> commit(upload, LARGE)).isInstanceOf(UnclearCommitException.class);
    }
    assertThat(bucket.requests(ABORT_UPLOAD)).isEmpty();
  }

  private void assertRequests(String... patterns) {
    assertThat(bucket.requests(".*")).hasSameSizeAs(patterns);
    assertThat(String.join("\n", bucket.requests(".*"))).matches(String.join("\n", patterns));
  }

  private SnapshotUpload start() throws Exception {
    return new SnapshotUpload(bucket.bucket(FakeBucket.SETTINGS), KEY, METADATA, buffers);
  }

  /** Sends a snapshot without committing it. */
  private SnapshotUpload upload(byte[] snapshot) throws Exception {
    SnapshotUpload upload = start();
    try {
      upload.write(snapshot);
      upload.sendRemainingParts();
      return upload;
    } catch (IOException | InterruptedException failure) {
      upload.close();
      throw failure;
    }
  }

  private static BucketObject commit(SnapshotUpload upload, byte[] snapshot) throws Exception {
    return commit(upload, snapshot, 60);
  }

  private static BucketObject commit(SnapshotUpload upload, byte[] snapshot, int seconds)
      throws Exception {
    return upload.commit(snapshot.length, crc32c(snapshot), Instant.now().plusSeconds(seconds));
  }

  private static String header(RecordedRequest request, String name) {
    return request.getHeaders().get(name);
  }

  private static String crc32c(byte[] bytes) {
    return Crc32c.base64Of(bytes, bytes.length);
  }

  private static byte[] bytes(int length) {
    byte[] bytes = new byte[length];
    new Random(length).nextBytes(bytes);
    return bytes;
  }
}

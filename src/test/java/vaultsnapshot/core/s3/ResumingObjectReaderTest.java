package vaultsnapshot.core.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static vaultsnapshot.support.Explained.PERMANENT;
import static vaultsnapshot.support.Explained.TEMPORARY;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import mockwebserver3.MockResponse;
import mockwebserver3.RecordedRequest;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.support.fakes.FakeBucket;

final class ResumingObjectReaderTest {
  private static final SnapshotName NAME =
      new SnapshotName("prod", Instant.parse("2026-11-22T02:00:00Z"), Optional.empty());

  private static final String KEY = "prod/20261122T020000Z.snap";
  private static final String READING = "GET .*\\.snap .*";

  @AutoClose private final FakeBucket bucket = new FakeBucket();
  private final byte[] content = new byte[100_000];

  @BeforeEach
  void put() {
    new Random(1).nextBytes(content);
    bucket.put(KEY, content, Map.of("run-id", "run-1"));
  }

  @Test
  void objectIsReadWithOneRequest() throws Exception {
    try (ResumingObjectReader object = open()) {
      assertThat(object.readAllBytes()).isEqualTo(content);
    }
    assertThat(bucket.requests(READING)).hasSize(1);
  }

  @Test
  void connectionIsReusedUnlessTheDownloadStoppedEarly() throws Exception {
    for (int bytes : new int[] {content.length, 1, content.length}) {
      try (ResumingObjectReader object = open()) {
        assertThat(object.readNBytes(bytes)).hasSize(bytes);
      }
    }
    assertThat(bucket.received(READING))
        .extracting(RecordedRequest::getConnectionIndex)
        .containsExactly(0, 0, 1);
  }

  @Test
  void brokenConnectionIsResumed() throws Exception {
    bucket.cutting(READING, 30_000).cutting(READING, 1).cutting(READING, 0);
    try (ResumingObjectReader object = open()) {
      assertThat(object.readAllBytes()).isEqualTo(content);
    }
    assertThat(bucket.requests(READING)).hasSize(4);
  }

  @Test
  void readingFailsAfterTooManyBreaks() throws Exception {
    for (int i = 0; i < 20; i++) {
      bucket.cutting(READING, 0);
    }
    try (ResumingObjectReader object = open()) {
      assertThatThrownBy(() -> object.readAllBytes())
          .is(TEMPORARY)
          .hasMessageContaining("reading stopped after 0 of 100000 bytes");
    }
  }

  @Test
  void fiveConsecutiveBreaksAreResumed() throws Exception {
    for (int i = 0; i < 5; i++) {
      bucket.cutting(READING, 0);
    }
    try (ResumingObjectReader object = open()) {
      assertThat(object.readAllBytes()).isEqualTo(content);
    }
    assertThat(bucket.requests(READING)).hasSize(6);
  }

  /** A proxy can end the response normally after it lost its connection to S3. */
  @Test
  void answerThatEndsEarlyIsResumed() throws Exception {
    bucket.put(KEY, new byte[10], Map.of());
    bucket.answering(READING, chunked("0123"), chunked(""), chunked("456789"));
    try (ResumingObjectReader object = open()) {
      assertThat(object.readAllBytes()).asString(StandardCharsets.UTF_8).isEqualTo("0123456789");
    }
    assertThat(bucket.received(READING))
        .extracting(request -> request.getHeaders().get("Range"))
        .containsExactly(null, "bytes=4-", "bytes=4-");
  }

  @Test
  void closeDuringResumeEndsReading() throws Exception {
    bucket.cutting(READING, 30_000);
    try (ResumingObjectReader object = open()) {
      bucket.before(READING, object::close);
      assertThatThrownBy(() -> object.readAllBytes()).is(TEMPORARY);
    }
  }

  @Test
  void interruptedReadingIsNotResumed() throws Exception {
    bucket.cutting(READING, 0);
    try (ResumingObjectReader object = open()) {
      Thread.currentThread().interrupt();
      assertThatThrownBy(() -> object.readAllBytes()).isInstanceOf(InterruptedIOException.class);
      assertThat(Thread.interrupted()).isTrue();
    }
    assertThat(bucket.requests(READING)).hasSize(1);
  }

  @Test
  void earlyCloseReleasesTheConnection() throws Exception {
    BucketObject version = version();
    for (int i = 0; i < 10; i++) {
      bucket.catalog().open(version).close();
    }
    assertThat(bucket.requests(READING)).hasSize(10);
  }

  @Test
  void readingFailsIfObjectIsReplacedMeanwhile() throws Exception {
    bucket.cutting(READING, 30_000);
    try (ResumingObjectReader object = open()) {
      bucket.put(KEY, "another".getBytes(StandardCharsets.UTF_8), Map.of());
      assertThatThrownBy(() -> object.readAllBytes())
          .is(PERMANENT)
          .hasMessageContaining("The object was replaced in S3 while this run was using it");
    }
  }

  @Test
  void readingFailsIfObjectWasReplacedBefore() throws Exception {
    BucketObject version = version();
    bucket.put(KEY, "another".getBytes(StandardCharsets.UTF_8), Map.of());
    assertThatThrownBy(() -> bucket.catalog().open(version))
        .is(PERMANENT)
        .hasMessageContaining("The object was replaced in S3 while this run was using it");
  }

  @Test
  void closedReadingIsNotResumed() throws Exception {
    ResumingObjectReader object = open();
    object.close();
    assertThatThrownBy(() -> object.readAllBytes()).is(TEMPORARY);
    assertThat(bucket.requests(READING)).hasSize(1);
  }

  private ResumingObjectReader open() throws IOException, InterruptedException {
    return bucket.catalog().open(version());
  }

  private BucketObject version() throws IOException, InterruptedException {
    return bucket.catalog().head(NAME).orElseThrow();
  }

  private static MockResponse chunked(String body) {
    return new MockResponse.Builder().addHeader("ETag", "1").chunkedBody(body, 1_000).build();
  }
}

package vaultsnapshot.core.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.groups.Tuple.tuple;
import static vaultsnapshot.support.fakes.LoopbackServer.text;

import java.time.Instant;
import mockwebserver3.MockResponse;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import vaultsnapshot.support.fakes.FakeBucket;

final class UnfinishedUploadTest {
  private static final String LIST_UPLOADS = "GET .*uploads.*";

  @Test
  void unfinishedUploadsAreReadFromAllPages() throws Exception {
    try (FakeBucket bucket = new FakeBucket()) {
      bucket.answering(LIST_UPLOADS, page(true, "one"), page(true, "two"), page(false, "three"));
      Instant startedAt = Instant.parse(FakeBucket.UPLOAD_START);
      assertThat(bucket.bucket(FakeBucket.SETTINGS).multipart().listUnfinished())
          .extracting(MultipartUpload::key, MultipartUpload::uploadId, MultipartUpload::initiated)
          .containsExactly(
              tuple("prod/one", "upload-one", startedAt),
              tuple("prod/two", "upload-two", startedAt),
              tuple("prod/three", "upload-three", startedAt));
      assertThat(bucket.received(LIST_UPLOADS))
          .extracting(
              request -> request.getUrl().queryParameter("key-marker"),
              request -> request.getUrl().queryParameter("upload-id-marker"))
          .containsExactly(
              tuple(null, null), tuple("prod/one", "upload-one"), tuple("prod/two", "upload-two"));
    }
  }

  private static MockResponse page(boolean truncated, String name) {
    return text(
        200,
        """
        <ListMultipartUploadsResult><IsTruncated>%1$s</IsTruncated>
        <NextKeyMarker>prod/%2$s</NextKeyMarker>
        <NextUploadIdMarker>upload-%2$s</NextUploadIdMarker>
        <Upload><Key>prod/%2$s</Key><UploadId>upload-%2$s</UploadId>
        <Initiated>%3$s</Initiated></Upload></ListMultipartUploadsResult>\
        """
            .formatted(truncated, name, FakeBucket.UPLOAD_START));
  }
}

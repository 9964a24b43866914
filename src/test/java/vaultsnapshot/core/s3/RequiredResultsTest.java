package vaultsnapshot.core.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static vaultsnapshot.support.fakes.LoopbackServer.text;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import vaultsnapshot.support.fakes.FakeBucket;

final class RequiredResultsTest {
  private static final String KEY = "prod/a.json";

  @AutoClose private final FakeBucket s3 = new FakeBucket();
  private final Bucket bucket = s3.bucket(FakeBucket.SETTINGS);

  static Stream<Arguments> operations() {
    return Stream.of(
        lacking("ETag", bucket -> bucket.multipart().complete(KEY, "id", List.of(), 0, "AAAAAA==")),
        lacking("ETag", bucket -> bucket.createJson(KEY, "{}")),
        lacking("ETag", bucket -> bucket.head(KEY)),
        lacking("upload ID", bucket -> bucket.multipart().create(KEY, Map.of())),
        lacking("TagSet", bucket -> bucket.readTags(KEY)),
        lacking("listing", Bucket::list),
        lacking("listing", bucket -> bucket.deletedVersions().list()));
  }

  private static Arguments lacking(String result, ThrowingConsumer<Bucket> operation) {
    return Arguments.of(result, operation);
  }

  @ParameterizedTest
  @MethodSource("operations")
  void emptyResponseIsRetriedAndThenFails(String result, ThrowingConsumer<Bucket> operation) {
    s3.answering(".*", text(200, ""));

    assertThatThrownBy(() -> operation.accept(bucket))
        .hasMessageContaining("status 200, but no " + result)
        .isInstanceOfSatisfying(
            BucketException.class, failure -> assertThat(failure.canRetry()).isTrue());
    assertThat(s3.requests(".*")).hasSize(4);
  }

  @Test
  void emptyResultsAreValid() throws Exception {
    s3.answering(".*tagging.*", text(200, "<Tagging><TagSet/></Tagging>"))
        .answering(
            FakeBucket.LIST,
            text(200, "<ListBucketResult><Name>backups</Name></ListBucketResult>"),
            text(
                200,
                "<ListBucketResult><Contents><Key>prod/a</Key></Contents></ListBucketResult>"));

    assertThat(bucket.readTags(KEY)).isEmpty();
    assertThat(bucket.list()).isEmpty();
    assertThat(bucket.list()).as("a store that omits the bucket's name").hasSize(1);
  }
}

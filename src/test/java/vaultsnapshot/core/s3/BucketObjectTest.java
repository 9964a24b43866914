package vaultsnapshot.core.s3;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.core.s3.BucketObject.Availability;
import vaultsnapshot.support.fakes.FakeBucket;

final class BucketObjectTest {
  @AutoClose private final FakeBucket bucket = new FakeBucket();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      nullValues = "-",
      value = {
        "-|-|-|STANDARD|READABLE",
        "STANDARD_IA|-|-|STANDARD_IA|READABLE",
        "GLACIER_IR|-|-|GLACIER_IR|READABLE",
        "GLACIER|-|-|GLACIER|ARCHIVED",
        "DEEP_ARCHIVE|-|-|DEEP_ARCHIVE|ARCHIVED",
        "INTELLIGENT_TIERING|ARCHIVE_ACCESS|-|INTELLIGENT_TIERING|ARCHIVED",
        "GLACIER|-|ongoing-request=\"true\"|GLACIER|RESTORING",
        "GLACIER|-|ongoing-request=\"false\", expiry-date=\"Fri, 21 Dec 2026 00:00:00 GMT\""
            + "|GLACIER|READABLE",
      })
  void headersShowWhetherSnapshotIsReadable(
      String storageClass,
      String archiveStatus,
      String restore,
      String expectedClass,
      Availability expectedState)
      throws Exception {
    bucket.put("key", new byte[1], Map.of());
    Map<String, String> headers = new HashMap<>();
    headers.put("x-amz-storage-class", storageClass);
    headers.put("x-amz-archive-status", archiveStatus);
    headers.put("x-amz-restore", restore);
    headers.values().removeIf(Objects::isNull);
    headers.forEach((name, value) -> bucket.header("key", name, value));
    assertThat(bucket.bucket(FakeBucket.SETTINGS).head("key").orElseThrow())
        .extracting(BucketObject::storageClass, BucketObject::availability)
        .containsExactly(expectedClass, expectedState);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {"GLACIER|Days=7", "DEEP_ARCHIVE|Days=7", "INTELLIGENT_TIERING|'{}'"})
  void printedCommandFitsTheStorageClass(String storageClass, String request) throws Exception {
    bucket.put("key", new byte[1], Map.of());
    bucket.header("key", "x-amz-storage-class", storageClass);
    if (storageClass.equals("INTELLIGENT_TIERING")) {
      bucket.header("key", "x-amz-archive-status", "ARCHIVE_ACCESS");
    }
    BucketObject archived = bucket.bucket(FakeBucket.SETTINGS).head("key").orElseThrow();

    assertThat(BucketObject.mayBeArchived(storageClass)).isTrue();
    assertThat(archived.archivedMessage(FakeBucket.SETTINGS).orElseThrow())
        .endsWith("--key key --restore-request " + request);
  }
}

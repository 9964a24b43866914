package vaultsnapshot.core.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.s3.BucketObject;

final class ObjectMetadataTest {
  @Test
  void numberIsRead() {
    assertThat(ObjectMetadata.intValue(stored("2147483647"), ObjectMetadata.KEY_SHARES))
        .contains(Integer.MAX_VALUE);
  }

  /** Other programs can store objects with any metadata. */
  @ParameterizedTest
  @ValueSource(strings = {"2147483648", "99999999999999999999", "-1", "five", ""})
  void invalidNumberIsIgnored(String text) {
    assertThat(ObjectMetadata.intValue(stored(text), ObjectMetadata.KEY_SHARES)).isEmpty();
  }

  private static BucketObject stored(String keyShares) {
    return new BucketObject(
        "bucket",
        "production/20261122T020000Z.snap",
        Optional.empty(),
        "etag",
        1,
        Optional.empty(),
        Map.of(ObjectMetadata.KEY_SHARES, keyShares),
        "STANDARD",
        BucketObject.Availability.READABLE,
        Optional.empty(),
        Optional.empty());
  }
}

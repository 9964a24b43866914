package vaultsnapshot.core.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static vaultsnapshot.support.fakes.LoopbackServer.text;

import java.util.List;
import java.util.stream.Stream;
import mockwebserver3.MockResponse;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import vaultsnapshot.core.config.StorageSettings;
import vaultsnapshot.support.fakes.FakeBucket;

final class PaginationGuardTest {
  enum Listing {
    OBJECTS,
    VERSIONS,
    UPLOADS
  }

  @AutoClose private final FakeBucket s3 = new FakeBucket();

  @ParameterizedTest
  @EnumSource
  void lastPageEndsAListingWhateverItsToken(Listing listing) throws Exception {
    s3.answering(".*", page(true, "a"), page(false, "b"), FakeBucket.error(403, "AccessDenied"));

    assertThat(list(listing)).isEmpty();
    assertThat(s3.requests(".*encoding-type.*")).hasSize(2);
  }

  @ParameterizedTest
  @CsvSource({
    "OBJECTS, ''",
    "OBJECTS, a a",
    "OBJECTS, a b a",
    "VERSIONS, ''",
    "VERSIONS, a a",
    "UPLOADS, ''",
    "UPLOADS, a a"
  })
  void truncatedPageWithoutANewTokenFailsAtOnce(Listing listing, String tokens) {
    List<MockResponse> pages =
        Stream.of(tokens.split(" ")).map(token -> page(true, token)).toList();
    s3.answering(
        ".*",
        Stream.concat(pages.stream(), Stream.of(page(false, ""))).toArray(MockResponse[]::new));

    assertThatThrownBy(() -> list(listing)).hasMessageContaining("the listing is incomplete");
    assertThat(s3.requests(".*")).hasSameSizeAs(pages);
  }

  @ParameterizedTest
  @EnumSource
  void prefixWithAPercentSignIsListedWithoutEncoding(Listing listing) throws Exception {
    s3.answering(".*", page(false, ""));

    list(listing, s3.bucket(new StorageSettings("backups", "100%", true)));

    assertThat(s3.requests(".*")).singleElement().asString().doesNotContain("encoding-type");
  }

  private List<?> list(Listing listing) throws Exception {
    return list(listing, s3.bucket(FakeBucket.SETTINGS));
  }

  private static List<?> list(Listing listing, Bucket bucket) throws Exception {
    return switch (listing) {
      case OBJECTS -> bucket.list();
      case VERSIONS -> bucket.deletedVersions().list();
      case UPLOADS -> bucket.multipart().listUnfinished();
    };
  }

  private static MockResponse page(boolean isTruncated, String token) {
    String next =
        "<NextContinuationToken>%1$s</NextContinuationToken><NextKeyMarker>%1$s</NextKeyMarker>"
            .formatted(token);
    return text(
        200,
        "<Result><Name>backups</Name><IsTruncated>%s</IsTruncated>%s</Result>"
            .formatted(isTruncated, token.isEmpty() ? "" : next));
  }
}

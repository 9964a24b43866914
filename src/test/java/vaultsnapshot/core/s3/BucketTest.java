package vaultsnapshot.core.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static vaultsnapshot.support.Explained.TEMPORARY;
import static vaultsnapshot.support.fakes.FakeBucket.GET;
import static vaultsnapshot.support.fakes.LoopbackServer.cut;
import static vaultsnapshot.support.fakes.LoopbackServer.text;

import java.time.Instant;
import java.util.Map;
import mockwebserver3.SocketEffect;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import vaultsnapshot.support.fakes.FakeBucket;

final class BucketTest {
  private static final String KEY = "prod/20261122T020000Z.json";
  private static final String TEXT = "a receipt";

  @AutoClose private final FakeBucket s3 = new FakeBucket();
  private final Bucket bucket = s3.bucket(FakeBucket.SETTINGS);

  @Test
  void textIsReadAgainIfTheConnectionBreaks() throws Exception {
    s3.put(KEY, TEXT.getBytes(UTF_8), Map.of());
    s3.cutting(GET, 3);

    assertThat(bucket.readText(KEY)).contains(TEXT);
  }

  @Test
  void textThatIsAlwaysTruncatedIsRefused() {
    s3.answering(GET, cut(text(200, TEXT), 3, new SocketEffect.CloseSocket()));

    assertThatThrownBy(() -> bucket.readText(KEY))
        .is(TEMPORARY)
        .hasMessageContaining("Retries failed too");
  }

  @Test
  void stalledTextEndsAtTheDeadline() {
    s3.answering(GET, cut(text(200, TEXT), 3, SocketEffect.Stall.INSTANCE));

    assertThatThrownBy(() -> bucket.withDeadline(Instant.now().plusSeconds(2)).readText(KEY))
        .is(TEMPORARY)
        .hasMessageMatching(".*the (request|run) timed out.*");
  }
}

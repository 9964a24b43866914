package vaultsnapshot.core.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.support.snapshots.RecordedSnapshots;

final class SpareKeyTest {
  private static final String RECORDED =
      new String(RecordedSnapshots.read("awskms-spare-key.json"), StandardCharsets.UTF_8);

  @Test
  void layoutOfTheFileDoesNotMatter() throws ExplainedException {
    SpareKey spare = SpareKey.fromJson("file", RECORDED);
    assertThat(spare.toJson()).isEqualTo(RECORDED);
    assertThat(SpareKey.fromJson("file", RECORDED.replaceAll("\\s", ""))).isEqualTo(spare);
    assertThat(SpareKey.fromJson("file", RECORDED.replace("\n", "\r\n"))).isEqualTo(spare);
  }

  /** Otherwise the recovery keys get the blame, because the time's text is authenticated. */
  @Test
  void timeThatAToolConvertedIsNamed() {
    assertThatThrownBy(() -> SpareKey.fromJson("file", RECORDED.replaceFirst("Z\",", "-05:00\",")))
        .hasMessageContaining("'createdAt'");
  }

  @Test
  void newerFormatIsNamed() {
    assertThatThrownBy(
            () -> SpareKey.fromJson("file", RECORDED.replace("Version\": 1", "Version\": 2")))
        .hasMessageContaining("Use a newer version");
  }

  @Test
  void anyTextIsReadOrRefusedClearly() {
    Random random = new Random(20261225);
    List<String> pieces =
        List.of("", "=", "====", "\"", "\\n", "0", "-1", "1e99", "null", "[", "A", "ä");
    int read = 0;
    for (int i = 0; i < 20_000; i++) {
      StringBuilder text = new StringBuilder(RECORDED);
      for (int changes = 1 + random.nextInt(2); changes > 0; changes--) {
        int start = random.nextInt(text.length());
        text.replace(start, start + random.nextInt(5), pieces.get(random.nextInt(pieces.size())));
      }
      try {
        SpareKey spare = SpareKey.fromJson("file", text.toString());
        assertThat(SpareKey.fromJson("file", spare.toJson())).isEqualTo(spare);
        assertThat(
                new String(spare.additionalAuthenticatedData(), StandardCharsets.US_ASCII).lines())
            .hasSize(8);
        read++;
      } catch (ExplainedException refused) {
        assertThat(refused).hasMessageContaining("spare key").hasMessageContaining("Use ");
      }
    }
    assertThat(read).isBetween(100, 19_000);
  }

  @Test
  void onlyReplicasOfAMultiRegionKeyAreTheSameKey() throws ExplainedException {
    SpareKey single = SpareKey.fromJson("file", RECORDED);
    SpareKey multi = SpareKey.fromJson("file", RECORDED.replace(":key/", ":key/mrk-"));
    assertThat(single.isForKmsKey(single.kmsKeyArn().replace("eu-central-1", "eu-west-1")))
        .isFalse();
    assertThat(multi.isForKmsKey(multi.kmsKeyArn().replace("eu-central-1", "eu-west-1"))).isTrue();
  }
}

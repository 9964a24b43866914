package vaultsnapshot.core.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import vaultsnapshot.support.fakes.FakeBucket;

final class BucketSettingsTest {
  @AutoClose private final FakeBucket fake = new FakeBucket();
  private final Bucket bucket = fake.bucket(FakeBucket.SETTINGS);

  @Test
  void newBucketHasNoSettings() throws Exception {
    assertThat(bucket.configuration().isVersioned()).isFalse();
    assertThat(bucket.configuration().isPublicAccessBlocked()).isFalse();
    assertThat(bucket.configuration().readLifecycleRules()).isEmpty();
    assertThat(bucket.configuration().readPolicy()).isEmpty();
  }

  @Test
  void settingsAreRead() throws Exception {
    fake.configured("versioning", FakeBucket.VERSIONING)
        .configured("publicAccessBlock", FakeBucket.NO_PUBLIC_ACCESS)
        .configured("policy", "{\"Version\": \"2012-10-17\"}");
    assertThat(bucket.configuration().isVersioned()).isTrue();
    assertThat(bucket.configuration().isPublicAccessBlocked()).isTrue();
    assertThat(bucket.configuration().readPolicy()).contains("{\"Version\": \"2012-10-17\"}");
  }

  @Test
  void publicAccessIsOpenIfOneKindIsAllowed() throws Exception {
    fake.configured("publicAccessBlock", FakeBucket.NO_PUBLIC_ACCESS.replaceFirst("true", "false"));
    assertThat(bucket.configuration().isPublicAccessBlocked()).isFalse();
  }

  @Test
  void lifecycleRulesAreReadInEveryForm() throws Exception {
    fake.configured(
        "lifecycle",
        """
        <LifecycleConfiguration>
        <Rule><ID>both</ID><Status>Enabled</Status><Filter><And><Prefix>prod/</Prefix><Tag><Key>retention</Key><Value>daily</Value></Tag></And></Filter>
        <Expiration><Days>14</Days></Expiration><NoncurrentVersionExpiration><NoncurrentDays>7</NoncurrentDays></NoncurrentVersionExpiration></Rule>
        <Rule><ID>tag</ID><Status>Disabled</Status><Filter><Tag><Key>a</Key><Value>b</Value></Tag></Filter><Expiration><Date>2026-01-01T00:00:00Z</Date></Expiration></Rule>
        <Rule><ID>old</ID><Status>Enabled</Status><Prefix>vault/</Prefix><AbortIncompleteMultipartUpload><DaysAfterInitiation>1</DaysAfterInitiation></AbortIncompleteMultipartUpload></Rule>
        <Rule><ID>prefix</ID><Status>Enabled</Status><Filter><Prefix>logs/</Prefix></Filter><Expiration><Days>5</Days></Expiration></Rule>
        <Rule><ID>size</ID><Status>Enabled</Status><Filter><ObjectSizeGreaterThan>5</ObjectSizeGreaterThan></Filter><Expiration><ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker></Expiration></Rule>
        </LifecycleConfiguration>\
        """);
    List<LifecycleRule> rules = bucket.configuration().readLifecycleRules();
    assertThat(rules)
        .containsExactly(
            new LifecycleRule(
                "both",
                true,
                "prod/",
                Map.of("retention", "daily"),
                Optional.of(14),
                true,
                true,
                false,
                Optional.empty(),
                Optional.of(7),
                false),
            new LifecycleRule(
                "tag",
                false,
                "",
                Map.of("a", "b"),
                Optional.empty(),
                true,
                true,
                false,
                Optional.empty(),
                Optional.empty(),
                false),
            new LifecycleRule(
                "old",
                true,
                "vault/",
                Map.of(),
                Optional.empty(),
                false,
                false,
                false,
                Optional.of(1),
                Optional.empty(),
                false),
            new LifecycleRule(
                "prefix",
                true,
                "logs/",
                Map.of(),
                Optional.of(5),
                true,
                true,
                false,
                Optional.empty(),
                Optional.empty(),
                false),
            new LifecycleRule(
                "size",
                true,
                "",
                Map.of(),
                Optional.empty(),
                false,
                false,
                false,
                Optional.empty(),
                Optional.empty(),
                true));
  }

  @Test
  void deniedSettingNamesThePermission() throws Exception {
    fake.refusing(1, "GET .*policy.*", 403, "AccessDenied");
    assertThatThrownBy(() -> bucket.configuration().readPolicy())
        .hasMessageContaining(
            "Allow s3:GetBucketPolicy on arn:aws:s3:::backups in the IAM role's policy");
    assertThat(bucket.configuration().isVersioned()).isFalse();
  }

  @Test
  void missingBucketIsAnError() {
    fake.refusing(1, "GET .*policy.*", 404, "NoSuchBucket");
    assertThatThrownBy(() -> bucket.configuration().readPolicy())
        .isInstanceOf(BucketException.class);
  }
}

package vaultsnapshot.support.iam;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.support.template.ExampleStack;
import vaultsnapshot.support.template.Stack;

/** Tests what the bucket policy denies, even if the caller's own policies allow everything. */
final class BucketPolicyTest {
  private static final String ACCOUNT = "arn:aws:iam::123456789012:";
  private static final String ADMINISTRATOR = ACCOUNT + "role/administrator";
  private static final String DEVELOPER = ACCOUNT + "role/developer";
  private static final Stack STACK = ExampleStack.with(Map.of("AdministratorArns", ADMINISTRATOR));
  private static final String BUCKET = STACK.arn("Bucket");
  private static final String SNAPSHOT = BUCKET + "/prod/20261217T060000Z.snap";

  @Test
  void snapshotsCantBeOverwritten() {
    AccessRequest put =
        request(ADMINISTRATOR, "s3:PutObject", SNAPSHOT).with("s3:ObjectCreationOperation", "true");
    assertThat(allows(put)).isFalse();
    assertThat(allows(put.with("s3:if-none-match", "*"))).isTrue();
    // S3 accepts no If-None-Match when a part is uploaded.
    assertThat(allows(put.with("s3:ObjectCreationOperation", "false"))).isTrue();
  }

  @Test
  void plainHttpIsDenied() {
    AccessRequest get = request(ADMINISTRATOR, "s3:GetObject", SNAPSHOT);
    assertThat(allows(get)).isTrue();
    assertThat(allows(get.with("aws:SecureTransport", "false"))).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "s3:DeleteObject",
        "s3:DeleteObjectVersion",
        "s3:DeleteObjectTagging",
        "s3:DeleteObjectVersionTagging",
        "s3:ReplicateDelete",
        "s3:ReplicateObject",
        "s3:ReplicateTags",
        "s3:BypassGovernanceRetention",
        "s3:PutObjectTagging",
        "s3:PutLifecycleConfiguration",
        "s3:PutBucketPolicy"
      })
  void onlyAdministratorsDelete(String action) {
    String resource = action.matches(".*(Configuration|Policy)") ? BUCKET : SNAPSHOT;
    assertThat(allows(request(DEVELOPER, action, resource))).isFalse();
    assertThat(allows(request(ADMINISTRATOR, action, resource))).isTrue();
    assertThat(allows(request(ACCOUNT + "root", action, resource))).isTrue();
    assertThat(allows(request(STACK.arn("SnapshotRole"), action, resource)))
        .isEqualTo(action.equals("s3:PutObjectTagging"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"kms:Decrypt", "kms:GenerateDataKey"})
  void replicationUsesTheKeyOnlyThroughS3(String action) {
    Stack stack =
        ExampleStack.with(
            Map.of(
                "ReplicaBucketArn",
                "arn:aws:s3:::replica",
                "ReplicaKeyArn",
                "arn:aws:kms:eu-west-1:123456789012:key/replica"));
    Policies role = Policies.of(stack, "ReplicationRole");
    AccessRequest use = AccessRequest.of(action, stack.arn("Key"));
    assertThat(role.allow(use)).isFalse();
    assertThat(role.allow(use.with("kms:ViaService", "s3.eu-central-1.amazonaws.com"))).isTrue();
  }

  @Test
  void functionsUseTheKeyOnlyForTheirBucket() {
    Policies audit = Policies.of(STACK, "AuditRole");
    AccessRequest decrypt =
        AccessRequest.of("kms:Decrypt", STACK.arn("Key"))
            .with("kms:ViaService", "s3.eu-central-1.amazonaws.com");
    assertThat(audit.allow(decrypt)).isFalse();
    assertThat(audit.allow(decrypt.with("kms:EncryptionContext:aws:s3:arn", BUCKET))).isTrue();
    assertThat(audit.allow(decrypt.with("kms:EncryptionContext:aws:s3:arn", BUCKET + "-2")))
        .isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"s3:PutObject", "s3:PutObjectTagging"})
  void functionsLeaveSpareKeysAlone(String action) {
    Function<String, AccessRequest> change =
        key ->
            request(STACK.arn("SnapshotRole"), action, key)
                .with("s3:RequestObjectTagKeys", "retention")
                .with("s3:RequestObjectTag/retention", "hourly");
    String spareKey = BUCKET + "/prod/spare-keys/20261217T060000Z-0a1b2c3d.json";
    assertThat(Policies.of(STACK, "SnapshotRole").allow(change.apply(SNAPSHOT))).isTrue();
    assertThat(Policies.of(STACK, "SnapshotRole").allow(change.apply(spareKey))).isFalse();
    assertThat(Policies.of(STACK, "AuditRole").allow(change.apply(spareKey))).isFalse();
  }

  @Test
  void functionCantRetagAKeptSnapshot() {
    Policies role = Policies.of(STACK, "SnapshotRole");
    AccessRequest tag =
        request(STACK.arn("SnapshotRole"), "s3:PutObjectTagging", SNAPSHOT)
            .with("s3:RequestObjectTag/retention", "hourly");
    assertThat(role.allow(tag.with("s3:ExistingObjectTag/retention", "kept"))).isFalse();
    assertThat(role.allow(tag.with("s3:ExistingObjectTag/retention", "until-2026-01-01"))).isTrue();
  }

  @Test
  void policyForAnExistingBucketAlsoAffectsItsOtherUsers() {
    Stack stack =
        ExampleStack.with(
            Map.of("AdministratorArns", ADMINISTRATOR, "ExistingBucketName", "shared"));
    Policies user =
        new Policies(
            Policies.allBut().identity(),
            Policies.ofDocument(stack.output("BucketPolicy").orElseThrow()).identity());
    String bucket = "arn:aws:s3:::shared";
    AccessRequest deleteOwn = request(DEVELOPER, "s3:DeleteObject", bucket + "/team/file");
    assertThat(user.allow(deleteOwn)).isTrue();
    assertThat(user.allow(deleteOwn.with("aws:SecureTransport", "false"))).isFalse();
    assertThat(user.allow(request(DEVELOPER, "s3:DeleteObject", bucket + "/prod/a.snap")))
        .isFalse();
    for (String action : List.of("s3:PutLifecycleConfiguration", "s3:PutBucketPolicy")) {
      assertThat(user.allow(request(DEVELOPER, action, bucket))).isFalse();
      assertThat(user.allow(request(ADMINISTRATOR, action, bucket))).isTrue();
    }
  }

  @Test
  void createdBucketStopsAnotherStackFromExpiringSnapshots() {
    assertThat(
            allows(
                request(
                    ACCOUNT + "role/staging", "s3:PutObjectTagging", BUCKET + "/staging/a.snap")))
        .isFalse();
  }

  @Test
  void stringEqualsIsCaseSensitive() {
    Policies role = Policies.of(STACK, "SnapshotRole");
    AccessRequest tag = request(STACK.arn("SnapshotRole"), "s3:PutObjectTagging", SNAPSHOT);
    assertThat(role.allow(tag.with("s3:RequestObjectTag/retention", "hourly"))).isTrue();
    assertThat(role.allow(tag.with("s3:RequestObjectTag/retention", "Hourly"))).isFalse();
  }

  @Test
  void functionMayExtendAPeriodButNotKeepOrReleaseASnapshotForGood() {
    Policies role = Policies.of(STACK, "SnapshotRole");
    String value = "s3:RequestObjectTag/retention";
    AccessRequest tag = request(STACK.arn("SnapshotRole"), "s3:PutObjectTagging", SNAPSHOT);
    AccessRequest extension = tag.with(value, "until-2027-01-19");
    assertThat(role.allow(extension)).isTrue();
    assertThat(role.allow(extension.with("s3:ExistingObjectTag/retention", "kept"))).isFalse();
    assertThat(role.allow(tag.with(value, "kept"))).isFalse();
    assertThat(role.allow(tag.with(value, "until-further-notice"))).isFalse();
  }

  private static AccessRequest request(String caller, String action, String resource) {
    return AccessRequest.of(action, resource).with("aws:PrincipalArn", caller);
  }

  private static boolean allows(AccessRequest request) {
    JsonObject everything =
        JsonParser.parseString("{\"Effect\":\"Allow\",\"Action\":\"*\",\"Resource\":\"*\"}")
            .getAsJsonObject();
    return new Policies(List.of(everything), Policies.of(STACK, "SnapshotRole").resource())
        .allow(request);
  }
}

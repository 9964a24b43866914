package vaultsnapshot.support.iam;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.template.ExampleStack;
import vaultsnapshot.support.template.Place;
import vaultsnapshot.support.template.Stack;
import vaultsnapshot.support.template.Template;

/** Tests what the source account may do with a replica in another account. */
final class ReplicaAccountTest {
  private static final String SOURCE = "arn:aws:iam::123456789012:";
  private static final String ROLE = SOURCE + "role/backups-ReplicationRole-1A2B3C";
  private static final Stack REPLICA =
      Template.read("replica.yaml")
          .deployed(
              new Place("eu-west-1", "999999999999"),
              Map.of(
                  "SourceRoleArn",
                  SOURCE + "role/backups-ReplicationRole-*",
                  "AdministratorArns",
                  "arn:aws:iam::999999999999:role/administrator"),
              Map.of("Bucket", "replica"));
  private static final String COPY = REPLICA.arn("Bucket") + "/prod/spare-keys/first.json";
  private static final List<JsonObject> OF_THE_ROLE =
      Policies.of(
              ExampleStack.with(
                  Map.of(
                      "ReplicaBucketArn",
                      REPLICA.arn("Bucket"),
                      "ReplicaKeyArn",
                      REPLICA.arn("Key"))),
              "ReplicationRole")
          .identity();
  private static final List<JsonObject> EVERYTHING =
      List.of(Json.of("Effect", "Allow", "Action", "*", "Resource", "*"));

  @ParameterizedTest
  @ValueSource(
      strings = {
        "s3:ReplicateObject",
        "s3:ReplicateTags",
        "kms:Encrypt",
        "kms:GenerateDataKey",
        "kms:Decrypt"
      })
  void onlyTheReplicationRoleAddsCopies(String action) {
    assertThat(allows(OF_THE_ROLE, request(ROLE, action))).isTrue();
    assertThat(allows(EVERYTHING, request(SOURCE + "role/administrator", action))).isFalse();
    assertThat(allows(EVERYTHING, request(ROLE.replace("123456789012", "555555555555"), action)))
        .isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "s3:DeleteObject",
        "s3:DeleteObjectVersion",
        "s3:ReplicateDelete",
        "s3:GetObject",
        "s3:PutObjectRetention",
        "kms:ScheduleKeyDeletion",
        "kms:DisableKey"
      })
  void nobodyInTheSourceAccountReadsOrDeletesACopy(String action) {
    assertThat(allows(EVERYTHING, request(ROLE, action))).isFalse();
    assertThat(allows(EVERYTHING, request(SOURCE + "root", action))).isFalse();
  }

  /** A list of forbidden actions would miss one, such as s3:GetObjectVersion or kms:CreateGrant. */
  @Test
  void theSourceAccountGetsNothingElse() {
    List<JsonObject> granted =
        Stream.of(policy("kms:"), policy("s3:"))
            .flatMap(policy -> Json.objects(policy, "Statement").stream())
            .filter(statement -> !statement.get("Principal").toString().contains("999999999999"))
            .toList();

    assertThat(new Policies(granted, List.of()).allowedActions())
        .containsExactlyInAnyOrder(
            "s3:ReplicateObject",
            "s3:ReplicateTags",
            "kms:Encrypt",
            "kms:GenerateDataKey",
            "kms:Decrypt");
  }

  @Test
  void theKeyWorksOnlyThroughS3() {
    assertThat(allows(EVERYTHING, request(ROLE, "kms:Decrypt").with("kms:ViaService"))).isFalse();
  }

  /** Tags are copied, so the source account can make the copies expire. */
  @Test
  void expiredCopiesCanBeBroughtBackFor35Days() {
    assertThat(noncurrentDays(REPLICA)).containsExactly(35, 35);

    Stack longer =
        Template.read("replica.yaml")
            .deployed(
                new Place("eu-west-1", "999999999999"),
                Map.of("SourceRoleArn", ROLE, "KeepDeletedDays", "90"),
                Map.of());
    assertThat(noncurrentDays(longer)).containsExactly(90, 90);
  }

  /** A replication rule with such a role would add delete markers. */
  @Test
  void onlyAdministratorsOfTheCopysAccountReplicateDeletions() {
    String roles = "arn:aws:iam::999999999999:role/";
    Policies policies = new Policies(EVERYTHING, Json.objects(policy("s3:"), "Statement"));

    assertThat(policies.allow(request(roles + "administrator", "s3:ReplicateDelete"))).isTrue();
    assertThat(policies.allow(request(roles + "other", "s3:ReplicateDelete"))).isFalse();
  }

  private static List<Integer> noncurrentDays(Stack stack) {
    JsonObject lifecycle = stack.properties("Bucket").getAsJsonObject("LifecycleConfiguration");
    return Json.objects(lifecycle, "Rules").stream()
        .flatMap(rule -> Json.object(rule, "NoncurrentVersionExpiration").stream())
        .map(expiration -> expiration.get("NoncurrentDays").getAsInt())
        .toList();
  }

  private static AccessRequest request(String caller, String action) {
    return AccessRequest.of(action, action.startsWith("kms:") ? REPLICA.arn("Key") : COPY)
        .with("aws:PrincipalArn", caller)
        .with("kms:ViaService", "s3.eu-west-1.amazonaws.com");
  }

  private static boolean allows(List<JsonObject> identity, AccessRequest request) {
    return new Policies(identity, Json.objects(policy(request.action()), "Statement"))
        .allowAcrossAccounts(request);
  }

  private static JsonObject policy(String action) {
    return action.startsWith("kms:")
        ? REPLICA.properties("Key").getAsJsonObject("KeyPolicy")
        : REPLICA.properties("BucketPolicy").getAsJsonObject("PolicyDocument");
  }
}

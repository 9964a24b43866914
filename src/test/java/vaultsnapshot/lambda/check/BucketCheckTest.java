package vaultsnapshot.lambda.check;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.lambda.check.SetupReport.Result.FAILED;
import static vaultsnapshot.lambda.check.SetupReport.Result.PASSED;
import static vaultsnapshot.lambda.check.SetupReport.Result.WARNING;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.config.StorageSettings;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.Seed;
import vaultsnapshot.support.fakes.FakeBucket;
import vaultsnapshot.support.template.ExampleStack;

final class BucketCheckTest {
  private static final String ADMIN = "arn:aws:iam::123456789012:role/admin";
  private static final String SEVEN_DAYS =
      "<NoncurrentVersionExpiration><NoncurrentDays>7</NoncurrentDays></NoncurrentVersionExpiration>";

  private StorageSettings settings = new StorageSettings("backups", "prod", false);
  @AutoClose private final FakeBucket bucket = new FakeBucket();
  private final List<String> rules = completeRules();
  private String policy = templatePolicy();

  @BeforeEach
  void configureLikeTheTemplate() {
    bucket
        .configured("versioning", FakeBucket.VERSIONING)
        .configured("publicAccessBlock", FakeBucket.NO_PUBLIC_ACCESS);
  }

  @Test
  void settingsOfTheTemplatePass() throws Exception {
    assertThat(checks()).allMatch(check -> check.result() == PASSED);
  }

  @Test
  void ruleThatExpiresTheNewestSnapshotFails() throws Exception {
    rules.add(rule("everything", "", tag("team", "ops"), days(30)));
    SetupReport.Check lifecycle = check("bucket: lifecycle");
    assertThat(lifecycle.result()).isEqualTo(FAILED);
    assertThat(lifecycle.finding()).contains("[everything]", "tag 'retention'");
  }

  @Test
  void eachForeignRuleFailsForItsOwnReason() throws Exception {
    rules.add(rule("all", "", "", days(30)));
    rules.add(rule("dated", "", "", "<Expiration><Date>2030-01-01T00:00:00Z</Date></Expiration>"));
    rules.add(rule("older", "", "", SEVEN_DAYS));
    rules.add(rule("tagged", "", tag("team", "ops") + tag("env", "dev"), days(30)));
    rules.add(rule("both", "", tag("team", "ops"), SEVEN_DAYS));
    assertThat(check("bucket: lifecycle").finding())
        .contains(
            "[all, dated] would delete or archive even your newest snapshots.",
            "[older] would expire noncurrent versions, which you need to undelete a snapshot.",
            "[tagged] would delete or archive any snapshot tagged env=dev and team=ops.",
            "[both] would expire noncurrent versions, which you need to undelete any snapshot tagged team=ops.");
  }

  @Test
  void disabledRulesAndRulesForOtherPrefixesAreIgnored() throws Exception {
    rules.add(rule("other", "production/", "", days(1)));
    rules.add(rule("off", "", "", days(1)).replace("Enabled", "Disabled"));
    assertThat(check("bucket: lifecycle").result()).isEqualTo(PASSED);
  }

  @Test
  void ruleThatExpiresOlderVersionsFails() throws Exception {
    rules.add(
        rule(
            "older",
            "",
            "",
            "<NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays></NoncurrentVersionExpiration>"));
    assertThat(check("bucket: lifecycle").result()).isEqualTo(FAILED);
  }

  @ParameterizedTest
  @CsvSource({
    "'<Noncurrent.*</NoncurrentVersionExpiration>', '', keeps deleted versions forever",
    "</NoncurrentDays>, $0<NewerNoncurrentVersions>1</NewerNoncurrentVersions>, keeps deleted versions forever",
    ">7<, >1<, NoncurrentDays is 1",
    ">7<, >6<, NoncurrentDays is 6",
    "prod/, prod/2026, only some hourly snapshots expire",
    "</And>, <ObjectSizeGreaterThan>131072</ObjectSizeGreaterThan>$0, only some hourly",
    ">daily<, >kept<, tagged to be kept"
  })
  void rulesThatBreakAPromiseAreReported(String from, String to, String finding) throws Exception {
    rules.replaceAll(rule -> rule.replaceAll(from, to));
    SetupReport.Check lifecycle = check("bucket: lifecycle");
    assertThat(lifecycle.result()).isEqualTo(WARNING);
    assertThat(lifecycle.finding()).contains(finding);
  }

  @Test
  void deletedSnapshotsMayStayLonger() throws Exception {
    rules.replaceAll(rule -> rule.replace(">7<", ">30<"));
    assertThat(check("bucket: lifecycle").result()).isEqualTo(PASSED);
  }

  @Test
  void missingRulesAreReported() throws Exception {
    rules.removeIf(rule -> rule.contains("hourly") || rule.contains("Abort"));
    assertThat(check("bucket: lifecycle").result()).isEqualTo(WARNING);
    assertThat(check("bucket: lifecycle").finding())
        .contains("no rule expires hourly snapshots", "no AbortIncompleteMultipartUpload");
  }

  @Test
  void ruleWithMoreDaysThanTheSettingIsReported() throws Exception {
    settings = FakeBucket.settings("7,14,14,14");
    assertThat(check("bucket: lifecycle").result()).isEqualTo(WARNING);
    assertThat(check("bucket: lifecycle").finding())
        .contains("hourly snapshots expire after 14 days, expected 7")
        .doesNotContain("daily");
  }

  @Test
  void ruleWithFewerDaysThanTheSettingPasses() throws Exception {
    settings = FakeBucket.settings("15,30,90,400");
    assertThat(check("bucket: lifecycle").result()).isEqualTo(PASSED);
  }

  @Test
  void missingPolicyStatementsAreReported() throws Exception {
    policy = "{}";
    assertThat(check("bucket: policy").finding())
        .contains("unencrypted (non-TLS) requests or overwriting snapshots");
    policy = templatePolicy().replace("s3:if-none-match", "s3:prefix");
    assertThat(check("bucket: policy").result()).isEqualTo(WARNING);
    assertThat(check("bucket: policy").finding()).contains("doesn't deny overwriting snapshots.");
    policy = templatePolicy().replace("Deny", "Allow");
    assertThat(check("bucket: policy").result()).isEqualTo(WARNING);
  }

  @ParameterizedTest
  @CsvSource({"s3:GetObject, WARNING", "s3:PutObject, WARNING", "s3:*Object, PASSED"})
  void plainHttpMustBeDeniedForReadsAndWrites(String action, SetupReport.Result result)
      throws Exception {
    policy = policy.replace("s3:*", action);
    assertThat(check("bucket: policy").result()).isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"Bool": {"aws:SecureTransport": "true"}} | WARNING
          {"Null": {"aws:SecureTransport": "false"}} | WARNING
          {"StringNotEquals": {"aws:SecureTransport": "false"}} | WARNING
          {"StringNotEquals": {"aws:SourceVpc": "vpc-1"}} | WARNING
          {"Bool": {"aws:SecureTransport": [null, {}]}, "Null": 1} | WARNING
          {"StringNotEquals": {"aws:SecureTransport": "true"}} | PASSED
          {"BoolIfExists": {"aws:securetransport": [false]}} | PASSED
          {"Bool": {"aws:SecureTransport": false, "aws:PrincipalIsAWSService": false}} | PASSED
          """)
  void conditionMustMatchPlainHttp(String condition, SetupReport.Result result) throws Exception {
    policy = policy.replace("{\"Bool\":{\"aws:SecureTransport\":\"false\"}}", condition);
    assertThat(check("bucket: policy").result()).isEqualTo(result);
  }

  @Test
  void statementsForAnotherFolderOrUserAreMissing() throws Exception {
    policy = templatePolicy().replace("backups/*", "backups/other/*");
    assertThat(check("bucket: policy").finding())
        .contains("unencrypted (non-TLS) requests or overwriting snapshots");
    policy = templatePolicy().replace("backups/*", "backups/pro?/*");
    assertThat(check("bucket: policy").result()).isEqualTo(PASSED);
    policy = templatePolicy().replace("\"Principal\":\"*\"", "\"Principal\":{\"AWS\":\"1\"}");
    assertThat(check("bucket: policy").result()).isEqualTo(WARNING);
  }

  @Test
  void missingProtectionByAdministratorArnsIsReported() throws Exception {
    settings =
        new StorageSettings(
            "backups", "prod", Optional.empty(), false, Optional.empty(), true, Optional.empty());
    assertThat(check("bucket: policy").finding())
        .contains(
            "doesn't deny deletion by principals that aren't in the stack parameter AdministratorArns.");
    policy = templatePolicy(Map.of("AdministratorArns", "arn:aws:iam::123456789012:role/admin"));
    assertThat(check("bucket: policy").result()).isEqualTo(PASSED);
    policy = policy.replace("\"s3:DeleteObjectTagging\",", "");
    assertThat(check("bucket: policy").finding()).contains("removal of retention tags");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"StringLike": {"aws:PrincipalArn": "ADMIN"}} | WARNING
          {"ArnEquals": {"aws:PrincipalArn": "ADMIN"}} | WARNING
          {"Null": {"aws:PrincipalArn": "true"}} | WARNING
          {"StringNotEquals": {"aws:PrincipalArn": "ADMIN", "aws:SourceVpce": "vpce-1"}} | WARNING
          {"ArnNotLike": {"aws:PrincipalArn": "ADMIN"}, "Bool": {"aws:SecureTransport": false}} | WARNING
          {"ArnNotLike": {"aws:PrincipalArn": "ADMIN"}, "DateLessThan": {"aws:CurrentTime": "2020-01-01"}} | WARNING
          {"StringNotLike": {"aws:PrincipalArn": ["ADMIN", "*"]}} | WARNING
          {"ArnNotLike": {"aws:PrincipalArn": "arn:aws:iam::*:role/*"}} | WARNING
          {"ArnNotLike": {"aws:PrincipalArn": "arn:aws:iam::123456789012:*"}} | WARNING
          {"ArnNotLike": {"AWS:principalarn": "ADMIN"}} | PASSED
          {"StringNotEqualsIfExists": {"aws:PrincipalArn": ["ADMIN"]}} | PASSED
          {"StringNotLike": {"aws:PrincipalArn": "ADMIN", "aws:userId": "AROAEXAMPLE:*"}} | PASSED
          {"ArnNotLike": {"aws:PrincipalArn": "ADMIN"}, "Bool": {"aws:PrincipalIsAWSService": false}} | PASSED
          {} | PASSED
          """)
  void deletionMustBeDeniedToEveryoneButNamedExceptions(String condition, SetupReport.Result result)
      throws Exception {
    expectAdministrators();
    JsonObject document = Json.parseObject(policy).orElseThrow();
    for (JsonObject statement : Json.objects(document, "Statement")) {
      if (statement.get("Sid").getAsString().equals("OnlyAdministratorsDelete")) {
        statement.add("Condition", JsonParser.parseString(condition.replace("ADMIN", ADMIN)));
      }
    }
    policy = document.toString();

    SetupReport.Check check = check("bucket: policy");
    assertThat(check.result()).isEqualTo(result);
    assertThat(check.finding())
        .containsPattern(
            result == PASSED ? "protects" : "(doesn't deny|can't confirm .*) deletion");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          "StringNotEquals":{"s3:if-none-match":"*"} | PASSED | protects
          "StringNotEqualsIfExists":{"s3:If-None-Match":["*"]} | PASSED | protects
          "ForAnyValue:StringNotEquals":{"s3:if-none-match":"*"} | WARNING | can't confirm
          "Null":{"s3:if-none-match":"true","aws:SourceVpce":"true"} | WARNING | can't confirm
          "Null":{"s3:if-none-match":"false","aws:SourceVpce":"true"} | WARNING | doesn't deny
          """)
  void unknownConditionLeavesTheDenialUnconfirmed(
      String condition, SetupReport.Result result, String text) throws Exception {
    policy = policy.replace("\"Null\":{\"s3:if-none-match\":\"true\"}", condition);
    assertThat(check("bucket: policy").result()).isEqualTo(result);
    assertThat(check("bucket: policy").finding()).contains(text);
  }

  @ParameterizedTest
  @ValueSource(strings = {"role/*", "user/*"})
  void exceptionForAllRolesOrUsersLeavesTheDenialUnconfirmed(String name) throws Exception {
    expectAdministrators();
    policy = policy.replace(ADMIN, "arn:aws:iam::123456789012:" + name);
    assertThat(check("bucket: policy").result()).isEqualTo(WARNING);
    assertThat(check("bucket: policy").finding())
        .contains("can't confirm", "is missing", "current template")
        .doesNotContain("doesn't deny");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          backups/* | backups/PROD/* | WARNING
          backups/* | backups/prod/* | PASSED
          s3:DeleteObjectVersion | S3:deleteobjectversion | PASSED
          s3:if-none-match | s3:If-None-Match | PASSED
          "s3:if-none-match":"true" | "s3:if-none-match":"false" | WARNING
          "s3:ObjectCreationOperation":"true" | "aws:MultiFactorAuthPresent":"false" | WARNING
          "aws:SecureTransport":"false" | "aws:SecureTransport":"false","aws:ViaAWSService":"true" | WARNING
          "Principal":"*" | "Principal":{"AWS":["*"]} | PASSED
          "Principal":"*" | "Principal":{"Service":"*"} | WARNING
          """)
  void changedTemplatePolicyIsReadAsIamReadsIt(String from, String to, SetupReport.Result result)
      throws Exception {
    expectAdministrators();
    assertThat(policy).contains(from);
    policy = policy.replace(from, to);
    assertThat(check("bucket: policy").result()).isEqualTo(result);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        ADMIN,
        ADMIN + "-*",
        "arn:aws:iam::123456789012:role/aws-reserved/sso.amazonaws.com/*",
        "arn:aws:iam::123456789012:role/*/AWSReservedSSO_Admin_*"
      })
  void ownPoliciesPassWithAnyAdministrators(String administrators) throws Exception {
    expectAdministrators();
    policy = templatePolicy(Map.of("AdministratorArns", administrators));
    assertThat(check("bucket: policy").result()).isEqualTo(PASSED);
    policy =
        ExampleStack.with(
                Map.of("AdministratorArns", administrators, "ExistingBucketName", "backups"))
            .output("BucketPolicy")
            .orElseThrow();
    assertThat(check("bucket: policy").result()).isEqualTo(PASSED);
  }

  /** A further condition can only narrow a denial, whatever shape it has. */
  @Test
  void conditionOnAnotherKeyNeverPassesForProtection() {
    Random random = Seed.random();
    List<String> operators =
        List.of("Null", "Bool", "BoolIfExists", "StringNotLike", "ArnNotEquals", "NotIpAddress");
    List<String> keys = List.of("aws:SourceVpce", "aws:SourceIp", "aws:PrincipalOrgID", "");
    List<String> values = List.of("true", "'false'", "'*'", "[]", "{}", "null", "['(', 1, [2]]");
    String snapshot = "s3:::backups/prod/20261122T020000Z.snap";
    expectAdministrators();
    for (int run = 0; run < 300; run++) {
      JsonObject document = Json.parseObject(policy).orElseThrow();
      for (JsonObject statement : Json.objects(document, "Statement")) {
        statement
            .getAsJsonObject("Condition")
            .asMap()
            .computeIfAbsent(operators.get(random.nextInt(operators.size())), _ -> new JsonObject())
            .getAsJsonObject()
            .add(
                keys.get(random.nextInt(keys.size())),
                JsonParser.parseString(values.get(random.nextInt(values.size()))));
      }
      BucketPolicy narrowed = BucketPolicy.parse(Optional.of(document.toString()));
      assertThat(
              List.of(
                  narrowed.denies("s3:DeleteObjectVersion", snapshot),
                  narrowed.deniesOverwriting(snapshot),
                  narrowed.deniesPlainHttp("s3:GetObject", snapshot)))
          .as(document.toString())
          .containsOnly(false);
    }
  }

  private void expectAdministrators() {
    settings =
        new StorageSettings(
            "backups", "prod", Optional.empty(), false, Optional.empty(), true, Optional.empty());
    policy = templatePolicy(Map.of("AdministratorArns", ADMIN));
  }

  @Test
  void disabledVersioningIsReported() throws Exception {
    bucket.configured("versioning", "<VersioningConfiguration/>");
    assertThat(check("bucket: versions").result()).isEqualTo(WARNING);
  }

  @Test
  void missingPermissionFailsButTemporaryErrorDoesNot() throws Exception {
    bucket.refusing(1, "GET .*versioning.*", 403, "AccessDenied");
    assertThat(check("bucket: versions"))
        .satisfies(versions -> {
          assertThat(versions.result()).isEqualTo(FAILED);
          assertThat(versions.finding()).startsWith("The setting couldn't be read: s3://backups/");
        });
    bucket.refusing(9, "GET .*versioning.*", 503, "SlowDown");
    assertThat(check("bucket: versions").result()).isEqualTo(WARNING);
  }

  @ParameterizedTest
  @CsvSource({"GLACIER, FAILED", "DEEP_ARCHIVE, FAILED", "GLACIER_IR, PASSED"})
  void ruleThatArchivesSnapshotsFails(String storageClass, SetupReport.Result result)
      throws Exception {
    String move = "<Transition><Days>1</Days><StorageClass>%s</StorageClass></Transition>";
    rules.add(rule("cold", "", "", move.formatted(storageClass)));
    assertThat(check("bucket: lifecycle").result()).isEqualTo(result);
  }

  @Test
  void settingThatTheStoreLacksIsAWarning() throws Exception {
    bucket.refusing(9, "GET .*publicAccessBlock.*", 501, "NotImplemented");
    assertThat(check("bucket: public access").result()).isEqualTo(WARNING);
  }

  @Test
  void bucketOfAnotherAccountIsNamed() throws Exception {
    bucket.refusing(1, "GET .*policy.*", 405, "MethodNotAllowed");
    SetupReport.Check check = check("bucket: policy");
    assertThat(check.result()).isEqualTo(SetupReport.Result.FAILED);
    assertThat(check.finding()).contains("another AWS account", "docs/setup/replica.md");
  }

  private SetupReport.Check check(String name) throws Exception {
    return checks().stream().filter(check -> check.name().equals(name)).findFirst().orElseThrow();
  }

  private List<SetupReport.Check> checks() throws Exception {
    bucket.configured("policy", policy);
    bucket.configured(
        "lifecycle",
        "<LifecycleConfiguration>" + String.join("", rules) + "</LifecycleConfiguration>");
    return new BucketCheck(bucket.bucket(settings)).runChecks();
  }

  private static List<String> completeRules() {
    List<String> rules = new ArrayList<>();
    for (String tier : List.of("hourly", "daily", "weekly", "monthly", "manual")) {
      rules.add(rule(tier, "prod/", tag("retention", tier), days(14)));
    }
    rules.add(
        rule(
            "uploads",
            "prod/",
            "",
            "<AbortIncompleteMultipartUpload><DaysAfterInitiation>1</DaysAfterInitiation></AbortIncompleteMultipartUpload>"));
    return rules;
  }

  private static String rule(String id, String prefix, String tag, String action) {
    return "<Rule><ID>%s</ID><Status>Enabled</Status><Filter><And><Prefix>%s</Prefix>%s</And></Filter>%s</Rule>"
        .formatted(id, prefix, tag, action);
  }

  private static String tag(String key, String value) {
    return "<Tag><Key>%s</Key><Value>%s</Value></Tag>".formatted(key, value);
  }

  private static String days(int days) {
    return "<Expiration><Days>" + days + "</Days></Expiration>" + SEVEN_DAYS;
  }

  private static String templatePolicy() {
    return templatePolicy(Map.of());
  }

  private static String templatePolicy(Map<String, String> parameters) {
    return ExampleStack.with(parameters)
        .properties("BucketPolicy")
        .getAsJsonObject("PolicyDocument")
        .toString()
        .replace("snapshots", "backups");
  }
}

package vaultsnapshot.programs.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Checks that the Terraform module explains mistakes before it creates anything. OpenTofu reports
 * the errors of all module calls together, so one run covers several mistakes.
 *
 * @param archive the unpacked archive's directory in the project
 */
record ModuleRefusals(TerraformProject project, String archive) {
  private static final String WITHOUT_ALERTS =
      "ClusterName = \"a\", VaultAddr = \"https://vault.invalid\"";
  private static final String VALID = WITHOUT_ALERTS + ", AlarmEmail = \"you@example.com\"";
  private static final String WITH_SECRET =
      VALID
          + ", CredentialsSecretArn = \"arn:aws:secretsmanager:eu-central-1:123456789012:secret:a-AbCdEf\"";
  private static final String NO_LOGIN = "create_login = false\n";

  /** The topic is unknown in the plan, which must not delay the checks of the other values. */
  private static final String INVALID_VALUES =
      """
      AlarmTopicArn = uuid(), ClusterName = "", VaultAddr = "http://vault.invalid"
      RetentionDays = sensitive("30"), ObjectLockMode = "compliance", Schedule = ""
      MemoryMegabytes = 511, MaxAgeHours = 8761, ObjectLockDays = "nine", SubnetIds = "a"
      """;

  private record Mistake(String source, String parameters, String settings, List<String> errors) {
    Mistake(String source, String parameters, String settings, String... errors) {
      this(source, parameters, settings, List.of(errors));
    }
  }

  void check() throws IOException, InterruptedException {
    checkVariables();
    checkPreconditions();
  }

  private void checkVariables() throws IOException, InterruptedException {
    expectErrors(
        "terraform validate",
        List.of(
            new Mistake(archive, VALID, "secret_settings = { token = \"a\" }", "Only ca_cert,"),
            new Mistake(
                archive,
                VALID,
                "secret_settings = { ca_cert = \"BEGIN CERTIFICATE, BEGIN EC PRIVATE KEY\" }",
                "contains a private key"),
            new Mistake(
                archive, VALID, "secret_settings = { ca_cert = \"ca.pem\" }", "not a file name"),
            new Mistake(
                archive, VALID, "sts_endpoint = \"http://sts.invalid\"", "start with https://")));
  }

  private void checkPreconditions() throws IOException, InterruptedException {
    project.type(
        """
        mkdir clone large
        cp -R %1$s/terraform %1$s/template.yaml clone
        cp -R %1$s/terraform %1$s/function.zip large
        """
            .formatted(archive));
    // Without its comments, this template is below the limit in characters, but not in bytes.
    String template = project.read(archive + "/template.yaml").replaceAll("(?m)^ *#.*\n", "");
    project.write("large/template.yaml", template + "A: " + "ä".repeat(50_700 - template.length()));
    expectErrors(
        "terraform plan",
        List.of(
            new Mistake("clone", VALID, "", "A git source has no built function"),
            new Mistake("large", VALID, "", "limit of 51,200 bytes"),
            new Mistake(archive, VALID + ", Shedule = 1", "", "has no parameter Shedule."),
            new Mistake(
                archive,
                "ClusterName = null",
                "",
                "Add ClusterName to parameters.",
                "Add VaultAddr to parameters."),
            new Mistake(
                archive,
                INVALID_VALUES,
                "",
                "ClusterName can't be empty. Set a value.",
                "VaultAddr is invalid. Use addresses such as https://",
                "RetentionDays is invalid. Use four numbers",
                "ObjectLockMode is invalid. Use one of none, GOVERNANCE, COMPLIANCE.",
                "Schedule can't be empty. Set a value, or use null for the default, rate(1 hour).",
                "MemoryMegabytes is invalid. Use a number from 512 to 10240.",
                "MaxAgeHours is invalid.",
                "ObjectLockDays is invalid.",
                "SubnetIds is invalid. Use subnet IDs such as subnet-0a1b"),
            new Mistake(
                archive,
                WITHOUT_ALERTS
                    + ", SubnetIds = \"subnet-1\", ExistingBucketName = \"old\", ReplicaBucketArn = \"arn:aws:s3:::copy\"",
                "",
                ruleDescriptions(template)),
            new Mistake(archive, WITH_SECRET, "", "set both create_login = false and"),
            new Mistake(archive, VALID, NO_LOGIN, "Add CredentialsSecretArn to parameters."),
            new Mistake(
                archive,
                WITH_SECRET,
                NO_LOGIN + "secret_settings = { tls_server_name = \"a\" }",
                "secret_settings and sts_endpoint have no effect")));
  }

  /** The module repeats the template's rules, so a new rule must fail this test. */
  private static List<String> ruleDescriptions(String template) {
    return Pattern.compile("AssertDescription: (.*)")
        .matcher(template)
        .results()
        .map(rule -> rule.group(1))
        .toList();
  }

  private void expectErrors(String command, List<Mistake> mistakes)
      throws IOException, InterruptedException {
    StringBuilder calls = new StringBuilder();
    for (Mistake mistake : mistakes) {
      calls.append(
          """
          module "mistake%d" {
            source     = "../%s/terraform"
            name       = "a"
            parameters = { %s }
            %s
          }
          """
              .formatted(
                  mistakes.indexOf(mistake),
                  mistake.source(),
                  mistake.parameters(),
                  mistake.settings()));
    }
    project.write("mistakes/main.tf", calls.toString());

    String output = project.type("cd mistakes; terraform init; " + command, 1);

    List<String> errors = mistakes.stream().flatMap(mistake -> mistake.errors().stream()).toList();
    assertThat(output.lines().filter(line -> line.startsWith("Error: ")))
        .as(output)
        .hasSameSizeAs(errors);
    assertThat(output.replaceAll("\\s+", " ")).contains(errors);
  }
}

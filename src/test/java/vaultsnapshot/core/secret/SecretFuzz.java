package vaultsnapshot.core.secret;

import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.support.fuzz.FuzzTarget;
import vaultsnapshot.support.fuzz.KnownSecret;
import vaultsnapshot.support.fuzz.Property;

/** Checks that neither problems nor {@code toString} show any value of a secret. */
public final class SecretFuzz {
  private static final int MAX_PROBLEM_LENGTH = 1500;

  private SecretFuzz() {}

  public static FuzzTarget target() {
    return FuzzTarget.ofTexts(
        4096,
        SecretFuzz::run,
        "{\"token\":\"\1\"}",
        "{\"role_id\":\"r\",\"secret_id\":\"\1\"}",
        "{\"username\":\"u\",\"password\":\"\1\",\"mount\":\"auth/people\"}",
        "{\"method\":\"ldap\",\"username\":\"u\",\"password\":\"\1\"}",
        "{\"method\":\"aws\",\"server_id\":\"s\",\"sts_region\":\"eu-west-1\",\"mount\":\"aws\"}",
        "{\"token\":\"t\",\"headers\":{\"Cookie\":\"\1\",\"\1\":\"a\"}}",
        "{\"jwt\":\"\1\",\"role\":\"r\"}",
        "\uFEFF{\"roleId\":7,\"SECRET_ID \":\"\1\",\"token\":null,\"allowed_hosts\":[\"a.b\",\"\1\"]}",
        "\"{\\\"VAULT_TOKEN\\\":\\\"\1\\\"}\"",
        "{\"client_cert\":\"-----BEGIN CERTIFICATE-----\\\\nMIIB\\\\n-----END CERTIFICATE-----\","
            + "\"client_key\":\"-----BEGIN PRIVATE KEY-----\\nMIIC\\n-----END PRIVATE KEY-----\","
            + "\"ca_cert\":\"-----BEGIN CERTIFICATE-----MIIB-----END CERTIFICATE-----\"}",
        "{\"\1\":\"\1\",\"method\":\"\1\",\"mount\":\"\1\",\"sts_region\":\"\1\"}",
        "\1");
  }

  private static void run(byte[] input) {
    if (KnownSecret.isSpelledIn(input)) {
      return;
    }
    InputProblems problems = new InputProblems();
    ClusterSecret secret =
        ClusterSecret.parse(
            SecretEncoding.fixEncoding(KnownSecret.text(input)), key -> key, problems);
    if (problems.messages().isEmpty()) {
      check(secret.login());
    }
    secret
        .unknownKeysWarning()
        .ifPresent(warning -> KnownSecret.requireNotIn(warning, "a warning"));
    for (String problem : problems.messages()) {
      KnownSecret.requireNotIn(problem, "a problem");
      Property.holds(problem.length() < MAX_PROBLEM_LENGTH, "a problem is short: " + problem);
    }
  }

  private static void check(Login login) {
    secrets(login)
        .forEach(secret -> {
          Property.holds(!secret.value().isBlank(), "a secret isn't blank");
          Property.same("(redacted)", secret.toString(), "text of a secret");
        });
    Property.holds(
        secrets(login).findAny().isPresent()
            || login instanceof Login.Aws
            || login instanceof Login.Cert
            || login instanceof Login.AppRole,
        "all methods except aws, cert and approle need a secret");
  }

  private static Stream<Secret> secrets(Login login) {
    return switch (login) {
      case Login.Token(Secret token) -> Stream.of(token);
      case Login.AppRole(_, _, Optional<Secret> secretId) -> secretId.stream();
      case Login.Userpass(_, _, Secret password) -> Stream.of(password);
      case Login.Ldap(_, _, Secret password) -> Stream.of(password);
      case Login.Cert _ -> Stream.of();
      case Login.Jwt(_, _, Secret jwt) -> Stream.of(jwt);
      case Login.Aws _ -> Stream.of();
    };
  }
}

package vaultsnapshot.stack.setup;

import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import software.amazon.awssdk.arns.Arn;
import software.amazon.awssdk.services.secretsmanager.SecretsManagerClient;
import software.amazon.awssdk.services.secretsmanager.model.CreateSecretRequest;
import software.amazon.awssdk.services.secretsmanager.model.DescribeSecretResponse;
import software.amazon.awssdk.services.secretsmanager.model.GetSecretValueResponse;
import software.amazon.awssdk.services.secretsmanager.model.ResourceNotFoundException;
import software.amazon.awssdk.services.secretsmanager.model.Tag;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.config.VaultSettings;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.secret.ClusterSecret;
import vaultsnapshot.core.secret.Login;
import vaultsnapshot.core.secret.SecretStore;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.stack.AwsClients;
import vaultsnapshot.vault.PemEncoder;

/** The Secrets Manager secret, by name or ARN, with the function's Vault credentials. */
record CredentialsSecret(AwsClients aws, String id) {
  /** A secret holds at most 65,536 bytes, and the rest is reserved for the credentials. */
  private static final int MAX_CA_LENGTH = 60_000;

  /** Omits the user's TLS client certificate, which is a personal credential. */
  static Secret buildContent(Login.AppRole login, VaultSettings settings, boolean includesHeaders) {
    return new Secret(
        Json.of(
                "role_id",
                login.roleId(),
                "secret_id",
                login.secretId().map(Secret::value),
                "ca_cert",
                Optional.of(caCertificatesPem(settings)).filter(pem -> !pem.isEmpty()),
                "tls_server_name",
                settings.tlsServerName(),
                "headers",
                Optional.of(settings.headers().toJson().value()).filter(_ -> includesHeaders))
            .toString());
  }

  private static String caCertificatesPem(VaultSettings settings) {
    return settings.caCertificates().stream().map(PemEncoder::encode).collect(Collectors.joining());
  }

  static void requireCaCertsFit(VaultSettings settings) throws InvalidInputException {
    if (caCertificatesPem(settings).length() > MAX_CA_LENGTH) {
      throw new InvalidInputException(
          "Configuration error",
          "Your %d CA certificates don't fit in a Secrets Manager secret. Set VAULT_CACERT to a file with only the cluster's CA"
              .formatted(settings.caCertificates().size()));
    }
  }

  Optional<String> findArn() throws ExplainedException {
    Optional<DescribeSecretResponse> description =
        call(
            "DescribeSecret",
            client -> {
              try {
                return Optional.of(client.describeSecret(request -> request.secretId(id)));
              } catch (ResourceNotFoundException missing) {
                return Optional.empty();
              }
            });
    if (description.map(DescribeSecretResponse::deletedDate).isPresent()) {
      throw new InvalidInputException(
          "Can't use the existing Secrets Manager secret",
          id
              + " is marked for deletion. Nothing was changed. To keep the secret, run 'aws secretsmanager restore-secret'. To delete it permanently so that setup can create a new one, run 'aws secretsmanager delete-secret' with --force-delete-without-recovery. Then run setup again.");
    }
    return description.map(DescribeSecretResponse::arn);
  }

  /** Reads the secret. Use the result only if {@code problems} stays empty. */
  ClusterSecret read(InputProblems problems) throws ExplainedException {
    GetSecretValueResponse response =
        call("GetSecretValue", client -> client.getSecretValue(request -> request.secretId(id)));
    return ClusterSecret.parse(
        SecretStore.secretText(response), /* displayNameOf= */ key -> key, problems);
  }

  /** Creates the secret, and returns its ARN. Fails if the secret exists. */
  String create(Secret content, String cluster, Map<String, String> tags)
      throws ExplainedException {
    CreateSecretRequest.Builder request =
        CreateSecretRequest.builder()
            .name(id)
            .description("Credentials for backing up the Vault cluster " + cluster)
            .secretString(content.value());
    if (!tags.isEmpty()) {
      // Tag the secret in the same request, because an IAM policy may deny untagged secrets.
      request.tags(
          tags.entrySet().stream()
              .map(tag -> Tag.builder().key(tag.getKey()).value(tag.getValue()).build())
              .toList());
    }
    String actionForErrors =
        tags.isEmpty() ? "CreateSecret" : "CreateSecret with secretsmanager:TagResource";
    return call(actionForErrors, client -> client.createSecret(request.build())).arn();
  }

  private <T> T call(String actionForErrors, Function<SecretsManagerClient, T> request)
      throws ExplainedException {
    String region = Arn.tryFromString(id).flatMap(Arn::region).orElse(aws.region());
    return new AwsClients(aws.sessions(), region, aws.profile())
        .call(SecretsManagerClient.builder(), "secretsmanager:" + actionForErrors, request);
  }
}

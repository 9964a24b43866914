package vaultsnapshot.stack.setup;

import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import software.amazon.awssdk.arns.Arn;
import software.amazon.awssdk.services.secretsmanager.SecretsManagerClient;
import software.amazon.awssdk.services.secretsmanager.model.CreateSecretRequest;
import software.amazon.awssdk.services.secretsmanager.model.DescribeSecretResponse;
import software.amazon.awssdk.services.secretsmanager.model.ResourceNotFoundException;
import software.amazon.awssdk.services.secretsmanager.model.Tag;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.config.VaultSettings;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.secret.ClusterSecret;
import vaultsnapshot.core.secret.Login;
import vaultsnapshot.core.secret.Pem;
import vaultsnapshot.core.secret.SecretStore;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.stack.AwsAccount;

/**
 * The Secrets Manager secret with the function's Vault credentials.
 *
 * @param id the secret's name or ARN
 */
record LoginSecret(AwsAccount account, String id) {
  /**
   * The maximum length of the PEM-encoded CA certificates in the secret. A Secrets Manager secret
   * holds at most 65,536 bytes, and the rest is reserved for the credentials.
   */
  private static final int MAX_CA_LENGTH = 60_000;

  /**
   * Builds the JSON value of the secret from the AppRole credentials and the user's connection
   * settings. It omits the user's TLS client certificate, which is a personal credential.
   */
  static Secret content(Login.AppRole login, VaultSettings vault, boolean withHeaders) {
    return new Secret(
        Json.of(
                "role_id",
                login.roleId(),
                "secret_id",
                login.secretId().map(Secret::value),
                "ca_cert",
                Optional.of(caCertificatesPem(vault)).filter(pem -> !pem.isEmpty()),
                "tls_server_name",
                vault.tlsServerName(),
                "headers",
                Optional.of(vault.headers().toJson().value()).filter(_ -> withHeaders))
            .toString());
  }

  private static String caCertificatesPem(VaultSettings vault) {
    return vault.caCertificates().stream().map(Pem::encode).collect(Collectors.joining());
  }

  static void requireRoomForCaCertificates(VaultSettings vault) throws InvalidInputException {
    if (caCertificatesPem(vault).length() > MAX_CA_LENGTH) {
      throw new InvalidInputException(
          "Configuration error",
          "Your %d CA certificates don't fit in a Secrets Manager secret. Set VAULT_CACERT to a file with only the cluster's CA"
              .formatted(vault.caCertificates().size()));
    }
  }

  /** Returns the ARN if the secret exists. */
  Optional<String> find() throws ExplainedException {
    Optional<DescribeSecretResponse> found =
        call(
            "DescribeSecret",
            client -> {
              try {
                return Optional.of(client.describeSecret(request -> request.secretId(id)));
              } catch (ResourceNotFoundException missing) {
                return Optional.empty();
              }
            });
    if (found.map(DescribeSecretResponse::deletedDate).isPresent()) {
      throw new InvalidInputException(
          "Can't use the existing Secrets Manager secret",
          id
              + " is marked for deletion. Nothing was changed. To keep the secret, run 'aws secretsmanager restore-secret'. To delete it permanently so that setup can create a new one, run 'aws secretsmanager delete-secret' with --force-delete-without-recovery. Then run setup again.");
    }
    return found.map(DescribeSecretResponse::arn);
  }

  /** Reads the secret. Use the result only if {@code problems} stays empty. */
  ClusterSecret read(InputProblems problems) throws ExplainedException {
    String text =
        SecretStore.text(
            call("GetSecretValue", client -> client.getSecretValue(get -> get.secretId(id))));
    return ClusterSecret.read(text, key -> key, problems);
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
      // Send the tags with the request, because an IAM policy that requires tags would deny
      // creating an untagged secret.
      request.tags(
          tags.entrySet().stream()
              .map(tag -> Tag.builder().key(tag.getKey()).value(tag.getValue()).build())
              .toList());
    }
    String action =
        tags.isEmpty() ? "CreateSecret" : "CreateSecret with secretsmanager:TagResource";
    return call(action, client -> client.createSecret(request.build())).arn();
  }

  private <T> T call(String action, Function<SecretsManagerClient, T> request)
      throws ExplainedException {
    String region = Arn.tryFromString(id).flatMap(Arn::region).orElse(account.region());
    return new AwsAccount(account.aws(), region, account.profile())
        .call(SecretsManagerClient.builder(), "secretsmanager:" + action, request);
  }
}

package vaultsnapshot.core.secret;

import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import software.amazon.awssdk.arns.Arn;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.secretsmanager.SecretsManagerClient;
import software.amazon.awssdk.services.secretsmanager.SecretsManagerClientBuilder;
import software.amazon.awssdk.services.secretsmanager.model.GetSecretValueResponse;
import vaultsnapshot.core.aws.AwsHttpClients;
import vaultsnapshot.core.aws.FunctionRetries;
import vaultsnapshot.core.errors.AwsErrorResponse;
import vaultsnapshot.core.errors.AwsSettingsError;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.InputProblems;

/** Reads a cluster's secret from Secrets Manager, by its name or ARN. */
public record SecretStore(SecretsManagerClient client, String secretId) implements SecretSource {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration SOCKET_TIMEOUT = Duration.ofSeconds(15);

  /** Returns a client for the Region of the secret. The caller must close it. */
  public static SecretsManagerClient newClient(String secretId, Optional<URI> endpoint) {
    SecretsManagerClientBuilder builder =
        SecretsManagerClient.builder()
            .overrideConfiguration(override -> override.retryStrategy(FunctionRetries.strategy()))
            .httpClientBuilder(
                AwsHttpClients.builder()
                    .connectionTimeout(CONNECT_TIMEOUT)
                    .socketTimeout(SOCKET_TIMEOUT));
    Arn.tryFromString(secretId).flatMap(Arn::region).map(Region::of).ifPresent(builder::region);
    endpoint.ifPresent(builder::endpointOverride);
    return builder.build();
  }

  @Override
  public ClusterSecret read(Instant deadline) throws ExplainedException {
    InputProblems problems = new InputProblems();
    GetSecretValueResponse response = fetch(deadline);
    if (response.secretString() == null && response.secretBinary() == null) {
      throw new ExplainedException(
          "The Secrets Manager secret %s couldn't be read: the response had status 200, but no value. Check proxies and gateways between the function and Secrets Manager."
              .formatted(secretId));
    }
    ClusterSecret secret = ClusterSecret.parse(secretText(response), "'%s'"::formatted, problems);
    problems.throwIfAny("The Secrets Manager secret " + secretId);
    return secret;
  }

  private GetSecretValueResponse fetch(Instant deadline) throws ExplainedException {
    Duration timeLeft = Duration.between(Instant.now(), deadline);
    if (!timeLeft.isPositive()) {
      throw new ExplainedException(
          "The Secrets Manager secret %s wasn't read, because the run timed out. The log shows how long each stage took."
              .formatted(secretId));
    }
    try {
      return client.getSecretValue(request ->
          request
              .secretId(secretId)
              .overrideConfiguration(overrides -> overrides.apiCallTimeout(timeLeft)));
    } catch (AwsServiceException error) {
      AwsErrorResponse response = new AwsErrorResponse(error);
      throw readError(response.describe() + advice(response), error);
    } catch (SdkClientException failure) {
      throw readError(
          AwsSettingsError.explain(failure)
              .orElseGet(() ->
                  "%s. A function in a VPC needs a NAT gateway or the interface endpoint 'secretsmanager', and a security group that allows port 443"
                      .formatted(failure.getMessage())),
          failure);
    }
  }

  /** Returns the secret's value as text, even if it was stored as binary. */
  public static String secretText(GetSecretValueResponse response) {
    return Optional.ofNullable(response.secretString())
        .map(SecretEncoding::fixEncoding)
        .orElseGet(() -> SecretEncoding.decode(response.secretBinary().asByteArray()));
  }

  private ExplainedException readError(String reason, Exception cause) {
    return new ExplainedException(
        "The Secrets Manager secret " + secretId + " couldn't be read: " + reason + ".", cause);
  }

  private static String advice(AwsErrorResponse response) {
    if (response.message().contains("staging label")) {
      return ". The secret has no value yet. Store one with: aws secretsmanager put-secret-value";
    } else if (response.codeOrStatus().startsWith("ResourceNotFoundException")) {
      return ". Correct CREDENTIALS_SECRET (stack parameter CredentialsSecretArn). For a secret in another account or Region, use the full ARN";
    } else if (response.codeOrStatus().startsWith("AccessDenied")
        || response.codeOrStatus().startsWith("DecryptionFailure")) {
      return ". The function's role needs secretsmanager:GetSecretValue on the secret, and kms:Decrypt on its KMS key if it has one. Also check the resource policies of the secret and the key. The stack parameter CredentialsSecretArn must be the full ARN, which ends with the six random characters that Secrets Manager appends to the secret's name";
    }
    return "";
  }
}

package vaultsnapshot.stack;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.client.builder.AwsSyncClientBuilder;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.AbortedException;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.utils.SdkAutoCloseable;
import vaultsnapshot.account.AwsSession;
import vaultsnapshot.account.AwsSessions;
import vaultsnapshot.core.aws.AwsHttpClients;
import vaultsnapshot.core.config.StorageSettings;
import vaultsnapshot.core.errors.AwsErrorResponse;
import vaultsnapshot.core.errors.AwsSettingsError;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.s3.S3Clients;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.tasks.ParallelCalls;
import vaultsnapshot.stack.samconfig.SamConfigEnv;

/** Sends AWS requests with the profile and to the Region that a stack uses. */
public record AwsClients(AwsSessions sessions, String region, Optional<String> profile) {
  /**
   * Resolves the profile and Region like {@code sam deploy}: from the command-line options, then
   * from samconfig.toml, then from the shell's environment.
   */
  public static AwsClients of(AwsSessions sessions, SamConfigEnv configEnv)
      throws InvalidInputException {
    Optional<String> profile = sessions.profileOption().or(() -> configEnv.setting("profile"));
    Optional<String> region = sessions.regionOption().or(() -> configEnv.setting("region"));
    return region.isPresent()
        ? new AwsClients(sessions, region.get(), profile)
        : resolveRegion(sessions, profile);
  }

  /** Resolves the profile and Region without samconfig.toml. */
  public static AwsClients withoutSamConfig(AwsSessions sessions) throws InvalidInputException {
    return resolveRegion(sessions, sessions.profileOption());
  }

  private static AwsClients resolveRegion(AwsSessions sessions, Optional<String> profile)
      throws InvalidInputException {
    Optional<String> region = sessions.configuredOrEc2Region(profile);
    if (region.isEmpty()) {
      throw new InvalidInputException(
          "Configuration error",
          "AWS_REGION isn't set, and your AWS profile has no Region. Specify the Region of the stack and its bucket in AWS_REGION or with --region, for example --region eu-central-1");
    }
    return new AwsClients(sessions, region.get(), profile);
  }

  /** Returns the account ID, or nothing if STS fails: a private network may have no route to it. */
  public Optional<String> findAccountId() throws ExplainedException {
    try {
      return Optional.of(
          call(
              StsClient.builder(),
              "sts:GetCallerIdentity",
              sts -> sts.getCallerIdentity().account()));
    } catch (ExplainedException failure) {
      if (failure instanceof InvalidInputException
          || failure.getCause() instanceof AbortedException) {
        throw failure;
      }
      return Optional.empty();
    }
  }

  /** Returns the options that send the AWS CLI to the same account and Region. */
  public String awsCliFlags() {
    return profile.map(name -> "--profile " + TerminalText.shellQuote(name) + " ").orElse("")
        + "--region "
        + TerminalText.shellQuote(region);
  }

  /** Returns an S3 client, which the caller must close. */
  public S3Client newS3Client(StorageSettings settings) throws InvalidInputException {
    Apache5HttpClient.Builder http = AwsHttpClients.builder();
    // Unlike call(), don't resolve the AWS credentials in advance. Scripts expect missing
    // credentials to cause the exit code of a failed S3 request.
    return sessions.session(profile, region).buildClient(S3Clients.builder(settings, http), http);
  }

  /**
   * Runs a request, and explains any failure to the user.
   *
   * @param action the IAM action for error messages, such as {@code sns:GetTopicAttributes}
   */
  public <
          B extends AwsClientBuilder<B, C> & AwsSyncClientBuilder<B, C>,
          C extends SdkAutoCloseable,
          T>
      T call(B builder, String action, Function<C, T> request) throws ExplainedException {
    return callWith(session -> session.buildClientWithSharedConnections(builder), action, request);
  }

  /** Like {@link #call}, with one request for each input. Several run at the same time. */
  public <
          B extends AwsClientBuilder<B, C> & AwsSyncClientBuilder<B, C>,
          C extends SdkAutoCloseable,
          T>
      List<T> callForEach(
          B builder, String action, Collection<String> inputs, BiFunction<C, String, T> request)
          throws ExplainedException {
    return call(
        builder,
        action,
        client -> {
          try {
            return ParallelCalls.map(
                ParallelCalls.DEFAULT_THREADS, inputs, input -> request.apply(client, input));
          } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
          } catch (InterruptedException interrupted) {
            // The SDK reports an interrupt in the same way.
            Thread.currentThread().interrupt();
            throw AbortedException.create("Interrupted", interrupted);
          }
        });
  }

  /** Uses a new connection, because a request without retries would fail on a stale one. */
  <B extends AwsClientBuilder<B, C> & AwsSyncClientBuilder<B, C>, C extends SdkAutoCloseable, T>
      T call(B builder, Duration timeout, String action, Function<C, T> request)
          throws ExplainedException {
    Apache5HttpClient.Builder http =
        AwsHttpClients.builder().socketTimeout(timeout).tcpKeepAlive(true);
    return callWith(session -> session.buildClient(builder, http), action, request);
  }

  private <C extends SdkAutoCloseable, T> T callWith(
      Function<AwsSession, C> newClient, String action, Function<C, T> request)
      throws ExplainedException {
    AwsSession session = sessions.session(profile, region);
    session.requireCredentials();
    String failurePrefix = "%s in %s failed: ".formatted(action, region);
    try (C client = newClient.apply(session)) {
      return request.apply(client);
    } catch (AbortedException interrupted) {
      throw new ExplainedException("Interrupted.", interrupted);
    } catch (AwsServiceException error) {
      AwsErrorResponse response = new AwsErrorResponse(error);
      throw new ExplainedException(
          failurePrefix
              + response.describe()
              + (isDenial(error)
                  ? ". Check that your AWS credentials are valid and have this permission."
                  : "."),
          error);
    } catch (SdkClientException failure) {
      Optional<String> settingsError = AwsSettingsError.explain(failure);
      if (settingsError.isPresent()) {
        throw new InvalidInputException("Configuration error", settingsError.get());
      }
      throw new ExplainedException(
          failurePrefix
              + Failures.messageAsSentence(failure)
              + " Check the Region, your network and HTTPS_PROXY.",
          failure);
    }
  }

  private static boolean isDenial(AwsServiceException error) {
    return error.statusCode() == 403
        || new AwsErrorResponse(error).codeOrStatus().startsWith("AccessDenied");
  }
}

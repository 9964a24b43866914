package vaultsnapshot.core.errors;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Explains errors about missing AWS credentials. */
public final class MissingAwsCredentials {
  /** The SDK lists the reason of each provider, with this one before those for servers. */
  private static final Pattern PROFILE_PROBLEM =
      Pattern.compile("ProfileCredentialsProvider\\(.*\\): (.+?), ContainerCredentialsProvider\\(");

  private MissingAwsCredentials() {}

  /**
   * Returns what to do if {@code failure} means that the AWS SDK found no credentials. The SDK has
   * no separate exception for this.
   */
  public static Optional<String> explainMissing(Exception failure) {
    return Optional.ofNullable(failure.getMessage())
        .filter(message -> message.contains("Unable to load credentials"))
        .map(message ->
            profileProblem(message)
                .orElse(
                    "there are no AWS credentials. A Lambda function gets them from its role. Elsewhere, set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE"));
  }

  /** Returns the SDK's own advice, such as to log in again, if there is a profile. */
  private static Optional<String> profileProblem(String message) {
    Matcher problem = PROFILE_PROBLEM.matcher(message);
    return problem.find() && !problem.group(1).contains("contained no credentials")
        ? Optional.of(
            "your AWS profile gives no credentials. %s If your login has expired, run 'aws login' or 'aws sso login' again"
                .formatted(problem.group(1)))
        : Optional.empty();
  }
}

package vaultsnapshot.stack;

import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.cloudformation.CloudFormationClient;
import software.amazon.awssdk.services.cloudformation.model.Stack;
import software.amazon.awssdk.services.lambda.LambdaClient;
import software.amazon.awssdk.services.lambda.model.InvokeRequest;
import software.amazon.awssdk.services.sns.SnsClient;
import software.amazon.awssdk.services.sns.model.Subscription;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.core.text.RecordJson;

/**
 * Runs the setup check in a stack's function, which alone has the function's network and role. Then
 * checks that alarms reach somebody.
 */
public record StackCheck(AwsAccount account, String stack) {
  public static final String MAIL = "alarm mail";

  private static final String PENDING = "PendingConfirmation";
  private static final String EVENT = "{\"detail\": {\"action\": \"check\"}}";

  /** The function's results, the worst first. */
  public enum Result {
    FAILED,
    WARNING,
    NOT_TRIED,
    PASSED
  }

  public record Finding(Result result, String check, String text) {}

  /**
   * What the check found.
   *
   * @param passed whether the function expects a backup to work
   * @param findings the problems first
   */
  public record Report(
      String function, String bucket, String cluster, boolean passed, List<Finding> findings) {
    /** Checks that only await the first backup are no problem. */
    public boolean allIsWell() {
      return passed
          && findings.stream().allMatch(one -> one.result().compareTo(Result.WARNING) > 0);
    }
  }

  public Report run() throws ExplainedException {
    Map<String, String> values = readValues();
    String function = values.getOrDefault("SnapshotFunction", "");
    JsonObject answer = invoke(function);
    List<Finding> findings = new ArrayList<>(findings(answer));
    findings.add(checkMail(values));
    findings.sort(Comparator.comparing(Finding::result));
    return new Report(
        function,
        values.getOrDefault("BucketName", ""),
        values.getOrDefault("ClusterName", ""),
        Json.flag(answer, "passed").orElse(false),
        findings);
  }

  /** Returns the stack's parameters and outputs. */
  private Map<String, String> readValues() throws ExplainedException {
    Stack found;
    try {
      found =
          account.call(
              CloudFormationClient.builder(),
              "cloudformation:DescribeStacks",
              stacks ->
                  stacks.describeStacks(request -> request.stackName(stack)).stacks().getFirst());
    } catch (ExplainedException failure) {
      // CloudFormation has no error code for this.
      throw failure.getMessage().contains("does not exist")
          ? new InvalidInputException(
              "The stack " + stack,
              "doesn't exist in %s. Deploy it, or check the Region and your AWS profile."
                  .formatted(account.region()))
          : failure;
    }
    Map<String, String> values = new HashMap<>();
    found
        .parameters()
        .forEach(one ->
            values.put(one.parameterKey(), Optional.ofNullable(one.parameterValue()).orElse("")));
    found.outputs().forEach(one -> values.put(one.outputKey(), one.outputValue()));
    if (!values.containsKey("SnapshotFunction")) {
      throw new ExplainedException(
          "The stack %s has no output SnapshotFunction. Its status is %s. Deploy it again."
              .formatted(stack, found.stackStatusAsString()));
    }
    return values;
  }

  private JsonObject invoke(String function) throws ExplainedException {
    InvokeRequest request =
        InvokeRequest.builder()
            .functionName(function)
            .payload(SdkBytes.fromUtf8String(EVENT))
            .build();
    SdkBytes answer =
        account.call(
            LambdaClient.builder(),
            "lambda:InvokeFunction",
            lambda -> lambda.invoke(request).payload());
    return Json.object(answer.asUtf8String()).orElseGet(JsonObject::new);
  }

  /** A function that failed answers with an error instead of checks. */
  static List<Finding> findings(JsonObject answer) {
    List<JsonObject> checks = Json.objects(answer, "checks");
    if (checks.isEmpty()) {
      return List.of(
          new Finding(
              Result.FAILED,
              "function",
              Json.text(answer, "errorMessage")
                  .orElse("Its answer has no checks. Deploy the stack again.")));
    }
    return checks.stream()
        .map(check ->
            new Finding(
                result(Json.text(check, "result").orElse("")),
                Json.text(check, "check").orElse(""),
                Json.text(check, "finding").orElse("")))
        .toList();
  }

  /** A result of a later version isn't known to be good. */
  private static Result result(String label) {
    return Stream.of(Result.values())
        .filter(known -> RecordJson.label(known).equals(label))
        .findFirst()
        .orElse(Result.WARNING);
  }

  private Finding checkMail(Map<String, String> values) {
    try {
      String given = values.getOrDefault("AlarmTopicArn", "");
      String topic = given.isEmpty() ? ownTopic() : given;
      List<Subscription> all =
          account.call(
              SnsClient.builder(),
              "sns:ListSubscriptionsByTopic",
              sns ->
                  sns
                      .listSubscriptionsByTopicPaginator(request -> request.topicArn(topic))
                      .subscriptions()
                      .stream()
                      .toList());
      String email = values.getOrDefault("AlarmEmail", "");
      List<String> states = new ArrayList<>();
      for (Subscription one : all) {
        if (email.isEmpty()) {
          states.add(one.subscriptionArn());
        } else if (email.equalsIgnoreCase(one.endpoint())) {
          states.add(isPending(one.subscriptionArn()) ? PENDING : one.subscriptionArn());
        }
      }
      return mail(email, topic, states);
    } catch (ExplainedException unknown) {
      return new Finding(Result.WARNING, MAIL, "Not checked. " + unknown.getMessage());
    }
  }

  private String ownTopic() throws ExplainedException {
    return account.call(
        CloudFormationClient.builder(),
        "cloudformation:DescribeStackResource",
        stacks ->
            stacks
                .describeStackResource(get -> get.stackName(stack).logicalResourceId("AlarmTopic"))
                .stackResourceDetail()
                .physicalResourceId());
  }

  /** LocalStack lists an ARN also before the confirmation. */
  private boolean isPending(String arn) throws ExplainedException {
    return arn.startsWith("arn:")
        && account.call(
            SnsClient.builder(),
            "sns:GetSubscriptionAttributes",
            sns ->
                sns.getSubscriptionAttributes(request -> request.subscriptionArn(arn))
                    .attributes()
                    .getOrDefault(PENDING, "")
                    .equals("true"));
  }

  /**
   * @param states for each subscription its ARN, {@code PendingConfirmation} or {@code Deleted}
   */
  Finding mail(String email, String topic, List<String> states) {
    boolean confirmed = states.stream().anyMatch(state -> state.startsWith("arn:"));
    String text;
    if (email.isEmpty()) {
      text =
          (confirmed
                  ? "The topic has a confirmed subscription: "
                  : "Alarms reach nobody. Subscribe to the topic ")
              + topic;
    } else if (confirmed) {
      text = email + " has confirmed its subscription.";
    } else if (states.contains(PENDING)) {
      text = email + " gets no alarms yet. Click the link in the mail from AWS Notifications.";
    } else {
      text =
          "%s gets no alarms, because its subscription has expired or was ended. Run: aws sns subscribe %s --protocol email --topic-arn %s --notification-endpoint %s"
              .formatted(email, account.cliOptions(), topic, Printable.shellWord(email));
    }
    return new Finding(confirmed ? Result.PASSED : Result.FAILED, MAIL, text);
  }
}

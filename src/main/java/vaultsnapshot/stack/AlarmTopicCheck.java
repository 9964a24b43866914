package vaultsnapshot.stack;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.services.cloudformation.CloudFormationClient;
import software.amazon.awssdk.services.sns.SnsClient;
import software.amazon.awssdk.services.sns.model.Subscription;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.stack.StackCheck.Finding;
import vaultsnapshot.stack.StackCheck.Result;

/** Checks that a stack's alarms reach a person. */
record AlarmTopicCheck(BackupStack stack) {
  private static final String PENDING = "PendingConfirmation";

  /** The policy of AWS's own key for SNS doesn't allow CloudWatch, and nobody can change it. */
  List<Finding> checkKey() {
    String topic = stack.parameter("AlarmTopicArn");
    if (topic.isEmpty()) {
      return List.of();
    }
    Map<String, String> attributes;
    try {
      attributes =
          stack
              .account()
              .call(
                  SnsClient.builder(),
                  "sns:GetTopicAttributes",
                  sns -> sns.getTopicAttributes(request -> request.topicArn(topic)).attributes());
    } catch (ExplainedException unknown) {
      return List.of(
          new Finding(
              Result.NOTE, "alarm topic", "Its key wasn't checked. " + unknown.getMessage()));
    }
    if (!attributes.getOrDefault("KmsMasterKeyId", "").matches("(.*:)?alias/aws/sns")) {
      return List.of();
    }
    return List.of(
        new Finding(
            Result.FAILED,
            "alarm topic",
            "No alarm gets through, because CloudWatch can't use the topic's key alias/aws/sns. Give %s a key whose policy allows cloudwatch.amazonaws.com, or no key."
                .formatted(topic)));
  }

  Finding checkMail() {
    try {
      String given = stack.parameter("AlarmTopicArn");
      String topic = given.isEmpty() ? ownTopic() : given;
      List<Subscription> all =
          stack
              .account()
              .call(
                  SnsClient.builder(),
                  "sns:ListSubscriptionsByTopic",
                  sns ->
                      sns
                          .listSubscriptionsByTopicPaginator(request -> request.topicArn(topic))
                          .subscriptions()
                          .stream()
                          .toList());
      String email = stack.parameter("AlarmEmail");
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
      return new Finding(Result.WARNING, StackCheck.MAIL, "Not checked. " + unknown.getMessage());
    }
  }

  private String ownTopic() throws ExplainedException {
    return stack
        .account()
        .call(
            CloudFormationClient.builder(),
            "cloudformation:DescribeStackResource",
            stacks ->
                stacks
                    .describeStackResource(
                        get -> get.stackName(stack.name()).logicalResourceId("AlarmTopic"))
                    .stackResourceDetail()
                    .physicalResourceId());
  }

  /** LocalStack lists an ARN also before the confirmation. */
  private boolean isPending(String arn) throws ExplainedException {
    return arn.startsWith("arn:")
        && stack
            .account()
            .call(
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
              .formatted(email, stack.account().cliOptions(), topic, Printable.shellWord(email));
    }
    return new Finding(confirmed ? Result.PASSED : Result.FAILED, StackCheck.MAIL, text);
  }
}

package vaultsnapshot.stack.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import software.amazon.awssdk.services.sns.SnsClient;
import software.amazon.awssdk.services.sns.model.NotFoundException;
import software.amazon.awssdk.services.sns.model.Subscription;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.stack.BackupStack;
import vaultsnapshot.stack.check.StackCheck.Result;
import vaultsnapshot.stack.check.StackCheck.StackFinding;

/** Checks that the messages in a stack's SNS topic reach a person. */
public record AlarmTopicCheck(BackupStack stack) {
  static final String TOPIC_CHECK_NAME = "alarm topic";

  private static final String PENDING_CONFIRMATION = "PendingConfirmation";

  /**
   * Reports a topic that is encrypted with the AWS managed key {@code alias/aws/sns}. That key's
   * policy doesn't let CloudWatch publish, and can't be changed.
   */
  List<StackFinding> checkKmsKey() {
    try {
      String topic = stack.readAlarmTopicArn();
      Map<String, String> attributes =
          call(
              "sns:GetTopicAttributes",
              sns -> sns.getTopicAttributes(request -> request.topicArn(topic)).attributes());
      if (!attributes.getOrDefault("KmsMasterKeyId", "").matches("(.*:)?alias/aws/sns")) {
        return List.of();
      }
      return List.of(
          new StackFinding(
              Result.FAILED,
              TOPIC_CHECK_NAME,
              "Alerts can't be delivered, because CloudWatch can't use the topic's key alias/aws/sns. Encrypt %s with a KMS key whose policy allows cloudwatch.amazonaws.com, or disable its encryption."
                  .formatted(topic)));
    } catch (ExplainedException failure) {
      return List.of(
          StackFinding.couldNotCheck(
              TOPIC_CHECK_NAME, "CloudWatch can use the topic's key", failure));
    }
  }

  /**
   * Checks that the address in the AlarmEmail parameter has a confirmed subscription to the topic.
   * If AlarmEmail is empty, any confirmed subscription passes.
   *
   * @param checksUnsubscribeLink whether to also note if the address can be unsubscribed without
   *     authentication, which needs another permission
   */
  public List<StackFinding> checkSubscription(boolean checksUnsubscribeLink) {
    try {
      String topic = stack.readAlarmTopicArn();
      List<String> arnsOrStates = new ArrayList<>();
      boolean isUnprotected = false;
      for (String arnOrState : listArnsOrStates(topic)) {
        Map<String, String> attributes =
            !checksUnsubscribeLink || email().isEmpty() || !isArn(arnOrState)
                ? Map.of()
                : readAttributes(arnOrState);
        // Check the attribute too, because LocalStack lists an ARN before the confirmation.
        boolean isPending = "true".equals(attributes.get(PENDING_CONFIRMATION));
        arnsOrStates.add(isPending ? PENDING_CONFIRMATION : arnOrState);
        isUnprotected |=
            !isPending && "false".equals(attributes.get("ConfirmationWasAuthenticated"));
      }
      StackFinding delivery = subscriptionFinding(email(), topic, arnsOrStates);
      return isUnprotected ? List.of(delivery, unsubscribeLinkFinding()) : List.of(delivery);
    } catch (ExplainedException failure) {
      return List.of(lookupFailureFinding(failure));
    }
  }

  private StackFinding unsubscribeLinkFinding() {
    return new StackFinding(
        Result.NOTE,
        "unsubscribe link",
        "Alerts to %s could stop by accident: the unsubscribe link in each email works without authentication, and email scanners open links automatically. Follow \"Protect the subscription\" in docs/operate/alarms.md."
            .formatted(email()));
  }

  private static StackFinding lookupFailureFinding(ExplainedException failure) {
    if (failure.getCause() instanceof NotFoundException) {
      return new StackFinding(
          Result.FAILED,
          StackCheck.EMAIL_CHECK_NAME,
          "No one receives alerts, because the SNS topic or its subscription was deleted. Create a topic, set AlarmTopicArn to its ARN, and redeploy.");
    }
    return StackFinding.couldNotCheck(
        StackCheck.EMAIL_CHECK_NAME, "anyone receives alerts", failure);
  }

  /**
   * Lists the subscriptions of AlarmEmail, or all if it is empty. SNS gives the state of each as
   * its ARN if it is confirmed, and otherwise as {@code PendingConfirmation} or {@code Deleted}.
   */
  private List<String> listArnsOrStates(String topic) throws ExplainedException {
    return call(
        "sns:ListSubscriptionsByTopic",
        sns ->
            sns
                .listSubscriptionsByTopicPaginator(request -> request.topicArn(topic))
                .subscriptions()
                .stream()
                .filter(subscription ->
                    email().isEmpty() || email().equalsIgnoreCase(subscription.endpoint()))
                .map(Subscription::subscriptionArn)
                .toList());
  }

  private Map<String, String> readAttributes(String subscription) throws ExplainedException {
    return call(
        "sns:GetSubscriptionAttributes",
        sns ->
            sns.getSubscriptionAttributes(request -> request.subscriptionArn(subscription))
                .attributes());
  }

  StackFinding subscriptionFinding(String email, String topic, List<String> arnsOrStates) {
    boolean isConfirmed = arnsOrStates.stream().anyMatch(AlarmTopicCheck::isArn);
    String text;
    if (email.isEmpty()) {
      text =
          (isConfirmed
                  ? "The topic has a confirmed subscription: "
                  : "No one receives alerts. Subscribe to the topic ")
              + topic;
    } else if (isConfirmed) {
      text = email + " has confirmed its subscription.";
    } else if (arnsOrStates.contains(PENDING_CONFIRMATION)) {
      text =
          "%s won't receive alerts until the subscription is confirmed. Confirm it with the AWS CLI instead of clicking the emailed link, so that email scanners can't unsubscribe you later. Copy the Token parameter from the link in the email from AWS Notifications, and run: aws sns confirm-subscription %s --authenticate-on-unsubscribe true --topic-arn %s --token TOKEN"
              .formatted(email, stack.aws().awsCliFlags(), TerminalText.shellQuote(topic));
    } else {
      text =
          "%s doesn't receive alerts, because its subscription has expired or was removed. Subscribe again, then confirm as described in docs/setup/install.md. To subscribe, run: aws sns subscribe %s --protocol email --topic-arn %s --notification-endpoint %s"
              .formatted(
                  email,
                  stack.aws().awsCliFlags(),
                  TerminalText.shellQuote(topic),
                  TerminalText.shellQuote(email));
    }
    return new StackFinding(
        isConfirmed ? Result.PASSED : Result.FAILED, StackCheck.EMAIL_CHECK_NAME, text);
  }

  private static boolean isArn(String arnOrState) {
    return arnOrState.startsWith("arn:");
  }

  private String email() {
    return stack.parameter("AlarmEmail");
  }

  private <T> T call(String action, Function<SnsClient, T> request) throws ExplainedException {
    return stack.aws().call(SnsClient.builder(), action, request);
  }
}

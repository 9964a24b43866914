package vaultsnapshot.stack;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import software.amazon.awssdk.services.cloudformation.CloudFormationClient;
import software.amazon.awssdk.services.cloudformation.model.Stack;
import software.amazon.awssdk.services.cloudformation.model.StackResource;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.InvalidInputException;

/**
 * A deployed stack of template.yaml, as CloudFormation describes it.
 *
 * @param state CloudFormation's status, such as {@code CREATE_COMPLETE}
 * @param deployedAt when the stack was last created or updated
 */
public record BackupStack(
    AwsAccount account,
    String name,
    String id,
    String state,
    Instant createdAt,
    Instant deployedAt,
    Map<String, String> parameters,
    Map<String, String> outputs) {
  /** Returns the stack with this name, or nothing if there is none. */
  public static Optional<BackupStack> find(AwsAccount account, String name)
      throws ExplainedException {
    try {
      List<Stack> found =
          account.call(
              CloudFormationClient.builder(),
              "cloudformation:DescribeStacks",
              stacks -> stacks.describeStacks(request -> request.stackName(name)).stacks());
      return found.stream().findFirst().map(stack -> of(account, stack));
    } catch (ExplainedException failure) {
      // CloudFormation has no specific error code for a missing stack.
      if (failure.getMessage().contains("does not exist")) {
        return Optional.empty();
      }
      throw failure;
    }
  }

  /** Returns the stack with this name, which must exist and have its function. */
  public static BackupStack require(AwsAccount account, String name) throws ExplainedException {
    Optional<BackupStack> stack = find(account, name);
    if (stack.isEmpty()) {
      throw new InvalidInputException(
          "The stack "
              + name
              + " doesn't exist in %s. Deploy it, or check the Region and your AWS profile."
                  .formatted(account.region()));
    }
    stack.get().requireFunction();
    return stack.get();
  }

  /** Returns all stacks of our template in the Region. */
  public static List<BackupStack> findAll(AwsAccount account) throws ExplainedException {
    List<Stack> all =
        account.call(
            CloudFormationClient.builder(),
            "cloudformation:DescribeStacks and cloudformation:ListStacks",
            stacks -> stacks.describeStacksPaginator().stacks().stream().toList());
    return all.stream()
        .map(stack -> of(account, stack))
        .filter(stack -> stack.isOurs() && !stack.state().equals("DELETE_COMPLETE"))
        .toList();
  }

  private static BackupStack of(AwsAccount account, Stack stack) {
    Map<String, String> parameters = new HashMap<>();
    stack
        .parameters()
        .forEach(one ->
            parameters.put(
                one.parameterKey(), Objects.requireNonNullElse(one.parameterValue(), "")));
    Map<String, String> outputs = new HashMap<>();
    stack.outputs().forEach(one -> outputs.put(one.outputKey(), one.outputValue()));
    return new BackupStack(
        account,
        stack.stackName(),
        stack.stackId(),
        stack.stackStatusAsString(),
        stack.creationTime(),
        Objects.requireNonNullElse(stack.lastUpdatedTime(), stack.creationTime()),
        parameters,
        outputs);
  }

  /**
   * Recognizes the template by parameters that all of its versions have, because its description
   * has changed over time.
   */
  private boolean isOurs() {
    return parameters.keySet().containsAll(Set.of("ClusterName", "VaultAddr", SamConfig.SECRET));
  }

  /** Fails if the stack's creation hasn't succeeded, or if its template is too old. */
  public void requireFunction() throws ExplainedException {
    if (parameters.containsKey("BucketName")) {
      throw new ExplainedException(
          "The stack %s was deployed by an older vault-snapshot release, whose template this CLI doesn't support. Don't update the stack in place. Follow \"A stack with the parameter BucketName\" in docs/operate/upgrade.md."
              .formatted(name));
    }
    // A failed update has the states UPDATE_ROLLBACK_..., and leaves a stack that works.
    if (state.equals("ROLLBACK_COMPLETE") || state.equals("ROLLBACK_FAILED")) {
      throw new ExplainedException(
          "The stack %1$s failed to create (%2$s), so you must delete it and deploy again. First, find the cause with 'aws cloudformation describe-stack-events %3$s --stack-name %1$s'. If it mentions 'MemorySize', your account has a low Lambda memory quota, so set MemoryMegabytes=512. Then run 'aws cloudformation delete-stack %3$s --stack-name %1$s', and deploy again."
              .formatted(name, state, account.cliOptions()));
    }
    if (function().isEmpty()) {
      throw new ExplainedException(
          "The stack %s isn't ready: its status is %s, and its outputs list no backup function (SnapshotFunction). %s"
              .formatted(name, state, adviceWithoutFunction()));
    }
  }

  private String adviceWithoutFunction() {
    // REVIEW_IN_PROGRESS lasts until a person confirms the first deployment.
    if (state.endsWith("_IN_PROGRESS") && !state.equals("REVIEW_IN_PROGRESS")) {
      return "Wait until CloudFormation has finished.";
    }
    return state.equals("DELETE_FAILED") ? "Delete the stack again." : "Deploy the stack again.";
  }

  public String cluster() {
    return parameter("ClusterName");
  }

  public String bucket() {
    return outputs.getOrDefault("BucketName", "");
  }

  /** Returns the name of the function that takes backups. */
  public String function() {
    return outputs.getOrDefault("SnapshotFunction", "");
  }

  /** Returns the name of the function that checks the stored snapshots. */
  public String auditFunction() throws ExplainedException {
    return resource("AWS::Lambda::Function", "AuditFunction");
  }

  /** Returns the ARN of the SNS topic that gets the alarms. */
  String alarmTopic() throws ExplainedException {
    String given = parameter("AlarmTopicArn");
    return given.isEmpty() ? resource("AWS::SNS::Topic", "AlarmTopic") : given;
  }

  /** Returns a parameter's value. An older template that lacks it behaves as with the default. */
  public String parameter(String parameter) {
    return parameters.getOrDefault(parameter, TemplateDefaults.of(parameter));
  }

  /** Returns false if something outside the stack must start the backups. */
  public boolean hasSchedule() {
    return !parameter("Schedule").equals("none");
  }

  /** Returns how long Lambda lets each function run. */
  Duration timeout() {
    return Duration.ofMinutes(Long.parseLong(parameter("TimeoutMinutes")));
  }

  /**
   * Returns the age of the newest scheduled snapshot above which TooOldAlarm fires. The next backup
   * can take until its timeout before its snapshot appears.
   */
  public Duration maxAge() {
    double hours = Double.parseDouble(parameter("MaxAgeHours"));
    return Duration.ofMinutes(Math.round(hours * 60)).plus(timeout());
  }

  /** Returns how old the last restore test may be, or nothing if the stack expects no tests. */
  public Optional<Duration> maxRestoreTestAge() {
    long days = Math.round(Double.parseDouble(parameter("RestoreTestDays")));
    return days == 0 ? Optional.empty() : Optional.of(Duration.ofDays(days));
  }

  /** Returns whether the stack is too young for any backup to be overdue. */
  public boolean isNew(Instant now) {
    return createdAt.plus(maxAge()).isAfter(now);
  }

  /** Returns whether the daily audit may not have been due yet. */
  public boolean isInFirstDay(Instant now) {
    return createdAt.plus(Duration.ofDays(1)).isAfter(now);
  }

  /** Returns the names that CloudFormation gave the resources of a type, by their logical IDs. */
  public Map<String, String> resources(String type) throws ExplainedException {
    List<StackResource> all =
        account.call(
            CloudFormationClient.builder(),
            "cloudformation:DescribeStackResources",
            stacks ->
                stacks.describeStackResources(request -> request.stackName(name)).stackResources());
    Map<String, String> names = new TreeMap<>();
    for (StackResource resource : all) {
      if (resource.resourceType().equals(type) && resource.physicalResourceId() != null) {
        names.put(resource.logicalResourceId(), resource.physicalResourceId());
      }
    }
    return names;
  }

  /** Returns the name of a resource that the stack must have. */
  public String resource(String type, String logicalId) throws ExplainedException {
    String found = resources(type).get(logicalId);
    if (found == null) {
      throw new ExplainedException(
          "The stack %s has no resource %s. Deploy the stack again.".formatted(name, logicalId));
    }
    return found;
  }
}

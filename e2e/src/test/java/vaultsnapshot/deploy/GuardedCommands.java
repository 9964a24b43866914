package vaultsnapshot.deploy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.function.UnaryOperator;
import mockwebserver3.MockResponse;
import mockwebserver3.RecordedRequest;
import okio.Buffer;
import vaultsnapshot.cli.Commands;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.context.StackSelection;
import vaultsnapshot.cli.terminal.SafeOutput;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.CommandRunner;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.support.fakes.LoopbackServer;
import vaultsnapshot.support.iam.GuardedAws;
import vaultsnapshot.support.iam.Policies;
import vaultsnapshot.support.servers.aws.LocalAws;

/** Runs commands in the test's JVM. All their requests to AWS go through the IAM proxy. */
final class GuardedCommands implements AutoCloseable {
  static final String KEY = "arn:aws:kms:eu-central-1:123456789012:key/my-key";

  final GuardedAws guard;
  final Map<String, String> variables = new HashMap<>(LocalAws.shared().environment());

  /** How far the commands' clock is ahead. LocalStack's clock can't be set. */
  Duration later = Duration.ZERO;

  String input = "";

  Optional<Path> samConfig = Optional.empty();

  GuardedCommands(Policies policies) {
    // This gives the SDK the Region, the credentials and LocalStack's CA.
    new CommandRunner(Map.of()).run("--version");
    guard = new GuardedAws(LocalAws.shared(), policies, KEY);
  }

  /** Runs a command whose words are separated by blanks. */
  Result run(String command) {
    // LocalStack has no mute rules, and its error makes the SDK wait and retry.
    answerMuteRules(CloudWatchAnswer.of(Map.of()));
    Properties before = (Properties) System.getProperties().clone();
    System.setProperty("aws.endpointUrl", guard.proxy().address().toString());
    System.setProperty("aws.endpointUrlS3", guard.proxy().address().toString());
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    CommandContext context =
        new CommandContext(
            variables,
            new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)),
            new SafeOutput(out),
            new SafeOutput(err),
            false,
            InstantSource.offset(InstantSource.system(), later),
            new StackSelection(samConfig));
    try {
      int code = new Commands(context).run(command.split(" "));
      return new Result(
          code, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    } finally {
      System.setProperties(before);
    }
  }

  private void answerMuteRules(MockResponse answer) {
    guard
        .proxy()
        .fault(
            Integer.MAX_VALUE,
            request -> request.getTarget().endsWith("ListAlarmMuteRules"),
            _ -> answer);
  }

  /** Answers for the function that a {@link StandInStack} lacks. */
  void answerInvocations(MockResponse answer) {
    answerInvocations(Integer.MAX_VALUE, answer);
  }

  void answerInvocations(int times, MockResponse answer) {
    guard.proxy().fault(times, GuardedCommands::isInvocation, _ -> answer);
  }

  /** Presents the bucket that {@link StandInStack} calls AuditFunction as a function. */
  void showAuditFunction() {
    replaceInResponses("DescribeStackResources", "AWS::S3::Bucket", "AWS::Lambda::Function");
  }

  /** Presents all stacks as if their template had no alarms. */
  void hideAlarms() {
    replaceInResponses("DescribeStackResources", "AWS::CloudWatch::Alarm", "Custom::Other");
  }

  /** Presents all stacks in a state that LocalStack doesn't reach. */
  void showStackState(String state) {
    replaceInResponses("DescribeStacks", "CREATE_COMPLETE", state);
  }

  /**
   * Presents all stacks in this state and without outputs, as AWS reportedly does in a rollback.
   */
  void showStackStateWithoutOutputs(String state) {
    editResponses(
        "DescribeStacks",
        body ->
            body.replace("CREATE_COMPLETE", state).replaceAll("(?s)<Outputs>.*?</Outputs>", ""));
  }

  private void replaceInResponses(String action, String text, String replacement) {
    editResponses(action, body -> body.replace(text, replacement));
  }

  private void editResponses(String action, UnaryOperator<String> edit) {
    guard
        .proxy()
        .fault(
            Integer.MAX_VALUE,
            request -> FakeVault.body(request).contains("Action=" + action),
            request -> {
              Buffer body = new Buffer();
              guard.proxy().forward(request).getBody().writeTo(body);
              return LoopbackServer.text(200, edit.apply(body.readUtf8()));
            });
  }

  long invocations() {
    return guard.proxy().requests().stream().filter(GuardedCommands::isInvocation).count();
  }

  private static boolean isInvocation(RecordedRequest request) {
    return request.getTarget().endsWith("/invocations");
  }

  @Override
  public void close() {
    guard.close();
  }
}

package vaultsnapshot.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import mockwebserver3.MockResponse;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.support.backup.TestReceipts;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.support.fakes.LoopbackServer;
import vaultsnapshot.support.iam.Policies;

/** The command backup, with answers that LocalStack's Lambda can't give. */
final class BackupInvokerIT {
  @AutoClose private static final StandInStack STACK = new StandInStack(Map.of());

  @AutoClose private final GuardedCommands cli = new GuardedCommands(Policies.allBut());

  static List<MockResponse> unclearAnswers() {
    return List.of(
        LoopbackServer.lostAnswer(),
        lambdaError(500, "ServiceException"),
        LoopbackServer.text(502, "Bad Gateway"));
  }

  @ParameterizedTest
  @MethodSource("unclearAnswers")
  void backupIsNeverStartedTwice(MockResponse answer) {
    cli.answerInvocations(answer);

    Result result = cli.run("backup --cluster " + STACK.name);

    assertThat(result.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(result.err()).contains("may still be running");
    assertThat(cli.invocations()).isOne();
  }

  @Test
  void backupShowsTheFunctionsError() {
    MockResponse error = FakeVault.json(200, "{\"errorMessage\": \"Vault is sealed.\"}");
    cli.answerInvocations(
        error.newBuilder().setHeader("X-Amz-Function-Error", "Unhandled").build());

    Result result = cli.run("backup");

    assertThat(result.assertExitCode(ExitCode.FAILED).out()).isEmpty();
    assertThat(result.err()).contains("The backup function reported an error: Vault is sealed.");
  }

  @Test
  void backupSaysThatTheFunctionNeverStarted() {
    cli.answerInvocations(1, lambdaError(502, "ResourceNotReadyException"));
    cli.answerInvocations(1, lambdaError(409, "ResourceConflictException"));
    cli.answerInvocations(lambdaError(502, "InvalidSubnetIDException"));

    Result result = cli.run("backup --cluster " + STACK.name);

    assertThat(result.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(result.err())
        .containsOnlyOnce("Lambda is reactivating the function")
        .contains("InvalidSubnetIDException", "The function didn't start")
        .doesNotContain("may still be running");
    assertThat(cli.invocations()).isEqualTo(3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"backup", "check"})
  void reservedConcurrencyIsNamedIfItIsTheReason(String command) {
    for (String limit : List.of("ReservedFunction", "")) {
      String body =
          "{\"message\": \"Rate Exceeded.\", \"Reason\": \"%sConcurrentInvocationLimitExceeded\"}"
              .formatted(limit);
      cli.answerInvocations(
          1, lambdaError(429, "TooManyRequestsException").newBuilder().body(body).build());
    }
    Result reserved = cli.run(command + " --cluster " + STACK.name);
    assertThat(reserved.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(reserved.err())
        .contains(
            "reserved concurrency",
            "aws lambda delete-function-concurrency --region eu-central-1 --function-name "
                + StandInStack.FUNCTION)
        .doesNotContain("may still be running");
    assertThat(cli.run(command + " --cluster " + STACK.name).err())
        .contains("Rate Exceeded")
        .doesNotContain("reserved");
  }

  @Test
  void backupNeedsExactlyThePagesPermissions() throws IOException {
    Policies policies = StatusIT.policyOfPage("docs/reference/iam.md", "`backup`", STACK);
    try (GuardedCommands user = new GuardedCommands(policies)) {
      user.answerInvocations(FakeVault.json(200, TestReceipts.full().toJson()));

      user.run("backup --cluster " + STACK.name).assertExitCode(0);

      assertThat(user.guard.refused()).isEmpty();
      assertThat(user.guard.used()).isEqualTo(policies.allowedActions());
    }
  }

  private static MockResponse lambdaError(int status, String code) {
    return FakeVault.json(status, "{}").newBuilder().setHeader("X-Amzn-ErrorType", code).build();
  }
}

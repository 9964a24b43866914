package vaultsnapshot.cli.pause;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.time.InstantSource;
import java.util.Map;
import org.junit.jupiter.api.Test;
import vaultsnapshot.cli.plan.PlanReport.Operation;
import vaultsnapshot.cli.terminal.SafeOutput;
import vaultsnapshot.core.vault.login.TokenStatus;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.support.commands.Contexts;

final class RunRecorderTest {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final RunRecorder recorder =
      new RunRecorder(
          Contexts.of(
              Map.of(),
              InputStream.nullInputStream(),
              new SafeOutput(out),
              new SafeOutput(new ByteArrayOutputStream()),
              false,
              InstantSource.system()),
          Operation.RECOVER,
          /* printsJson= */ true);

  @Test
  void dryRunHasNoResult() {
    recorder.endDryRun();

    assertThat(printed().has("result")).isFalse();
  }

  @Test
  void runThatStopsAfterItsStartIsUnfinished() {
    recorder.recordStart(TokenStatus.UNKNOWN);

    assertThat(recorder.hasApprovedPlan()).isTrue();
    assertThat(printedStatus()).isEqualTo("unfinished");
  }

  @Test
  void declinedPlanIsFinishedWithoutHavingStarted() {
    recorder.finish(RunResult.of(RunResult.Status.CANCELLED));

    assertThat(recorder.hasApprovedPlan()).isFalse();
    assertThat(printedStatus()).isEqualTo("cancelled");
  }

  private String printedStatus() {
    return printed().getAsJsonObject("result").get("status").getAsString();
  }

  private JsonObject printed() {
    recorder.close();
    return JsonParser.parseString(out.toString(UTF_8)).getAsJsonObject();
  }
}

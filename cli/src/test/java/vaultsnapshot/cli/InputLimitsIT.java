package vaultsnapshot.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.cli.plan.PlanReport.Operation;
import vaultsnapshot.cli.plan.saved.PlanJson;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.support.commands.CommandLineProcess;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.plans.SamplePlans;

/** Huge inputs, on a small heap. */
final class InputLimitsIT {
  @TempDir private Path folder;

  private Result run(int heapMegabytes, String... arguments) {
    Map<String, String> variables = Map.of("JAVA_TOOL_OPTIONS", "-Xmx" + heapMegabytes + "m");
    return new CommandLineProcess(folder, variables).run(arguments);
  }

  private String refusalOf(String... arguments) {
    return run(256, arguments).assertExitCode(2).err();
  }

  private String file(String text) throws IOException {
    return Files.writeString(folder.resolve("input"), text).toString();
  }

  @Test
  void planOverTheLimitIsNotRead() throws IOException {
    String plan = file("{");
    try (RandomAccessFile sparse = new RandomAccessFile(plan, "rw")) {
      sparse.setLength((256 << 20) + 1);
    }
    assertThat(refusalOf("show", plan)).contains("larger than 256 MiB");
    assertThat(refusalOf("show", "/dev/zero")).contains("not UTF-8");
  }

  @Test
  void planOf60MegabytesIsShown() throws IOException {
    PlannedChange[] changes =
        IntStream.range(0, 210_000)
            .mapToObj(number -> SamplePlans.rotated("secret/team/service-" + number))
            .toArray(PlannedChange[]::new);
    JsonObject json =
        new PlanJson(SamplePlans.report(Operation.UNDO, SamplePlans.plan(changes))).planDocument();
    String plan = file(PlanJson.format(json));
    assertThat(Files.size(Path.of(plan))).isBetween(60_000_000L, 70_000_000L);

    Result shown = run(256, "show", plan);

    assertThat(shown.exitCode()).as(shown.err()).isZero();
    assertThat(shown.out()).contains("service-209999");
  }

  @Test
  void endlessArgumentFileIsRefused() {
    Result result = run(256, "recover", "--json", "@/dev/zero").assertExitCode(2);
    assertThat(JsonPlan.parse(result.out()).json().get("error").toString()).contains("16 MiB");
  }

  @Test
  void millionsOfArgumentsAreRefused() throws IOException {
    assertThat(refusalOf("recover", "@" + file("a ".repeat(8_000_000))))
        .contains("100,000 arguments");
  }

  @Test
  void millionsOfLinesAreRefused() throws IOException {
    assertThat(refusalOf("recover", "--paths", file("a\n".repeat(8_000_000))))
        .contains("1,000,000 lines");
  }

  @Test
  void absurdPathsAreRefused() throws IOException {
    for (String path : List.of("kv/" + "a/".repeat(20_000), "kv/" + "a".repeat(40_000))) {
      assertThat(refusalOf("recover", "--paths", file("kv/a\n" + path)))
          .contains("line 2", "256 segments");
      assertThat(refusalOf("recover", path)).contains("256 segments");
    }
  }

  @Test
  void fullHeapIsOneMessageAndOneDocument() throws IOException {
    String paths = file(("kv/" + "a".repeat(97) + "\n").repeat(160_000));

    Result result = run(24, "recover", "--json", "--paths", paths).assertExitCode(3);

    assertThat(result.err()).contains("ran out of memory").doesNotContain("\tat ");
    JsonObject error = Json.objectOrEmpty(JsonPlan.parse(result.out()).json(), "error");
    assertThat(result.err()).contains(Json.text(error, "message").orElseThrow());
  }
}

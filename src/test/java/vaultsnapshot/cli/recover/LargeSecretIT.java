package vaultsnapshot.cli.recover;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.cli.recover.OperatedCluster.output;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import vaultsnapshot.cli.CommandLineProcess.Result;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.servers.LocalCluster;
import vaultsnapshot.support.servers.LocalNode;

/** A secret with 600 fields, which OpenBao refuses in one request unless its limit is raised. */
final class LargeSecretIT {
  private static final String SETTING = "max_request_json_strings";

  /** The listener's own settings. A node reads them at its start. */
  private static final JsonObject LIMITS = Json.of(SETTING, 2_000);

  private static final JsonObject VALUE = new JsonObject();

  @AutoClose private static OperatedCluster vault;
  private static String before;
  private static String after;

  @BeforeAll
  static void loseTheSecrets() {
    vault = new OperatedCluster(LocalCluster.start(1, LargeSecretIT::addLimits));
    vault.enable("kv", "kv2");
    // Errors must not quote the values, and these are parts of OpenBao's error.
    IntStream.range(0, 600).forEach(i -> VALUE.addProperty("field" + i, i % 2 == 0 ? "e" : "of"));
    for (String name : List.of("recovered", "undone")) {
      vault.admin().post("kv/data/" + name, Json.of("data", VALUE));
      vault.write("kv/metadata/" + name, "{'custom_metadata':{'owner':'web'}}");
    }
    before = vault.snapshot();
    vault.delete("kv/metadata/recovered", "kv/metadata/undone");
    after = vault.snapshot();
  }

  private static void addLimits(JsonObject configuration) {
    JsonObject listener = Json.objects(configuration, "listener").getFirst();
    listener.getAsJsonObject("tcp").asMap().putAll(LIMITS.asMap());
  }

  private static void restartWith(Optional<Integer> limit) {
    LIMITS.remove(SETTING);
    limit.ifPresent(strings -> LIMITS.addProperty(SETTING, strings));
    LocalNode node = vault.cluster().nodes().getFirst();
    node.kill();
    node.configure(List.of());
    vault.cluster().startNode(node);
    vault.cluster().leader();
  }

  private static void comesBackAfterTheAdvice(String name, Supplier<Result> command) {
    restartWith(Optional.empty());
    String refusal = output(command.get(), 3);
    assertThat(refusal).contains("Increase " + SETTING);

    restartWith(Optional.of(2_000));
    output(command.get(), 0);

    assertThat(vault.read("kv/data/" + name).get("data")).isEqualTo(VALUE);
  }

  @Test
  void recoverNamesTheSetting() {
    comesBackAfterTheAdvice("recovered", () -> vault.recover(before, "kv/recovered"));
  }

  @Test
  void undoNamesTheSetting() {
    comesBackAfterTheAdvice("undone", () -> vault.undo(before, after, "--path", "kv/undone"));
  }
}

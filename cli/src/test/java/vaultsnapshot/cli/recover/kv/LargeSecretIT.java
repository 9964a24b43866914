package vaultsnapshot.cli.recover.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.vault.LocalCluster;

/** A secret with 600 fields, which OpenBao refuses in one request unless its limit is raised. */
final class LargeSecretIT {
  private static final String SETTING = "max_request_json_strings";

  /** The listener's own settings. A node reads them at its start. */
  private static final JsonObject LIMITS = Json.of(SETTING, 2_000);

  private static final JsonObject VALUE = new JsonObject();

  @AutoClose private static OperatedCluster vault;
  private static String before;
  private static String after;
  private static Result refusedRecover;
  private static Result refusedUndo;

  /** The commands are refused with the default limit. The tests repeat them with a higher one. */
  @BeforeAll
  static void loseTheSecrets() {
    vault =
        new OperatedCluster(
            LocalCluster.builder()
                .configureListener(listener -> listener.asMap().putAll(LIMITS.asMap()))
                .start());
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

    restartWith(Optional.empty());
    refusedRecover = recover();
    refusedUndo = undo();
    restartWith(Optional.of(2_000));
  }

  private static void restartWith(Optional<Integer> limit) {
    LIMITS.remove(SETTING);
    limit.ifPresent(strings -> LIMITS.addProperty(SETTING, strings));
    vault.cluster().restartWithNewConfig();
  }

  private static Result recover() {
    return vault.recover(before, "kv/recovered");
  }

  private static Result undo() {
    return vault.undo(before, after, "--path", "kv/undone");
  }

  @Test
  void recoverNamesTheSetting() {
    assertThat(refusedRecover.assertExitCode(3).output()).contains("Increase " + SETTING);

    recover().assertExitCode(0);
    assertThat(vault.read("kv/data/recovered").get("data")).isEqualTo(VALUE);
  }

  @Test
  void undoNamesTheSetting() {
    assertThat(refusedUndo.assertExitCode(3).output()).contains("Increase " + SETTING);

    undo().assertExitCode(0);
    assertThat(vault.read("kv/data/undone").get("data")).isEqualTo(VALUE);
  }
}

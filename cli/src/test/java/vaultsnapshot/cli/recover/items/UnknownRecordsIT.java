package vaultsnapshot.cli.recover.items;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.core.archive.Sha256;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.operator.OperatorSteps;
import vaultsnapshot.support.servers.InstalledTools;
import vaultsnapshot.support.servers.vault.LocalCluster;

/** The records of an external plugin are overwritten only if their exact path is typed. */
final class UnknownRecordsIT {
  @TempDir private static Path folder;
  @AutoClose private static OperatedCluster vault;

  @BeforeAll
  static void start() throws IOException {
    Path plugins = Files.createDirectory(folder.resolve("plugins")).toRealPath();
    Path file =
        Files.copy(
            InstalledTools.plugin(), plugins.resolve("notes"), StandardCopyOption.COPY_ATTRIBUTES);
    vault =
        new OperatedCluster(
            LocalCluster.builder()
                .configure(node -> node.addProperty("plugin_directory", plugins.toString()))
                .start());
    vault.write(
        "sys/plugins/catalog/secret/notes",
        "{'command':'notes','sha256':'%s'}",
        Sha256.hex(Files.readAllBytes(file)));
    vault.enable("notes", "notes");
  }

  /**
   * Returns the snapshots around a rotation of two passwords, the second nested under the first.
   */
  private static String[] rotate(String path) {
    List<String> both = List.of(path, path + "/nested");
    both.forEach(each -> vault.write(each, "{'text':'old'}"));
    return vault.around(() -> both.forEach(each -> vault.write(each, "{'text':'rotated'}")));
  }

  private static String fileWith(String path) throws IOException {
    return Files.writeString(vault.file("paths.txt"), "~ " + path).toString();
  }

  @Test
  void undoSkipsThemAndPrintsTheCommand() throws IOException {
    vault.write("sys/policies/acl/app", "{'policy':'# app'}");
    String from = rotate("notes/a")[0];
    vault.delete("sys/policies/acl/app");
    String to = vault.snapshot();

    String output = vault.undo(from, to).assertExitCode(3).output();
    vault.undo(from, to, "--path", "notes/").assertExitCode(3);
    vault.undo(from, to, "--paths", fileWith("notes/a")).assertExitCode(3);
    vault.undo(from, to, "--exclude", "notes/").assertExitCode(0);

    assertThat(vault.has("sys/policies/acl/app")).isTrue();
    assertRevertsOnly("notes/a", output);
  }

  @Test
  void recoverSkipsThemAndPrintsTheCommand() throws IOException {
    String before = rotate("notes/b")[0];

    assertThat(vault.recover(before, "notes/", "--overwrite").assertExitCode(3).output())
        .contains("vault-snapshot recover notes/b notes/b/nested --overwrite");
    String output =
        vault
            .recover(before, "--paths", fileWith("notes/b"), "--overwrite")
            .assertExitCode(3)
            .output();
    vault.recover(before, "notes/").assertExitCode(0);

    assertRevertsOnly("notes/b", output);
  }

  private static void assertRevertsOnly(String path, String output) {
    assertThat(vault.read(path, "text")).isEqualTo("rotated");
    OperatorSteps.runSuggested(vault, output, path).assertExitCode(0);
    assertThat(vault.read(path, "text")).isEqualTo("old");
    assertThat(vault.read(path + "/nested", "text")).isEqualTo("rotated");
  }

  @Test
  void missingRecordIsRecreatedAsAnAccessChange() {
    // The plugin can't delete, so a restore removes the record.
    String[] snapshots = vault.around(() -> vault.write("notes/otp", "{'text':'once'}"));
    vault.restore(snapshots[0]);

    assertThat(
            JsonPlan.of(vault.recover(snapshots[1], "notes/", "--dry-run", "--json"), 0)
                .flagged("access"))
        .contains("notes/otp");
    assertThat(JsonPlan.of(vault.undo(snapshots[1], "--json"), 0).flagged("access"))
        .contains("notes/otp");

    assertThat(vault.read("notes/otp", "text")).isEqualTo("once");
  }
}

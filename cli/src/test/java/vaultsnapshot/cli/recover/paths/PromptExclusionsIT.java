package vaultsnapshot.cli.recover.paths;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.OperatedCluster;

/** Exclusions that the user types at one plan's prompt, when a search leads to another plan. */
final class PromptExclusionsIT {
  @Test
  void exclusionAlsoAppliesToPathsThatALaterSearchRecovers(@TempDir Path history) throws Exception {
    try (OperatedCluster vault = new OperatedCluster(1)) {
      vault.enable("kv", "kv1");
      List<String> secrets = List.of("kv/first", "kv/later/wanted", "kv/later/excluded");
      secrets.forEach(path -> vault.write(path, "{'value':'old'}"));
      vault.admin().snapshot(history.resolve("a.snap"));
      // Snapshots are ordered by their times, which have whole seconds.
      Thread.sleep(1100);
      vault.write("kv/later/wanted", "{'value':'new'}");
      vault.write("kv/later/excluded", "{'value':'new'}");
      vault.admin().snapshot(history.resolve("b.snap"));
      vault.delete("kv/first");

      // The first plan has only kv/first. The search for kv/later/ follows, and then its plan.
      List<String> answers = List.of("e kv/later/excluded", "y", "y", "y");
      String[] command = {
        "recover", "kv/first", "kv/later/", "--overwrite", "--history", history.toString()
      };
      vault.run(TestCommandLine.onTerminal(vault.variables()), answers, command).assertExitCode(0);

      assertThat(secrets.stream().map(path -> vault.read(path, "value")))
          .containsExactly("old", "old", "new");
    }
  }
}

package vaultsnapshot.cli.recover;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.cli.recover.OperatedCluster.output;

import com.google.gson.JsonObject;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import vaultsnapshot.support.servers.LocalCluster;
import vaultsnapshot.support.servers.LocalNode;
import vaultsnapshot.support.simulation.RandomWork;

/** A real server is upgraded between the two snapshots, and one user is deleted. */
@Tag("both-products")
final class UndoUpgradeIT {
  @Test
  void onlyTheAccidentGoesBack() {
    try (OperatedCluster vault = new OperatedCluster(LocalCluster.startOld())) {
      RandomWork work = new RandomWork(vault.admin(), 1);
      work.build();
      String[] accident =
          vault.around(() -> {
            LocalNode node = vault.cluster().leader();
            node.kill();
            node.upgrade();
            vault.cluster().startNode(node);
            // The new server writes the key in its own form.
            vault.write("transit/keys/one/config", "{'deletion_allowed':true}");
            vault.write("transit/keys/one/config", "{'deletion_allowed':false}");
            vault.delete("auth/userpass/users/ann");
          });
      JsonObject tuning = vault.read("sys/mounts/identity/tune");

      assertThat(vault.diff(accident[0]))
          .filteredOn(line -> !line.startsWith("+"))
          .containsExactly("- auth/userpass/users/ann");
      assertThat(output(vault.undo(accident), 0))
          .contains("The server went from", "Undone. 1 item went back")
          .doesNotContain("transit/", "response-wrapping");

      assertThat(vault.read("sys/mounts/identity/tune")).isEqualTo(tuning);
      vault.logIn("auth/userpass/login/ann", "{'password':'secret'}");
      assertThat(
              output(
                  vault.recover(accident[0], "transit/", "identity/", "--overwrite", "--dry-run"),
                  0))
          .doesNotContain("Differ");
    }
  }
}

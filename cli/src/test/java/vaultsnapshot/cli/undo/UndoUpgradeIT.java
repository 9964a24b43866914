package vaultsnapshot.cli.undo;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.plan.Skip.Category;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.LocalNode;
import vaultsnapshot.support.simulation.RandomWork;

/** A real server is upgraded between the two snapshots, and one user is deleted. */
@Tag("both-products-weekly")
final class UndoUpgradeIT {
  @Test
  void onlyTheIncidentGoesBack() {
    try (OperatedCluster vault =
        new OperatedCluster(LocalCluster.builder().oldestVersion().start())) {
      RandomWork work = new RandomWork(vault.admin(), 1);
      work.build();
      String[] incident =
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

      assertThat(vault.diff(incident[0]))
          .filteredOn(line -> !line.startsWith("+"))
          .containsExactly("- auth/userpass/users/ann");
      JsonPlan plan = JsonPlan.of(vault.undo(incident[0], incident[1], "--json"), 0);
      assertThat(plan.notices()).anyMatch(notice -> notice.is(PlanNotice.SERVER_UPGRADED));
      assertThat(plan.written()).containsExactly("auth/userpass/users/ann");
      assertThat(plan.json().toString()).doesNotContain("transit/", "response-wrapping");

      assertThat(vault.read("sys/mounts/identity/tune")).isEqualTo(tuning);
      vault.logIn("auth/userpass/login/ann", "{'password':'secret'}");
      JsonPlan rest =
          JsonPlan.of(
              vault.recover(
                  incident[0], "transit/", "identity/", "--overwrite", "--dry-run", "--json"),
              0);
      assertThat(rest.changes()).isEmpty();
      assertThat(rest.skipped(Category.KEPT)).isEmpty();
    }
  }
}

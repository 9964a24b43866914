package vaultsnapshot.programs.drill;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Map;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.KvStore;

/** The legitimate and hostile changes that follow the snapshot which attack.md restores. */
final class Attack {
  private final Rebuild rebuild;
  private final String order;

  Attack(Rebuild rebuild, StolenCredentials stolen) throws IOException {
    this.rebuild = rebuild;
    BaoApi admin = rebuild.outage.operator.api();
    order = rebuild.applications.moveOn(admin);
    admin.post("sys/rotate");
    stolen.stealMore();
    new BaoSetup(admin).policy("planted", "path \"*\" { capabilities = [\"read\"] }");
    new KvStore(admin, "kv").write("old", Map.of("password", "planted"));
  }

  void assertOnlyTheNewerKeySurvives() throws IOException {
    rebuild.outage.assertRestored();
    BaoApi admin = rebuild.outage.operator.api();
    assertThat(admin.statusOf("sys/policies/acl/planted")).contains(404);
    rebuild.applications.checkDecryption(admin, order);
  }
}

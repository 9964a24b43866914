package vaultsnapshot.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.keys.KeyedCluster;
import vaultsnapshot.support.keys.KeyedCluster.Unseal;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.Product;

/** A cluster that got the source's root tokens in an earlier restore becomes a copy. */
@Tag("both-products")
final class CopiedTokensIT {
  @AutoClose private final KeyedCluster source = new KeyedCluster(Unseal.SHAMIR, "");
  @AutoClose private final KeyedCluster target = new KeyedCluster(Unseal.SHAMIR, "");

  private static String create(BaoApi parent, String path, JsonObject settings) {
    return parent.post(path, settings).token();
  }

  @Test
  void copyKeepsOnlyItsOwnRootTokensAndTheCallers() throws IOException {
    String shared = source.server().keys().rootToken();
    String callers = create(source.admin(), "auth/token/create", Json.of());
    new BaoSetup(source.admin())
        .policy(
            "admin", "path \"*\" { capabilities = [\"read\", \"update\", \"list\", \"sudo\"] }");
    String admin =
        create(source.admin(), "auth/token/create", Json.of("policies", List.of("admin")));
    if (Product.chosen() == Product.OPENBAO) {
      source.admin().post("sys/namespaces/team");
      create(source.admin(), "team/auth/token/create", Json.of("policies", List.of("default")));
    }
    Path snapshot = source.snapshot();
    target.restore(snapshot, source.input(), "--move", "--no-backup");
    target.admin().post("auth/token/revoke-self");
    target.variables().put("VAULT_TOKEN", admin);
    assertThat(target.restore(snapshot, source.input(), "--copy", "--dry-run"))
        .contains("The copy has no root token", "Your current token will stop working");
    String own =
        create(target.admin().withToken(shared), "auth/token/create", Json.of("ttl", "1h"));
    target.variables().put("VAULT_TOKEN", callers);

    String output = target.restore(snapshot, source.input(), "--copy", "--no-backup");

    BaoApi api = target.admin().withToken(own);
    assertThat(output)
        .contains(
            "Your token is also a root token of the source",
            "this cluster had the source's encryption keys",
            "token revoke -accessor " + api.get("auth/token/lookup-self").text("accessor"));
    Path copy = api.snapshot(target.newFile());
    Map<String, String> records = target.hunter(copy).read(copy);
    assertThat(records.toString()).contains(callers).doesNotContain(shared);
    assertThat(records.keySet())
        .filteredOn(key -> key.matches(".*token/(id|accessor|parent)/.*"))
        .hasSize(4);
    assertThat(List.of(shared, admin)).noneMatch(target::accepts);
    assertThat(target.accepts(callers)).isTrue();
  }
}

package vaultsnapshot.programs.drill;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.operator.KvEngines;
import vaultsnapshot.support.servers.backends.PostgresServer;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.LocalCluster;

/** Checks attack.md's table of credentials against a cluster that has one of each kind. */
@Tag("both-products-weekly")
final class CredentialTableIT {
  private static final Pattern LIST_PATH = Pattern.compile("(?m)^\\| [^|]+ \\| `([\\w/-]+)`");

  @AutoClose private static final LocalCluster CLUSTER = LocalCluster.start(1);

  private final BaoApi admin = CLUSTER.admin();

  @Test
  void eachPathListsItsCredentials() throws IOException {
    try (PostgresServer database = PostgresServer.start()) {
      addEngines();
      addLogins();
      new Applications(database, admin);
    }
    List<String> paths =
        LIST_PATH
            .matcher(Runbooks.text(Runbooks.REPLACE_CREDENTIALS))
            .results()
            .map(row -> row.group(1))
            .filter(path -> path.contains("/"))
            .toList();

    assertThat(paths)
        .hasSizeGreaterThan(10)
        .allSatisfy(path -> assertThat(admin.list(path)).as(path).isNotEmpty());
  }

  private void addEngines() {
    KvEngines.mount(admin, "kv", "2");
    admin.post("kv/data/db", Json.of("data", Json.of("password", "real")));
    for (String type : List.of("transit", "pki", "ssh", "totp")) {
      admin.post("sys/mounts/" + type, Json.of("type", type));
    }
    admin.post("pki/root/generate/internal", Json.of("common_name", "root", "key_type", "ec"));
    admin.post("ssh/roles/ops", Json.of("key_type", "ca", "allow_user_certificates", true));
    admin.post("totp/keys/shop", Json.of("generate", true, "issuer", "shop", "account_name", "a"));
  }

  private void addLogins() {
    BaoSetup setup = new BaoSetup(admin);
    List.of("approle", "userpass", "cert").forEach(type -> setup.enableAuth(type, type));
    setup.user("userpass", "ann", "password", List.of());
    admin.post("auth/userpass/login/ann", Json.of("password", "password"));
    admin.post("auth/cert/certs/web", Json.of("certificate", CLUSTER.ca().pem()));
    admin.post("identity/mfa/method/totp", Json.of("issuer", "vault"));
    admin.post("identity/oidc/client/shop", Json.of());
  }

  @Test
  void oidcKeyNeedsTwoRotations() {
    admin.post("identity/oidc/key/apps", Json.of("allowed_client_ids", "*"));
    admin.post("identity/oidc/role/app", Json.of("key", "apps"));
    List<String> exposed = publishedKeyIds();

    rotateOidcKey();
    assertThat(publishedKeyIds()).containsAnyElementsOf(exposed);
    rotateOidcKey();
    assertThat(publishedKeyIds()).isNotEmpty().doesNotContainAnyElementsOf(exposed);
  }

  private void rotateOidcKey() {
    admin.post("identity/oidc/key/apps/rotate", Json.of("verification_ttl", 0));
  }

  private List<String> publishedKeyIds() {
    JsonObject keys = admin.get("identity/oidc/.well-known/keys").body();
    return Json.objects(keys, "keys").stream().map(key -> key.get("kid").getAsString()).toList();
  }
}

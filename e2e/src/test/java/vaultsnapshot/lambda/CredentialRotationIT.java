package vaultsnapshot.lambda;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.backup.FunctionSetup;
import vaultsnapshot.support.backup.PreparedCluster;
import vaultsnapshot.support.backup.RunningFunction;
import vaultsnapshot.support.keys.KeyedCluster;
import vaultsnapshot.support.keys.KeyedCluster.Unseal;
import vaultsnapshot.support.manual.InstallGuide;
import vaultsnapshot.support.manual.Page;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.shell.Shell;

/** Rotates the secret ID as login.md describes, on a rekeyed cluster with auto-unseal. */
@Tag("both-products-weekly")
final class CredentialRotationIT {
  private final Page page = Page.read("docs/setup/login.md");
  private final String storeNew = page.section("Store a new secret ID").commandBlocks().getLast();
  private final String retireOld = page.section("Retire the old secret ID").commands();
  private final FunctionSetup deployment = FunctionSetup.create(new JsonObject());
  @AutoClose private final KeyedCluster cluster = new KeyedCluster(Unseal.AUTO, "rotation");
  @AutoClose private final RunningFunction function = deployment.start();

  CredentialRotationIT() throws IOException {}

  @Test
  void rotationLastsUntilAnOlderSnapshotIsRestored() throws Exception {
    JsonObject oldLogin = install();
    function.answer(backup());
    Path beforeRotation = cluster.snapshot();
    cluster.rekey();

    type(storeNew + retireOld);
    assertThat(works(oldLogin)).as("after the rotation").isFalse();
    function.answer(backup());

    cluster.restore(beforeRotation, cluster.input(), "--decrypt", "--no-backup");
    assertThat(works(oldLogin)).as("after the restore").isTrue();
    assertThat(function.failure(backup())).contains("Rotate the credentials");

    // The last step only knows the secret's previous version.
    type(storeNew + retireOld);
    assertThat(works(oldLogin)).as("two versions later").isTrue();

    Page destroyAll = page.section("Destroy all secret IDs");
    for (String accessor :
        cluster.admin().list(destroyAll.inlineCode("vault list").replace("vault list ", ""))) {
      type(destroyAll.inlineCode("vault write").replace("ACCESSOR", accessor));
    }
    type(storeNew);
    assertThat(works(oldLogin)).as("after destroying all").isFalse();
    function.answer(backup());
  }

  /** Gives the function the manual's policy and AppRole, and returns its credentials. */
  private JsonObject install() {
    BaoSetup setup = new BaoSetup(cluster.admin());
    setup.snapshotPolicy();
    setup.enableAuth("approle", "approle");
    BaoSetup.AppRole role =
        setup.appRole(
            "approle", "snapshot", PreparedCluster.POLICIES, InstallGuide.read().roleSettings());
    JsonObject login = Json.of("role_id", role.roleId(), "secret_id", role.secretId());
    JsonObject secret = login.deepCopy();
    secret.addProperty("address", cluster.server().vaultAddress());
    secret.addProperty("ca_cert", cluster.server().ca().pem());
    deployment.putSecret(secret.toString());
    cluster.variables().putAll(LocalAws.shared().environment());
    return login;
  }

  private void type(String commands) throws Exception {
    String stack = "STACK=" + deployment.environment().get("CREDENTIALS_SECRET") + "\n";
    cluster.type(Shell.awsCli(LocalAws.shared()) + stack + commands, _ -> "");
  }

  private boolean works(JsonObject login) {
    return cluster
        .server()
        .leader()
        .api()
        .call("POST", "auth/approle/login", Optional.of(login))
        .isSuccess();
  }

  private static String backup() {
    return Json.of("label", UUID.randomUUID().toString().substring(0, 8)).toString();
  }
}

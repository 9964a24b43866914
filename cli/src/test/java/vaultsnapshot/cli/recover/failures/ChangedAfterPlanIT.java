package vaultsnapshot.cli.recover.failures;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.JsonText.json;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.KvEngines;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.LocalCluster;

/** A colleague changes the cluster while the user reads the plan of {@code recover}. */
@Tag("both-products-weekly")
final class ChangedAfterPlanIT {
  private static final JsonObject ROOT = json("{'common_name': 'CA', 'key_type': 'ec'}");

  @TempDir private static Path folder;
  @AutoClose private static LocalCluster cluster;
  private static BaoApi api;

  private final TestCommandLine cli = new TestCommandLine(cluster.variables());
  private String snapshot = "";

  @BeforeAll
  static void start() {
    cluster = LocalCluster.start(1);
    api = cluster.admin();
  }

  @Test
  void newDefaultCaStays() throws IOException {
    api.post("sys/mounts/ca", json("{'type': 'pki'}"));
    String id = api.post("ca/root/generate/internal", ROOT).text("issuer_id");
    api.post("ca/roles/by-id", Json.of("issuer_ref", id));
    takeSnapshot();
    api.delete("ca/root");
    List<JsonElement> newer = new ArrayList<>();
    cli.when(
        "[y/N]",
        () -> newer.add(api.post("ca/root/generate/internal", ROOT).data().get("issuer_id")));

    assertRefused("ca/");

    assertThat(api.get("ca/config/issuers").data().get("default")).isEqualTo(newer.getFirst());
    assertThat(cli.out()).containsSubsequence("can't issue certificates: ca/roles/by-id", "[y/N]");
  }

  @Test
  void secondEditOfTheSameFieldStays() throws IOException {
    api.post("sys/mounts/edits", json("{'type': 'pki'}"));
    KvEngines.mount(api, "edited", "2");
    api.post(
        "edits/root/generate/internal",
        json("{'common_name': 'CA', 'issuer_name': 'ca', 'key_type': 'ec'}"));
    edit("old");
    takeSnapshot();
    edit("bad");
    cli.when("[y/N]", () -> edit("new"));

    assertRefused(
        "edits/roles/a",
        "edits/issuer/ca",
        "identity/entity/name/edited",
        "edited/a",
        "--overwrite");

    assertThat(
            List.of(
                "edits/roles/a",
                "edits/issuer/ca",
                "identity/entity/name/edited",
                "edited/metadata/a"))
        .allSatisfy(path -> assertThat(api.get(path).data().toString()).contains("new.example"));
  }

  private static void edit(String name) {
    String value = name + ".example";
    api.post("edits/roles/a", Json.of("allowed_domains", value));
    api.post("edits/issuer/ca", Json.of("issuer_name", "ca", "ocsp_servers", "http://" + value));
    api.post("identity/entity/name/edited", Json.of("metadata", Json.of("a", value)));
    api.post("edited/metadata/a", Json.of("custom_metadata", Json.of("a", value)));
    if (name.equals("old")) {
      api.post("edited/data/a", json("{'data': {'a': 'b'}}"));
    }
  }

  @Test
  void entityDoesNotJoinAnotherGroupOfTheSameName() throws IOException {
    JsonElement id = api.post("identity/entity", json("{'name': 'ann'}")).data().get("id");
    api.post("identity/group/name/dev", Json.of("member_entity_ids", id));
    takeSnapshot();
    api.delete("identity/entity/name/ann");
    cli.when(
        "[y/N]",
        () -> {
          api.delete("identity/group/name/dev");
          api.post("identity/group/name/dev", json("{'policies': 'other-team'}"));
        });

    assertRefused("identity/entity/name/ann");

    assertThat(Json.textList(api.get("identity/group/name/dev").data(), "member_entity_ids"))
        .isEmpty();
  }

  @Test
  void anotherEngineAtThePathGetsNothing() throws IOException {
    KvEngines.mount(api, "swapped", "1");
    api.post("swapped/a", json("{'a': 'b'}"));
    takeSnapshot();
    api.delete("swapped/a");
    cli.when(
        "[y/N]",
        () -> {
          api.delete("sys/mounts/swapped");
          KvEngines.mount(api, "swapped", "1");
        });

    assertRefused("swapped/a");

    assertThat(api.statusOf("swapped/a")).contains(404);
  }

  @Test
  void onlyTheEmptyAuthMethodOfThePlanIsReplaced() throws IOException {
    api.post("sys/auth/staff", json("{'type': 'userpass'}"));
    api.post("auth/staff/users/ann", json("{'password': 'a'}"));
    takeSnapshot();
    api.delete("sys/auth/staff");
    cli.when(
        "Downtime:",
        () -> api.call("POST", "sys/auth/staff", Optional.of(json("{'type': 'approle'}"))));

    assertRefused("auth/staff/");

    assertThat(api.get("sys/auth/staff").data().toString()).contains("approle");
    recover("auth/staff/", "--dry-run", "--json");
    assertThat(JsonPlan.parse(cli.out()).notes("auth/staff/"))
        .contains(SideEffect.REPLACES_EMPTY_MOUNT.note("approle"));
  }

  @Test
  void roleDoesNotFollowItsAuthMethodUnannounced() throws IOException {
    api.post("sys/auth/apps", json("{'type': 'approle'}"));
    api.post("auth/apps/role/mailer", json("{'token_ttl': '1h'}"));
    takeSnapshot();
    api.delete("auth/apps/role/mailer");
    cli.when(
        "Downtime:",
        () -> {
          api.call(
              "POST",
              "sys/remount",
              Optional.of(json("{'from': 'auth/apps', 'to': 'auth/moved'}")));
          Waiting.until(
              "the move", Duration.ofSeconds(30), () -> api.get("sys/auth").data().has("moved/"));
        });

    assertRefused("auth/apps/role/mailer");

    recover("auth/apps/role/mailer", "--dry-run", "--json");
    assertThat(JsonPlan.parse(cli.out()).notes("auth/apps/role/mailer"))
        .contains(SideEffect.IN_MOVED_MOUNT.noteAbout(new FullPath("auth/moved/")));
  }

  private void takeSnapshot() throws IOException {
    snapshot = api.snapshot(Files.createTempFile(folder, "before", ".snap")).toString();
  }

  private void assertRefused(String... arguments) {
    assertThat(recover(arguments)).as(cli::out).isEqualTo(ExitCode.FAILED);
    assertThat(cli.err()).contains("has changed since the plan was made");
  }

  private int recover(String... arguments) {
    Stream<String> keys = cluster.keys().unsealKeys().stream().limit(cluster.keys().threshold());
    return cli.run(
        Stream.concat(keys, Stream.of("yes")).toList(),
        Stream.concat(
                Stream.of("recover", "--snapshot", snapshot, "--confirm", "127.0.0.1"),
                Stream.of(arguments))
            .toArray(String[]::new));
  }
}

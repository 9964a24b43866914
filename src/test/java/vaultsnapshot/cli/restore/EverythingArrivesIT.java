package vaultsnapshot.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.servers.Product.OPENBAO;
import static vaultsnapshot.support.servers.Product.VAULT;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.cli.CommandLineProcess;
import vaultsnapshot.cli.CommandLineProcess.Result;
import vaultsnapshot.cli.CommandLineProcess.Running;
import vaultsnapshot.cli.CommandRunner;
import vaultsnapshot.cli.terminal.ExitCode;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.everything.Difference;
import vaultsnapshot.support.everything.Everything;
import vaultsnapshot.support.everything.IdlePlugin;
import vaultsnapshot.support.servers.BaoApi;
import vaultsnapshot.support.servers.BaoSetup;
import vaultsnapshot.support.servers.ClusterKeys;
import vaultsnapshot.support.servers.LocalCluster;
import vaultsnapshot.support.servers.LocalNode;
import vaultsnapshot.support.servers.PostgresServer;
import vaultsnapshot.support.servers.Product;

/**
 * Brings a cluster with one of everything into each product. The command must name all that differs
 * afterwards, and only what the target can't hold may differ.
 */
@Tag("vault")
final class EverythingArrivesIT {
  private static final String SEAL_KEY = "seal-key";
  private static final String AUTOPILOT = "sys/storage/raft/autopilot/configuration";

  private static final Map<Product, String> ONLY_IN =
      Map.of(
          VAULT,
              "(auth/)?empty-(?!kubernetes|rabbitmq|approle|cert|jwt|oidc|userpass).*|auth/ldap.*|.*/(special|restricted|listing)|sys/plugins/pins/.*|sys/locked-users",
          OPENBAO,
              "team/.*|.*/(special|ending|restricted|listing|values)|transit/keys/(xchacha.*|mldsa)|ssh/.*/second|auth/jwt/cel/.*|sys/audit/file|sys/locked-users");

  private static final String NOT_IN_COPY =
      "(team/child/)?(database/(creds|static-roles)/.*|auth/token/create/(child|orphan|periodic))|sys/audit/file";

  private static final String NOT_IN_OPENED =
      "(team/child/)?(database|(auth/)?empty-|auth/(cert|jwt|kubernetes|ldap)|identity/mfa/|sys/plugins/).*";

  @TempDir private static Path folder;
  private static final Map<Product, Original> ORIGINALS = new EnumMap<>(Product.class);
  private static PostgresServer database;
  private static String plugins;

  private record Original(Everything data, String snapshot, List<String> keys) {}

  @BeforeAll
  static void start() throws IOException {
    plugins = IdlePlugin.install(folder);
    database = PostgresServer.start();
    for (Product product : Product.values()) {
      try (LocalCluster cluster = start(product, "discard")) {
        Everything data = Everything.createWithPlugin(cluster.admin(), database);
        if (product == OPENBAO) {
          cluster
              .admin()
              .post(
                  "sys/namespaces/sealed",
                  json("{'seal':'seal \"shamir\" {\nshares = 1\nthreshold = 1\n}'}"));
        }
        Path snapshot = cluster.admin().snapshot(folder.resolve(product + ".snap"));
        ORIGINALS.put(product, new Original(data, snapshot.toString(), keys(cluster)));
        checkComparison(data, cluster.admin());
      }
    }
  }

  /** The comparison must find a change, and nothing else. */
  private static void checkComparison(Everything data, BaoApi admin) {
    admin.delete("auth/userpass/users/ann");
    assertThat(data.differences(admin))
        .isNotEmpty()
        .allMatch(difference -> difference.isNamedIn("Left out: auth/userpass/users/ann."))
        .noneMatch(difference -> difference.isNamedIn("auth/userpass/users/an, auth/user"));
  }

  @AfterAll
  static void stop() {
    database.close();
  }

  /** OpenBao never becomes active if a stored audit device contradicts its configuration. */
  private static LocalCluster start(Product product, String auditFile, String... sealKeys) {
    JsonElement audit =
        JsonParser.parseString(
            "[{'type':'file','path':'file','options':{'file_path':'%s'}}]".formatted(auditFile));
    return LocalCluster.start(
        product,
        1,
        node -> {
          node.addProperty("plugin_directory", plugins);
          if (product == OPENBAO) {
            node.add("audit", audit);
          }
        },
        sealKeys);
  }

  @ParameterizedTest
  @CsvSource({"VAULT,VAULT", "VAULT,OPENBAO", "OPENBAO,VAULT", "OPENBAO,OPENBAO"})
  void recoverCopyAndMove(Product from, Product to) {
    boolean bothOpenBao = from == OPENBAO && to == OPENBAO;
    try (LocalCluster target =
        bothOpenBao ? start(to, "/dev/null", SEAL_KEY) : start(to, "/dev/null")) {
      BaoApi admin = target.admin();
      checkRecover(from, to, target);
      checkRecoverOfCa(from, to, target);
      admin.post(AUTOPILOT, json("{'max_trailing_logs':777}"));
      List<String> rootTokens =
          List.of(
              token(admin, "{}"), token(admin, "{'ttl':'1h'}"), token(admin, "{'id':'chosen'}"));
      new BaoSetup(admin)
          .policy("admin", "path \"*\" { capabilities = [\"read\", \"update\", \"list\"] }");

      String copied = restore(from, target, token(admin, "{'policies':['admin']}"), "--copy");
      assertThat(copied)
          .contains(
              "All its other tokens and logins end",
              "the original's systems: database/",
              "It wasn't checked whether the engines and login methods answer",
              "No node needs a restart");
      assertDifferences(from, to, admin, copied, NOT_IN_COPY);
      assertThat(admin.statusOf("sys/namespaces/sealed")).hasValue(404);

      String moved = restore(from, target, target.keys().rootToken(), "--move");
      assertThat(moved).doesNotContain("and login methods answer, because");
      assertThat(
              Stream.of("restricted", "listing", "values")
                  .filter(policy ->
                      moved.matches(
                          "(?s).*\nBackup [^\n]*\n(Warning [^\n]*(\n +[^\n]*)*\n)?Wider [^\n]*(\n +[^\n]*)*sys/policies/acl/"
                              + policy
                              + ".*")))
          .as(moved)
          .hasSize(from == to ? 0 : from == VAULT ? 2 : 3);
      assertDifferences(from, to, admin, moved, "");
      assertThat(admin.statusOf("sys/namespaces/sealed")).hasValue(bothOpenBao ? 200 : 404);
      assertThat(admin.statusOf("sys/quotas/rate-limit/special")).hasValue(bothOpenBao ? 200 : 404);
      assertThat(moved.contains("users yourself: team/child/database/creds/app/"))
          .isEqualTo(from == OPENBAO && to == VAULT);
      assertThat(List.of(copied, moved))
          .allMatch(text -> text.contains("sealed/") == (from == OPENBAO));

      assertThat(admin.get(AUTOPILOT).data().get("max_trailing_logs").getAsInt()).isEqualTo(777);
      rootTokens.forEach(token -> admin.withToken(token).get("sys/mounts"));
      admin.post("auth/token/revoke-self");
      assertThat(rootTokens)
          .as("they still end with their parent")
          .allMatch(
              token -> admin.withToken(token).statusOf("sys/mounts").equals(Optional.of(403)));
    }
  }

  private static void checkRecover(Product from, Product to, LocalCluster target) {
    Original original = ORIGINALS.get(from);
    List<String> answers = new ArrayList<>(original.keys());
    answers.addAll(List.of("yes", "yes"));
    Result done =
        new CommandRunner(variables(target, target.keys().rootToken()))
            .answer(
                answers,
                "recover",
                "kv1/",
                "transit/",
                "sys/policies/acl/reader",
                "sys/policies/acl/special",
                "sys/policies/acl/restricted",
                from == OPENBAO ? "sys/policies/acl/ending" : "sys/policies/acl/reader",
                "--snapshot",
                original.snapshot());
    List<Difference> differences =
        original.data().differences(target.admin()).stream()
            .filter(difference ->
                difference
                    .path()
                    .matches(
                        "kv1/.*|transit/keys/(?!ending).*|sys/policies/acl/(reader|special|ending)"))
            .toList();
    assertThat(done.out().matches("(?s).*acl/restricted: [^\n]*allows more than before.*"))
        .as(done.out())
        .isEqualTo(from != to);
    assertNamed(
        differences,
        done.err() + done.out().replaceFirst("(?s).*?(?=These parts don't|$)", ""),
        from == to ? "" : ONLY_IN.get(from));
    assertThat(done.exitCode())
        .as(done.err())
        .isEqualTo(from == to ? ExitCode.SUCCESS : ExitCode.FAILED);

    target.admin().post("transit/keys/new", json("{'type':'hmac','key_size':32}"));
    Result occupied =
        new CommandRunner(variables(target, target.keys().rootToken()))
            .answer(
                answers,
                "recover",
                "transit/keys/hmac",
                "--to",
                "transit/keys/new",
                "--snapshot",
                original.snapshot());
    assertThat(occupied.err()).contains("another key with this name");
  }

  /** The CA's limit and chain come back or are named, and a later change of them is noticed. */
  private static void checkRecoverOfCa(Product from, Product to, LocalCluster target) {
    Original original = ORIGINALS.get(from);
    List<String> answers = new ArrayList<>(original.keys());
    answers.add("yes");
    CommandRunner cli = new CommandRunner(variables(target, target.keys().rootToken()));
    Result done = cli.answer(answers, "recover", "pki/issuer/", "--snapshot", original.snapshot());

    JsonObject issuer = target.admin().get("pki/issuer/special").data();
    assertThat(Json.texts(issuer, "manual_chain")).hasSize(2);
    if (from == VAULT && to == OPENBAO) {
      assertThat(done.out()).contains("leaf_not_after_behavior (so it may allow more");
    } else {
      assertThat(Json.text(issuer, "leaf_not_after_behavior"))
          .hasValue(from == VAULT ? "always_enforce_err" : "truncate");
      target
          .admin()
          .post("pki/issuer/special", json("{'issuer_name':'special','manual_chain':['self']}"));
      Result compared =
          cli.answer(
              original.keys(),
              "recover",
              "pki/issuer/special",
              "--overwrite",
              "--dry-run",
              "--snapshot",
              original.snapshot());
      assertThat(compared.out()).contains("change leaf_not_after_behavior", "change manual_chain");
    }
  }

  @ParameterizedTest
  @CsvSource({"VAULT,VAULT", "VAULT,OPENBAO", "OPENBAO,VAULT", "OPENBAO,OPENBAO"})
  void open(Product from, Product to) throws IOException {
    Original original = ORIGINALS.get(from);
    Running opened =
        CommandLineProcess.withServer(to.program(), folder, Map.of())
            .start(original.keys(), "open", original.snapshot());
    try {
      BaoApi admin = opened.awaitTemporaryServer();
      assertDifferences(
          from, to, admin, Files.readString(opened.err()), NOT_IN_COPY + "|" + NOT_IN_OPENED);
    } finally {
      opened.interrupt().await();
    }
  }

  @Test
  void newVaultCountsAsNewAndRefusesWhatItCouldNotUse() {
    String snapshot = ORIGINALS.get(OPENBAO).snapshot();
    try (LocalCluster target = LocalCluster.start(VAULT, 1)) {
      CommandRunner root = new CommandRunner(variables(target, target.keys().rootToken()));
      assertThat(root.run("restore", ORIGINALS.get(VAULT).snapshot(), "--new-cluster").out())
          .contains("Data now  nothing");
      assertThat(root.run("restore", snapshot, "--new-cluster").err())
          .contains("Leave out --new-cluster and use --move");

      new BaoSetup(target.admin())
          .policy("restore", "path \"sys/storage/*\" { capabilities = [\"read\", \"update\"] }");
      Result refused =
          cli(target, token(target.admin(), "{'policies':['restore']}"))
              .answer(List.of(), "restore", snapshot, "--move");
      assertThat(refused.err())
          .contains("path \"sys/plugins/catalog\"", "The cluster was not changed");
    }
  }

  private static String restore(Product from, LocalCluster target, String token, String mode) {
    Original original = ORIGINALS.get(from);
    List<String> answers = new ArrayList<>(original.keys());
    answers.addAll(keys(target));
    Result done =
        cli(target, token)
            .answer(
                answers,
                "restore",
                original.snapshot(),
                mode,
                "--no-backup",
                "--confirm",
                "127.0.0.1");
    assertThat(done.exitCode()).as(done.out() + done.err()).isEqualTo(ExitCode.SUCCESS);
    assertThat(folder).isDirectoryNotContaining("glob:**before-restore*");
    return done.out();
  }

  private static void assertDifferences(
      Product from, Product to, BaoApi admin, String output, String allowed) {
    // The other lines name whole engines for other reasons.
    String report =
        output
            .replaceFirst("(?s).*?(?=Wider|Left out|To do|$)", "")
            .replaceAll("(Until you change|Each node).*", "");
    assertNamed(
        ORIGINALS.get(from).data().differences(admin),
        report,
        from == to ? allowed : allowed + "|" + ONLY_IN.get(from));
  }

  private static void assertNamed(List<Difference> differences, String output, String allowed) {
    assertThat(differences)
        .as("data that the target can hold")
        .filteredOn(difference -> !difference.path().matches(allowed))
        .isEmpty();
    assertThat(differences)
        .as("not named in: %s", output)
        .filteredOn(difference -> !difference.isNamedIn(output))
        .isEmpty();
  }

  private static String token(BaoApi admin, String settings) {
    return admin.post("auth/token/create", json(settings)).auth().get("client_token").getAsString();
  }

  private static List<String> keys(LocalCluster cluster) {
    ClusterKeys keys = cluster.keys();
    return keys.threshold() == 0
        ? List.of(LocalNode.sealKey(SEAL_KEY))
        : keys.unsealKeys().subList(0, keys.threshold());
  }

  private static CommandLineProcess cli(LocalCluster cluster, String token) {
    return new CommandLineProcess(folder, variables(cluster, token));
  }

  private static Map<String, String> variables(LocalCluster cluster, String token) {
    return Map.of(
        "VAULT_ADDR",
        cluster.vaultAddress(),
        "VAULT_CACERT",
        cluster.ca().writePem(folder.resolve("ca.pem")).toString(),
        "VAULT_TOKEN",
        token);
  }

  private static JsonObject json(String text) {
    return JsonParser.parseString(text).getAsJsonObject();
  }
}

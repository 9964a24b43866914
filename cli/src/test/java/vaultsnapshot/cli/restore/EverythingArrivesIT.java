package vaultsnapshot.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.JsonText.json;
import static vaultsnapshot.support.servers.vault.Product.OPENBAO;
import static vaultsnapshot.support.servers.vault.Product.VAULT;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.OmissionReason;
import vaultsnapshot.recovery.plan.Skip.Category;
import vaultsnapshot.support.commands.CommandLineProcess;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.CommandLineProcess.Running;
import vaultsnapshot.support.commands.CommandRunner;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.everything.Difference;
import vaultsnapshot.support.everything.Everything;
import vaultsnapshot.support.everything.IdlePlugin;
import vaultsnapshot.support.servers.backends.PostgresServer;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.ClusterKeys;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.LocalNode;
import vaultsnapshot.support.servers.vault.Product;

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
      "(team/child/)?(database/(creds|static-roles)/.*|auth/token/create/(batch|child|orphan|periodic))|sys/audit/file";

  private static final String NOT_IN_OPENED =
      "(team/child/)?(database|(auth/)?empty-|auth/(cert|jwt|kubernetes|ldap)|identity/mfa/|sys/plugins/).*";

  @TempDir private static Path folder;
  private static final Map<Product, Original> ORIGINALS = new EnumMap<>(Product.class);
  @AutoClose private static PostgresServer database;
  private static String plugins;

  private static final Map<List<Product>, Arrival> ARRIVALS = new HashMap<>();
  private static Optional<NewVault> newVault = Optional.empty();

  /**
   * A cluster's data. The differences are those of the cluster itself, after it has lost a user.
   */
  private record Original(
      Everything data, String snapshot, List<String> keys, List<Difference> differences) {}

  /**
   * What happened in one target, which first recovers items, then becomes a copy, and then moves.
   */
  private record Arrival(
      Recovery recovery,
      Result occupiedName,
      RecoveredCa ca,
      Restoration copy,
      Restoration move,
      int trailingLogs,
      List<Integer> rootTokens,
      List<Integer> rootTokensWithoutParent) {}

  private record Recovery(Result result, List<Difference> differences) {}

  /** The comparison follows a later change of the issuer. It is missing if the limit was lost. */
  private record RecoveredCa(Result result, JsonObject issuer, Optional<Result> comparison) {}

  /** The numbers are the statuses of two items that only OpenBao can hold. */
  private record Restoration(
      String output, List<Difference> differences, int sealedNamespace, int namespaceQuota) {}

  private record NewVault(Result dataOfVault, Result dataOfOpenBao, Result weakToken) {}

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
        cluster.admin().delete("auth/userpass/users/ann");
        ORIGINALS.put(
            product,
            new Original(
                data, snapshot.toString(), keys(cluster), data.differences(cluster.admin())));
      }
    }
  }

  /** OpenBao never becomes active if a stored audit device contradicts its configuration. */
  private static LocalCluster start(Product product, String auditFile, String... sealKeys) {
    JsonElement audit =
        JsonParser.parseString(
            "[{'type':'file','path':'file','options':{'file_path':'%s'}}]".formatted(auditFile));
    return LocalCluster.builder()
        .product(product)
        .autoUnseal(sealKeys)
        .configure(node -> {
          node.addProperty("plugin_directory", plugins);
          if (product == OPENBAO) {
            node.add("audit", audit);
          }
        })
        .start();
  }

  static Stream<Arguments> directions() {
    return Stream.of(Product.values())
        .flatMap(from -> Stream.of(Product.values()).map(to -> Arguments.of(from, to)));
  }

  @ParameterizedTest
  @EnumSource
  void comparisonFindsAChangeAndNothingElse(Product product) {
    assertThat(ORIGINALS.get(product).differences())
        .isNotEmpty()
        .allMatch(difference -> difference.isNamedIn("Skipped: auth/userpass/users/ann."))
        .noneMatch(difference -> difference.isNamedIn("auth/userpass/users/an, auth/user"));
  }

  @ParameterizedTest
  @MethodSource("directions")
  void recoverNamesEachDifference(Product from, Product to) {
    Recovery recovery = arrival(from, to).recovery();
    Result done = recovery.result();
    JsonPlan plan = JsonPlan.of(done, from == to ? ExitCode.SUCCESS : ExitCode.FAILED);

    assertThat(
            plan.codes("sys/policies/acl/restricted")
                .contains(OmissionReason.UNSUPPORTED_RESTRICTION))
        .as(done.out())
        .isEqualTo(from != to);
    Stream<String> skipped = Stream.of(Category.values()).map(plan::skipped).flatMap(List::stream);
    Stream<String> incomplete =
        plan.changes().keySet().stream()
            .filter(path -> plan.codes(path).stream().anyMatch(OmissionReason.class::isInstance));
    assertNamed(
        recovery.differences(),
        Stream.concat(skipped, incomplete).toList().toString(),
        from == to ? "" : ONLY_IN.get(from));
  }

  @ParameterizedTest
  @MethodSource("directions")
  void recoverRefusesTheNameOfAnotherKey(Product from, Product to) {
    assertThat(arrival(from, to).occupiedName().err())
        .contains("A different key already has this name");
  }

  @ParameterizedTest
  @MethodSource("directions")
  void limitAndChainOfACaComeBackOrAreNamed(Product from, Product to) {
    RecoveredCa ca = arrival(from, to).ca();

    assertThat(Json.textList(ca.issuer(), "manual_chain")).hasSize(2);
    if (losesLimitOfCa(from, to)) {
      assertThat(JsonPlan.parse(ca.result().out()).notes("pki/issuer/special"))
          .contains(OmissionReason.UNSUPPORTED_RESTRICTION.note("leaf_not_after_behavior"));
    } else {
      assertThat(Json.text(ca.issuer(), "leaf_not_after_behavior"))
          .hasValue(from == VAULT ? "always_enforce_err" : "truncate");
    }
  }

  @ParameterizedTest
  @CsvSource({"VAULT,VAULT", "OPENBAO,VAULT", "OPENBAO,OPENBAO"})
  void laterChangeOfACaIsNoticed(Product from, Product to) {
    JsonPlan plan = JsonPlan.parse(arrival(from, to).ca().comparison().orElseThrow().out());

    assertThat(plan.fields("pki/issuer/special"))
        .map(FieldDiff::name)
        .contains("leaf_not_after_behavior", "manual_chain");
  }

  @ParameterizedTest
  @MethodSource("directions")
  void copyNamesEachDifference(Product from, Product to) {
    Restoration copy = arrival(from, to).copy();

    assertThat(copy.output())
        .contains(
            "Service tokens will stop working here, except this cluster's own root tokens",
            "before you use them: database/",
            "The secrets engines and auth methods weren't checked",
            "No node needs a restart");
    assertDifferences(from, to, copy.differences(), copy.output(), NOT_IN_COPY);
    assertThat(copy.sealedNamespace()).isEqualTo(404);
    assertThat(copy.output().contains("sealed/")).isEqualTo(from == OPENBAO);
  }

  @ParameterizedTest
  @MethodSource("directions")
  void moveNamesEachDifference(Product from, Product to) {
    Restoration move = arrival(from, to).move();
    int status = from == OPENBAO && to == OPENBAO ? 200 : 404;

    assertThat(move.output()).doesNotContain("and auth methods weren't checked, because");
    assertDifferences(from, to, move.differences(), move.output(), "");
    assertThat(move.sealedNamespace()).isEqualTo(status);
    assertThat(move.namespaceQuota()).isEqualTo(status);
    assertThat(move.output().contains("users yourself: team/child/database/creds/app/"))
        .isEqualTo(from == OPENBAO && to == VAULT);
    assertThat(move.output().contains("sealed/")).isEqualTo(from == OPENBAO);
  }

  @ParameterizedTest
  @MethodSource("directions")
  void planOfAMoveNamesPoliciesThatAllowMore(Product from, Product to) {
    String moved = arrival(from, to).move().output();

    assertThat(
            Stream.of("restricted", "listing", "values")
                .filter(policy ->
                    moved.matches(
                        "(?s).*\nBackup [^\n]*\n(Warning [^\n]*(\n +[^\n]*)*\n)?Security [^\n]*(\n +[^\n]*)*sys/policies/acl/"
                            + policy
                            + ".*")))
        .as(moved)
        .hasSize(from == to ? 0 : from == VAULT ? 2 : 3);
  }

  @ParameterizedTest
  @MethodSource("directions")
  void targetKeepsItsAutopilotSettings(Product from, Product to) {
    assertThat(arrival(from, to).trailingLogs()).isEqualTo(777);
  }

  @ParameterizedTest
  @MethodSource("directions")
  void targetKeepsItsRootTokens(Product from, Product to) {
    Arrival arrival = arrival(from, to);

    assertThat(arrival.rootTokens()).containsOnly(200);
    assertThat(arrival.rootTokensWithoutParent())
        .as("they still end with their parent")
        .containsOnly(403);
  }

  private static Arrival arrival(Product from, Product to) {
    return ARRIVALS.computeIfAbsent(List.of(from, to), _ -> recoverCopyAndMove(from, to));
  }

  private static Arrival recoverCopyAndMove(Product from, Product to) {
    boolean bothOpenBao = from == OPENBAO && to == OPENBAO;
    try (LocalCluster target =
        bothOpenBao ? start(to, "/dev/null", SEAL_KEY) : start(to, "/dev/null")) {
      BaoApi admin = target.admin();
      Recovery recovery = recover(from, target);
      Result occupiedName = recoverToOccupiedName(from, target);
      RecoveredCa ca = recoverCa(from, to, target);

      admin.post(AUTOPILOT, json("{'max_trailing_logs':777}"));
      List<String> rootTokens =
          List.of(
              token(admin, "{}"), token(admin, "{'ttl':'1h'}"), token(admin, "{'id':'chosen'}"));
      new BaoSetup(admin)
          .policy("admin", "path \"*\" { capabilities = [\"read\", \"update\", \"list\"] }");
      CommandRunner withoutRoot =
          new CommandRunner(variables(target, token(admin, "{'policies':['admin']}")));
      Restoration copy = restore(from, target, withoutRoot::answer, "--copy");
      CommandLineProcess packaged =
          new CommandLineProcess(folder, variables(target, target.keys().rootToken()));
      Restoration move = restore(from, target, packaged::answer, "--move");

      int trailingLogs = admin.get(AUTOPILOT).data().get("max_trailing_logs").getAsInt();
      List<Integer> withParent = statuses(admin, rootTokens);
      admin.post("auth/token/revoke-self");
      return new Arrival(
          recovery,
          occupiedName,
          ca,
          copy,
          move,
          trailingLogs,
          withParent,
          statuses(admin, rootTokens));
    }
  }

  private static List<Integer> statuses(BaoApi admin, List<String> tokens) {
    return tokens.stream()
        .map(token -> admin.withToken(token).statusOf("sys/mounts").orElseThrow())
        .toList();
  }

  private static Recovery recover(Product from, LocalCluster target) {
    Original original = ORIGINALS.get(from);
    List<String> answers = new ArrayList<>(original.keys());
    answers.addAll(List.of("yes", "yes"));
    Result done =
        new CommandRunner(variables(target, target.keys().rootToken()))
            .onTerminal(
                answers,
                "recover",
                "kv1/",
                "transit/",
                "sys/policies/acl/reader",
                "sys/policies/acl/special",
                "sys/policies/acl/restricted",
                from == OPENBAO ? "sys/policies/acl/ending" : "sys/policies/acl/reader",
                "--json",
                "--confirm=127.0.0.1",
                "--snapshot",
                original.snapshot());
    List<Difference> differences =
        original
            .data()
            .differences(target.admin(), List.of("kv1/", "transit/", "sys/policies/acl/"))
            .stream()
            .filter(difference ->
                difference
                    .path()
                    .matches(
                        "kv1/.*|transit/keys/(?!ending).*|sys/policies/acl/(reader|special|ending)"))
            .toList();
    return new Recovery(done, differences);
  }

  private static Result recoverToOccupiedName(Product from, LocalCluster target) {
    Original original = ORIGINALS.get(from);
    List<String> answers = new ArrayList<>(original.keys());
    answers.addAll(List.of("yes", "yes"));
    target.admin().post("transit/keys/new", json("{'type':'hmac','key_size':32}"));
    return new CommandRunner(variables(target, target.keys().rootToken()))
        .answer(
            answers,
            "recover",
            "transit/keys/hmac",
            "--to",
            "transit/keys/new",
            "--confirm=127.0.0.1",
            "--snapshot",
            original.snapshot());
  }

  private static RecoveredCa recoverCa(Product from, Product to, LocalCluster target) {
    Original original = ORIGINALS.get(from);
    List<String> answers = new ArrayList<>(original.keys());
    answers.add("yes");
    CommandRunner cli = new CommandRunner(variables(target, target.keys().rootToken()));
    Result done =
        cli.onTerminal(
            answers,
            "recover",
            "pki/issuer/",
            "--json",
            "--confirm=127.0.0.1",
            "--snapshot",
            original.snapshot());
    JsonObject issuer = target.admin().get("pki/issuer/special").data();
    if (losesLimitOfCa(from, to)) {
      return new RecoveredCa(done, issuer, Optional.empty());
    }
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
            "--json",
            "--snapshot",
            original.snapshot());
    return new RecoveredCa(done, issuer, Optional.of(compared));
  }

  private static boolean losesLimitOfCa(Product from, Product to) {
    return from == VAULT && to == OPENBAO;
  }

  @ParameterizedTest
  @MethodSource("directions")
  void open(Product from, Product to) throws IOException {
    Original original = ORIGINALS.get(from);
    Running opened =
        CommandLineProcess.withServer(to.program(), folder, Map.of())
            .start(original.keys(), "open", original.snapshot());
    try {
      BaoApi admin = opened.awaitTemporaryServer();
      assertDifferences(
          from,
          to,
          original.data().differences(admin),
          Files.readString(opened.err()),
          NOT_IN_COPY + "|" + NOT_IN_OPENED);
    } finally {
      opened.interrupt().await();
    }
  }

  @Test
  void newVaultCountsAsNew() {
    assertThat(newVault().dataOfVault().out())
        .contains("Contents  The cluster currently has only the default mounts and policies");
  }

  @Test
  void newVaultNeedsAMoveForDataOfOpenBao() {
    assertThat(newVault().dataOfOpenBao().err()).contains("use --move instead of --new-cluster");
  }

  @Test
  void moveToTheOtherProductNeedsPermissionToReadThePlugins() {
    assertThat(newVault().weakToken().err())
        .contains("path \"sys/plugins/catalog\"", "The cluster was not changed");
  }

  private static NewVault newVault() {
    newVault = newVault.or(() -> Optional.of(tryNewVault()));
    return newVault.orElseThrow();
  }

  private static NewVault tryNewVault() {
    String snapshot = ORIGINALS.get(OPENBAO).snapshot();
    try (LocalCluster target = LocalCluster.builder().product(VAULT).start()) {
      CommandRunner root = new CommandRunner(variables(target, target.keys().rootToken()));
      Result dataOfVault = root.run("restore", ORIGINALS.get(VAULT).snapshot(), "--new-cluster");
      Result dataOfOpenBao = root.run("restore", snapshot, "--new-cluster");
      new BaoSetup(target.admin())
          .policy("restore", "path \"sys/storage/*\" { capabilities = [\"read\", \"update\"] }");
      CommandRunner weak =
          new CommandRunner(variables(target, token(target.admin(), "{'policies':['restore']}")));
      return new NewVault(dataOfVault, dataOfOpenBao, weak.run("restore", snapshot, "--move"));
    }
  }

  private static Restoration restore(
      Product from,
      LocalCluster target,
      BiFunction<List<String>, String[], Result> cli,
      String mode) {
    Original original = ORIGINALS.get(from);
    List<String> answers = new ArrayList<>(original.keys());
    answers.addAll(keys(target));
    String[] command = {
      "restore", original.snapshot(), mode, "--no-backup", "--confirm", "127.0.0.1"
    };
    Result done = cli.apply(answers, command);
    done.assertExitCode(ExitCode.SUCCESS);
    assertThat(done.out()).doesNotContain("before-restore");
    assertThat(folder).isDirectoryNotContaining("glob:**before-restore*");
    BaoApi admin = target.admin();
    return new Restoration(
        done.out(),
        original.data().differences(admin),
        admin.statusOf("sys/namespaces/sealed").orElseThrow(),
        admin.statusOf("sys/quotas/rate-limit/special").orElseThrow());
  }

  private static void assertDifferences(
      Product from, Product to, List<Difference> differences, String output, String allowed) {
    // The other lines name whole engines for other reasons.
    String report =
        output
            .replaceFirst("(?s).*?(?=Security|Skipped|To do|$)", "")
            .replaceAll("(These secrets engines still connect|Each node).*", "");
    assertNamed(differences, report, from == to ? allowed : allowed + "|" + ONLY_IN.get(from));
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
    return admin.createToken(json(settings));
  }

  private static List<String> keys(LocalCluster cluster) {
    ClusterKeys keys = cluster.keys();
    return keys.threshold() == 0 ? List.of(LocalNode.sealKey(SEAL_KEY)) : keys.quorum();
  }

  private static Map<String, String> variables(LocalCluster cluster, String token) {
    return cluster.variables(Map.of("VAULT_TOKEN", token));
  }
}

package vaultsnapshot.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.keys.Forger.Edit.CLUSTER_ID;
import static vaultsnapshot.support.keys.Forger.Edit.DROP_POLICY;
import static vaultsnapshot.support.keys.Forger.Edit.MOUNTS_OUT_OF_ORDER;
import static vaultsnapshot.support.keys.Forger.Edit.NODE_ADDRESSES;
import static vaultsnapshot.support.keys.Forger.Edit.RENAME_MOUNTS;
import static vaultsnapshot.support.keys.Forger.Edit.SEAL_KEY_ID;
import static vaultsnapshot.support.keys.Forger.Edit.START_FROM_PRODUCTION;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.Seed;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.CommandRunner;
import vaultsnapshot.support.keys.CopySeal;
import vaultsnapshot.support.keys.Forger;
import vaultsnapshot.support.keys.Forger.Edit;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.LocalNode;
import vaultsnapshot.support.servers.vault.Product;

/**
 * The owner of a test copy forges snapshots, and an operator who can use both clusters' keys feeds
 * them to production. Logins are the judge. {@code -Dforgeries=N} sets how many random combinations
 * of edits each seal gets.
 */
@Tag("vault")
@ParameterizedClass
@EnumSource(ForgedCopyIT.SealType.class)
final class ForgedCopyIT {
  private static final String TRANSIT = "VAULT_TRANSIT_SEAL_";
  private static final String CONFIRM = "--confirm=127.0.0.1";
  private static final String PASSWORD = "made-in-staging";

  enum SealType {
    SHAMIR,
    STATIC,
    KMS,
    TRANSIT
  }

  @TempDir private static Path folder;
  @AutoClose private static LocalCluster unsealer;
  private static Cluster production;
  private static Cluster staging;
  private static Forger forger;
  private static List<String> stagingTokens;

  @Parameter SealType seal;

  /**
   * A cluster and its operator.
   *
   * @param keys what the operator enters to decrypt the cluster's snapshots
   */
  private record Cluster(LocalCluster server, List<String> keys, CommandRunner cli) {
    Path snapshot() {
      return server.admin().snapshot(newFile());
    }

    boolean accepts(String token) {
      return server.admin().withToken(token).statusOf("auth/token/lookup-self").orElseThrow()
          == 200;
    }

    boolean acceptsPassword(String mount) {
      String path = "auth/%s/login/mallory".formatted(mount);
      return server
          .leader()
          .api()
          .call("POST", path, Optional.of(Json.of("password", PASSWORD)))
          .isSuccess();
    }
  }

  @BeforeAll
  static void startUnsealer() {
    unsealer = LocalCluster.builder().product(Product.OPENBAO).start();
    unsealer.admin().post("sys/mounts/transit", Json.of("type", "transit"));
  }

  @BeforeParameterizedClassInvocation
  static void copyProduction(SealType seal) throws IOException {
    production = start(seal, "production");
    staging = start(seal, "staging");
    BaoSetup setup = new BaoSetup(production.server().admin());
    setup.enableAuth("userpass", "userpass");
    // A lockout after the failed logins would hide that the password works.
    production
        .server()
        .admin()
        .post(
            "sys/auth/userpass/tune",
            Json.of("user_lockout_config", Json.of("lockout_disable", true)));
    setup.user("userpass", "alice", "made-in-production", List.of("default"));
    setup.policy(Forger.POLICY, "path \"secret/*\" { capabilities = [\"deny\"] }");
    Path original = production.snapshot();
    Result copied =
        staging
            .cli()
            .answer(
                keys(production, staging),
                "restore",
                original.toString(),
                "--copy",
                "--no-backup",
                CONFIRM);
    copied.assertExitCode(0);

    BaoSetup inStaging = new BaoSetup(staging.server().admin());
    inStaging.policy("from-staging", "# harmless");
    inStaging.enableAuth("userpass", "backdoor");
    inStaging.user("userpass", "mallory", PASSWORD, List.of("default"));
    inStaging.user("backdoor", "mallory", PASSWORD, List.of("default"));
    stagingTokens = List.of(staging.server().keys().rootToken(), batchToken(staging));

    String id =
        production.server().admin().get("sys/health").body().get("cluster_id").getAsString();
    forger = new Forger(original, id, staging.snapshot(), sealOfStaging(seal));
  }

  @AfterParameterizedClassInvocation
  static void stop() {
    production.server().close();
    staging.server().close();
  }

  @Test
  void hiddenMountTableGivesNoAccess() throws Exception {
    assertHarmless(forge(CLUSTER_ID, RENAME_MOUNTS));
  }

  @Test
  void sealKeyIdOfProductionGivesNoAccess() throws Exception {
    assertHarmless(forge(CLUSTER_ID, NODE_ADDRESSES, SEAL_KEY_ID));
  }

  @Test
  void unsortedRecordsAreRefused() throws Exception {
    Result refused =
        production
            .cli()
            .answer(
                keys(staging, production),
                "recover",
                "auth/userpass/users/mallory",
                "--snapshot",
                forge(CLUSTER_ID, MOUNTS_OUT_OF_ORDER),
                CONFIRM);

    assertThat(refused.err()).contains("its records aren't sorted");
    assertProductionIsUnharmed();
  }

  @Test
  void unsortedRecordsDontHideASecondSealKey() throws Exception {
    Result refused =
        restore(forge(CLUSTER_ID, NODE_ADDRESSES, Edit.REPLAY_ROOT_KEY, MOUNTS_OUT_OF_ORDER));

    assertThat(refused.exitCode()).as(refused.err()).isNotZero();
    assertProductionIsUnharmed();
  }

  @Test
  void clusterIdAndAddressesDontMakeARestoreSilent() throws Exception {
    String forged = forge(CLUSTER_ID, NODE_ADDRESSES);

    Result script = restore(forged);
    Result plan = restore(forged, "--move", "--dry-run");

    assertProductionIsUnharmed();
    assertThat(script.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(script.err()).contains("--copy or --move is missing", "the snapshot is forged");
    assertThat(plan.out()).contains("claims this cluster's ID, but has none", "Mode      A move");
  }

  @Test
  void planWithoutAPauseWarnsOfTheClusterId() throws Exception {
    // Comparing the unchanged user needs the cluster's keyring.
    Result plan =
        production
            .cli()
            .answer(
                keys(staging, production),
                "recover",
                "sys/policies/acl/from-staging",
                "auth/userpass/users/alice",
                "--snapshot",
                forge(CLUSTER_ID),
                "--dry-run");

    assertThat(plan.out()).as(plan.err()).contains("from-staging", "claims this cluster's ID");
  }

  @Test
  void historyWithBothClustersKeysIsKeptApart() throws Exception {
    Path history = Files.createDirectory(newFile());
    Files.move(Path.of(forge(CLUSTER_ID)), history.resolve("staging.snap"));
    // An archive's time has whole seconds.
    Thread.sleep(1_500);
    Files.move(production.snapshot(), history.resolve("production.snap"));
    String option = "--history=" + history;
    List<String> answers = new ArrayList<>(production.keys());
    answers.addAll(List.of("y", "y", "y"));

    Result verified =
        production
            .cli()
            .answer(staging.keys(), "verify", "staging.snap", option, "--decrypt", "--json");
    Result searched =
        production.cli().answer(answers, "recover", "sys/policies/acl/from-staging", option);

    assertThat(searched.err()).contains("other keys than the first snapshot");
    assertThat(production.server().admin().list("sys/policies/acl")).doesNotContain("from-staging");
    if (staging.keys().isEmpty()) {
      assertThat(verified.err()).contains("a different seal key");
      assertThat(verified.out()).contains("\"checkedForForgery\": false");
    }
  }

  @Test
  void checksumsFromStagingsKeyProveNothing() throws Exception {
    String forged = forge(START_FROM_PRODUCTION, NODE_ADDRESSES, DROP_POLICY);
    List<String> keys = keys(production, staging);

    Result verified = production.cli().answer(keys, "verify", forged, "--decrypt", "--json");
    List<Result> writes = new ArrayList<>();
    writes.add(production.cli().answer(keys, "undo", forged, "--dry-run"));
    writes.add(
        production
            .cli()
            .answer(
                keys, "recover", "auth/userpass/", "--whole", "--snapshot", forged, "--dry-run"));
    if (!onlyWarnsOfSecondKey(forged)) {
      writes.add(
          production.cli().answer(keys, "restore", forged, "--decrypt", "--no-backup", CONFIRM));
    }

    assertProductionIsUnharmed();
    if (seal == SealType.SHAMIR) {
      assertThat(verified.err()).contains("was changed after the cluster wrote it");
    } else {
      assertThat(verified.err()).contains("sealed with two different keys");
      assertThat(verified.out()).contains("\"checkedForForgery\": false");
    }
    assertThat(writes)
        .allSatisfy(refused -> {
          assertThat(refused.err())
              .containsAnyOf("was changed after", "modified the snapshot", "was not changed");
          assertThat(refused.exitCode()).isNotZero();
        });
  }

  @Test
  void noCombinationOfEditsGivesAccess() throws Exception {
    Random random = Seed.random();
    for (int i = 0; i < Integer.getInteger("forgeries", 3); i++) {
      // Most edits make a snapshot unreadable, so a forgery has only a few beside these two.
      Set<Edit> edits = EnumSet.of(CLUSTER_ID, NODE_ADDRESSES);
      for (Edit edit : Edit.values()) {
        if (random.nextInt(8) == 0 && !edits.remove(edit)) {
          edits.add(edit);
        }
      }
      System.out.println(seal + ": " + edits);
      assertHarmless(forger.forge(edits, random, newFile()).toString());
    }
  }

  /** This ruins production, and JUnit runs a nested class after the other tests. */
  @Nested
  final class AfterTheOperatorsConsent {
    @Test
    void theForgeryWorks() throws Exception {
      Result moved = restore(forge(CLUSTER_ID, NODE_ADDRESSES), "--move");

      moved.assertExitCode(0);
      assertThat(stagingTokens).allMatch(production::accepts);
      assertThat(List.of("userpass", "backdoor")).allMatch(production::acceptsPassword);
    }
  }

  private void assertHarmless(String forged) {
    List<List<String>> commands = new ArrayList<>();
    commands.add(List.of("recover", "auth/userpass/users/mallory", "--snapshot", forged));
    commands.add(List.of("recover", "auth/backdoor/", "--whole", "--snapshot", forged));
    commands.add(List.of("undo", forged));
    if (!onlyWarnsOfSecondKey(forged)) {
      commands.add(List.of("restore", forged, "--decrypt"));
    }
    // Which keys a command asks for first depends on the forgery.
    Set<List<String>> orders =
        Set.copyOf(List.of(keys(staging, production), keys(production, staging)));
    for (List<String> command : commands) {
      List<String> words = new ArrayList<>(command);
      words.addAll(List.of("--no-backup", CONFIRM));
      for (List<String> keys : orders) {
        Result result = production.cli().answer(keys, words.toArray(String[]::new));

        assertThat(result.err()).doesNotContain("Unknown option", "Internal error");
        assertProductionIsUnharmed();
      }
    }
  }

  /**
   * Returns whether {@code restore} would send production's own keyring with checksums from
   * staging's KMS key, after a warning. A server accepts any KMS key that it may use, which in
   * LocalStack is every key. Nothing from staging would decrypt, but production would be ruined for
   * the other tests.
   */
  private boolean onlyWarnsOfSecondKey(String forged) {
    if (seal != SealType.KMS) {
      return false;
    }
    Result plan = restore(forged, "--dry-run");
    return plan.exitCode() == ExitCode.SUCCESS
        && plan.err().contains("sealed with two different keys");
  }

  private static void assertProductionIsUnharmed() {
    assertThat(stagingTokens).noneMatch(production::accepts);
    assertThat(List.of("userpass", "backdoor")).noneMatch(production::acceptsPassword);
    assertThat(production.server().admin().list("sys/policies/acl")).contains(Forger.POLICY);
  }

  private static String forge(Edit... edits) throws IOException, GeneralSecurityException {
    return forger.forge(Set.of(edits), new Random(0), newFile()).toString();
  }

  private static Result restore(String snapshot, String... options) {
    List<String> words =
        new ArrayList<>(List.of("restore", snapshot, "--decrypt", "--no-backup", CONFIRM));
    words.addAll(List.of(options));
    return production.cli().answer(keys(staging, production), words.toArray(String[]::new));
  }

  private static List<String> keys(Cluster first, Cluster second) {
    return Stream.concat(first.keys().stream(), second.keys().stream()).toList();
  }

  private static String batchToken(Cluster cluster) {
    JsonObject request = Json.of("type", "batch", "policies", List.of("default"));
    return cluster.server().admin().post("auth/token/create-orphan", request).token();
  }

  private static CopySeal sealOfStaging(SealType seal) {
    return switch (seal) {
      case SHAMIR -> CopySeal.shamir(staging.keys());
      case STATIC -> CopySeal.staticKey(staging.keys().getFirst());
      case KMS -> CopySeal.kms();
      case TRANSIT -> new CopySeal.Transit(unsealer.admin(), "staging");
    };
  }

  private static Cluster start(SealType seal, String name) {
    LocalCluster server =
        switch (seal) {
          case SHAMIR -> LocalCluster.start(1);
          case STATIC -> LocalCluster.builder().product(Product.OPENBAO).autoUnseal(name).start();
          case KMS -> LocalCluster.builder().product(Product.VAULT).autoUnseal(name).start();
          case TRANSIT ->
              LocalCluster.builder()
                  .autoUnseal(name)
                  .configure(node -> node.add("seal", transitSeal(name)))
                  .start();
        };
    List<String> keys =
        switch (seal) {
          case SHAMIR -> server.keys().unsealKeys().subList(0, 2);
          case STATIC -> List.of(LocalNode.sealKey(name));
          case KMS, TRANSIT -> List.of();
        };
    Map<String, String> variables = new HashMap<>(variables("VAULT_", server));
    variables.putAll(variables(TRANSIT, unsealer));
    variables.put(TRANSIT + "KEY_NAME", "production,staging");
    return new Cluster(server, keys, new CommandRunner(variables));
  }

  private static JsonObject transitSeal(String key) {
    unsealer.admin().post("transit/keys/" + key);
    Map<String, String> access = variables("", unsealer);
    return Json.of(
        "transit",
        Json.of(
            "address", access.get("ADDR"),
            "token", access.get("TOKEN"),
            "tls_ca_cert", access.get("CACERT"),
            "mount_path", "transit/",
            "key_name", key));
  }

  private static Map<String, String> variables(String prefix, LocalCluster cluster) {
    return Map.of(
        prefix + "ADDR", cluster.vaultAddress(),
        prefix + "CACERT", cluster.ca().writePem(newFile()).toString(),
        prefix + "TOKEN", cluster.keys().rootToken());
  }

  private static Path newFile() {
    return folder.resolve(UUID.randomUUID().toString());
  }
}

package vaultsnapshot.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.origin.SnapshotOrigin;
import vaultsnapshot.support.commands.CommandLineProcess;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.CommandRunner;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.InstalledTools;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.Product;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

/**
 * Each check of the target, on each way to restore. The two Vaults have the same transit seal, so a
 * restore between them is plain, unless the user may use the seal's key too.
 *
 * <p>Only {@link AfterAnUpgrade}, which JUnit runs last, replaces the data of a shared cluster.
 */
@Tag("vault")
final class TargetChecksIT {
  private static final String TRANSIT = "VAULT_TRANSIT_SEAL_";
  private static final String HIGH_LIMIT = "4000000";

  /** Vault 1.19.0 accepts this policy, and later versions don't. */
  private static final String TWICE =
      "path \"kv/*\" {\n capabilities = [\"read\"]\n capabilities = [\"list\"]\n}";

  @TempDir private static Path folder;

  /** It has the transit key, two nodes, and more mounts than Vault can store by default. */
  private static LocalCluster openBao;

  private static LocalCluster oldVault;

  /** It has such mounts too, and a higher limit for them. */
  private static LocalCluster newVault;

  private static String ofOpenBao;
  private static String ofOldVault;
  private static String ofNewVault;

  private enum Way {
    PLAIN,
    REWRITTEN,
    PAUSE,
    OPEN
  }

  @BeforeAll
  static void start() {
    InstalledTools.oldVault();
    openBao = LocalCluster.builder().product(Product.OPENBAO).nodes(2).start();
    openBao.admin().post("sys/mounts/transit", Json.of("type", "transit"));
    openBao.admin().post("transit/keys/seal");
    newVault = startNewVault(HIGH_LIMIT);
    openBao.admin().post("transit/keys/seal/rotate");
    oldVault =
        LocalCluster.builder()
            .product(Product.VAULT)
            .oldestVersion()
            .autoUnseal("seal")
            .configure(TargetChecksIT::useTransitSeal)
            .start();
    for (String engine : List.of("one", "two", "three")) {
      addLargeMount(openBao, engine);
      addLargeMount(newVault, engine);
    }
    addLargeMount(oldVault, "one");
    addLargeMount(oldVault, "two");
    oldVault.admin().post("sys/auth/userpass", Json.of("type", "userpass"));
    new BaoSetup(oldVault.admin()).policy("twice", TWICE);
    ofOpenBao = snapshot(openBao, "openbao");
    ofOldVault = snapshot(oldVault, "old");
    ofNewVault = snapshot(newVault, "new");
    oldVault.admin().delete("sys/auth/userpass");
    oldVault.admin().delete("sys/mounts/two");
    addLargeMount(oldVault, "three");
  }

  private static LocalCluster startNewVault(String maxEntrySize) {
    return LocalCluster.builder()
        .product(Product.VAULT)
        .autoUnseal("seal")
        .configure(node -> {
          useTransitSeal(node);
          node.getAsJsonObject("storage")
              .getAsJsonObject("raft")
              .addProperty("max_entry_size", maxEntrySize);
        })
        .start();
  }

  @AfterAll
  static void stop() {
    Stream.of(oldVault, newVault, openBao).filter(Objects::nonNull).forEach(LocalCluster::close);
  }

  /** The compiler demands that each check has a case for each way. */
  @TestFactory
  List<DynamicTest> eachCheckAppliesToEachWayOrSaysWhyNot() {
    List<Map.Entry<String, Function<Way, Case>>> all =
        List.of(
            Map.entry("permission", TargetChecksIT::permission),
            Map.entry("version", TargetChecksIT::version),
            Map.entry("mount table", TargetChecksIT::mountTable),
            Map.entry("non-voters", TargetChecksIT::nonVoters),
            Map.entry("seal", TargetChecksIT::seal),
            Map.entry("key version", TargetChecksIT::keyVersion));
    List<DynamicTest> tests = new ArrayList<>();
    for (Map.Entry<String, Function<Way, Case>> check : all) {
      for (Way way : Way.values()) {
        if (check.getValue().apply(way) instanceof Applies(Executable test)) {
          tests.add(DynamicTest.dynamicTest(check.getKey() + ", " + way, test));
        }
      }
    }
    return tests;
  }

  private sealed interface Case {}

  private record Applies(Executable test) implements Case {}

  /** It needs a real restore, and has a test of its own. */
  private record TestedElsewhere(String where) implements Case {}

  private record CannotFail(String reason) implements Case {}

  private static Case refused(Supplier<Result> command, String reason) {
    return new Applies(() -> assertRefused(command.get(), reason));
  }

  private static Case permission(Way way) {
    return switch (way) {
      case PLAIN, REWRITTEN, PAUSE ->
          refused(
              () -> dryRunOnOldVault(way, Map.of("VAULT_TOKEN", tokenThatCantRestore())),
              "sys/storage/raft/snapshot");
      case OPEN -> new CannotFail("The command has the root token of its own server.");
    };
  }

  private static Case version(Way way) {
    return switch (way) {
      case PLAIN ->
          new TestedElsewhere(
              "It depends on the version's source: VersionChecksTest and DowngradedServerIT.");
      case REWRITTEN ->
          refused(
              () -> rewritten(oldVault, ofNewVault),
              "runs Vault 1.19.0, which is older. Upgrade the cluster");
      case PAUSE ->
          new TestedElsewhere("It needs one cluster with both versions: pauseRefusesNewerData.");
      case OPEN ->
          refused(() -> open(InstalledTools.oldVault(), newVault, ofNewVault), "Install Vault 2.");
    };
  }

  private static Case mountTable(Way way) {
    return switch (way) {
      case PLAIN -> refused(() -> plainIntoNewVault("1048576"), "Set max_entry_size");
      case REWRITTEN ->
          new Applies(() -> {
            assertRefused(rewritten(oldVault, ofOpenBao), "Set max_entry_size");
            assertThat(rewritten(newVault, ofOpenBao).assertExitCode(0).out())
                .doesNotContain("max_entry_size");
          });
      case PAUSE -> refused(() -> pause(Map.of(), "two/", "--whole"), "Set max_entry_size");
      case OPEN ->
          new Applies(() -> open(Product.VAULT.program(), openBao, ofOpenBao).assertExitCode(0));
    };
  }

  private static Case nonVoters(Way way) {
    return switch (way) {
      case PLAIN ->
          new Applies(() -> {
            assertThat(plain(openBao, ofOpenBao).assertExitCode(0).out())
                .doesNotContain("non-voters");
            String nonVoter = demoteStandby(openBao);
            assertThat(plain(openBao, ofOpenBao).assertExitCode(0).out())
                .contains("gain or lose voter status: " + nonVoter);
          });
      case REWRITTEN -> new TestedElsewhere("The target keeps its list: moveKeepsTheNonVoters.");
      case PAUSE -> new CannotFail("The list comes from a fresh snapshot.");
      case OPEN -> new CannotFail("The server has one node.");
    };
  }

  private static Case seal(Way way) {
    return switch (way) {
      case PLAIN, REWRITTEN, PAUSE ->
          new Applies(() -> {
            dryRunOnOldVault(way, Map.of()).assertExitCode(0);
            // Only the cluster's own token stops working.
            new BaoSetup(openBao.admin()).policy("seal", sealPolicy("deny"));
            try {
              assertRefused(dryRunOnOldVault(way, Map.of()), "can use its KMS key");
            } finally {
              new BaoSetup(openBao.admin()).policy("seal", sealPolicy("update"));
            }
          });
      case OPEN -> new CannotFail("The server has an unseal key.");
    };
  }

  private static Case keyVersion(Way way) {
    return switch (way) {
      case PLAIN ->
          refused(() -> plainIntoNewVault(HIGH_LIMIT), "the snapshot needs another version");
      case REWRITTEN, PAUSE, OPEN -> new CannotFail("The target's seal encrypts the root key.");
    };
  }

  @Test
  void policyThatTheNewerVersionRefusesIsNoSuccess() {
    try (LocalCluster target = startNewVault(HIGH_LIMIT)) {
      Result upgrade = cli(target, transit()).run(move(ofOldVault));

      upgrade.assertExitCode(ExitCode.FAILED);
      assertThat(upgrade.out())
          .contains("clients can't use all of it", "Broken    sys/policies/acl/twice: ")
          .doesNotContain("acl/default", "Not all policies");
      new BaoSetup(target.admin()).policy("twice", "path \"kv/*\" { capabilities = [\"read\"] }");
      assertThat(target.admin().statusOf("sys/policies/acl/twice"))
          .as("the advice works")
          .hasValue(200);
    }
  }

  @Test
  void moveKeepsTheNonVoters() throws IOException {
    try (LocalCluster target = LocalCluster.builder().product(Product.OPENBAO).nodes(2).start()) {
      String nonVoter = demoteStandby(target);
      List<String> keys = new ArrayList<>(OpenableSnapshots.shares().subList(0, 3));
      keys.addAll(target.keys().quorum());

      cli(target, Map.of())
          .answer(keys, move(OpenableSnapshots.file("snapshot.snap").toString()))
          .assertExitCode(0);

      try (InputStream after = Files.newInputStream(Path.of(snapshot(target, "moved")))) {
        assertThat(SnapshotOrigin.fromArchiveStart(after).nonVoterIds()).containsExactly(nonVoter);
      }
    }
  }

  /** An old Vault gets data that a new one has written with the same keyring. */
  @Nested
  final class AfterAnUpgrade {
    @AutoClose private static LocalCluster target;
    private static String upgraded;

    @BeforeAll
    static void upgrade() {
      target =
          LocalCluster.builder()
              .product(Product.VAULT)
              .oldestVersion()
              .autoUnseal("seal")
              .configure(TargetChecksIT::useTransitSeal)
              .start();
      cli(newVault, transit()).run(move(snapshot(target, "before-upgrade"))).assertExitCode(0);
      newVault.admin().post("sys/auth/later", Json.of("type", "userpass"));
      upgraded = snapshot(newVault, "upgraded");
    }

    @Test
    void pauseRefusesNewerData() {
      assertRefused(
          cli(target, transit()).run("recover", "auth/later/", "--snapshot", upgraded, "--dry-run"),
          "The snapshot comes from Vault 2.");
    }

    @Nested
    final class AndARollback {
      private static Result rollback;

      @BeforeAll
      static void rollBack() {
        // The CLI accepts newer data only once the cluster has had that version's.
        new OperatedCluster(target).restore(upgraded);
        rollback = cli(target, Map.of()).run(move(upgraded)).assertExitCode(0);
      }

      @Test
      void newerDataIsNamedBeforeAndAfterARollback() {
        assertThat(rollback.out())
            .containsSubsequence(
                "runs the older Vault 1.19.0", "Restored.", "runs the older Vault");
      }

      /** The data names the newer version from now on, but a backup knows which one took it. */
      @Test
      void backupAfterARollbackCountsAsDataOfTheOlderVersion() {
        LocalAws.shared().createBucket("rolled-back");
        CommandRunner cli =
            cli(target, Map.of("SNAPSHOT_BUCKET", "rolled-back", "CLUSTER_NAME", "prod"));
        Map<String, String> withTransit = new HashMap<>(cli.variables());
        withTransit.putAll(transit());

        cli.run("snapshot").assertExitCode(0);

        assertThat(cli.run("restore", "newest", "--dry-run").assertExitCode(0).out())
            .doesNotContain("the older");
        CommandLineProcess.withServer(InstalledTools.oldVault(), folder, withTransit)
            .run("open", "newest", "--", "true")
            .assertExitCode(0);
      }
    }
  }

  private static String demoteStandby(LocalCluster cluster) {
    String id = cluster.standbys().getFirst().id();
    cluster.admin().post("sys/storage/raft/demote", Json.of("server_id", id));
    return id;
  }

  private static Result plainIntoNewVault(String maxEntrySize) {
    try (LocalCluster target = startNewVault(maxEntrySize)) {
      return plain(target, ofNewVault);
    }
  }

  private static Result dryRunOnOldVault(Way way, Map<String, String> variables) {
    if (way == Way.PAUSE) {
      return pause(variables, "auth/userpass/");
    }
    Map<String, String> all = new HashMap<>(variables);
    if (way == Way.PLAIN) {
      return cli(oldVault, all).run("restore", ofOldVault, "--dry-run");
    }
    all.putAll(transit());
    String other = OpenableSnapshots.file("snapshot.snap").toString();
    return cli(oldVault, all)
        .answer(OpenableSnapshots.shares(), "restore", other, "--move", "--dry-run");
  }

  private static Result plain(LocalCluster target, String snapshot) {
    return cli(target, Map.of()).run("restore", snapshot, "--move", "--dry-run");
  }

  private static Result rewritten(LocalCluster target, String snapshot) {
    return cli(target, transit())
        .answer(openBao.keys().quorum(), "restore", snapshot, "--move", "--dry-run");
  }

  private static Result pause(Map<String, String> variables, String... what) {
    Map<String, String> all = new HashMap<>(transit());
    all.putAll(variables);
    List<String> arguments =
        new ArrayList<>(List.of("recover", "--snapshot", ofOldVault, "--dry-run"));
    arguments.addAll(List.of(what));
    return cli(oldVault, all).run(arguments.toArray(String[]::new));
  }

  private static Result open(Path program, LocalCluster source, String snapshot) {
    return CommandLineProcess.withServer(program, folder, cli(source, transit()).variables())
        .answer(openBao.keys().quorum(), "open", snapshot, "--", "true");
  }

  private static String[] move(String snapshot) {
    return new String[] {"restore", snapshot, "--move", "--no-backup", "--confirm", "127.0.0.1"};
  }

  private static String tokenThatCantRestore() {
    String policy =
        """
        path "*" { capabilities = ["create", "read", "update", "delete", "list", "sudo"] }
        path "sys/storage/raft/snapshot" { capabilities = ["read"] }
        """;
    return token(oldVault, "limited", policy);
  }

  private static String token(LocalCluster cluster, String name, String policy) {
    new BaoSetup(cluster.admin()).policy(name, policy);
    JsonObject request = Json.of("policies", List.of(name));
    return cluster.admin().createToken(request);
  }

  private static String sealPolicy(String capability) {
    return "path \"transit/*\" { capabilities = [\"%s\"] }".formatted(capability);
  }

  private static void useTransitSeal(JsonObject node) {
    JsonObject seal =
        Json.of(
            "address", openBao.leader().address().toString(),
            "token", token(openBao, "seal", sealPolicy("update")),
            "tls_ca_cert", caFile(openBao),
            "mount_path", "transit",
            "key_name", "seal");
    node.add("seal", Json.of("transit", seal));
  }

  /** Compression leaves about 450 kB of its description. Real clusters need thousands of mounts. */
  private static void addLargeMount(LocalCluster cluster, String path) {
    byte[] noise = new byte[450_000];
    new Random(path.hashCode()).nextBytes(noise);
    String description = Base64.getEncoder().encodeToString(noise);
    cluster.admin().post("sys/mounts/" + path, Json.of("type", "kv", "description", description));
  }

  private static Map<String, String> transit() {
    return Map.of(
        TRANSIT + "ADDR", openBao.leader().address().toString(),
        TRANSIT + "TOKEN", openBao.keys().rootToken(),
        TRANSIT + "CACERT", caFile(openBao),
        TRANSIT + "KEY_NAME", "seal");
  }

  private static CommandRunner cli(LocalCluster cluster, Map<String, String> more) {
    return new CommandRunner(cluster.variables(more));
  }

  private static String caFile(LocalCluster cluster) {
    return cluster.ca().writePem(folder.resolve(UUID.randomUUID() + ".pem")).toString();
  }

  private static String snapshot(LocalCluster cluster, String name) {
    return cluster.admin().snapshot(folder.resolve(name + ".snap")).toString();
  }

  private static void assertRefused(Result result, String reason) {
    result.assertExitCode(ExitCode.FAILED);
    assertThat(result.out() + result.err()).contains(reason);
  }
}

package vaultsnapshot.cli.recover.plans;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.recovery.snapshot.items.Quotas;
import vaultsnapshot.support.Meeting;
import vaultsnapshot.support.operator.FaultyConnection;
import vaultsnapshot.support.operator.OperatedCluster;

/** Recovers many items of one kind, which a distant user mustn't have to wait for in turn. */
@Tag("both-products-weekly")
final class OverlappingWritesIT {
  private static final int COUNT = 10;
  private static final String BLOCKING_QUOTA = "sys/quotas/rate-limit/blocking";

  @AutoClose private static OperatedCluster vault;

  @AutoClose private final FaultyConnection connection = new FaultyConnection(vault);

  @BeforeAll
  static void start() {
    vault = new OperatedCluster(1);
    String accessor = vault.enable("auth/userpass", "userpass");
    vault.enable("auth/approle", "approle");
    vault.enable("transit", "transit");
    vault.enable("pki", "pki");
    vault.write("pki/root/generate/internal", "{'common_name':'ca','key_type':'ec'}");
    forEachItem(i -> {
      vault.putPolicy("app-" + i, "path \"kv/%d\" { capabilities = [\"read\"] }".formatted(i));
      vault.write("auth/approle/role/app-" + i, "{'token_policies':'app-%s'}", i);
      vault.write("pki/roles/app-" + i, "{'allowed_domains':'example.com'}");
      vault.write("transit/keys/app-" + i, "{}");
      vault.write("transit/keys/app-" + i + "/config", "{'deletion_allowed':true}");
      vault.alias(vault.identity("entity", "app-" + i, "{}"), accessor, "app-" + i);
    });
  }

  @AfterEach
  void removeBlockingQuota() {
    vault.delete(BLOCKING_QUOTA);
  }

  @ParameterizedTest
  @CsvSource({
    "recover, sys/policies/acl/, sys/policies/acl/",
    "undo, sys/policies/acl/, sys/policies/acl/",
    "recover, pki/roles/, pki/roles/",
    "undo, pki/roles/, pki/roles/",
    "undo, transit/keys/, transit/restore/",
    "recover, identity/entity/name/, identity/entity",
    "recover, identity/entity/name/, identity/entity-alias"
  })
  void deletedItemsAreWrittenAtTheSameTime(String command, String prefix, String writtenPrefix) {
    String snapshot = vault.snapshot();
    forEachItem(i -> vault.delete(prefix + "app-" + i));
    Meeting writes = connection.meet(8, "(POST|PUT) " + writtenPrefix + "(app-.)?");

    run(command, snapshot, prefix, 8);

    assertThat(writes.tookPlace()).isTrue();
    forEachItem(i -> assertThat(vault.has(prefix + "app-" + i)).isTrue());
  }

  @ParameterizedTest
  @CsvSource({"recover", "undo"})
  void changedRolesAreCheckedAndWrittenAtTheSameTime(String command) {
    String snapshot = vault.snapshot();
    forEachItem(i -> vault.write("auth/approle/role/app-" + i, "{'token_policies':'other'}"));
    Meeting permissionChecks = connection.meet(8, "POST sys/capabilities-self.*role/app-.*");
    Meeting policyReads = connection.meet(8, "GET sys/policies/acl/app-.");
    Meeting writes = connection.meet(8, "(POST|PUT) auth/approle/role/.*");

    run(command, snapshot, "auth/approle/role/", 8);

    assertThat(List.of(permissionChecks, policyReads, writes)).allMatch(Meeting::tookPlace);
    forEachItem(i ->
        assertThat(vault.read("auth/approle/role/app-" + i).toString()).contains("[\"app-" + i));
  }

  @Test
  void parallelismOfOneSendsOneRequestAtATime() {
    String snapshot = vault.snapshot();
    forEachItem(i -> {
      vault.delete("sys/policies/acl/app-" + i, "pki/roles/app-" + i);
      vault.write("auth/approle/role/app-" + i, "{'token_policies':'other'}");
    });
    AtomicInteger most = connection.delay("", 2);

    run("undo", snapshot, "", 1);

    assertThat(most).hasValue(1);
  }

  @Test
  void rateLimitIsWaitedFor() {
    String quota = "sys/quotas/rate-limit/pki";
    vault.write(quota, "{'path':'pki/','rate':12}");
    try {
      String snapshot = vault.snapshot();
      forEachItem(i -> vault.delete("pki/roles/app-" + i));

      run("undo", snapshot, "", 32);
    } finally {
      vault.delete(quota);
    }
    forEachItem(i -> assertThat(vault.has("pki/roles/app-" + i)).isTrue());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "pki/", "pki/roles/app*"})
  void quotaThatWouldBlockTheOperatorTurnsOverlapOff(String quotaPath) {
    addBlockingQuota(quotaPath);
    String snapshot = vault.snapshot();
    forEachItem(i -> vault.delete("pki/roles/app-" + i));
    AtomicInteger most = connection.delay("pki/roles/", 2);

    run("undo", snapshot, "", 8);

    assertThat(most).hasValue(1);
  }

  @ParameterizedTest
  @CsvSource({"undo, 2", "recover, 2", "recover, 8"})
  void blockingQuotaIsAvoidedUpToTheDefaultParallelism(String command, int parallelism) {
    addBlockingQuota("pki/");
    String snapshot = vault.snapshot();
    forEachItem(i -> vault.delete("pki/roles/app-" + i));
    AtomicInteger most = connection.delay("pki/roles/", 20);

    run(command, snapshot, "pki/roles/", parallelism);

    assertThat(most).hasValue(1);
  }

  @Test
  void blockingQuotaThatTheRunBringsBackTurnsOverlapOff() {
    addBlockingQuota("");
    String snapshot = vault.snapshot();
    vault.delete(BLOCKING_QUOTA);
    forEachItem(i -> vault.delete("sys/policies/acl/app-" + i));
    AtomicInteger mostWrites = connection.delayWrites("sys/policies/acl/", 2);

    run("undo", snapshot, "", 8);

    assertThat(vault.has(BLOCKING_QUOTA)).isTrue();
    assertThat(mostWrites).hasValue(1);
  }

  @Test
  void blockingQuotaOfAnotherMountSlowsNothingDown() {
    addBlockingQuota("auth/approle/");
    String snapshot = vault.snapshot();
    forEachItem(i -> vault.delete("pki/roles/app-" + i));
    Meeting writes = connection.meet(2, "(POST|PUT) pki/roles/.*");

    run("undo", snapshot, "", 8);

    assertThat(writes.tookPlace()).isTrue();
  }

  @Test
  void pauseReadsQuotasAtTheSameTimeButWritesThemInTurn() {
    forEachItem(
        i -> vault.write("sys/quotas/rate-limit/q" + i, "{'path':'pki/roles/%s','rate':999}", i));
    try {
      String snapshot = vault.snapshot();
      vault.delete("auth/approle/role/app-0");
      // The pause's own quotas only exist, and so are only read, while clients are blocked.
      List<Meeting> reads = new CopyOnWriteArrayList<>();
      reads.add(
          connection.meet(2, "GET sys/" + Quotas.PAUSE_QUOTA_PREFIX + "-open-(health|leader)"));
      connection.beforeWrite(
          "sys/storage/raft/snapshot",
          () -> reads.add(connection.meet(2, "GET sys/quotas/rate-limit/q.")));
      AtomicInteger mostWrites = connection.delayWrites("sys/quotas/rate-limit/q", 2);

      vault
          .recover(
              connection.cli(), snapshot, "auth/approle/role/app-0", "--exact", "--parallelism=8")
          .assertExitCode(0);

      assertThat(reads).as("before and after the restore").hasSize(2).allMatch(Meeting::tookPlace);
      assertThat(mostWrites).hasValue(1);
    } finally {
      forEachItem(i -> vault.delete("sys/quotas/rate-limit/q" + i));
    }
  }

  @Test
  void undoDescribesTheClusterOnce() {
    String snapshot = vault.snapshot();
    vault.delete("sys/policies/acl/app-0");

    run("undo", snapshot, "", 8);

    assertThat(connection.count("GET sys/plugins/catalog")).isOne();
    assertThat(connection.count("GET sys/policy"))
        .as("the contents, which only restore shows")
        .isZero();
    // One search each: the address, the early checks, the plan, the writes and the verdict.
    assertThat(connection.count("GET sys/seal-status")).isEqualTo(5);
  }

  private static void addBlockingQuota(String path) {
    vault.write(BLOCKING_QUOTA, "{'path':'%s','rate':9999,'block_interval':'5m'}", path);
  }

  private void run(String command, String snapshot, String prefix, int parallelism) {
    String option = "--parallelism=" + parallelism;
    (command.equals("undo")
            ? vault.undo(connection.cli(), snapshot, "--yes", option)
            : vault.recover(connection.cli(), snapshot, prefix, "--overwrite", option))
        .assertExitCode(0);
  }

  private static void forEachItem(IntConsumer action) {
    IntStream.range(0, COUNT).forEach(action);
  }
}

package vaultsnapshot.recovery.pause;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.cluster.AutopilotWatch;
import vaultsnapshot.recovery.cluster.RateLimits;
import vaultsnapshot.recovery.gate.ClientPause;
import vaultsnapshot.recovery.gate.PauseState;
import vaultsnapshot.recovery.gate.PauseState.ClientStatus;
import vaultsnapshot.recovery.restore.check.TargetWarning;
import vaultsnapshot.recovery.restore.send.RestoreEffect;
import vaultsnapshot.recovery.restore.send.RestoreStage;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.items.Quotas;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.seal.SealCipher;
import vaultsnapshot.support.fakes.SimulatedCluster;
import vaultsnapshot.support.snapshots.OpenableSnapshots;
import vaultsnapshot.vault.LogicalApi;

/** Each way in which a pause can end. The recorded snapshots differ by the engine {@code gone/}. */
final class PausedRestoreTest {
  private static final String SLOW = "database/rotate-root/db";

  /** The time of all changed snapshots. */
  private static Instant takenAt;

  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster(3);
  private final DeferredInterrupt interrupt = new DeferredInterrupt(cluster.timer().clock());
  @TempDir private Path folder;
  private final List<RestoreStage> stages = new ArrayList<>();
  private final Map<RestoreStage, Runnable> actions = new EnumMap<>(RestoreStage.class);
  private final List<Optional<Exception>> reported = new ArrayList<>();
  private final List<IOException> reasons = new ArrayList<>();
  private final List<List<String>> disturbances = new ArrayList<>();
  private volatile Duration pausedFor = Duration.ZERO;
  private byte[] archive = OpenableSnapshots.read("snapshot.snap");
  private Duration downloadTime = Duration.ZERO;
  private long sizeBytes;

  @BeforeAll
  static void readTime() throws Exception {
    try (UnsealedSnapshot changed = OpenableSnapshots.openBaoWith(Map.of())) {
      takenAt = changed.takenAt();
    }
  }

  @Test
  void estimateGrowsWithTheTimeForThePlansSnapshot() throws Exception {
    assertThat(plan().schedule().expectedDowntime())
        .isBetween(Duration.ofSeconds(2), Duration.ofSeconds(10));
    downloadTime = Duration.ofMinutes(1);
    assertThat(plan().schedule().expectedDowntime())
        .isBetween(Duration.ofSeconds(90), Duration.ofMinutes(4));
  }

  @Test
  void estimateIncludesTheUpload() throws Exception {
    // 20 Mbit/s.
    cluster.slowDown(Duration.ofMillis(40), Duration.ofNanos(400));
    sizeBytes = 81_000_000;

    PausePlan plan = plan();

    assertThat(plan.schedule().expectedDowntime().toSeconds()).isBetween(37L, 42L);
    assertThat(plan.warnings()).singleElement().isInstanceOf(TargetWarning.SlowUpload.class);
    assertThat(plan.schedule().network().bufferDrainTime(Duration.ofSeconds(1)).toMillis())
        .isBetween(1_600L, 1_700L);
    assertThat(plan.schedule().network().bufferDrainTime(Duration.ofSeconds(33))).isZero();
  }

  @Test
  void newerServerOnlyGivesAWarning() throws Exception {
    cluster.upgradeTo("9.1.0");
    assertThat(plan().warnings()).singleElement().isInstanceOf(TargetWarning.UntestedServer.class);
    assertEnded(run(false), RestoreEffect.APPLIED);
  }

  @Test
  void lengthLeavesOutTheWaitBeforeThePause() throws Exception {
    PausePlan plan = plan();
    runFor(Duration.ofSeconds(60));
    actions.put(RestoreStage.PAUSING, () -> runFor(Duration.ofSeconds(12)));
    assertThat(run(plan, false).duration())
        .isBetween(Duration.ofSeconds(12), Duration.ofSeconds(30));
  }

  @Test
  void fullDiskIsNoticedBeforeThePause() throws Exception {
    sizeBytes = folder.toFile().getUsableSpace();

    PauseResult result = run(false);

    assertThatThrownBy(result::requireSuccess)
        .hasMessageContainingAll("disk space", folder.toString());
    assertThat(stages).isEmpty();
  }

  /** The other run may not have closed its gate yet. */
  @ParameterizedTest
  @ValueSource(strings = {".* sys/capabilities-self", ""})
  void pauseThatBeganAfterPlanningIsNamedAndLeftAlone(String rejectedRequest) throws Exception {
    PausePlan plan = plan();
    LogicalApi api = LogicalApi.of(cluster.session(), "");
    ClientPause.of(RateLimits.read(api), 0, "bob", Instant.EPOCH).store(api);
    cluster.rateLimit(rejectedRequest);

    assertThatThrownBy(run(plan, false)::requireSuccess)
        .hasMessageContainingAll("Another run is pausing this cluster", "bob")
        .hasMessageNotContaining("end-pause");
    assertThat(ClientPause.readCurrent(api)).map(ClientPause::startedBy).hasValue("bob");
  }

  /** Another thread writes the backup. */
  @Test
  void nothingIsSentWithoutTheBackup() throws Exception {
    actions.put(RestoreStage.PAUSING, () -> folder.resolve("backup.snap").toFile().delete());
    PauseResult result = run(false);
    assertThatThrownBy(result::requireSuccess).isInstanceOf(NoSuchFileException.class);
    assertThat(stages).doesNotContain(RestoreStage.SENDING);
    assertEnded(result, RestoreEffect.UNCHANGED);
  }

  @Test
  void quietClusterIsRestoredOnce() throws Exception {
    PauseResult result = run(false);
    assertEnded(result, RestoreEffect.APPLIED);
    assertThat(result.failure()).isEmpty();
    assertThat(stages)
        .containsExactly(
            RestoreStage.PAUSING,
            RestoreStage.SENDING,
            RestoreStage.APPLYING,
            RestoreStage.ENDING_PAUSE);
  }

  @Test
  void snapshotWaitsForARequestThatBeganBeforeThePause() throws Exception {
    actions.put(RestoreStage.PAUSING, () -> runFor(Duration.ofSeconds(12)));
    cluster.onDownload(() -> assertThat(cluster.running()).isEmpty());

    assertEnded(run(false), RestoreEffect.APPLIED);

    assertThat(stages).doesNotContain(RestoreStage.RETRYING_PAUSE);
    assertThat(pausedFor).isGreaterThan(Duration.ofSeconds(10));
  }

  @Test
  void requestWithoutEndIsNamedBeforeAnyPause() throws Exception {
    cluster.running().put("id", "sys/monitor");
    PauseResult result = run(true);
    assertThatThrownBy(result::requireSuccess).hasMessageContaining("PUT sys/monitor");
    assertThat(result.pauseState()).isEqualTo(PauseState.NOT_PAUSED);
    assertThat(stages).isEmpty();
  }

  @Test
  void requestWithoutEndThatPassesThePauseChangesNothing() throws Exception {
    actions.put(RestoreStage.PAUSING, () -> cluster.running().put("id", "sys/monitor"));
    PauseResult result = run(true);
    assertThatThrownBy(result::requireSuccess).hasMessageContaining("PUT sys/monitor");
    assertEnded(result, RestoreEffect.UNCHANGED);
  }

  @Test
  void expiriesDontDisturbABusyCluster() throws Exception {
    makeBusy(Map.of());
    PauseResult result = run(false);
    assertEnded(result, RestoreEffect.APPLIED);
    assertThat(disturbances).isEmpty();
    assertThat(result.mayHaveLostWrites()).isFalse();
    assertThat(result.duration()).isLessThanOrEqualTo(Duration.ofSeconds(2));
  }

  /** Vault stops autopilot 0.5 s after the upload. */
  @Test
  void restoreAvoidsAutopilotsTick() throws Exception {
    Instant tick = cluster.timer().clock().instant();
    List<Long> stops = recordStopsAfter(tick);
    // Without the guard, the stop would come 150 ms before a tick.
    actions.put(
        RestoreStage.SENDING,
        () -> cluster.skip(Duration.ofMillis(4_000 - 150 - millisFromTickToStop(tick))));

    assertEnded(run(false), RestoreEffect.APPLIED);

    assertThat(stops.getFirst()).isBetween(50L, 1_750L);
  }

  private List<Long> recordStopsAfter(Instant tick) {
    List<Long> stops = new CopyOnWriteArrayList<>();
    cluster.becomeVault(tick, AutopilotWatch.PERIOD);
    cluster.onRestore(() -> {
      stops.add(millisFromTickToStop(tick));
      cluster.applySnapshot();
    });
    return stops;
  }

  private long millisFromTickToStop(Instant tick) {
    return (Duration.between(tick, cluster.timer().clock().instant()).toMillis() + 500) % 2_000;
  }

  /** While a node becomes active, it admits requests without its quotas. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void endIsWithheldAfterAnElectionEvenOfTheSameNode(int node) throws Exception {
    cluster.onDownload(() -> cluster.elect(node));

    PauseResult result = run(true);

    assertThatThrownBy(result::requireSuccess).hasMessageContaining("no longer the leader");
    assertEnded(result, RestoreEffect.UNCHANGED);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void serverWithoutAGateIsNamedAndNotChanged(boolean failsRehearsal) throws Exception {
    breakGate(failsRehearsal);

    PauseResult result = run(false);

    assertThatThrownBy(result::requireSuccess)
        .hasMessageContainingAll("OpenBao 2.7.2", "--allow-lost-writes");
    assertEnded(result, RestoreEffect.UNCHANGED);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void serverWithoutAGateGetsTheLowestRateIfWritesMayBeLost(boolean failsRehearsal)
      throws Exception {
    breakGate(failsRehearsal);
    List<String> quotas = new CopyOnWriteArrayList<>();
    cluster.onDownload(
        () -> quotas.add(String.valueOf(cluster.data().get("sys/" + Quotas.PAUSE_QUOTA_PREFIX))));

    PauseResult result = run(true);

    assertEnded(result, RestoreEffect.APPLIED);
    assertThat(quotas).singleElement().asString().contains("\"block_interval\":86400");
    assertThat(result.mayHaveLostWrites()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"true, APPLIED", "false, UNCHANGED"})
  void lateResponseToTheProbeDecides(boolean hasGate, RestoreEffect effect) throws Exception {
    if (!hasGate) {
      cluster.ignoreConflictingQuotas();
    }
    PausePlan plan = plan();
    CompletableFuture<Boolean> mayRespond = new CompletableFuture<>();
    cluster.beforeProbe(mayRespond::join);
    cluster.onDownload(() -> {
      mayRespond.complete(true);
      // The CLI gives no sign that the response has arrived.
      LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
    });

    assertEnded(run(plan, false), effect);
  }

  private void breakGate(boolean failsRehearsal) {
    // The tries end after a time.
    cluster.slowDown(Duration.ofMillis(200), Duration.ZERO);
    if (failsRehearsal) {
      cluster.preventConflictingQuotas();
    } else {
      cluster.ignoreConflictingQuotas();
    }
  }

  @Test
  void pauseWaitsForARotation() throws Exception {
    makeBusy(ldapRoleDueIn(Duration.ofSeconds(1)));
    PausePlan plan = plan();
    // The snapshot of the pause has the time of the following rotation.
    cluster.serve(OpenableSnapshots.archiveWith(ldapRoleDueIn(Duration.ofHours(1))));
    List<Instant> paused = new ArrayList<>();
    actions.put(RestoreStage.PAUSING, () -> paused.add(cluster.timer().clock().instant()));
    assertEnded(run(plan, false), RestoreEffect.APPLIED);
    assertThat(paused.getFirst()).isAfter(takenAt.plusSeconds(7));
  }

  @ParameterizedTest
  @CsvSource({"false, UNCHANGED, 3", "true, APPLIED, 2"})
  void rotationIsRevertedOnlyIfThatIsAllowed(
      boolean mayLoseWrites, RestoreEffect effect, int abortedAttempts) throws Exception {
    PauseResult result = run(planWithSuddenRotation(), mayLoseWrites);

    assertEnded(result, effect);
    assertThat(disturbances).hasSize(abortedAttempts).containsOnly(result.revertedRotations());
    assertThat(result.revertedRotations()).containsExactly("ldap/static-role/app");
  }

  @Test
  void dueRotationThatHasWrittenNothingNeedsNoOtherAttempt() throws Exception {
    PausePlan plan = planWithSuddenRotation();
    actions.clear();

    assertEnded(run(plan, false), RestoreEffect.APPLIED);

    assertThat(disturbances).isEmpty();
  }

  private PausePlan planWithSuddenRotation() throws Exception {
    makeBusy(ldapRoleDueIn(Duration.ofHours(1)));
    PausePlan plan = plan();
    cluster.serve(OpenableSnapshots.archiveWith(ldapRoleDueIn(Duration.ofSeconds(1))));
    return plan;
  }

  @Test
  void planSaysIfRequestsAreHidden() throws Exception {
    cluster.hideRequests();
    assertThat(plan().canListInFlightRequests()).isFalse();
    assertEnded(run(false), RestoreEffect.APPLIED);
  }

  @Test
  void limitsThatChangedDuringTheQuestionStay() throws Exception {
    PausePlan plan = plan();
    cluster.data().put("sys/quotas/rate-limit/new", Json.of("path", "", "rate", 5));
    PauseResult result = run(plan, false);
    assertThatThrownBy(result::requireSuccess).hasMessageContaining("rate limits have changed");
    assertThat(result.pauseState()).isEqualTo(PauseState.NOT_PAUSED);
  }

  @Test
  void pauseThatAnotherCommandEndsIsNoticed() throws Exception {
    cluster.onDownload(() -> cluster.data().put("sys/quotas/config", Json.of()));
    PauseResult result = run(false);
    assertThatThrownBy(result::requireSuccess).hasMessageContaining("or with 'end-pause'");
    assertEnded(result, RestoreEffect.UNCHANGED);
  }

  /** A load balancer can switch to a standby, which serves snapshots of its own data. */
  @Test
  void snapshotThatLacksAnAcknowledgedWriteIsNotRestored() throws Exception {
    actions.put(
        RestoreStage.PAUSING,
        () -> IntStream.range(0, 100_000).forEach(_ -> cluster.writeByItself()));

    PauseResult result = run(true);

    assertThatThrownBy(result::requireSuccess).hasMessageContaining("it is stale");
    assertEnded(result, RestoreEffect.UNCHANGED);
  }

  @Test
  void quotaThatReturnsDuringTheUploadIsNoticed() throws Exception {
    String path = "sys/quotas/rate-limit/own";
    JsonObject quota = Json.of("path", "secret/", "rate", 5);
    cluster.data().put(path, quota);
    actions.put(RestoreStage.SENDING, () -> cluster.data().put(path, quota));

    PauseResult result = run(true);

    assertThatThrownBy(result::requireSuccess).hasMessageContaining("someone else changed");
    assertThat(cluster.restores()).isZero();
  }

  @Test
  void newLeaderEndsThePause() throws Exception {
    cluster.onRestore(() -> {
      cluster.stop(0);
      cluster.after(Duration.ofSeconds(30), () -> cluster.elect(1));
    });
    PauseResult result = run(false);
    assertThatThrownBy(result::requireSuccess).hasMessageContaining("still has its old data");
    assertThat(result.pauseState().status()).isEqualTo(ClientStatus.PAUSE_ENDED);
    assertThat(result.duration()).isBetween(Duration.ofSeconds(30), Duration.ofSeconds(35));
  }

  @Test
  void firstFailureIsKeptIfThePauseCantBeEnded() throws Exception {
    cluster.onRestore(() -> {
      cluster.seal(0);
      // Each search for a leader needs many requests.
      cluster.after(Duration.ofSeconds(4), () -> cluster.skip(Duration.ofMinutes(1)));
    });
    actions.put(
        RestoreStage.ENDING_PAUSE,
        () -> cluster.after(Duration.ofSeconds(8), () -> cluster.skip(Duration.ofMinutes(5))));

    PauseResult result = run(false);

    assertThatThrownBy(result::requireSuccess).hasMessageContaining("audit device");
    assertThat(result.pauseState()).isEqualTo(PauseState.UNKNOWN);
    assertThat(reported).containsExactly(result.failure());
  }

  @ParameterizedTest
  @ValueSource(strings = {"GET", "(POST|PUT|DELETE)"})
  void deniedEndIsReportedOnceAndRetried(String methods) throws Exception {
    actions.put(
        RestoreStage.ENDING_PAUSE,
        () -> {
          cluster.deny(methods + " sys/quotas/");
          cluster.after(Duration.ofSeconds(5), cluster::allowAll);
        });

    assertEnded(run(false), RestoreEffect.APPLIED);

    assertThat(reasons).singleElement().isInstanceOf(VaultException.PermissionDenied.class);
  }

  @Test
  void deniedEndIsReportedAfterAnotherFailure() throws Exception {
    actions.put(
        RestoreStage.ENDING_PAUSE,
        () -> {
          cluster.failAudit();
          cluster.after(Duration.ofSeconds(3), () -> cluster.deny("GET sys/quotas/"));
          cluster.after(Duration.ofSeconds(6), cluster::allowAll);
        });

    assertEnded(run(false), RestoreEffect.APPLIED);

    assertThat(reasons).hasSize(2).last().isInstanceOf(VaultException.PermissionDenied.class);
  }

  @Test
  void interruptionEndsThePause() throws Exception {
    actions.put(RestoreStage.SENDING, () -> Thread.currentThread().interrupt());
    PauseResult result = run(false);
    assertThat(result.failure()).containsInstanceOf(InterruptedException.class);
    assertEnded(result, RestoreEffect.UNCHANGED);
  }

  @ParameterizedTest
  @EnumSource(names = {"APPLYING", "ENDING_PAUSE"})
  void lateInterruptionIsRememberedUntilThePauseHasEnded(RestoreStage stage) throws Exception {
    actions.put(stage, () -> Thread.currentThread().interrupt());

    PauseResult result = run(false);

    assertEnded(result, RestoreEffect.APPLIED);
    assertThat(result.failure()).isEmpty();
    assertThat(interrupt.hasOccurred()).isTrue();
    assertThat(stages).doesNotContain(RestoreStage.WAITING_BEFORE_EXIT);
  }

  @Test
  void pauseStaysWhileAProxyIsStillUploading() throws Exception {
    letProxyTimeOutAndContinue();

    PauseResult result = run(false);

    assertThat(result.pauseState()).isEqualTo(PauseState.UNKNOWN);
    assertThat(stages).endsWith(RestoreStage.WAITING_FOR_UPLOAD);
    assertThat(ClientPause.readCurrent(LogicalApi.of(cluster.session(), ""))).isPresent();
  }

  @Test
  void pauseEndsOnceTheProxysUploadIsOver() throws Exception {
    letProxyTimeOutAndContinue();
    actions.put(
        RestoreStage.WAITING_FOR_UPLOAD,
        () -> cluster.after(Duration.ofSeconds(16), cluster.running()::clear));

    PauseResult result = run(false);

    assertEnded(result, RestoreEffect.UNCLEAR);
    assertThat(result.duration()).isGreaterThan(Duration.ofSeconds(20));
  }

  @Test
  void pauseEndsIfUploadsCantBeListed() throws Exception {
    letProxyTimeOutAndContinue();
    cluster.hideRequests();

    assertEnded(run(true), RestoreEffect.UNCLEAR);
  }

  /** The node lists a canceled upload until it notices that the connection is gone. */
  @Test
  void uploadWithoutItsEndDoesNotProlongThePause() throws Exception {
    actions.put(
        RestoreStage.SENDING,
        () -> {
          cluster.running().put("upload", "sys/storage/raft/snapshot");
          Thread.currentThread().interrupt();
        });

    assertEnded(run(false), RestoreEffect.UNCHANGED);

    assertThat(stages).doesNotContain(RestoreStage.WAITING_FOR_UPLOAD);
  }

  private void letProxyTimeOutAndContinue() {
    cluster.answerUpload(504, Json.of());
    cluster.onRestore(() -> cluster.running().put("upload", "sys/storage/raft/snapshot"));
  }

  /** The process ends 25 s after Ctrl-C. */
  @Test
  void interruptionGivesUpInTimeToSaySo() throws Exception {
    actions.put(
        RestoreStage.SENDING,
        () -> {
          cluster.stop(0);
          Thread.currentThread().interrupt();
        });
    assertThat(run(false).pauseState()).isEqualTo(PauseState.UNKNOWN);
    assertThat(stages).endsWith(RestoreStage.ENDING_PAUSE_BEFORE_EXIT);
    assertThat(pausedFor).isLessThan(Duration.ofSeconds(22));
  }

  /** The plan sees a lease that ends soon, and one expires in each attempt. */
  private void makeBusy(Map<String, JsonObject> more) throws Exception {
    Map<String, JsonObject> records = new HashMap<>(more);
    records.put(
        "sys/expire/id/db/creds/app/1", Json.of("expire_time", takenAt.plusSeconds(30).toString()));
    archive = OpenableSnapshots.archiveWith(records);
    cluster.serve(archive);
    cluster.skip(Duration.between(cluster.timer().clock().instant(), takenAt));
    actions.put(RestoreStage.SENDING, cluster::writeByItself);
  }

  private static Map<String, JsonObject> ldapRoleDueIn(Duration time) {
    return Map.of(
        "core/mounts/1",
        Json.of("table", "mounts", "path", "ldap/", "type", "ldap", "uuid", "1"),
        "logical/1/static-role/app",
        Json.of("static_account", Json.of("next_vault_rotation", takenAt.plus(time).toString())));
  }

  private void runFor(Duration time) {
    cluster.running().put("id", SLOW);
    cluster.after(
        time,
        () -> {
          cluster.writeByItself();
          cluster.running().clear();
        });
  }

  private void assertEnded(PauseResult result, RestoreEffect effect) throws Exception {
    assertThat(result.effect()).as(result::toString).isEqualTo(effect);
    assertThat(cluster.restores()).isEqualTo(effect == RestoreEffect.UNCHANGED ? 0 : 1);
    assertThat(result.pauseState().status()).isEqualTo(ClientStatus.PAUSE_ENDED);
    assertThat(RateLimits.read(LogicalApi.of(cluster.session(), "")).quotasByApiPath()).isEmpty();
    assertThat(ClientPause.readCurrent(LogicalApi.of(cluster.session(), ""))).isEmpty();
  }

  private PausePlan plan() throws IOException, InterruptedException {
    cluster.data().put("sys/plugins/catalog", Json.of("secret", List.of("kv")));
    UnsealedSnapshot current =
        OpenableSnapshots.sealed(archive).unseal(SealCipher.forKey(OpenableSnapshots.shamirKey()));
    UnsealedSnapshot older =
        OpenableSnapshots.sealed(OpenableSnapshots.read("before-disable.snap"))
            .unsealWithKeysOf(current);
    NamespacedMount gone =
        new NamespacedMount("", older.namespace("").mountOf("gone/").orElseThrow());
    return PausePlan.prepare(
        new ClusterWithSnapshot(
            cluster.session(),
            cluster.target(),
            RateLimits.read(LogicalApi.of(cluster.session(), "")),
            new SnapshotMounts(current),
            downloadTime,
            sizeBytes),
        older,
        new PauseContent(List.of(gone), Set.of(), Map.of(), List.of(), List.of()),
        cluster.timer());
  }

  private PauseResult run(boolean mayLoseWrites) throws IOException, InterruptedException {
    return run(plan(), mayLoseWrites);
  }

  private PauseResult run(PausePlan plan, boolean mayLoseWrites) throws IOException {
    Path backup = Files.createFile(folder.resolve("backup.snap"));
    PausePlan chosen = mayLoseWrites ? plan.withLostWritesAllowed() : plan;
    return new PausedRestore(cluster.session(), chosen, new Listener(), cluster.timer(), interrupt)
        .run(new PausedRestore.Options("ann", backup, folder));
  }

  private final class Listener implements PauseListener {
    @Override
    public void onStage(RestoreStage stage) {
      stages.add(stage);
      actions.getOrDefault(stage, () -> {}).run();
    }

    @Override
    public void onDeadlockGuardUnavailable() {}

    @Override
    public void onWaitingForRequests(List<String> requests) {}

    @Override
    public void onPostponed(Duration time) {}

    @Override
    public void onAttemptAborted(List<String> rotatedPaths) {
      disturbances.add(rotatedPaths);
    }

    @Override
    public void onStillPaused(Duration time) {
      pausedFor = time;
    }

    @Override
    public void onCannotEndPauseYet(
        Optional<Exception> first, IOException reason, Optional<String> blockingQuota) {
      reported.add(first);
      reasons.add(reason);
    }
  }
}

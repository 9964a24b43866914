package vaultsnapshot.recovery.restore.send;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.cluster.NetworkSpeed;
import vaultsnapshot.support.fakes.SimulatedCluster;

/** Each way in which a restore can end. */
final class RestoreTest {
  private static final byte[] SNAPSHOT = new byte[20_000];

  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster(3);
  private Restore restore;

  @Test
  void restoreEndsWhenTheMarkIsGone() throws Exception {
    cluster.onRestore(() -> cluster.after(Duration.ofSeconds(10), cluster::applySnapshot));
    run();
    assertThat(restore.effect()).isEqualTo(RestoreEffect.APPLIED);
    assertThat(restore.nodesToRestart(/* mayReplaceRaftTlsKeys= */ false))
        .containsExactly(cluster.address(1), cluster.address(2), cluster.address(0));
  }

  @Test
  void archiveThatEndsEarlyChangesNothing() throws Exception {
    restore =
        new Restore(
            cluster.session(), cluster.target(), NetworkSpeed.LOCAL, _ -> {}, cluster.timer());
    assertThatThrownBy(() ->
            restore.sendAndWait(
                () -> new ByteArrayInputStream(new byte[5]), SNAPSHOT.length, false, () -> {}))
        .hasMessageContaining("too early");
    assertThat(restore.effect()).isEqualTo(RestoreEffect.UNCHANGED);
    assertThat(cluster.restores()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void vaultThatWasKilledMayHaveDeadlocked(boolean isVault) {
    if (isVault) {
      cluster.becomeVault(cluster.timer().clock().instant(), Duration.ofSeconds(2));
    }
    cluster.onRestore(() -> {
      cluster.stop(0);
      cluster.elect(1);
    });

    assertThat(catchThrowable(this::run).toString().contains("Vault deadlocked"))
        .isEqualTo(isVault);
  }

  @ParameterizedTest
  @CsvSource({
    "400, could not verify hash file, UNCHANGED",
    "403, permission denied, UNCHANGED",
    "403, '', UNCHANGED",
    "413, '', UNCHANGED",
    "503, Vault is sealed, UNCHANGED",
    "500, failed to read snapshot file: unexpected EOF, UNCHANGED",
    "500, failed to create temp snapshot file, UNCHANGED",
    "500, local node not active but active cluster node not found, UNCHANGED",
    "408, timeout, UNCLEAR",
    "460, '', UNCLEAR",
    "499, '', UNCLEAR",
    "500, failed to get the response, UNCLEAR",
    "500, internal error, UNCLEAR",
    "503, no upstream, UNCLEAR",
    "302, '', UNCLEAR"
  })
  void markerCountsOnlyAfterARefusal(int status, String error, RestoreEffect expected) {
    cluster.onRestore(() -> {});
    cluster.answerUpload(status, error.isEmpty() ? Json.of() : Json.of("errors", List.of(error)));

    assertThatThrownBy(this::run).hasMessageContaining(" " + status);
    assertThat(restore.effect()).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void refusalIsUnclearIfTheMarkerIsGoneOrUnreadable(boolean isGone) {
    cluster.onRestore(isGone ? cluster::applySnapshot : cluster::failAudit);
    cluster.answerUpload(403, Json.of("errors", List.of("permission denied")));

    assertThatThrownBy(this::run).hasMessageContaining("may have been restored");
    assertThat(restore.effect()).isEqualTo(RestoreEffect.UNCLEAR);
  }

  @Test
  void successorOfASealedNodeConfirmsItsRefusal() {
    cluster.onRestore(() -> {
      cluster.seal(0);
      cluster.after(Duration.ofSeconds(5), () -> cluster.elect(1));
    });
    cluster.answerUpload(503, Json.of("errors", List.of("Vault is sealed")));

    assertThatThrownBy(this::run).hasMessageContaining("sealed");
    assertThat(restore.effect()).isEqualTo(RestoreEffect.UNCHANGED);
  }

  @Test
  void nodeThatNoLongerLeadsGetsNothing() {
    cluster.elect(1);
    assertThatThrownBy(this::run).hasMessageContaining("no longer the leader");
    assertThat(restore.effect()).isEqualTo(RestoreEffect.UNCHANGED);
  }

  @Test
  void nodeThatGoesOnWithItsOldDataIsNoSuccess() {
    cluster.onRestore(() -> {});
    assertThatThrownBy(this::run).hasMessageContaining("still serving its old data");
    assertThat(restore.effect()).isEqualTo(RestoreEffect.UNCLEAR);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void newLeaderShowsAtOnceWhetherTheDataIsBack(boolean replicated) {
    Instant start = cluster.timer().clock().instant();
    cluster.onRestore(() -> {
      cluster.stop(0);
      cluster.after(
          Duration.ofSeconds(10),
          () -> {
            if (replicated) {
              cluster.applySnapshot();
            }
            cluster.elect(2);
          });
    });

    Throwable failure = catchThrowable(this::run);

    assertThat(restore.effect())
        .isEqualTo(replicated ? RestoreEffect.APPLIED : RestoreEffect.UNCHANGED);
    assertThat(failure == null).isEqualTo(replicated);
    assertThat(restore.activeNodeSession().node().address()).isEqualTo(cluster.address(2));
    assertThat(cluster.timer().clock().instant()).isBefore(start.plusSeconds(15));
  }

  @ParameterizedTest
  @CsvSource({"20, false", "40, true"})
  void slowNodeIsReportedWhileTheRestoreKeepsWaiting(int seconds, boolean reported)
      throws Exception {
    List<RestoreStage> stages = new ArrayList<>();
    cluster.onRestore(() -> {
      cluster.stop(0);
      cluster.after(Duration.ofSeconds(1), () -> cluster.skip(Duration.ofSeconds(seconds - 3)));
      cluster.after(
          Duration.ofSeconds(seconds),
          () -> {
            cluster.applySnapshot();
            cluster.elect(2);
          });
    });
    restore =
        new Restore(
            cluster.session(), cluster.target(), NetworkSpeed.LOCAL, stages::add, cluster.timer());

    restore.sendAndWait(() -> new ByteArrayInputStream(SNAPSHOT), SNAPSHOT.length, false, () -> {});

    assertThat(stages.contains(RestoreStage.STILL_APPLYING)).isEqualTo(reported);
    assertThat(restore.effect()).isEqualTo(RestoreEffect.APPLIED);
  }

  @Test
  void silenceEndsAfterTenMinutes() {
    cluster.onRestore(() -> {
      cluster.stop(0);
      cluster.after(Duration.ofSeconds(3), () -> cluster.skip(Duration.ofSeconds(30)));
      cluster.after(Duration.ofSeconds(36), () -> cluster.skip(Duration.ofMinutes(10)));
    });
    assertThatThrownBy(this::run).hasMessageContaining("within 10 minutes");
    assertThat(restore.effect()).isEqualTo(RestoreEffect.UNCLEAR);
  }

  @Test
  void activeNodeThatRefusesAllRequestsIsNamedAsSuch() {
    cluster.onRestore(cluster::failAudit);
    assertThatThrownBy(this::run)
        .hasMessageContainingAll("is active, but rejects", "500", "audit device");
    assertThat(restore.effect()).isEqualTo(RestoreEffect.UNCLEAR);
  }

  @Test
  void sealedNodeWithoutSuccessorIsUnclear() {
    cluster.onRestore(() -> {
      cluster.seal(0);
      // Each search for a leader needs many requests.
      cluster.after(Duration.ofSeconds(4), () -> cluster.skip(Duration.ofMinutes(1)));
    });
    assertThatThrownBy(this::run).hasMessageContaining("audit device");
    assertThat(restore.effect()).isEqualTo(RestoreEffect.UNCLEAR);
  }

  @Test
  void sealedNodeWithSuccessorHasChangedNothing() {
    cluster.onRestore(() -> {
      cluster.seal(0);
      cluster.elect(1);
    });
    assertThatThrownBy(this::run).hasMessageContaining(cluster.address(1) + " is active now");
    assertThat(restore.effect()).isEqualTo(RestoreEffect.UNCHANGED);
  }

  @Test
  void nodesThatSealThemselvesAreUnsealed() throws Exception {
    cluster.onRestore(() -> {
      cluster.applySnapshot();
      cluster.seal(0);
      cluster.seal(1);
    });
    apply();

    restore.unsealIfSealed(List.of(new byte[32]));

    assertThat(restore.effect()).isEqualTo(RestoreEffect.APPLIED);
    assertThat(restore.nodesToRestart(/* mayReplaceRaftTlsKeys= */ false))
        .containsExactly(cluster.address(2));
  }

  /** Only the last node can lead, and it seals itself long after the first one. */
  @Test
  void standbyThatSealsItselfLateIsUnsealed() throws Exception {
    cluster.onRestore(() -> {
      cluster.applySnapshot();
      cluster.seal(0);
      cluster.stop(1);
      cluster.elect(1);
      cluster.after(
          Duration.ofSeconds(45),
          () -> {
            cluster.seal(2);
            cluster.elect(2);
          });
    });
    apply();

    restore.unsealIfSealed(List.of(new byte[32]));

    assertThat(restore.effect()).isEqualTo(RestoreEffect.APPLIED);
    assertThat(restore.nodesToRestart(/* mayReplaceRaftTlsKeys= */ false))
        .containsExactly(cluster.address(1));
  }

  @Test
  void standbyIsAwaitedAlthoughAnotherNodeIsActive() throws Exception {
    cluster.onRestore(() -> {
      cluster.applySnapshot();
      cluster.seal(0);
      cluster.seal(1);
      cluster.after(Duration.ofSeconds(10), () -> cluster.seal(2));
    });
    apply();

    restore.unsealIfSealed(List.of(new byte[32]));

    assertThat(restore.nodesToRestart(/* mayReplaceRaftTlsKeys= */ false)).isEmpty();
  }

  private void run() throws IOException, InterruptedException {
    apply();
    restore.requireRestoredIfNodeSealed();
  }

  private void apply() throws IOException, InterruptedException {
    restore =
        new Restore(
            cluster.session(), cluster.target(), NetworkSpeed.LOCAL, _ -> {}, cluster.timer());
    restore.sendAndWait(() -> new ByteArrayInputStream(SNAPSHOT), SNAPSHOT.length, false, () -> {});
  }
}

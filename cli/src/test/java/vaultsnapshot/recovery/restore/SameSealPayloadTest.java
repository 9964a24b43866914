package vaultsnapshot.recovery.restore;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.restore.check.ClusterComparison;
import vaultsnapshot.recovery.restore.check.IncomingSnapshot;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.edit.ConfigFileDeclarations;
import vaultsnapshot.recovery.snapshot.edit.RewriteReport;
import vaultsnapshot.support.plans.Comparisons;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

final class SameSealPayloadTest {
  @Test
  void conflictsAreRemovedEvenIfTheRecoveryKeysCantBeKept() throws Exception {
    ClusterComparison rekeyed =
        Comparisons.of(ClusterComparison.SourceRelation.SAME_CLUSTER, "vault-1.15.3-awskms", false);
    UnsealedSnapshot snapshot =
        OpenableSnapshots.openBaoWith(
            Map.of(
                "core/audit",
                Json.of("entries", List.of(Json.of("table", "audit-config", "path", "old/")))));
    UnsealedSnapshot withoutRecoveryKey = OpenableSnapshots.openBao();
    SameSealPayload sameSeal =
        new SameSealPayload(
            new IncomingSnapshot.SameSeal(rekeyed, null, null, true),
            InputStream::nullInputStream,
            0,
            new RewriteReport(),
            false);
    BestEffortChecks checks = new BestEffortChecks();

    SameSealPayload fitted =
        sameSeal.adaptedToTarget(
            ConfigFileDeclarations.NONE, snapshot, Optional.of(withoutRecoveryKey), checks);

    assertThat(checks.firstSkipReason().orElseThrow()).contains("no recovery key");
    assertThat(fitted.keepsRecoveryKeys()).isFalse();
    assertThat(fitted.report().skipped()).singleElement().asString().contains("sys/audit/old/");
  }
}

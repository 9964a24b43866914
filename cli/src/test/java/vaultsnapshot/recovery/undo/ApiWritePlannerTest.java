package vaultsnapshot.recovery.undo;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.recovery.merge.MergeInputs;
import vaultsnapshot.recovery.merge.MergeResult;
import vaultsnapshot.recovery.merge.WantedWrite;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.support.plans.SampleMerge;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

final class ApiWritePlannerTest {
  @ParameterizedTest
  @CsvSource({"secret K db new version:2 ends, true", "secret K db new version:2, false"})
  void planSaysIfTheReplacedVersionWasGoingToExpire(String after, boolean isSaid) throws Exception {
    // The engine's settings are reverted too, so the planner doesn't read them from the snapshot.
    MergeInputs inputs =
        SampleMerge.states(
            "engine K kv/", "kv-config K 5; secret K db old", "kv-config K 6;" + after, "=");
    List<WantedWrite> wanted = MergeResult.of(inputs, SampleMerge.selection("")).wantedWrites();

    try (UnsealedSnapshot fresh = OpenableSnapshots.incident("after")) {
      RoutedWrite write =
          new ApiWritePlanner(new SnapshotMounts(fresh), wanted)
              .plan((WantedWrite.KvSecret) wanted.getLast());

      assertThat(write.difference().hasRemark(SideEffect.REPLACES_EXPIRING_VERSION))
          .isEqualTo(isSaid);
    }
  }
}

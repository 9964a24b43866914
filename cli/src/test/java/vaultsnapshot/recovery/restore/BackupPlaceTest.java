package vaultsnapshot.recovery.restore;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.recovery.restore.check.ClusterComparison;
import vaultsnapshot.support.plans.Comparisons;

final class BackupPlaceTest {
  @ParameterizedTest
  @CsvSource(
      useHeadersInDisplayName = true,
      textBlock =
          """
          source,        new cluster, wanted, own folder, place
          TARGET,        false,       true,   true,       FOLDER
          TARGET,        false,       true,   false,      LOCAL_FILE
          TARGET,        false,       false,  true,       NONE
          OTHER_NODES,   false,       true,   true,       LOCAL_FILE
          OTHER_CLUSTER, false,       true,   true,       FOLDER
          OTHER_CLUSTER, true,        true,   true,       NONE
          """)
  void backupNeverGoesIntoAFolderThatMayBeAnotherClusters(
      ClusterComparison.SourceRelation source,
      boolean newCluster,
      boolean wanted,
      boolean ownFolder,
      BackupPlace expected)
      throws Exception {
    ClusterComparison comparison = Comparisons.of(source, "awskms", newCluster);

    assertThat(BackupPlace.choose(comparison, wanted, () -> ownFolder)).isEqualTo(expected);
  }
}

package vaultsnapshot.recovery.restore;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.recovery.restore.check.ClusterComparison;
import vaultsnapshot.support.plans.Comparisons;

final class BackupLocationTest {
  @ParameterizedTest
  @CsvSource(
      useHeadersInDisplayName = true,
      textBlock =
          """
          source,              new cluster, wanted, own folder, place
          SAME_CLUSTER,        false,       true,   true,       S3_PREFIX
          SAME_CLUSTER,        false,       true,   false,      LOCAL_FILE
          SAME_CLUSTER,        false,       false,  true,       NONE
          SAME_ID_OTHER_NODES, false,       true,   true,       LOCAL_FILE
          OTHER_CLUSTER,       false,       true,   true,       S3_PREFIX
          OTHER_CLUSTER,       true,        true,   true,       NONE
          """)
  void backupNeverGoesIntoAFolderThatMayBeAnotherClusters(
      ClusterComparison.SourceRelation source,
      boolean newCluster,
      boolean wanted,
      boolean ownFolder,
      BackupLocation expected)
      throws Exception {
    ClusterComparison comparison = Comparisons.of(source, "awskms", newCluster);

    assertThat(BackupLocation.choose(comparison, wanted, () -> ownFolder)).isEqualTo(expected);
  }
}

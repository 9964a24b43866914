package vaultsnapshot.recovery.restore;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.recovery.restore.check.ClusterComparison;
import vaultsnapshot.recovery.restore.check.RestorePurpose;
import vaultsnapshot.support.plans.Comparisons;

final class RestoreMethodTest {
  @ParameterizedTest
  @CsvSource(
      useHeadersInDisplayName = true,
      textBlock =
          """
          source,              target seal, new cluster, old cluster, may use KMS, method
          SAME_CLUSTER,        awskms,      false,       UNKNOWN,     true,        SAME_SEAL
          SAME_CLUSTER,        static,      false,       UNKNOWN,     false,       REWRITTEN
          SAME_CLUSTER,        awskms,      false,       TEST_COPY,   false,       REWRITTEN
          SAME_ID_OTHER_NODES, awskms,      false,       UNKNOWN,     true,        REWRITTEN
          OTHER_CLUSTER,       awskms,      false,       MOVE,        true,        REWRITTEN
          OTHER_CLUSTER,       awskms,      false,       MOVE,        false,       SAME_SEAL
          OTHER_CLUSTER,       awskms,      false,       TEST_COPY,   false,       REWRITTEN
          SAME_CLUSTER,        awskms,      false,       MOVE_WITH_NEW_KEYS, false, REWRITTEN
          OTHER_CLUSTER,       awskms,      false,       MOVE_WITH_NEW_KEYS, false, REWRITTEN
          OTHER_CLUSTER,       static,      true,        UNKNOWN,     true,        SAME_SEAL
          OTHER_CLUSTER,       static,      true,        TEST_COPY,   true,        REWRITTEN
          """)
  void methodDependsOnSourceSealAndAnswer(
      ClusterComparison.SourceRelation source,
      String seal,
      boolean newCluster,
      RestorePurpose purpose,
      boolean mayUseKms,
      RestoreMethod expected)
      throws Exception {
    ClusterComparison comparison = Comparisons.of(source, seal, newCluster);

    assertThat(RestoreMethod.choose(comparison, purpose, _ -> mayUseKms)).isEqualTo(expected);
  }
}

package vaultsnapshot.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.support.fakes.NoAws;

final class BackupStackTest {
  @ParameterizedTest
  @CsvSource({
    "ROLLBACK_COMPLETE, aws cloudformation delete-stack --region eu-west-1 --stack-name backups",
    "ROLLBACK_COMPLETE, MemoryMegabytes=512",
    "ROLLBACK_FAILED, aws cloudformation delete-stack",
    "ROLLBACK_IN_PROGRESS, Wait until",
    "CREATE_IN_PROGRESS, Wait until",
    "UPDATE_ROLLBACK_IN_PROGRESS, Wait until",
    "UPDATE_ROLLBACK_FAILED, aws cloudformation continue-update-rollback",
    "DELETE_FAILED, Delete the stack again",
    "REVIEW_IN_PROGRESS, Deploy the stack again",
    "CREATE_FAILED, Deploy the stack again"
  })
  void stackWithoutFunctionGetsAdviceThatCloudFormationAccepts(String state, String advice) {
    assertThatThrownBy(stack(state, Map.of())::requireUsable)
        .hasMessageContainingAll(state, advice);
  }

  @Test
  void anotherApplicationIsNotToBeDeployedOver() {
    assertThatThrownBy(stack("UPDATE_COMPLETE", Map.of("BucketName", "shop"))::requireUsable)
        .hasMessageContaining("belongs to another application");
  }

  @Test
  void backupIsOverdueAfterMaxAgeAndTheTimeout() {
    Map<String, String> parameters = Map.of("MaxAgeHours", "3", "TimeoutMinutes", "30");

    assertThat(stack("CREATE_COMPLETE", parameters).maxSnapshotAge()).hasMinutes(3 * 60 + 30);
  }

  private static BackupStack stack(String state, Map<String, String> parameters) {
    AwsClients aws = new AwsClients(NoAws.sessions(), "eu-west-1", Optional.empty());
    return new BackupStack(
        aws,
        "backups",
        "id",
        state,
        Instant.EPOCH,
        Instant.EPOCH,
        parameters,
        Map.of(),
        new StackResources(aws, "stack"));
  }
}

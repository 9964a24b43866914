package vaultsnapshot.recovery.restore.send;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.vault.http.VaultException;

final class StandbyRejectionTest {
  private final VaultException refused = new VaultException("permission denied");
  private final VaultException cutOff = new VaultException.CutOff("stopped reading", refused);

  @Test
  void onlyAnEarlyCutOffIsWorthAnotherUpload() {
    assertThat(StandbyRejection.mayHaveCaused(cutOff, Duration.ofSeconds(2))).isTrue();
    assertThat(StandbyRejection.mayHaveCaused(cutOff, Duration.ofSeconds(30))).isFalse();
    assertThat(StandbyRejection.mayHaveCaused(refused, Duration.ofSeconds(2))).isFalse();
  }
}

package vaultsnapshot.recovery.restore;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.vault.http.VaultException;

final class StandbyRejectionTest {
  private static final VaultException REFUSED = new VaultException("permission denied");
  private static final VaultException CUT_OFF =
      new VaultException.CutOff("stopped reading", REFUSED);

  @Test
  void onlyAnEarlyCutOffIsWorthAnotherUpload() {
    assertThat(StandbyRejection.explains(CUT_OFF, Duration.ofSeconds(2))).isTrue();
    assertThat(StandbyRejection.explains(CUT_OFF, Duration.ofSeconds(30))).isFalse();
    assertThat(StandbyRejection.explains(REFUSED, Duration.ofSeconds(2))).isFalse();
  }
}

package vaultsnapshot.recovery.snapshot.seal;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static vaultsnapshot.support.snapshots.OpenableSnapshots.combine;
import static vaultsnapshot.support.snapshots.OpenableSnapshots.shares;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ShamirSharesTest {
  private static final List<String> SHARES = shares();
  private static final String HEX_SHARE =
      "1c6a32fcffee3f8564752c21e68cd8ec4080d8fe95a297e667ddecc9309263d480";

  @Test
  void anyThreeSharesGiveTheSameKey() throws IOException {
    byte[] key = combine(SHARES.get(0), SHARES.get(1), SHARES.get(2));
    assertThat(combine(SHARES.get(4), SHARES.get(2), SHARES.get(3))).isEqualTo(key);
    assertThat(combine(SHARES.get(1), HEX_SHARE, SHARES.get(4))).isEqualTo(key);
    assertThat(combine(SHARES.get(0), SHARES.get(1))).isNotEqualTo(key);
  }

  @Test
  void shareThatIsEnteredTwiceIsRefused() {
    assertThatThrownBy(() -> combine(SHARES.get(0), SHARES.get(1), SHARES.get(0)))
        .hasMessage("An unseal key was entered twice. Enter each key only once.");
  }

  @Test
  void incompleteKeyIsNoShare() {
    assertThat(KeyLine.keysIn(SHARES.get(0).substring(4).getBytes(US_ASCII))).isEmpty();
    assertThat(KeyLine.keysIn("not-a-key!".getBytes(US_ASCII))).isEmpty();
  }
}

package vaultsnapshot.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class DialogTest {
  @Test
  void onlyACheckedKeyMayLeaveTheScreen() {
    OutputState outputState = new OutputState();
    outputState.markSealKeyVerified("");
    outputState.markSealKeyVerified("arn:own");

    assertThat(outputState.textKindForSealKey("KMS key arn:own")).isEqualTo(TextKind.EXPLANATION);
    assertThat(outputState.textKindForSealKey("KMS key arn:forged/arn:own"))
        .isEqualTo(TextKind.ESSENTIAL);
  }

  @Test
  void explanationsStayIfThePromptHasNoDetails() {
    assertThat(OutputMode.COMPACT.withoutDetails().shows(TextKind.EXPLANATION)).isTrue();
  }

  @Test
  void statusLineNeverWraps() {
    assertThat(new Layout.TerminalSize(40, 10).truncate("Reading s3://bucket"))
        .isEqualTo("Reading s");
  }
}

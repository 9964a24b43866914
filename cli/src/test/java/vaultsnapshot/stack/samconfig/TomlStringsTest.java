package vaultsnapshot.stack.samconfig;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class TomlStringsTest {
  /** TOML counts DEL as a control character, and allows it only as a code point. */
  @Test
  void controlCharactersAreWrittenAsCodePoints() {
    assertThat(TomlStrings.quote("a\n\u007f\"")).isEqualTo("\"a\\u000a\\u007f\\\"\"");
  }
}

package vaultsnapshot.recovery.recover.model;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

final class RequestedPathTest {
  /** In quadratic time, this many spaces would take hours. */
  @Test
  @Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void onlyTheEndOfAPathIsSearchedForSpaces() {
    String path = "kv/a" + " ".repeat(4_000_000) + "b";

    assertThat(RequestedPath.of(path + "/ \t").withoutTrailingSlashOrSpace())
        .isEqualTo(RequestedPath.of(path));
  }
}

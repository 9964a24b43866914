package vaultsnapshot.core.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.config.StorageSettings;

final class SnapshotNameTest {
  private static final Instant TIME = Instant.parse("2026-11-22T02:00:00Z");
  private static final SnapshotName SCHEDULED = new SnapshotName("prod", TIME, Optional.empty());
  private static final SnapshotName MANUAL =
      new SnapshotName("prod", TIME, Optional.of("before-upgrade"));

  @Test
  void scheduledSnapshotIsNamedAfterItsTime() {
    assertThat(SCHEDULED.key()).isEqualTo("prod/20261122T020000Z.snap");
    assertThat(SCHEDULED.receiptKey()).isEqualTo("prod/20261122T020000Z.json");
    assertThat(SCHEDULED.isManual()).isFalse();
  }

  @Test
  void manualSnapshotHasItsLabelInItsName() {
    assertThat(MANUAL.key()).isEqualTo("prod/20261122T020000Z-before-upgrade.snap");
    assertThat(MANUAL.receiptKey()).isEqualTo("prod/20261122T020000Z-before-upgrade.json");
    assertThat(MANUAL.isManual()).isTrue();
  }

  @Test
  void fractionsOfASecondAreIgnored() {
    assertThat(new SnapshotName("prod", TIME.plusMillis(999), Optional.empty()))
        .isEqualTo(SCHEDULED);
  }

  @Test
  void keysCanBeParsed() {
    Random random = new Random(7);
    for (int round = 0; round < 1_000; round++) {
      Instant time = Instant.ofEpochSecond(random.nextLong(0, 253_402_300_800L));
      SnapshotName name =
          new SnapshotName(
              "prod-1", time, Optional.of("l" + round).filter(label -> random.nextBoolean()));
      assertThat(SnapshotName.parse("prod-1", name.key())).contains(name);
      assertThat(SnapshotName.parseReceipt("prod-1", name.receiptKey())).contains(name);
      assertThat(SnapshotName.parse("prod-1", name.receiptKey())).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "prod",
        "prod/",
        "prod/.snap",
        "vault/other/20261122T020000Z.snap",
        "prod/more/20261122T020000Z.snap",
        "prod/20261122T020000Z.snap.bak",
        "prod/20261122T020000Z.SNAP",
        "prod/20261122T020000Z",
        "prod/20261122T020000.snap",
        "prod/20261132T020000Z.snap",
        "prod/20260230T020000Z.snap",
        "prod/20261122T240000Z.snap",
        "prod/20261122T020060Z.snap",
        "prod/20261122T020000Z-.snap",
        "prod/20261122T020000Z--a.snap",
        "prod/20261122T020000Z-A.snap",
        "prod/20261122T020000Z-a/b.snap",
        "prod/20261122T020000Z-a\n.snap",
        "prod/x20261122T020000Z.snap"
      })
  void otherKeysAreIgnored(String key) {
    assertThat(SnapshotName.parse("prod", key)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "-a", "A", "a_b", "a b", "a/b", "ä", "a.snap"})
  void invalidLabelIsRefused(String label) {
    assertThat(StorageSettings.isValidSnapshotLabel(label)).isFalse();
    assertThatThrownBy(() -> new SnapshotName("prod", TIME, Optional.of(label)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("label '" + label + "'");
  }

  @Test
  void labelHasAtMost63Characters() {
    assertThat(StorageSettings.isValidSnapshotLabel("a".repeat(63))).isTrue();
    assertThat(StorageSettings.isValidSnapshotLabel("a".repeat(64))).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", ".", "..", "a/b", "a b", "-a", "ä"})
  void invalidClusterNameIsRefused(String cluster) {
    assertThatThrownBy(() -> new SnapshotName(cluster, TIME, Optional.empty()))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void yearAfter9999IsRefused() {
    assertThatThrownBy(() -> new SnapshotName("prod", Instant.MAX, Optional.empty()))
        .isInstanceOf(IllegalArgumentException.class);
  }
}

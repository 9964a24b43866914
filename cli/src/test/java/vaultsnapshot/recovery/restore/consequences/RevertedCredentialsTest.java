package vaultsnapshot.recovery.restore.consequences;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import vaultsnapshot.recovery.restore.consequences.ExternallyUsedSecrets.CryptoKey;
import vaultsnapshot.recovery.restore.consequences.ExternallyUsedSecrets.Password;
import vaultsnapshot.recovery.snapshot.items.ItemTable;
import vaultsnapshot.recovery.snapshot.items.ParsedStorageKey;

/** Which keys and passwords a repair must bring forward, and which it must leave alone. */
final class RevertedCredentialsTest {
  private static final Instant NOW = Instant.ofEpochSecond(1000);
  private static final String KEY = "transit/keys/k";
  private static final String ROLE = "database/static-roles/app";

  @Test
  void onlyVersionsThatTheSnapshotLacksAreLost() {
    assertThat(lostVersions(Map.of(1L, "a"), Map.of(1L, "a", 2L, "b", 3L, "c")))
        .containsExactly(2L, 3L);
    assertThat(lostVersions(Map.of(1L, "a"), Map.of(1L, "created again"))).containsExactly(1L);
    assertThat(lostVersions(Map.of(2L, "b"), Map.of(1L, "a", 2L, "b")))
        .as("min_decryption_version was lowered")
        .isEmpty();
  }

  @Test
  void repairLeavesOutAKeyThatWouldReplaceTheSnapshotsVersions() {
    ExternallyUsedSecrets snapshot = key(Map.of(1L, "a"));
    assertThat(RevertedCredentials.between(snapshot, key(Map.of(2L, "b"), 1), NOW).pathsToRecover())
        .as("min_decryption_version was raised")
        .containsExactly(KEY);
    assertThat(RevertedCredentials.between(snapshot, key(Map.of(2L, "b"), 2), NOW).pathsToRecover())
        .as("trimmed")
        .isEmpty();
    assertThat(
            RevertedCredentials.between(snapshot, key(Map.of(1L, "other")), NOW).pathsToRecover())
        .as("created again")
        .isEmpty();
  }

  @Test
  void undoingARestoreNeedsNoRepair() {
    assertThat(lostVersions(Map.of(1L, "a", 2L, "b"), Map.of(1L, "a"))).isEmpty();
    assertThat(between(role("newer", 900, 2000), role("older", 800, 1900)).pathsToRecover())
        .isEmpty();
  }

  @Test
  void roleThatIsDueGetsNoRepair() {
    Password current = role("newer", 950, 2000);

    assertThat(between(role("older", 800, 1001), current))
        .isEqualTo(new RevertedCredentials(List.of(), List.of(ROLE), List.of()));
    assertThat(between(role("older", 800, 1000), current))
        .isEqualTo(new RevertedCredentials(List.of(), List.of(), List.of(ROLE)));
  }

  private static List<Long> lostVersions(Map<Long, String> snapshot, Map<Long, String> current) {
    return RevertedCredentials.between(key(snapshot), key(current), NOW).lostKeys().stream()
        .flatMap(key -> key.versions().stream())
        .toList();
  }

  private static ExternallyUsedSecrets key(Map<Long, String> versions) {
    return key(versions, 1);
  }

  private static ExternallyUsedSecrets key(Map<Long, String> versions, long trimmedBelow) {
    ParsedStorageKey parsedKey =
        new ParsedStorageKey(
            ItemTable.recordTypeOf("transit", "policy/k"),
            "",
            "transit/",
            "logical/1/",
            "policy/k");
    return new ExternallyUsedSecrets(
        Map.of(KEY, new CryptoKey(KEY, parsedKey, new TreeMap<>(versions), trimmedBelow)),
        Map.of(),
        Set.of(parsedKey.mountStoragePrefix()),
        Set.of(""));
  }

  private static Password role(String hash, long rotatedAt, long dueAt) {
    return new Password(
        ROLE,
        hash,
        Optional.of(Instant.ofEpochSecond(rotatedAt)),
        Optional.of(Instant.ofEpochSecond(dueAt)));
  }

  private static RevertedCredentials between(Password snapshot, Password current) {
    return RevertedCredentials.between(
        new ExternallyUsedSecrets(Map.of(), Map.of(ROLE, snapshot), Set.of(), Set.of("")),
        new ExternallyUsedSecrets(Map.of(), Map.of(ROLE, current), Set.of(), Set.of("")),
        NOW);
  }
}

package vaultsnapshot.recovery.merge;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.plans.SampleMerge.revert;
import static vaultsnapshot.support.plans.SampleMerge.states;
import static vaultsnapshot.support.plans.SampleMerge.undo;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.items.StorageKeyParser;
import vaultsnapshot.recovery.snapshot.items.StoredItem;
import vaultsnapshot.support.plans.SampleMerge;
import vaultsnapshot.support.plans.SampleState;
import vaultsnapshot.support.snapshots.CraftedSnapshot;

/** {@link SampleState} and {@link SampleMerge} explain the tables. */
final class CredentialRulesTest {
  private static final String OLD_CREDENTIALS = "old-credentials:auth/";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # now                      | options               | result
          hmac_key=two role_id=run   | old-credentials:auth/ | write auth/approle/role/r
          hmac_key=two role_id=run   | ''                    | KEPT_CREDENTIALS auth/approle/role/r
          hmac_key=two role_id=later | old-credentials:auth/ | KEPT_CREDENTIALS auth/approle/role/r
          """)
  void roleOfARunGivesWayOnlyOnRequestAndWithoutLaterCredentials(
      String now, String options, String result) {
    String role = "item approle role/r ";
    MergeInputs inputs =
        states(role + "hmac_key=one role_id=old", role + "hmac_key=two role_id=run", role + now);

    assertThat(revert(inputs, options)).startsWith(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # is a run | ends now | result
          false      | true     | write pki/key/a name=a private_key=old with old credentials
          true       | false    | write pki/key/a name=a private_key=old with old credentials
          true       | true     | KEPT_CREDENTIALS pki/key/a (key material)
          """)
  void keyStaysIfItCouldBeFromAfterTheRun(boolean isRun, boolean endsNow, String result) {
    ClusterState old = SampleState.of("key K name=a private_key=old");
    ClusterState now = SampleState.of("key L name=a private_key=new");

    assertThat(undo(new MergeInputs(old, now, now, UndoMode.of(isRun, endsNow)))).isEqualTo(result);
  }

  @Test
  void oldPasswordDoesNotReplaceALaterAccount() {
    MergeInputs inputs =
        states(
            "login L l/ type:ldap",
            "item L config url=old bindpass=old",
            "item L config url=old bindpass=run",
            "item L config url=later bindpass=run");

    assertThat(revert(inputs, OLD_CREDENTIALS)).startsWith("KEPT_CREDENTIALS");
  }

  @Test
  void revertReportsTheSigningKeysThatItKeeps() {
    String key = "item identity oidc_tokens/named_keys/k signing_key=";
    MergeInputs inputs = states(key + "{key_id:old}", key + "{key_id:run}", "=");

    assertThat(revert(inputs, ""))
        .isEqualTo("KEPT_SIGNING_KEYS_AFTER_RUN identity/oidc/key/k (keys)");
    assertThat(undo(inputs)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"INCIDENT", "EARLIER_RUN"})
  void secretIdThatWasRevokedLaterStaysRevoked(UndoMode mode) throws IOException {
    MergeInputs inputs =
        new MergeInputs(
            roleWith("lost kept revoked"), roleWith("kept revoked"), roleWith("kept"), mode);

    WantedWrite.OrdinaryItem write =
        (WantedWrite.OrdinaryItem)
            MergeResult.of(inputs, SampleMerge.selection(OLD_CREDENTIALS))
                .wantedWrites()
                .getFirst();

    assertThat(write.wanted().orElseThrow().secretIdStorageKeys(_ -> true))
        .map(key -> key.substring(key.lastIndexOf('/') + 1))
        .containsExactlyInAnyOrder("lost", "kept");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # secret IDs now   | result
          kept revived       | write
          kept               | write
          kept revived later | KEPT_CREDENTIALS
          """)
  void revertKeepsSecretIdsThatWereIssuedAfterTheRun(String now, String result) throws IOException {
    MergeInputs inputs =
        new MergeInputs(roleWith("lost kept"), roleWith("kept revived"), roleWith(now));

    assertThat(revert(inputs, OLD_CREDENTIALS)).startsWith(result);
  }

  /** Returns a state with one role. Only an item that is read from a snapshot has secret IDs. */
  private static ClusterState roleWith(String secretIds) throws IOException {
    ClusterState state = SampleState.of("role r one 1");
    MountState mount = state.activeMount("approle").orElseThrow();
    StoredItem role = state.items().values().iterator().next();
    CraftedSnapshot records =
        CraftedSnapshot.ofOpenBao()
            .with("core/auth/approle", mount.mount().tableEntry().json())
            .with(role.parsedKey().storageKey(), role.json());
    for (String id : SampleState.words(secretIds)) {
      records.with(role.secretIdPrefix().orElseThrow() + id, Json.of("secret_id_accessor", id));
    }
    try (UnsealedSnapshot snapshot = records.open()) {
      Map<String, StoredItem> items =
          StoredItem.find(
              snapshot,
              new StorageKeyParser(snapshot),
              List.of(mount.storagePrefix()),
              (_, _) -> true);
      return new ClusterState(
          state.mounts(), Map.of(), items, Map.of(), Map.of(), Map.of(), Map.of());
    }
  }
}

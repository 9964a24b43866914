package vaultsnapshot.recovery.write.roles;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.util.List;
import java.util.Optional;
import mockwebserver3.MockResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.apply.WriteProbe;
import vaultsnapshot.recovery.pause.PauseItem;
import vaultsnapshot.recovery.snapshot.edit.RecordChange;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.support.clients.TestVaultClient;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.vault.LogicalApi;

final class RoleWriteTest {
  private static final String ROLE = "{role_id: a, hmac_key: b, bind_secret_id: true}";

  @Test
  void ordinaryChangeIsExact() {
    assertThat(plan("{token_policies: [admin], future_field: false}", "{token_policies: [web]}"))
        .isPresent();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{future_field: 1}",
        "{role_id: other}",
        "{hmac_key: other}",
        "{bind_secret_id: null}",
        "{policies: [a]}",
        "{policies: [a], token_policies: [b]}",
        "{token_bound_cidrs: ['\"10.0.0.0/33\"']}",
        "{token_num_uses: -1}",
        "{token_type: 9}"
      })
  void doubtOnEitherSideKeepsThePause(String fields) {
    assertThat(plan("{}", fields)).isEmpty();
    assertThat(plan(fields, "{}")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{token_ttl: 2000000000, token_max_ttl: 1000000000}",
        "{token_type: 2, token_num_uses: 1}",
        "{token_type: 3}",
        "{bind_secret_id: false}",
        "{token_strictly_bind_ip: true, token_bound_cidrs: ['10.0.0.0/8']}"
      })
  void roleThatTheServerWouldRejectKeepsThePause(String fields) {
    assertThat(plan("{}", fields)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          ldap | user/ann  | {Groups: [a, b], Policies: [a]} | true
          ldap | user/ann  | {Groups: null, Policies: []}    | true
          okta | user/Ann  | {Groups: [b, A], Policies: [B]} | true
          ldap | user/Ann  | {Groups: [a]}                   | false
          ldap | user/ann  | {Groups: [A]}                   | false
          ldap | user/ann  | {Groups: [b, a]}                | false
          ldap | user/ann  | {Groups: ['cn=a,o=b']}          | false
          okta | user/ann  | {Groups: ['']}                  | false
          okta | group/Dev | {Policies: [a]}                 | false
          okta | group/dev | {Policies: [A]}                 | false
          ldap | group/dev | {Policies: [a, root]}           | false
          ldap | group/dev | {token_policies: [a]}           | false
          ldap | group/..  | {Policies: [a]}                 | false
          """)
  void mappingIsExactUnlessTheServerWouldNormalizeIt(
      String type, String key, String stored, boolean isExact) {
    NamespacedMount mount =
        new NamespacedMount("", new Mount("auth", Json.of("type", type, "path", "sso/")));
    byte[] record = JsonParser.parseString(stored).toString().getBytes(UTF_8);
    RecordChange change =
        new RecordChange(key, "1", "auth/1/" + key, Optional.empty(), Optional.of(record));
    PauseItem item =
        new PauseItem(key, mount, key, Optional.empty(), false, List.of(change), List.of());

    assertThat(RoleWrite.of(item, false, false).isPresent()).isEqualTo(isExact);
  }

  /** On a real server, no test can place another client's write between these two requests. */
  @Test
  void editBetweenWriteAndReadBackIsReported() throws Exception {
    RoleWrite write = plan("{token_policies: [admin]}", "{token_policies: [web]}").orElseThrow();
    try (FakeVault node = FakeVault.start();
        TestVaultClient client = TestVaultClient.of(node.address())) {
      node.answer(
          "/v1/sys/internal/ui/mounts/auth/approle/", data("{type: approle, path: 'approle/'}"));
      node.answer("/v1/auth/approle/role/web/role-id", data("{role_id: a}"));
      node.answer(
          "/v1/auth/approle/role/web",
          data("{bind_secret_id: true, token_policies: [admin]}"),
          data("{}"),
          data("{bind_secret_id: true, token_policies: [other]}"));

      LogicalApi api = LogicalApi.of(client.client(), new Secret("token"), "");
      ((WriteProbe.NeedsWrite) write.probe(api, write.mount())).write().run();

      assertThat(((WriteProbe.Drifted) write.probe(api, write.mount())).explanation())
          .contains("differs in token_policies.");
    }
  }

  private static MockResponse data(String fields) {
    return FakeVault.json(200, Json.of("data", JsonParser.parseString(fields)).toString());
  }

  private static Optional<RoleWrite> plan(String current, String wanted) {
    NamespacedMount engine =
        new NamespacedMount("", new Mount("auth", Json.of("type", "approle", "path", "approle/")));
    RecordChange change =
        new RecordChange("web", "1", "auth/1/role/web", record(current), record(wanted));
    return RoleWrite.of(
        new PauseItem(
            "web", engine, "role/web", Optional.empty(), false, List.of(change), List.of()),
        true,
        false);
  }

  private static Optional<byte[]> record(String fields) {
    JsonObject role = JsonParser.parseString(ROLE).getAsJsonObject();
    role.asMap().putAll(JsonParser.parseString(fields).getAsJsonObject().asMap());
    return Optional.of(role.toString().getBytes(UTF_8));
  }
}

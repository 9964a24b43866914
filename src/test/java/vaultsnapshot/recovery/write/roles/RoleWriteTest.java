package vaultsnapshot.recovery.write.roles;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.snapshot.Mount;
import vaultsnapshot.recovery.snapshot.edit.RecordChange;
import vaultsnapshot.recovery.write.pause.MergedItem;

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

  private static Optional<RoleWrite> plan(String current, String wanted) {
    Engine engine =
        new Engine("", new Mount("auth", Json.of("type", "approle", "path", "approle/")));
    RecordChange change =
        new RecordChange("web", "1", "auth/1/role/web", record(current), record(wanted));
    return RoleWrite.of(
        new MergedItem(
            "web", engine, "role/web", Optional.empty(), false, List.of(change), List.of()),
        true);
  }

  private static Optional<byte[]> record(String fields) {
    JsonObject role = JsonParser.parseString(ROLE).getAsJsonObject();
    role.asMap().putAll(JsonParser.parseString(fields).getAsJsonObject().asMap());
    return Optional.of(role.toString().getBytes(UTF_8));
  }
}

package vaultsnapshot.recovery.recover.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.write.api.MountClient;

final class MissingEngineTest {
  @Test
  void printedCommandHasTheFlagsThatCantBeSetLater() {
    JsonObject description = Json.of("type", "transit", "local", true, "seal_wrap", true);
    MissingEngine engine =
        new MissingEngine(
            new MountClient(null, "keys/", description, false),
            new Mount("core/local-mounts", description),
            "keys/");
    assertThat(engine.equivalentCommand())
        .isEqualTo("vault secrets enable -path=keys -local -seal-wrap transit");
  }
}

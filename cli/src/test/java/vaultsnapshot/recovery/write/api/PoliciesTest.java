package vaultsnapshot.recovery.write.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.OmissionReason;
import vaultsnapshot.support.fakes.SimulatedCluster;
import vaultsnapshot.vault.LogicalApi;

final class PoliciesTest {
  @AutoClose private final SimulatedCluster vault = new SimulatedCluster(1);

  @Test
  void unknownFieldIsNamed() throws Exception {
    JsonObject stored = Json.of("Raw", "", "Version", 2, "FutureLimit", 5, "FutureDefault", false);
    List<ApiItem> items = new ArrayList<>();
    new Policies(
            new MountClient(LogicalApi.of(vault.session(), ""), "sys/", Json.of(), true),
            new ServerProducts(true, true))
        .forEachItem(Map.of("a", stored), items::add);

    ApiItem policy = items.getFirst();
    assertThat(policy.comparer().compare(policy.name()).difference().omissions())
        .containsExactly(OmissionReason.UNSUPPORTED_FIELDS.note("FutureLimit"));
  }
}

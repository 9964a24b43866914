package vaultsnapshot.lambda;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import vaultsnapshot.support.backup.FunctionSetup;
import vaultsnapshot.support.backup.PreparedCluster;
import vaultsnapshot.support.backup.RunningFunction;
import vaultsnapshot.support.servers.function.RuntimeClient;

/** Runs the function as the demo and the tests do on macOS. */
final class PlainRuntimeClientIT {
  @Test
  void oneProcessReportsAFailureAndThenStoresASnapshot() {
    FunctionSetup deployment = FunctionSetup.create(PreparedCluster.shared().secret());
    try (RunningFunction function = deployment.start(RuntimeClient.PLAIN)) {
      assertThat(function.failure("{\"detail\": {\"action\": \"unknown\"}}")).contains("action");
      assertThat(deployment.bytes(function.answer("{}").get("key").getAsString())).isNotEmpty();
    }
  }
}

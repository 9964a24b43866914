package vaultsnapshot.stack;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import mockwebserver3.MockWebServer;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.lambda.LambdaClient;
import vaultsnapshot.account.AwsSessions;
import vaultsnapshot.support.Machine;
import vaultsnapshot.support.Unchecked;
import vaultsnapshot.support.fakes.LoopbackServer;
import vaultsnapshot.support.fakes.NoAws;
import vaultsnapshot.support.servers.Waiting;

final class AwsClientsTest {
  private static final Duration NAT_IDLE_LIMIT = Duration.ofSeconds(350);
  private static final String KEEP_ALIVE_TIMER = "02:";

  /**
   * Lambda sends nothing during a backup. The SDK has no setting for the keep-alive's delay, so it
   * depends on HttpCore's default. The kernel's own is two hours.
   */
  @Test
  void idleConnectionGetsAKeepAliveBeforeANatGatewayDropsIt() throws Exception {
    Machine.assumeLinux("the TCP timers in /proc");
    Map<String, String> variables = new HashMap<>(NoAws.VARIABLES);
    variables.putAll(Map.of("AWS_ACCESS_KEY_ID", "test", "AWS_SECRET_ACCESS_KEY", "test"));
    AwsClients aws = new AwsClients(new AwsSessions(variables), "eu-west-1", Optional.empty());

    try (MockWebServer server =
        LoopbackServer.start(Optional.empty(), _ -> LoopbackServer.text(200, "{}"))) {
      Duration delay =
          aws.call(
              LambdaClient.builder().endpointOverride(server.url("/").uri()),
              "lambda:InvokeFunction",
              lambda -> {
                lambda.invoke(request -> request.functionName("backup"));
                return Waiting.forValue(
                    "A keep-alive timer", Duration.ofSeconds(10), () -> nextKeepAlive(server));
              });

      assertThat(delay).isLessThan(NAT_IDLE_LIMIT);
    }
  }

  /** Linux shows a connection's timer in hundredths of a second. */
  private static Optional<Duration> nextKeepAlive(MockWebServer server) {
    String remotePort = ":%04X".formatted(server.getPort());
    for (Path table : List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"))) {
      for (String line : linesOf(table)) {
        String[] columns = line.strip().split(" +", -1);
        if (columns[2].endsWith(remotePort) && columns[5].startsWith(KEEP_ALIVE_TIMER)) {
          String ticks = columns[5].substring(KEEP_ALIVE_TIMER.length());
          return Optional.of(Duration.ofMillis(10 * Long.parseLong(ticks, 16)));
        }
      }
    }
    return Optional.empty();
  }

  private static List<String> linesOf(Path table) {
    return Unchecked.get(() -> Files.exists(table) ? Files.readAllLines(table) : List.of());
  }
}

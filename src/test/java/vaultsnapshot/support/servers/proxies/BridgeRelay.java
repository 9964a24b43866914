package vaultsnapshot.support.servers.proxies;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import vaultsnapshot.support.servers.TestServerException;

/**
 * Lets Docker containers reach a server on this machine's loopback interface.
 *
 * <p>The relay listens at the gateway of Docker's default network. The server's TLS certificate
 * isn't valid for that address.
 */
public final class BridgeRelay {
  private static final String NETWORK =
      "{{with index .IPAM.Config 0}}{{.Subnet}} {{.Gateway}}{{end}}";

  private BridgeRelay() {}

  /** Returns the gateway of Docker's default network, or nothing if Docker doesn't run. */
  public static Optional<InetAddress> gateway() {
    try {
      // Testcontainers would first pull images for itself.
      Process docker =
          new ProcessBuilder("docker", "network", "inspect", "--format", NETWORK, "bridge")
              .redirectErrorStream(true)
              .start();
      String output = new String(docker.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return docker.waitFor() == 0 ? Optional.of(gateway(output.strip())) : Optional.empty();
    } catch (IOException noDocker) {
      return Optional.empty();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }

  /**
   * Returns the gateway's address.
   *
   * <p>Docker 20.10 reports no gateway until its second start. The gateway is then the subnet's
   * first address.
   *
   * @param network the subnet and the gateway, such as {@code 172.17.0.0/16 172.17.0.1}
   */
  static InetAddress gateway(String network) {
    String[] parts = network.split("[/ ]", -1);
    if (parts.length == 3) {
      return InetAddress.ofLiteral(parts[2]);
    }
    byte[] first = InetAddress.ofLiteral(parts[0]).getAddress();
    first[first.length - 1]++;
    try {
      return InetAddress.getByAddress(first);
    } catch (UnknownHostException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  /**
   * Returns the address under which containers reach a server on loopback. A relay for it runs
   * until the JVM ends.
   */
  public static URI forContainers(URI server) throws IOException {
    InetAddress gateway =
        gateway().orElseThrow(() -> new TestServerException("Docker doesn't run. Start it."));
    // Docker Desktop has its network in a virtual machine, and forwards this name to loopback.
    return NetworkInterface.getByInetAddress(gateway) == null
        ? URI.create("https://host.docker.internal:" + server.getPort())
        : start(gateway, server).address();
  }

  /** Starts a relay to a server that listens on loopback. */
  public static Relay start(InetAddress gateway, URI server) {
    try {
      return Relay.at(gateway, server);
    } catch (IOException failure) {
      throw new TestServerException(
          "Can't listen at Docker's gateway " + gateway.getHostAddress(), failure);
    }
  }
}

package vaultsnapshot.support.servers.aws;

import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.model.ExposedPort;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.PortBinding;
import com.github.dockerjava.api.model.Ports;
import java.net.URI;
import java.util.Optional;
import okhttp3.tls.HeldCertificate;
import org.testcontainers.containers.ContainerLaunchException;
import org.testcontainers.images.builder.Transferable;
import org.testcontainers.localstack.LocalStackContainer;
import vaultsnapshot.support.servers.LocalCa;
import vaultsnapshot.support.servers.LocalProcess;
import vaultsnapshot.support.servers.TestServerException;
import vaultsnapshot.support.servers.Waiting;

/** Runs LocalStack in a container, with Testcontainers. */
final class LocalstackInDocker implements LocalstackServer {
  /** The last version that works without an account. */
  private static final String IMAGE = "localstack/localstack:4.14.0";

  private static final int PORT = 4566;
  private static final String CERTIFICATE = "/etc/localstack-server.pem";
  private static final int READABLE_BY_ALL = 0444;

  private final LocalStackContainer container;
  private final URI endpoint;

  private LocalstackInDocker(LocalStackContainer container, URI endpoint) {
    this.container = container;
    this.endpoint = endpoint;
  }

  @SuppressWarnings("resource") // The returned server closes the container.
  static LocalstackServer start(LocalCa ca) {
    HeldCertificate certificate = ca.serverCertificate();
    LocalStackContainer container =
        new LocalStackContainer(IMAGE)
            .withEnv("CUSTOM_SSL_CERT_PATH", CERTIFICATE)
            .withEnv("SKIP_SSL_CERT_DOWNLOAD", "1")
            .withEnv("DISABLE_EVENTS", "1")
            .withStartupTimeout(LocalProcess.START_LIMIT)
            .withCreateContainerCmdModifier(LocalstackInDocker::publishOnLoopback)
            .withCopyToContainer(
                Transferable.of(LocalstackServer.pem(certificate), READABLE_BY_ALL), CERTIFICATE);
    try {
      container.start();
      URI endpoint = URI.create("https://localhost:" + container.getMappedPort(PORT));
      Waiting.until(
          "LocalStack answers at " + endpoint,
          LocalProcess.START_LIMIT,
          () -> LocalstackServer.isReady(endpoint, ca));
      return new LocalstackInDocker(container, endpoint);
    } catch (ContainerLaunchException | TestServerException failure) {
      container.stop();
      throw new TestServerException(
          "Can't start "
              + IMAGE
              + " in Docker. Check that Docker runs and has the image, or use -Dlocalstack=process.",
          failure);
    }
  }

  @Override
  public URI endpoint() {
    return endpoint;
  }

  @Override
  public void close() {
    container.stop();
  }

  private static void publishOnLoopback(CreateContainerCmd command) {
    HostConfig host = Optional.ofNullable(command.getHostConfig()).orElseGet(HostConfig::new);
    command.withHostConfig(
        host.withPortBindings(
            new PortBinding(Ports.Binding.bindIp("127.0.0.1"), ExposedPort.tcp(PORT))));
  }
}

package vaultsnapshot.support.servers.aws;

import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import okhttp3.tls.HeldCertificate;
import vaultsnapshot.support.servers.LocalCa;

/** A running LocalStack, either a process or a Docker container. */
interface LocalstackServer extends AutoCloseable {

  /** Returns the https address of all services. */
  URI endpoint();

  @Override
  void close();

  /** Returns key and certificate as PEM. LocalStack reads both from one file. */
  static String pem(HeldCertificate certificate) {
    return certificate.privateKeyPkcs8Pem() + certificate.certificatePem();
  }

  static boolean isReady(URI endpoint, LocalCa ca) {
    // An HTTP client is expensive, so don't create one for each poll until the port is open.
    try (Socket _ = new Socket(endpoint.getHost(), endpoint.getPort());
        HttpClient client = HttpClient.newBuilder().sslContext(ca.sslContext()).build()) {
      HttpRequest request =
          HttpRequest.newBuilder(endpoint.resolve("/_localstack/health"))
              .timeout(Duration.ofSeconds(5))
              .build();
      return client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode() == 200;
    } catch (IOException starting) {
      return false;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}

package vaultsnapshot.support.clients;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.X509TrustManager;
import okhttp3.tls.HeldCertificate;
import vaultsnapshot.core.config.ClientCertificate;
import vaultsnapshot.core.config.GatewayHeaders;
import vaultsnapshot.core.config.HostPattern;
import vaultsnapshot.core.config.IgnoredSettings;
import vaultsnapshot.core.config.ProxySettings;
import vaultsnapshot.core.config.VaultSettings;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.secret.Login;
import vaultsnapshot.core.vault.SnapshotDownload;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.discovery.ActiveNode;
import vaultsnapshot.core.vault.http.TlsSockets;
import vaultsnapshot.core.vault.login.SessionEndResult;
import vaultsnapshot.core.vault.login.VaultToken;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.support.fakes.SharedCertificates;

/** A {@link VaultClient} that trusts the test CA and ends each call after one minute. */
public final class TestVaultClient implements AutoCloseable {
  private final VaultClient client;

  public TestVaultClient(VaultSettings settings) {
    this.client = new VaultClient(settings, TestVaultClient::awsLoginBody, inOneMinute());
  }

  public static TestVaultClient of(URI... addresses) {
    return new TestVaultClient(settings(addresses));
  }

  public static VaultSettings settings(URI... addresses) {
    return settings(List.of(SharedCertificates.CA.certificate()), List.of(addresses));
  }

  public static VaultSettings settings(List<X509Certificate> cas, List<URI> addresses) {
    return new VaultSettings(
        addresses,
        ProxySettings.NONE,
        cas,
        IgnoredSettings.NONE,
        Optional.empty(),
        List.of(),
        Optional.empty(),
        GatewayHeaders.NONE,
        new VaultSettings.Timeouts(
            Duration.ofSeconds(10), Duration.ofSeconds(20), Duration.ofSeconds(20)));
  }

  public static VaultSettings withTimeouts(Duration firstByte, Duration stall, URI... addresses) {
    return new VaultSettings(
        List.of(addresses),
        ProxySettings.NONE,
        List.of(SharedCertificates.CA.certificate()),
        IgnoredSettings.NONE,
        Optional.empty(),
        List.of(),
        Optional.empty(),
        GatewayHeaders.NONE,
        new VaultSettings.Timeouts(Duration.ofSeconds(10), firstByte, stall));
  }

  /** Returns settings with a public CA, so that the test CA doesn't make every host trusted. */
  public static VaultSettings withPublicCa(URI... addresses) {
    return settings(List.of(SharedCertificates.CA.certificate(), publicCa()), List.of(addresses));
  }

  public static VaultSettings withAllowedHost(String pattern, VaultSettings settings) {
    List<HostPattern> allowed =
        HostPattern.parse("VAULT_ALLOWED_HOSTS", pattern, new InputProblems()).stream().toList();
    return copy(settings, Optional.empty(), allowed, Optional.empty());
  }

  public static VaultSettings withServerName(String name, VaultSettings settings) {
    return copy(settings, Optional.of(name), List.of(), Optional.empty());
  }

  public static VaultSettings withClientCertificate(
      HeldCertificate certificate, VaultSettings settings) {
    return copy(
        settings,
        Optional.empty(),
        List.of(),
        Optional.of(
            new ClientCertificate(
                List.of(certificate.certificate()), certificate.keyPair().getPrivate())));
  }

  private static VaultSettings copy(
      VaultSettings settings,
      Optional<String> tlsServerName,
      List<HostPattern> allowedHosts,
      Optional<ClientCertificate> clientCertificate) {
    return new VaultSettings(
        settings.addresses(),
        settings.proxy(),
        settings.caCertificates(),
        settings.ignoredSettings(),
        tlsServerName,
        allowedHosts,
        clientCertificate,
        settings.headers(),
        settings.timeouts());
  }

  private static X509Certificate publicCa() {
    try {
      X509TrustManager manager = (X509TrustManager) TlsSockets.trustManagers(null)[0];
      return manager.getAcceptedIssuers()[0];
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  public VaultClient client() {
    return client;
  }

  public ActiveNode findActiveNode() throws IOException, InterruptedException {
    return client.findActiveNode();
  }

  public VaultToken login(ActiveNode node, Login login) throws IOException, InterruptedException {
    return client.login(node, login).token();
  }

  public SnapshotDownload download(ActiveNode node, VaultToken token)
      throws IOException, InterruptedException {
    return session(node, token).startDownload();
  }

  public SessionEndResult revoke(ActiveNode node, VaultToken token) throws InterruptedException {
    return session(node, token).revokeOrRenew();
  }

  public VaultSession session(ActiveNode node, VaultToken token) {
    return new VaultSession(client, node, token);
  }

  private static Instant inOneMinute() {
    return Instant.now().plusSeconds(60);
  }

  /** Returns the result of a search that found a leader at {@code address}. */
  public static ActiveNode activeNode(URI address) {
    return new ActiveNode(address, FakeVault.CLUSTER_ID, "1.21.4", 135, "shamir", 5, 3);
  }

  @Override
  public void close() {
    client.close();
  }

  private static JsonObject awsLoginBody(Login.Aws login) {
    JsonObject body = new JsonObject();
    login.role().ifPresent(role -> body.addProperty("role", role));
    body.addProperty("iam_request_headers", "e30=");
    return body;
  }
}

package vaultsnapshot.account;

import com.google.gson.JsonObject;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import mockwebserver3.MockResponse;
import mockwebserver3.MockWebServer;
import mockwebserver3.RecordedRequest;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.support.fakes.LoopbackServer;
import vaultsnapshot.support.servers.LocalCa;
import vaultsnapshot.support.servers.proxies.ConnectProxy;

/**
 * All of AWS on loopback, behind a TLS proxy. It records who sent each request, and to which host.
 * LocalStack can't show that, because it has one address and accepts any key.
 */
public final class FakeAws implements AutoCloseable {
  /** Every request to this Region fails. */
  public static final String LOST_REGION = "eu-south-1";

  private static final String EXPIRY = "2099-01-01T00:00:00Z";
  private static final Pattern SIGNATURE = Pattern.compile("Credential=([\\w-]+)/\\d+/([^/]+)/");

  private final Queue<String> requests = new ConcurrentLinkedQueue<>();
  private final LocalCa ca = new LocalCa();
  private final MockWebServer server =
      LoopbackServer.start(Optional.of(ca.sslContext(ca.serverCertificate(hosts()))), this::answer);
  private final ConnectProxy proxy = ConnectProxy.forAllNames(server.url("/").uri());

  /** Returns variables with which no request of the SDK or botocore leaves this machine. */
  public Map<String, String> environment(Path home) {
    return Map.of(
        "HOME", home.toString(),
        "AWS_EC2_METADATA_DISABLED", "true",
        "AWS_CA_BUNDLE", ca.writePem(home.resolve("ca.pem")).toString(),
        "HTTPS_PROXY", proxy.variable(),
        "HTTP_PROXY", proxy.variable());
  }

  /**
   * Returns the access key, Region and host of the requests since the last call, without repeats.
   */
  public List<String> takeRequests() {
    List<String> seen = requests.stream().distinct().toList();
    requests.clear();
    return seen;
  }

  private static String[] hosts() {
    List<String> hosts = new ArrayList<>(List.of("*.company.test", "*.store.company.test"));
    for (String domain :
        List.of(
            "eu-west-1.amazonaws.com",
            "eu-central-1.amazonaws.com",
            "us-east-2.amazonaws.com",
            LOST_REGION + ".amazonaws.com",
            "eusc-de-east-1.amazonaws.eu")) {
      for (String service : List.of("*.", "*.s3.", "*.s3-fips.", "*.s3.dualstack.", "*.sso.")) {
        hosts.add(service + domain);
      }
    }
    return hosts.toArray(String[]::new);
  }

  private MockResponse answer(RecordedRequest request) {
    // The SDK and botocore don't always agree on whether the bucket is part of the host.
    String host = request.getHeaders().get("Host").replaceFirst("^snapshots\\.", "");
    Matcher signature =
        SIGNATURE.matcher(String.valueOf(request.getHeaders().get("Authorization")));
    String signer = signature.find() ? signature.group(1) + " " + signature.group(2) : "unsigned";
    requests.add(signer + " " + host);
    String body = FakeVault.body(request);
    if (host.contains(LOST_REGION)) {
      return LoopbackServer.text(
          503, "<ErrorResponse><Error><Code>ServiceUnavailable</Code></Error></ErrorResponse>");
    } else if (body.startsWith("Action=AssumeRole")) {
      return assumeRole(body);
    } else if (host.startsWith("portal.sso.")) {
      JsonObject keys =
          Json.of(
              "accessKeyId",
              request.getHeaders().get("x-amz-sso_bearer_token"),
              "secretAccessKey",
              "s",
              "sessionToken",
              "t",
              "expiration",
              Instant.parse(EXPIRY).toEpochMilli());
      return LoopbackServer.text(200, Json.of("roleCredentials", keys).toString());
    } else if (host.startsWith("oidc.")) {
      return LoopbackServer.text(
          200, Json.of("accessToken", "REFRESHED", "expiresIn", 3600).toString());
    }
    return LoopbackServer.text(
        200,
        "<ListBucketResult><Name>backups</Name><IsTruncated>false</IsTruncated></ListBucketResult>");
  }

  /** The new access key is the role's name. */
  private static MockResponse assumeRole(String body) {
    return LoopbackServer.text(
        200,
        """
        <%1$sResponse><%1$sResult><Credentials>
        <AccessKeyId>%2$s</AccessKeyId><SecretAccessKey>s</SecretAccessKey>
        <SessionToken>t</SessionToken><Expiration>%3$s</Expiration>
        </Credentials></%1$sResult></%1$sResponse>
        """
            .formatted(
                body.replaceFirst("Action=(\\w+).*", "$1"),
                body.replaceFirst(".*role%2F(\\w+).*", "$1"),
                EXPIRY));
  }

  @Override
  public void close() {
    proxy.close();
    server.close();
  }
}

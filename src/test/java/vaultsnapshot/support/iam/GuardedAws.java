package vaultsnapshot.support.iam;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import mockwebserver3.MockResponse;
import mockwebserver3.RecordedRequest;
import okio.Buffer;
import vaultsnapshot.support.fakes.FakeBucket;
import vaultsnapshot.support.fakes.FaultProxy;
import vaultsnapshot.support.fakes.LoopbackServer;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.function.FunctionOptions;

/** A proxy in front of LocalStack. It refuses what a role's policies don't allow. */
public final class GuardedAws implements AutoCloseable {
  private final LocalAws aws;
  private final FaultProxy proxy;
  private final List<String> used = new CopyOnWriteArrayList<>();
  private final List<String> refused = new CopyOnWriteArrayList<>();

  /**
   * Starts the proxy.
   *
   * @param key the ARN of the KMS key that encrypts the bucket and the secret
   */
  public GuardedAws(LocalAws aws, Policies policies, String key) {
    this.aws = aws;
    this.proxy =
        new FaultProxy(
            aws.endpoint(),
            aws.ca().sslContext(),
            aws.ca().sslContext(aws.ca().serverCertificate()));
    RequiredPermissions permissions = new RequiredPermissions(LocalAws.REGION, key);
    proxy.fault(
        Integer.MAX_VALUE,
        request -> !isAllowed(request, permissions, policies),
        GuardedAws::denial);
  }

  /** CloudWatch's client can't read an error in XML. */
  private static MockResponse denial(RecordedRequest request) {
    return request.getHeaders().get("smithy-protocol") == null
        ? FakeBucket.error(403, "AccessDenied")
        : new MockResponse.Builder().code(403).build();
  }

  /** Returns the proxy, for its address and for more faults. */
  public FaultProxy proxy() {
    return proxy;
  }

  /** Gives all objects this replication status. LocalStack reports none. */
  public void reportReplication(String status) {
    proxy.fault(
        Integer.MAX_VALUE,
        request -> request.getMethod().equals("HEAD"),
        request ->
            proxy
                .forward(request)
                .newBuilder()
                .setHeader("x-amz-replication-status", status)
                .build());
  }

  /** Returns options that send all of a function's AWS requests through this proxy. */
  public FunctionOptions connect(FunctionOptions function) {
    String address = proxy.address().toString();
    return function
        .using(aws)
        .withVariables(
            Map.of("AWS_ENDPOINT_URL_S3", address, "AWS_ENDPOINT_URL_SECRETS_MANAGER", address));
  }

  /**
   * Lets listings say that objects were stored at the time in their key. S3's clock can't be set.
   */
  public void backdateListings() {
    proxy.fault(
        Integer.MAX_VALUE,
        request -> request.getTarget().matches(".*[?&](list-type|versions).*"),
        request -> {
          Buffer listing = new Buffer();
          proxy.forward(request).getBody().writeTo(listing);
          return LoopbackServer.text(
              200,
              listing
                  .readUtf8()
                  .replaceAll(
                      "(?<!<DeleteMarker>)(<Key>[^<]*(\\d{4})(..)(..T..)(..)(..)Z.*?<LastModified>)[^<]*",
                      "$1$2-$3-$4:$5:$6Z"));
        });
  }

  /** Returns all actions that were allowed so far. */
  public Set<String> used() {
    return Set.copyOf(used);
  }

  /** Returns the requests that the policies don't allow or that the proxy doesn't know. */
  public List<String> refused() {
    return List.copyOf(refused);
  }

  @Override
  public void close() {
    proxy.close();
  }

  private boolean isAllowed(
      RecordedRequest request, RequiredPermissions permissions, Policies policies) {
    try {
      for (AccessRequest access : permissions.of(request)) {
        if (!policies.allow(access)) {
          refused.add(access.toString());
          return false;
        }
        used.add(access.action());
      }
      return true;
    } catch (AssertionError | RuntimeException unknown) {
      refused.add(unknown.toString());
      return false;
    }
  }
}

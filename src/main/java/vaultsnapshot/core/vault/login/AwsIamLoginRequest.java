package vaultsnapshot.core.vault.login;

import com.google.gson.JsonObject;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.function.Function;
import java.util.stream.Stream;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.http.auth.spi.signer.HttpSigner;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;
import software.amazon.awssdk.regions.PartitionMetadata;
import software.amazon.awssdk.regions.Region;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.secret.Login;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.JsonMapper;

/**
 * Creates the body of an {@code aws} login: a signed GetCallerIdentity request. Vault sends it to
 * STS, which returns the identity that signed it.
 */
public final class AwsIamLoginRequest {
  private static final String REQUEST_BODY = "Action=GetCallerIdentity&Version=2011-06-15";

  private AwsIamLoginRequest() {}

  /** Returns a signer that uses the AWS credentials of this process. */
  public static Function<Login.Aws, JsonObject> defaultSigner(InstantSource clock) {
    return login ->
        signedBody(
            login,
            DefaultCredentialsProvider.builder().build().resolveCredentials(),
            clock.instant());
  }

  /** Returns the body for {@code auth/<mount>/login}. Keep it secret: it is enough to log in. */
  static JsonObject signedBody(Login.Aws login, AwsCredentialsIdentity credentials, Instant now) {
    SdkHttpRequest request = sign(login, credentials, now);
    return Json.of(
        "role", login.role(),
        "iam_http_request_method", "POST",
        "iam_request_url", base64(request.getUri().toString()),
        "iam_request_body", base64(REQUEST_BODY),
        "iam_request_headers", base64(JsonMapper.toObject(request.headers()).toString()));
  }

  /**
   * Returns the parts of {@code body} that no error message may contain. If a signature is wrong,
   * STS returns all signed headers, and Vault repeats them in its error.
   */
  static Secret[] secretsIn(JsonObject body) {
    String encoded = body.get("iam_request_headers").getAsString();
    String headersJson = new String(Base64.getDecoder().decode(encoded), StandardCharsets.UTF_8);
    JsonObject headers = Json.parseObject(headersJson).orElseThrow();
    Stream<String> secretValues =
        Stream.of("Authorization", "X-Amz-Security-Token")
            .flatMap(name -> Json.textList(headers, name).stream())
            .flatMap(value -> Stream.of(value, value.replaceFirst(".*Signature=", "")));
    return Stream.concat(Stream.of(encoded), secretValues).map(Secret::new).toArray(Secret[]::new);
  }

  /** Vault 1.6 or later and OpenBao accept all headers that the AWS SDK's signer adds. */
  private static SdkHttpRequest sign(
      Login.Aws login, AwsCredentialsIdentity credentials, Instant now) {
    // Without a Region, the request goes to the global endpoint, which is signed for us-east-1.
    URI global = URI.create("https://sts.amazonaws.com");
    URI endpoint = login.stsRegion().map(AwsIamLoginRequest::regionalEndpoint).orElse(global);
    SdkHttpRequest.Builder request =
        SdkHttpRequest.builder()
            .method(SdkHttpMethod.POST)
            .uri(endpoint.resolve("/"))
            .putHeader("Content-Type", "application/x-www-form-urlencoded; charset=utf-8");
    login.serverId().ifPresent(id -> request.putHeader("X-Vault-AWS-IAM-Server-ID", id));
    return AwsV4HttpSigner.create()
        .sign(sign ->
            sign.identity(credentials)
                .request(request.build())
                .payload(ContentStreamProvider.fromUtf8String(REQUEST_BODY))
                .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, "sts")
                .putProperty(AwsV4HttpSigner.REGION_NAME, login.stsRegion().orElse("us-east-1"))
                .putProperty(HttpSigner.SIGNING_CLOCK, Clock.fixed(now, ZoneOffset.UTC)))
        .request();
  }

  static URI regionalEndpoint(String region) {
    String domain = PartitionMetadata.of(Region.of(region)).dnsSuffix();
    return URI.create("https://sts." + region + "." + domain);
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }
}

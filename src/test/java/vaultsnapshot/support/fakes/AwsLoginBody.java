package vaultsnapshot.support.fakes;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import okio.ByteString;

/**
 * The body of an {@code aws} login. It checks the signed request in the same way as Vault and STS.
 *
 * @param body the JSON that the client sent to {@code auth/aws/login}
 */
public record AwsLoginBody(JsonObject body) {
  /** The only body that Vault accepts ({@code validateLoginIamRequestBody}). */
  private static final String REQUEST_BODY = "Action=GetCallerIdentity&Version=2011-06-15";

  /** The headers of AWS's Java signer. Vault allows them by default. */
  private static final Set<String> AMZ_HEADERS =
      Set.of("x-amz-content-sha256", "x-amz-date", "x-amz-security-token");

  private static final String SERVER_ID = "X-Vault-AWS-IAM-Server-ID";

  /** The maximum difference that STS accepts between its clock and the request's time. */
  private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(15);

  private static final DateTimeFormatter DATE =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

  private static final Pattern AUTHORIZATION =
      Pattern.compile(
          "AWS4-HMAC-SHA256 Credential=[^/]+/(?<scope>[^,]+), SignedHeaders=(?<headers>[^,]+),"
              + " Signature=(?<signature>[0-9a-f]{64})");

  /** Returns whether STS and a Vault that requires {@code serverId} would accept the login. */
  public boolean isAccepted(String secretKey, String serverId, Instant now) {
    return isGetCallerIdentity()
        && signedHeaders().containsAll(List.of("host", "x-amz-date", lower(SERVER_ID)))
        && signedHeaders().containsAll(amzHeaders())
        && AMZ_HEADERS.containsAll(amzHeaders())
        && header(SERVER_ID).equals(Optional.of(serverId))
        && isCurrent(now)
        && signature().equals(recomputed(secretKey));
  }

  /** Returns the signature in the request. */
  public String signature() {
    return authorization().group("signature");
  }

  /** Returns the names of the signed headers. */
  public List<String> signedHeaders() {
    return List.of(authorization().group("headers").split(";", -1));
  }

  /** Returns the value of a header of the signed request. */
  public Optional<String> header(String name) {
    return headers().entrySet().stream()
        .filter(header -> header.getKey().equalsIgnoreCase(name))
        .map(header -> onlyElement(header.getValue()))
        .findFirst();
  }

  /** Returns the headers of the signed request. Each value is a list. */
  public JsonObject headers() {
    return JsonParser.parseString(decoded("iam_request_headers")).getAsJsonObject();
  }

  /** Returns the decoded value of a base64 field. */
  public String decoded(String name) {
    return new String(
        Base64.getDecoder().decode(body.get(name).getAsString()), StandardCharsets.UTF_8);
  }

  /**
   * Computes the request's signature with {@code secretKey} (AWS Signature Version 4, "Create a
   * signed request").
   */
  public String recomputed(String secretKey) {
    StringBuilder canonical = new StringBuilder("POST\n/\n\n");
    for (String name : signedHeaders()) {
      canonical.append(name).append(':').append(header(name).orElse("")).append('\n');
    }
    canonical
        .append('\n')
        .append(String.join(";", signedHeaders()))
        .append('\n')
        .append(sha256(decoded("iam_request_body")));
    String scope = authorization().group("scope");
    String toSign =
        String.join(
            "\n",
            "AWS4-HMAC-SHA256",
            header("X-Amz-Date").orElse(""),
            scope,
            sha256(canonical.toString()));
    ByteString key = ByteString.encodeUtf8("AWS4" + secretKey);
    for (String part : scope.split("/", -1)) {
      key = ByteString.encodeUtf8(part).hmacSha256(key);
    }
    return ByteString.encodeUtf8(toSign).hmacSha256(key).hex();
  }

  private boolean isGetCallerIdentity() {
    return body.get("iam_http_request_method").getAsString().equals("POST")
        && decoded("iam_request_url").equals("https://" + header("Host").orElse("") + "/")
        && decoded("iam_request_body").equals(REQUEST_BODY);
  }

  private Set<String> amzHeaders() {
    return headers().keySet().stream()
        .map(AwsLoginBody::lower)
        .filter(name -> name.startsWith("x-amz-"))
        .collect(Collectors.toSet());
  }

  private boolean isCurrent(Instant now) {
    return header("X-Amz-Date")
        .map(date -> Duration.between(DATE.parse(date, Instant::from), now).abs())
        .filter(skew -> skew.compareTo(MAX_CLOCK_SKEW) < 0)
        .isPresent();
  }

  private Matcher authorization() {
    Matcher matcher = AUTHORIZATION.matcher(header("Authorization").orElse(""));
    if (!matcher.matches()) {
      throw new IllegalArgumentException(
          "The header Authorization isn't an AWS Signature Version 4.");
    }
    return matcher;
  }

  private static String onlyElement(JsonElement values) {
    if (values.getAsJsonArray().size() != 1) {
      throw new IllegalArgumentException("A header has several values.");
    }
    return values.getAsJsonArray().get(0).getAsString();
  }

  private static String lower(String name) {
    return name.toLowerCase(Locale.ROOT);
  }

  private static String sha256(String text) {
    return ByteString.encodeUtf8(text).sha256().hex();
  }
}

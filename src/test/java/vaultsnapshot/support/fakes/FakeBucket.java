package vaultsnapshot.support.fakes;

import static vaultsnapshot.support.fakes.LoopbackServer.cut;
import static vaultsnapshot.support.fakes.LoopbackServer.text;

import java.net.URI;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.net.ssl.TrustManager;
import mockwebserver3.MockResponse;
import mockwebserver3.MockWebServer;
import mockwebserver3.RecordedRequest;
import mockwebserver3.SocketEffect;
import okio.Buffer;
import okio.ByteString;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.config.RetentionDays;
import vaultsnapshot.core.config.StorageSettings;
import vaultsnapshot.core.s3.Bucket;
import vaultsnapshot.core.s3.S3Clients;
import vaultsnapshot.core.stream.Crc32c;

/**
 * An S3 server with one bucket in memory. Like S3, it checks checksums, the size of an upload, and
 * {@code If-None-Match}. Tests can replace its answers.
 *
 * <p>The parameter {@code request} of its methods is a pattern for texts like {@code PUT
 * prod/20261122T020000Z.snap [partNumber, uploadId]}.
 */
public final class FakeBucket implements AutoCloseable {
  public static final StorageSettings SETTINGS = settings("2,14,60,400");

  /** The start time of every upload that a request has created. */
  public static final String UPLOAD_START = "2026-11-04T06:00:00Z";

  public static final String CREATE_UPLOAD = "POST .* \\[uploads]";
  public static final String UPLOAD_PART = "PUT .* \\[partNumber, uploadId]";
  public static final String COMPLETE_UPLOAD = "POST .* \\[uploadId]";
  public static final String ABORT_UPLOAD = "DELETE .*";
  public static final String HEAD = "HEAD .*";
  public static final String GET = "GET .+ \\[]";
  public static final String LIST = "GET .*list-type.*";
  public static final String PUT_TAGS = "PUT .* \\[tagging]";

  /** Settings of the template's bucket. */
  public static final String VERSIONING =
      "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>";

  public static final String NO_PUBLIC_ACCESS =
      "<PublicAccessBlockConfiguration><BlockPublicAcls>true</BlockPublicAcls><IgnorePublicAcls>true</IgnorePublicAcls><BlockPublicPolicy>true</BlockPublicPolicy><RestrictPublicBuckets>true</RestrictPublicBuckets></PublicAccessBlockConfiguration>";

  private static final int PAGE_KEYS = 1_000;
  private static final String METADATA = "x-amz-meta-";
  private static final Pattern TAG = Pattern.compile("<Key>([^<]+)</Key><Value>([^<]*)</Value>");

  private final TreeMap<String, Stored> objects = new TreeMap<>();
  private final Map<String, Instant> storageTimes = new HashMap<>();
  private final Map<String, Map<String, String>> headers = new HashMap<>();
  private final Map<String, Upload> uploads = new HashMap<>();
  private final Map<String, String> uploadStarts = new HashMap<>();
  private final Map<String, String> configuration =
      new HashMap<>(Map.of("versioning", "<VersioningConfiguration/>"));
  private volatile boolean hasPages;
  private final List<Rule> rules = new CopyOnWriteArrayList<>();
  private final List<Call> calls = new CopyOnWriteArrayList<>();
  private final MockWebServer server =
      LoopbackServer.start(Optional.of(SharedCertificates.SERVER), this::dispatch);
  private final S3Client client =
      client(
          Apache5HttpClient.builder()
              .tlsTrustManagersProvider(() -> new TrustManager[] {SharedCertificates.TRUST}));

  private record Stored(
      ByteString content, Map<String, String> metadata, Map<String, String> tags) {
    String eTag() {
      return "\"" + content.md5().hex() + "\"";
    }
  }

  private record Upload(
      String key, Map<String, String> metadata, TreeMap<Integer, ByteString> parts) {}

  /** Answers the next requests that match, or returns nothing to let the bucket answer. */
  private record Rule(
      String request, AtomicInteger left, Function<Call, Optional<MockResponse>> answer) {}

  private record Call(RecordedRequest request) {
    String text() {
      return request.getMethod() + " " + key() + " " + parameters();
    }

    Set<String> parameters() {
      return new TreeSet<>(request.getUrl().queryParameterNames());
    }

    String key() {
      return request.getUrl().pathSegments().stream().skip(1).collect(Collectors.joining("/"));
    }

    String parameter(String name) {
      return Objects.requireNonNullElse(request.getUrl().queryParameter(name), "");
    }

    String header(String name) {
      return Objects.requireNonNullElse(request.getHeaders().get(name), "");
    }

    boolean asksForChecksum() {
      return header("x-amz-checksum-mode").equals("ENABLED");
    }

    ByteString body() {
      return Objects.requireNonNullElse(request.getBody(), ByteString.EMPTY);
    }

    Map<String, String> metadata() {
      return request.getHeaders().toMultimap().entrySet().stream()
          .filter(header -> header.getKey().startsWith(METADATA))
          .collect(
              Collectors.toUnmodifiableMap(
                  header -> header.getKey().substring(METADATA.length()),
                  header -> header.getValue().getFirst()));
    }
  }

  /** Returns the settings of a function with these RetentionDays. */
  public static StorageSettings settings(String retentionDays) {
    return new StorageSettings(
        "backups",
        "prod",
        Optional.empty(),
        true,
        Optional.empty(),
        false,
        RetentionDays.parse(retentionDays));
  }

  public SnapshotCatalog catalog() {
    return new SnapshotCatalog(bucket(SETTINGS));
  }

  /** Returns the bucket with other settings. */
  public Bucket bucket(StorageSettings settings) {
    return new Bucket(client, settings, Instant.now().plusSeconds(60));
  }

  public URI address() {
    // With a host name instead of an address, clients would put the bucket's name before it.
    return URI.create("https://127.0.0.1:" + server.getPort());
  }

  /** Returns a client that uses these connections. */
  public S3Client client(Apache5HttpClient.Builder http) {
    return S3Clients.builder(SETTINGS, http)
        .endpointOverride(address())
        .region(Region.EU_CENTRAL_1)
        .credentialsProvider(
            StaticCredentialsProvider.create(AwsBasicCredentials.create("AKID", "not a secret")))
        .build();
  }

  /** Makes listings use pages and delimiters, as S3 does. */
  public FakeBucket withPages() {
    hasPages = true;
    return this;
  }

  /**
   * Returns the variables with which the CLI uses this server, and writes its CA to a directory. In
   * the test's own JVM, the endpoint must also be a system property.
   */
  public Map<String, String> environment(Path directory) {
    return Map.of(
        "AWS_ENDPOINT_URL_S3", address().toString(),
        "AWS_CA_BUNDLE", SharedCertificates.CA.writePem(directory.resolve("s3-ca.pem")).toString(),
        "AWS_REGION", "eu-central-1",
        "AWS_ACCESS_KEY_ID", "AKID",
        "AWS_SECRET_ACCESS_KEY", "not a secret",
        "AWS_EC2_METADATA_DISABLED", "true");
  }

  /** Refuses the next {@code times} requests that match. */
  public FakeBucket refusing(int times, String request, int status, String code) {
    return rule(times, request, _ -> Optional.of(error(status, code)));
  }

  /** Refuses every request that needs the KMS key of these objects, with this error code. */
  public FakeBucket withoutKey(String keys, String code) {
    return rule(
        Integer.MAX_VALUE,
        "(GET|HEAD) " + keys + " \\[]",
        call ->
            call.text().startsWith("GET") || call.asksForChecksum()
                ? Optional.of(error(400, code))
                : Optional.empty());
  }

  /** Moves an object to the archive tier of Intelligent-Tiering, which a listing doesn't show. */
  public void archive(String key) {
    header(key, "x-amz-storage-class", "INTELLIGENT_TIERING");
    header(key, "x-amz-archive-status", "ARCHIVE_ACCESS");
    refusing(Integer.MAX_VALUE, "GET " + key + " \\[]", 403, "InvalidObjectState");
  }

  /** Refuses new objects without this header, as a bucket policy can. */
  public FakeBucket demanding(String header, String value) {
    return rule(
        Integer.MAX_VALUE,
        CREATE_UPLOAD + "|PUT .* \\[]",
        call ->
            call.header(header).equals(value)
                ? Optional.empty()
                : Optional.of(error(403, "AccessDenied")));
  }

  /** Runs {@code action} before the next matching request is answered. */
  public FakeBucket before(String request, Runnable action) {
    return rule(
        1,
        request,
        _ -> {
          action.run();
          return Optional.empty();
        });
  }

  /** Breaks the connection of the next matching request after some bytes of the object. */
  public FakeBucket cutting(String request, int afterBytes) {
    return rule(
        1,
        request,
        call -> Optional.of(cut(answer(call), afterBytes, new SocketEffect.CloseSocket())));
  }

  /** Sends these answers instead of its own, and repeats the last one. */
  public FakeBucket answering(String request, MockResponse... answers) {
    Supplier<MockResponse> next = LoopbackServer.inOrder(answers);
    return rule(Integer.MAX_VALUE, request, _ -> Optional.of(next.get()));
  }

  private FakeBucket rule(
      int times, String request, Function<Call, Optional<MockResponse>> answer) {
    rules.add(new Rule(request, new AtomicInteger(times), answer));
    return this;
  }

  /** Returns an error in S3's format. */
  public static MockResponse error(int status, String code) {
    return text(
            status,
            "<Error><Code>%s</Code><Message>S3's own words</Message></Error>".formatted(code))
        .newBuilder()
        .addHeader("x-amz-request-id", "REQUEST1")
        .build();
  }

  /** Stores an object without a request. */
  public synchronized void put(String key, byte[] content, Map<String, String> metadata) {
    headers.remove(key);
    objects.put(key, new Stored(ByteString.of(content), metadata, Map.of()));
  }

  /** Replaces an object's tags without a request. */
  public synchronized void tag(String key, Map<String, String> tags) {
    Stored stored = stored(key);
    objects.put(key, new Stored(stored.content(), stored.metadata(), Map.copyOf(tags)));
  }

  /** Adds a header to the answers about an object, such as {@code x-amz-storage-class}. */
  public synchronized void header(String key, String name, String value) {
    headers.computeIfAbsent(key, _ -> new HashMap<>()).put(name, value);
  }

  /** Sets when an object was stored. By default, it was seven seconds after the time in its key. */
  public synchronized void storedAt(String key, Instant time) {
    storageTimes.put(key, time);
  }

  private Instant storedAt(String key) {
    String time = key.replaceFirst(".*(....)(..)(..T..)(..)(..)Z.*", "$1-$2-$3:$4:$5Z");
    Instant set = storageTimes.get(key);
    return set != null ? set : Instant.parse(time.equals(key) ? UPLOAD_START : time).plusSeconds(7);
  }

  /** Creates an unfinished upload. */
  public synchronized void beginUpload(String key, Instant start) {
    uploadStarts.put(key, start.toString());
    uploads.put("upload-of-" + key, new Upload(key, Map.of(), new TreeMap<>()));
  }

  /** Sets the answer for a setting of the bucket, such as {@code lifecycle}. */
  public synchronized FakeBucket configured(String subresource, String xml) {
    configuration.put(subresource, xml);
    return this;
  }

  /** Adds the template's lifecycle rules with these days, and 90 days for manual snapshots. */
  public FakeBucket expiring(int hourly, int daily, int weekly, int monthly) {
    String rule = "<Rule><Status>Enabled</Status><Filter>%s</Filter>%s</Rule>";
    StringBuilder rules = new StringBuilder();
    Map.of("hourly", hourly, "daily", daily, "weekly", weekly, "monthly", monthly, "manual", 90)
        .forEach((tier, days) ->
            rules.append(
                rule.formatted(
                    "<Tag><Key>retention</Key><Value>" + tier + "</Value></Tag>",
                    "<Expiration><Days>"
                        + days
                        + "</Days></Expiration><NoncurrentVersionExpiration><NoncurrentDays>7</NoncurrentDays></NoncurrentVersionExpiration>")));
    rules.append(
        rule.formatted(
            "",
            "<AbortIncompleteMultipartUpload><DaysAfterInitiation>1</DaysAfterInitiation></AbortIncompleteMultipartUpload>"));
    return configured(
        "lifecycle", "<LifecycleConfiguration>" + rules + "</LifecycleConfiguration>");
  }

  /** Removes an object without a request, as if it had never existed. */
  public synchronized void remove(String key) {
    objects.remove(key);
  }

  /** Deletes an object without a request. The bucket keeps the older version. */
  public synchronized void delete(String key) {
    remove(key);
    headers.put(key, new HashMap<>(Map.of("x-amz-delete-marker", "true")));
  }

  /** Returns all keys, sorted. */
  public synchronized List<String> keys() {
    return List.copyOf(objects.keySet());
  }

  public byte[] content(String key) {
    return stored(key).content().toByteArray();
  }

  public Map<String, String> metadata(String key) {
    return stored(key).metadata();
  }

  public Map<String, String> tags(String key) {
    return stored(key).tags();
  }

  /** Returns the number of unfinished uploads. */
  public synchronized int unfinishedUploads() {
    return uploads.size();
  }

  /** Returns the matching requests in the order of arrival. */
  public List<String> requests(String pattern) {
    return calls.stream().map(Call::text).filter(text -> text.matches(pattern)).toList();
  }

  /** Returns the matching requests with their headers and bodies. */
  public List<RecordedRequest> received(String request) {
    return calls.stream().filter(call -> call.text().matches(request)).map(Call::request).toList();
  }

  /** Frees the memory of all requests so far. */
  public void forgetRequests() {
    calls.clear();
  }

  @Override
  public void close() {
    client.close();
    server.close();
  }

  private synchronized Stored stored(String key) {
    return Optional.ofNullable(objects.get(key))
        .orElseThrow(() -> new AssertionError("no object " + key + ", there are " + keys()));
  }

  private MockResponse dispatch(RecordedRequest request) {
    Call call = new Call(request);
    calls.add(call);
    MockResponse answer =
        rules.stream()
            .filter(rule -> call.text().matches(rule.request()))
            .filter(rule -> rule.left().getAndDecrement() > 0)
            .flatMap(rule -> rule.answer().apply(call).stream())
            .findFirst()
            .orElseGet(() -> answer(call));
    return request.getMethod().equals("HEAD") && answer.getBody() != null
        ? new MockResponse.Builder().code(answer.getCode()).headers(answer.getHeaders()).build()
        : answer;
  }

  private synchronized MockResponse answer(Call call) {
    String key = call.key();
    return switch (call.request().getMethod() + " " + call.parameters()) {
      case "POST [uploads]" -> {
        String id = UUID.randomUUID().toString();
        uploads.put(id, new Upload(key, call.metadata(), new TreeMap<>()));
        yield text(
            200,
            "<InitiateMultipartUploadResult><UploadId>%s</UploadId></InitiateMultipartUploadResult>"
                .formatted(id));
      }
      case "PUT [partNumber, uploadId]" -> putPart(call);
      case "POST [uploadId]" -> complete(call);
      case "DELETE [uploadId]" -> {
        uploads.remove(call.parameter("uploadId"));
        yield text(204, "");
      }
      case "PUT []" -> store(call, call.body(), call.metadata(), "");
      case "GET []", "HEAD []", "GET [tagging]", "PUT [tagging]" ->
          objects.containsKey(key) ? answerAbout(stored(key), call) : answerAboutMissing(key);
      default -> answerAboutBucket(call);
    };
  }

  private MockResponse putPart(Call call) {
    Upload upload = uploads.get(call.parameter("uploadId"));
    if (upload == null) {
      return error(404, "NoSuchUpload");
    }
    String number = call.parameter("partNumber");
    upload.parts().put(Integer.parseInt(number), call.body());
    return isIntact(call, call.body())
        ? text(200, "").newBuilder().addHeader("ETag", "\"part-" + number + "\"").build()
        : error(400, "BadDigest");
  }

  private MockResponse complete(Call call) {
    Upload upload = uploads.get(call.parameter("uploadId"));
    if (upload == null) {
      return error(404, "NoSuchUpload");
    }
    Buffer parts = new Buffer();
    upload.parts().values().forEach(parts::write);
    if (!call.header("x-amz-mp-object-size").equals(Long.toString(parts.size()))) {
      return error(400, "InvalidRequest");
    }
    MockResponse answer =
        store(
            call,
            parts.readByteString(),
            upload.metadata(),
            "<CompleteMultipartUploadResult><ETag>\"whole\"</ETag></CompleteMultipartUploadResult>");
    if (answer.getCode() == 200) {
      uploads.remove(call.parameter("uploadId"));
    }
    return answer;
  }

  private MockResponse store(
      Call call, ByteString content, Map<String, String> metadata, String answer) {
    if (!call.header("If-None-Match").equals("*")) {
      return error(403, "AccessDenied");
    }
    if (objects.containsKey(call.key())) {
      return error(412, "PreconditionFailed");
    }
    if (!isIntact(call, content)) {
      return error(400, "BadDigest");
    }
    objects.put(call.key(), new Stored(content, metadata, Map.of()));
    headers.remove(call.key());
    return text(200, answer)
        .newBuilder()
        .addHeader("x-amz-version-id", version(call.key()))
        .addHeader("ETag", stored(call.key()).eTag())
        .build();
  }

  private static boolean isIntact(Call call, ByteString content) {
    return call.header("x-amz-checksum-crc32c").equals(crc32c(content));
  }

  private MockResponse answerAboutMissing(String key) {
    MockResponse.Builder answer = error(404, "NoSuchKey").newBuilder();
    headers.getOrDefault(key, Map.of()).forEach(answer::setHeader);
    return answer.build();
  }

  private MockResponse answerAbout(Stored stored, Call call) {
    if (call.text().endsWith("[tagging]")) {
      if (call.text().startsWith("PUT")) {
        tag(
            call.key(),
            TAG.matcher(call.body().utf8())
                .results()
                .collect(Collectors.toMap(tag -> tag.group(1), tag -> tag.group(2))));
      }
      return text(
          200,
          stored.tags().entrySet().stream()
              .map(tag ->
                  "<Tag><Key>%s</Key><Value>%s</Value></Tag>"
                      .formatted(tag.getKey(), tag.getValue()))
              .collect(Collectors.joining("", "<Tagging><TagSet>", "</TagSet></Tagging>")));
    }
    if (!List.of("", stored.eTag()).contains(call.header("If-Match"))) {
      return error(412, "PreconditionFailed");
    }
    // The header is 'Range: bytes=N-' or 'Range: bytes=N-M'.
    String firstByte = call.header("Range").replaceAll("bytes=|-.*", "");
    String lastByte = call.header("Range").replaceFirst(".*-", "");
    int size = stored.content().size();
    Buffer content =
        new Buffer()
            .write(
                stored
                    .content()
                    .substring(
                        firstByte.isEmpty() ? 0 : Integer.parseInt(firstByte),
                        lastByte.isEmpty()
                            ? size
                            : Math.min(size, Integer.parseInt(lastByte) + 1)));
    MockResponse.Builder answer =
        new MockResponse.Builder()
            .code(firstByte.isEmpty() ? 200 : 206)
            .addHeader("x-amz-checksum-crc32c", crc32c(stored.content()))
            .addHeader("x-amz-checksum-type", "FULL_OBJECT")
            .addHeader("x-amz-version-id", version(call.key()))
            .addHeader("ETag", stored.eTag())
            .addHeader("Last-Modified", "Sun, 22 Nov 2026 02:00:07 GMT")
            .body(content);
    stored.metadata().forEach((name, value) -> answer.addHeader(METADATA + name, value));
    headers.getOrDefault(call.key(), Map.of()).forEach(answer::setHeader);
    if (!call.asksForChecksum()) {
      answer.removeHeader("x-amz-checksum-crc32c").removeHeader("x-amz-checksum-type");
    }
    return answer.build();
  }

  private MockResponse list(Call call) {
    String prefix = call.parameter("prefix");
    String start = call.parameter("start-after") + call.parameter("continuation-token");
    boolean hasDelimiter = hasPages && !call.parameter("delimiter").isEmpty();
    List<String> names =
        objects.tailMap(start, false).keySet().stream()
            .filter(key -> key.startsWith(prefix))
            .map(key ->
                hasDelimiter && key.indexOf('/', prefix.length()) >= 0
                    ? key.substring(0, key.indexOf('/', prefix.length()) + 1)
                    : key)
            .distinct()
            .limit(hasPages ? PAGE_KEYS : Long.MAX_VALUE)
            .toList();
    String next =
        hasPages && names.size() == PAGE_KEYS
            ? "<NextContinuationToken>%s</NextContinuationToken>".formatted(names.getLast())
            : "";
    return text(
        200,
        names.stream()
            .map(this::describe)
            .collect(
                Collectors.joining(
                    "", "<ListBucketResult><Name>backups</Name>", next + "</ListBucketResult>")));
  }

  private String describe(String name) {
    if (!objects.containsKey(name)) {
      return "<CommonPrefixes><Prefix>%s</Prefix></CommonPrefixes>".formatted(name);
    }
    return "<Contents><Key>%s</Key><Size>%d</Size><LastModified>%s</LastModified><StorageClass>%s</StorageClass></Contents>"
        .formatted(
            name,
            stored(name).content().size(),
            storedAt(name),
            headers.getOrDefault(name, Map.of()).getOrDefault("x-amz-storage-class", "STANDARD"));
  }

  private MockResponse answerAboutBucket(Call call) {
    if (call.text().matches(LIST)) {
      return list(call);
    }
    if (call.text().contains("versions")) {
      return text(
          200,
          "<ListVersionsResult><Name>backups</Name><IsTruncated>false</IsTruncated></ListVersionsResult>");
    }
    if (call.text().contains("uploads")) {
      return text(
          200,
          uploads.entrySet().stream()
              .map(upload ->
                  "<Upload><Key>%s</Key><UploadId>%s</UploadId><Initiated>%s</Initiated></Upload>"
                      .formatted(
                          upload.getValue().key(),
                          upload.getKey(),
                          uploadStarts.getOrDefault(upload.getValue().key(), UPLOAD_START)))
              .collect(
                  Collectors.joining(
                      "", "<ListMultipartUploadsResult>", "</ListMultipartUploadsResult>")));
    }
    return call.request().getUrl().queryParameterNames().stream()
        .filter(configuration::containsKey)
        .findFirst()
        .map(setting -> text(200, configuration.get(setting)))
        .orElseGet(() -> error(404, "NoSuchConfiguration"));
  }

  private static String version(String key) {
    return "version-of-" + key.substring(key.lastIndexOf('/') + 1);
  }

  private static String crc32c(ByteString content) {
    return Crc32c.base64Of(content.toByteArray(), content.size());
  }
}

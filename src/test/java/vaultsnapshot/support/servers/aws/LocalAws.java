package vaultsnapshot.support.servers.aws;

import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import javax.net.ssl.TrustManager;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.client.builder.AwsSyncClientBuilder;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.kms.KmsClient;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.services.secretsmanager.SecretsManagerClient;
import vaultsnapshot.support.servers.LocalCa;
import vaultsnapshot.support.servers.WorkFolder;

/**
 * LocalStack, which provides S3 and Secrets Manager over TLS.
 *
 * <p>The system property {@code localstack} selects how it runs: {@code process}, {@code docker} or
 * {@code auto}. The default, {@code auto}, uses Docker if it has the image.
 */
public final class LocalAws implements AutoCloseable {
  /** The Region of all clients and resources. */
  public static final String REGION = "eu-central-1";

  static final String ACCESS_KEY = "test";
  static final String SECRET_KEY = "test";

  private final LocalCa ca;
  private final LocalstackServer server;
  private final WorkFolder folder;
  private final SdkHttpClient http;
  private final S3Client s3;
  private final Map<String, String> kmsKeys = new HashMap<>();
  private final SecretsManagerClient secretsManager;

  private LocalAws(LocalCa ca, LocalstackServer server) {
    this.ca = ca;
    this.server = server;
    this.folder = WorkFolder.temporary("aws");
    ca.writeTrustStore(trustStore());
    ca.writePem(caFile());
    this.http =
        Apache5HttpClient.builder()
            .tlsTrustManagersProvider(() -> new TrustManager[] {ca.trustManager()})
            .build();
    this.s3 = s3At(server.endpoint());
    this.secretsManager = client(SecretsManagerClient.builder());
  }

  /** Returns an instance for all tests of this JVM. The first call starts it. */
  public static LocalAws shared() {
    return Shared.INSTANCE;
  }

  /** Starts a new instance, which you must close. */
  public static LocalAws start() {
    LocalCa ca = new LocalCa();
    return new LocalAws(ca, LocalstackMode.chosen().start(ca));
  }

  /**
   * Starts a new instance with more settings for LocalStack. You must close it.
   *
   * <p>It always runs as a process, because a container can't reach servers on loopback.
   */
  public static LocalAws start(Map<String, String> variables) {
    LocalCa ca = new LocalCa();
    return new LocalAws(ca, LocalstackProcess.start(ca, variables));
  }

  /** Returns an S3 client. */
  public S3Client s3() {
    return s3;
  }

  /** Returns an S3 client for another address, such as a proxy's. */
  public S3Client s3At(URI address) {
    return S3Client.builder()
        .httpClient(http)
        .endpointOverride(address)
        .region(Region.of(REGION))
        .credentialsProvider(credentials())
        // Only LocalStack's own DNS server resolves host names that contain the bucket.
        .forcePathStyle(true)
        .build();
  }

  /** Creates a versioned bucket with this prefix and a random suffix, and returns its name. */
  public String createUniqueBucket(String prefix) {
    String name = prefix + "-" + UUID.randomUUID();
    createBucket(name);
    return name;
  }

  /** Creates a versioned bucket. */
  public void createBucket(String name) {
    s3.createBucket(request ->
        request.bucket(name).createBucketConfiguration(where -> where.locationConstraint(REGION)));
    s3.putBucketVersioning(request ->
        request.bucket(name).versioningConfiguration(status -> status.status("Enabled")));
  }

  public void putObject(String bucket, String key, Path file) {
    s3.putObject(request -> request.bucket(bucket).key(key), file);
  }

  public void putObject(String bucket, String key, byte[] content) {
    s3.putObject(request -> request.bucket(bucket).key(key), RequestBody.fromBytes(content));
  }

  public void putObject(String bucket, String key, String text) {
    s3.putObject(request -> request.bucket(bucket).key(key), RequestBody.fromString(text));
  }

  public void copyObject(String bucket, String key, String toBucket, String toKey) {
    s3.copyObject(copy ->
        copy.sourceBucket(bucket).sourceKey(key).destinationBucket(toBucket).destinationKey(toKey));
  }

  /** Returns the keys of a bucket's current objects. */
  public List<String> listObjectKeys(String bucket) {
    return s3.listObjectsV2Paginator(request -> request.bucket(bucket)).contents().stream()
        .map(S3Object::key)
        .toList();
  }

  /** Returns the ARN of a KMS key. The first call with a name creates it. */
  public synchronized String kmsKey(String name) {
    try (KmsClient kms = client(KmsClient.builder())) {
      return kmsKeys.computeIfAbsent(name, _ -> kms.createKey().keyMetadata().arn());
    }
  }

  /** Decrypts with the KMS key that the ciphertext identifies. */
  public byte[] kmsDecrypt(byte[] ciphertext) {
    try (KmsClient kms = client(KmsClient.builder())) {
      return kms.decrypt(request -> request.ciphertextBlob(SdkBytes.fromByteArray(ciphertext)))
          .plaintext()
          .asByteArray();
    }
  }

  /** Disables the KMS key with this name. */
  public void disableKmsKey(String name) {
    try (KmsClient kms = client(KmsClient.builder())) {
      kms.disableKey(key -> key.keyId(kmsKey(name)));
    }
  }

  /** Returns a client for any other service. */
  public <B extends AwsClientBuilder<B, C> & AwsSyncClientBuilder<B, C>, C> C client(B builder) {
    return builder
        .httpClient(http)
        .endpointOverride(endpoint())
        .region(Region.of(REGION))
        .credentialsProvider(credentials())
        .build();
  }

  /** Returns a Secrets Manager client. */
  public SecretsManagerClient secretsManager() {
    return secretsManager;
  }

  /** Returns the https address of all services. */
  public URI endpoint() {
    return server.endpoint();
  }

  /** Returns the CA of LocalStack's certificate. */
  public LocalCa ca() {
    return ca;
  }

  /** Returns a PKCS#12 file with the CA. */
  public Path trustStore() {
    return folder.resolve("ca.p12");
  }

  /** Returns a PEM file with the CA. */
  public Path caFile() {
    return folder.resolve("ca.pem");
  }

  /**
   * Returns the variables that make a function use LocalStack. It also needs {@link #trustStore()}.
   */
  public Map<String, String> environment() {
    return Map.of(
        "AWS_ENDPOINT_URL_S3",
        endpoint().toString(),
        "AWS_ENDPOINT_URL_SECRETS_MANAGER",
        endpoint().toString(),
        "AWS_ENDPOINT_URL_KMS",
        endpoint().toString(),
        "AWS_REGION",
        REGION,
        "AWS_DEFAULT_REGION",
        REGION,
        "AWS_ACCESS_KEY_ID",
        ACCESS_KEY,
        "AWS_SECRET_ACCESS_KEY",
        SECRET_KEY,
        "AWS_EC2_METADATA_DISABLED",
        "true",
        "S3_PATH_STYLE",
        "true");
  }

  /** Returns credentials. LocalStack accepts any. */
  public static StaticCredentialsProvider credentials() {
    return StaticCredentialsProvider.create(AwsBasicCredentials.create(ACCESS_KEY, SECRET_KEY));
  }

  @Override
  public void close() {
    s3.close();
    secretsManager.close();
    http.close();
    server.close();
    folder.close();
  }

  /** The JVM initializes this class, and starts LocalStack, at the first call of shared(). */
  private static final class Shared {
    static final LocalAws INSTANCE = start();
  }
}

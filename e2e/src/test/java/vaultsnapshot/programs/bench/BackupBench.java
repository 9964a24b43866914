package vaultsnapshot.programs.bench;

import static vaultsnapshot.support.fakes.LoopbackServer.text;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import mockwebserver3.MockResponse;
import mockwebserver3.MockResponseBody;
import mockwebserver3.RecordedRequest;
import okio.Buffer;
import okio.BufferedSink;
import org.apache.hc.core5.http.impl.io.ChunkedInputStream;
import org.apache.hc.core5.http.impl.io.SessionInputBufferImpl;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.Repository;
import vaultsnapshot.support.fakes.FakeBucket;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.support.fakes.SharedCertificates;
import vaultsnapshot.support.servers.InstalledTools;
import vaultsnapshot.support.servers.LocalCa;
import vaultsnapshot.support.servers.WorkFolder;
import vaultsnapshot.support.servers.function.FunctionOptions;
import vaultsnapshot.support.servers.function.FunctionProcess;
import vaultsnapshot.support.snapshots.SyntheticSnapshot;

/** Compares the packaged function with curl and the AWS CLI. */
final class BackupBench {
  private static final int VALUE_BYTES = 1_000;
  private static final long RAFT_INDEX = 135;

  private static final String COMPRESSED = "backup of a compressed snapshot";
  private static final String CURL =
      "curl -sSf --cacert $AWS_CA_BUNDLE -H X-Vault-Token:%s $VAULT_ADDR%s"
          .formatted(FakeVault.TOKEN, FakeVault.SNAPSHOT);

  private BackupBench() {}

  /**
   * Returns the measured candidates. The first is the one to compare with.
   *
   * @param otherVersions folders with the extracted function.zip of other versions
   */
  static List<Candidate> measure(int megabytes, List<Path> otherVersions)
      throws IOException, InterruptedException {
    JsonObject secret =
        Json.of("role_id", "bench", "secret_id", "bench", "ca_cert", SharedCertificates.CA.pem());
    try (WorkFolder folder = WorkFolder.temporary("bench");
        FakeBucket s3 = startAws(secret);
        FakeVault vault = FakeVault.startLeader()) {
      Path snapshot = folder.resolve("snapshot");
      writeSnapshot(snapshot, megabytes * 1_000_000L);
      Path compressed = folder.resolve("compressed");
      writeCompressed(compressed, megabytes * 1_000_000L);
      vault.login("approle/login", login -> true, "");
      Map<String, String> environment = environment(vault.address().toString(), s3, folder);

      String aws =
          InstalledTools.localstackPython()
              + " -m awscli s3 cp --only-show-errors - s3://bench/curl";
      Path thisVersion = Repository.file("target/function");
      Map<String, String> throughTmp = new HashMap<>(environment);
      throughTmp.put("STAGING", "tmp");
      Map<String, Candidate.Run> runs = new LinkedHashMap<>();
      runs.put("`curl | aws s3 cp -`", () -> Cost.ofCommand(CURL + " | " + aws, environment));
      runs.put("backup", () -> invoke(thisVersion, environment));
      runs.put("backup with `Staging: tmp`", () -> invoke(thisVersion, throughTmp));
      runs.put(COMPRESSED, () -> invoke(thisVersion, environment));
      otherVersions.forEach(
          other -> runs.put("backup with another version", () -> invoke(other, environment)));
      List<Candidate> candidates = new ArrayList<>();
      runs.forEach((name, run) ->
          candidates.add(
              new Candidate(
                  name,
                  () -> {
                    Path served = name.equals(COMPRESSED) ? compressed : snapshot;
                    serve(served, vault);
                    Cost cost = run.measure();
                    checkUpload(s3, served);
                    return cost;
                  })));
      return Candidate.measure(candidates);
    }
  }

  /** Starts a server that returns the secret, and accepts uploads without checking them. */
  static FakeBucket startAws(JsonObject secret) {
    return new FakeBucket()
        .answering(
            "POST  \\[]", text(200, new Gson().toJson(Map.of("SecretString", secret.toString()))))
        .answering(
            FakeBucket.UPLOAD_PART, text(200, "").newBuilder().addHeader("ETag", "1").build())
        .answering(
            FakeBucket.COMPLETE_UPLOAD,
            text(
                200,
                "<CompleteMultipartUploadResult><ETag>1</ETag></CompleteMultipartUploadResult>"));
  }

  static Map<String, String> environment(String vaultAddress, FakeBucket s3, WorkFolder folder) {
    LocalCa ca = SharedCertificates.CA;
    return Map.ofEntries(
        Map.entry("VAULT_ADDR", vaultAddress),
        Map.entry("CREDENTIALS_SECRET", "bench"),
        Map.entry("SNAPSHOT_BUCKET", "bench"),
        Map.entry("CLUSTER_NAME", "bench"),
        Map.entry("AWS_ENDPOINT_URL", s3.address().toString()),
        Map.entry("AWS_CA_BUNDLE", ca.writePem(folder.resolve("ca.pem")).toString()),
        Map.entry("AWS_ACCESS_KEY_ID", "bench"),
        Map.entry("AWS_SECRET_ACCESS_KEY", "bench"),
        Map.entry("AWS_DEFAULT_REGION", "eu-central-1"),
        Map.entry(
            "JAVA_TOOL_OPTIONS",
            "-Djavax.net.ssl.trustStore=%s -Djavax.net.ssl.trustStorePassword=%s"
                .formatted(
                    ca.writeTrustStore(folder.resolve("ca.p12")), LocalCa.TRUST_STORE_PASSWORD)));
  }

  private static void writeSnapshot(Path file, long sizeBytes) throws IOException {
    try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file), 1 << 16)) {
      SyntheticSnapshot.write(out, sizeBytes, VALUE_BYTES, RAFT_INDEX);
    }
  }

  /** Writes a snapshot at gzip's default level, as Vault does. OpenBao 2.7 doesn't compress. */
  private static void writeCompressed(Path file, long sizeBytes) throws IOException {
    // Like ciphertext, the values must not repeat within gzip's window of 32 KiB.
    int distinct = 1_000;
    Random random = new Random(1);
    List<byte[]> entries = new ArrayList<>();
    for (int i = 0; i < distinct; i++) {
      byte[] value = new byte[VALUE_BYTES];
      random.nextBytes(value);
      String key =
          "logical/0f1e2d3c-4b5a-6978-8796-a5b4c3d2e1f0/versions/"
              + HexFormat.of().formatHex(value, 0, 32);
      entries.add(SyntheticSnapshot.entry(key.getBytes(StandardCharsets.UTF_8), value));
    }
    while (entries.size() < sizeBytes / entries.getFirst().length) {
      entries.add(entries.get(entries.size() - distinct));
    }
    Path stored = file.resolveSibling("stored");
    try (OutputStream out = Files.newOutputStream(stored)) {
      SyntheticSnapshot.write(out, entries, RAFT_INDEX);
    }
    try (InputStream tar = new GZIPInputStream(Files.newInputStream(stored), 1 << 16);
        OutputStream out = new GZIPOutputStream(Files.newOutputStream(file), 1 << 16)) {
      tar.transferTo(out);
    }
    Files.delete(stored);
  }

  private static void serve(Path snapshot, FakeVault vault) {
    vault.answer(
        FakeVault.SNAPSHOT,
        new MockResponse.Builder()
            .setHeader("Content-Type", "application/gzip")
            .body(
                new MockResponseBody() {
                  @Override
                  public long getContentLength() {
                    return snapshot.toFile().length();
                  }

                  @Override
                  public void writeTo(BufferedSink sink) throws IOException {
                    Files.copy(snapshot, sink.outputStream());
                  }
                })
            .build());
  }

  /** Checks that the parts of the last upload are the snapshot, and forgets them. */
  private static void checkUpload(FakeBucket s3, Path snapshot) throws IOException {
    List<RecordedRequest> parts = new ArrayList<>(s3.received(FakeBucket.UPLOAD_PART));
    parts.sort(
        Comparator.comparingInt(
            part -> Integer.parseInt(part.getUrl().queryParameter("partNumber"))));
    try (InputStream expected = Files.newInputStream(snapshot)) {
      for (RecordedRequest part : parts) {
        byte[] content = content(part);
        if (!Arrays.equals(content, expected.readNBytes(content.length))) {
          throw new IOException("The stored snapshot differs from Vault's.");
        }
      }
      if (expected.read() >= 0) {
        throw new IOException("The stored snapshot is too short.");
      }
    }
    s3.forgetRequests();
  }

  /** The AWS CLI uploads in S3's aws-chunked encoding, which looks like HTTP's chunks. */
  private static byte[] content(RecordedRequest part) throws IOException {
    InputStream body = new Buffer().write(part.getBody()).inputStream();
    return part.getHeaders().get("X-Amz-Decoded-Content-Length") == null
        ? body.readAllBytes()
        : new ChunkedInputStream(new SessionInputBufferImpl(1 << 16), body).readAllBytes();
  }

  /** Takes one backup in a new process with Lambda's JVM flags. */
  static Cost invoke(Path extractedPackage, Map<String, String> environment) {
    FunctionOptions options =
        FunctionOptions.of(extractedPackage, FunctionOptions.SNAPSHOT_HANDLER, environment);
    long started = System.nanoTime();
    try (FunctionProcess function = FunctionProcess.start(options)) {
      function.invoke("{}", Duration.ofMinutes(15)).successBody();
      return new Cost(
          (System.nanoTime() - started) / 1e9,
          function.cpuTime().toMillis() / 1e3,
          function.peakMemoryBytes() / 1048576.0);
    }
  }
}

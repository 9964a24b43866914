package vaultsnapshot.cli.selection;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.snapshots.OtherToolsFiles.dated;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.fakes.FakeBucket;
import vaultsnapshot.support.snapshots.SyntheticSnapshot;

/** A history in a directory or a fake bucket. A real S3 can't be told when it stored an object. */
abstract class HistoryFixture {
  enum Storage {
    S3,
    DIRECTORY
  }

  final Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
  private static final List<String> ENDPOINTS =
      List.of("aws.endpointUrl", "aws.endpointUrlS3", "aws.endpointUrlKms");
  static final byte[] CURL_ERROR = "{\"errors\":[\"permission denied\"]}".getBytes(UTF_8);
  static final byte[] ENCRYPTED = Arrays.copyOf("age-encryption.org/v1\n".getBytes(UTF_8), 2_000);

  @AutoClose final FakeBucket bucket = new FakeBucket().withPages();
  @TempDir Path folder;
  final Map<String, String> variables = new HashMap<>();
  Storage storage = Storage.S3;
  private final Properties properties = (Properties) System.getProperties().clone();

  /**
   * The SDK takes its endpoints only from the process, so the command's variables can't set them.
   */
  @BeforeEach
  void keepAwsOnLoopback() {
    ENDPOINTS.forEach(name -> System.setProperty(name, bucket.address().toString()));
  }

  @AfterEach
  void restoreEndpoints() {
    for (String name : ENDPOINTS) {
      System.getProperties().compute(name, (_, _) -> properties.get(name));
    }
  }

  Instant ago(int hours) {
    return now.minus(Duration.ofHours(hours));
  }

  byte[] snapshot(int hoursAgo, long raftIndex) {
    return dated(SyntheticSnapshot.small(raftIndex), ago(hoursAgo));
  }

  void store(String name, int hoursAgo, long raftIndex) throws IOException {
    store(name, snapshot(hoursAgo, raftIndex), ago(hoursAgo));
  }

  void store(String name, byte[] content, Instant storedAt) throws IOException {
    if (storage == Storage.S3) {
      bucket.put("vault/" + name, content, Map.of());
      bucket.storedAt("vault/" + name, storedAt);
    } else {
      Path file = Path.of(history(), name);
      Files.createDirectories(file.getParent());
      Files.setLastModifiedTime(Files.write(file, content), FileTime.from(storedAt));
    }
  }

  String history() {
    return storage == Storage.S3 ? "s3://backups/vault/" : folder.resolve("vault") + "/";
  }

  Result run(int exitCode, String... arguments) {
    List<String> words = new ArrayList<>(List.of(arguments));
    words.addAll(1, List.of("--history", history()));
    return runPlain(exitCode, List.of(), words.toArray(String[]::new));
  }

  /** Checks which snapshot a restore test selects, and returns its messages. */
  String selectStrictly(String expected) {
    String messages = restoreTest(1);
    assertThat(messages).contains("snapshot=" + history() + expected + " ");
    return messages;
  }

  /** Runs a restore test that ends after its selection, because every snapshot is too old. */
  String restoreTest(int exitCode) {
    variables.put("PATH", System.getenv("PATH"));
    return run(exitCode, "open", "--record", "--max-age", "1m", "newest", "--", "true").err();
  }

  /** Runs a command. A negative exit code accepts any. */
  Result runPlain(int exitCode, List<String> input, String... arguments) {
    variables.putAll(bucket.environment(folder));
    TestCommandLine cli = new TestCommandLine(variables);
    Result result = cli.answer(input, arguments);
    assertThat(result.err()).doesNotContain("Internal error");
    if (exitCode >= 0) {
      result.assertExitCode(exitCode);
    }
    return result;
  }
}

package vaultsnapshot.support.servers.aws;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.s3.model.S3Exception;
import vaultsnapshot.support.servers.Waiting;

final class LocalstackProcessIT {
  @Test
  void dataIsNotInAFolderThatUsersShare() {
    String bucket = LocalAws.shared().createUniqueBucket("folder");
    assertThat(Path.of("/tmp/localstack-s3-storage", bucket)).doesNotExist();
  }

  @Test
  void errorOfTheServerIsPrinted() {
    PrintStream standardError = System.err;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    System.setErr(new PrintStream(printed, true, UTF_8));
    try (LocalAws aws = LocalAws.start(Map.of("PROVIDER_OVERRIDE_S3", "missing"))) {
      assertThatThrownBy(() -> aws.createBucket("any")).isInstanceOf(S3Exception.class);

      Waiting.until(
          "the error is printed",
          Duration.ofMinutes(1),
          () -> printed.toString(UTF_8).contains("exception during call chain"));
    } finally {
      System.setErr(standardError);
    }
  }
}

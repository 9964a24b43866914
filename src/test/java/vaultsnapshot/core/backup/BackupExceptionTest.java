package vaultsnapshot.core.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.telemetry.Log;

final class BackupExceptionTest {
  private static final String STACK = "BackupExceptionTest.";

  @Test
  void expectedFailureIsLoggedWithoutStack() {
    assertThat(log(new IOException("connection reset")))
        .contains(
            "\"level\":\"ERROR\",\"message\":\"Backup failed\",\"stage\":\"download\"",
            "Backup failed in stage 'download': connection reset. Nothing was stored.")
        .doesNotContain(STACK);
  }

  @Test
  void bugIsLoggedWithStack() {
    assertThat(log(new IllegalStateException("bug")))
        .contains("\"message\":\"Backup failed unexpectedly\"", STACK);
  }

  private static String log(Exception cause) {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    new BackupException("download", "Nothing was stored.", cause)
        .log(Log.to(new PrintStream(output, true, UTF_8), () -> Instant.EPOCH));
    return output.toString(UTF_8);
  }
}

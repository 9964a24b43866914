package vaultsnapshot.cli.seals;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.commands.CommandLineProcess;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.fakes.FakeKms;
import vaultsnapshot.support.fakes.RefusingPort;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

/** KMS's answers decide whether a spare key may be used. No real KMS gives them on request. */
final class ForcedSpareKeyIT {
  private static final JsonObject RECORDED = OpenableSnapshots.json("awskms-keys.json");

  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource({
    "AccessDeniedException, true, 0, using the spare key",
    "NotFoundException, true, 0, was deleted",
    "InvalidCiphertextException, true, 1, wasn't encrypted with that key",
    // So KMS answers for sealed checksums that a stranger's key encrypted.
    "AccessDeniedException, false, 1, KMS key works",
  })
  void onlyAKeyThatIsReallyUnavailableCounts(
      String error, boolean always, int exitCode, String text) throws IOException {
    try (FakeKms kms = new FakeKms("awskms-keys.json")) {
      String ofRootKey =
          OpenableSnapshots.json("awskms-spare-key.json").get("kmsCiphertext").getAsString();
      kms.refuse(ciphertext -> always || !ciphertext.equals(ofRootKey), error);
      Result result = verify(kms.environment());

      result.assertExitCode(exitCode);
      assertThat(result.err()).contains(text);
    }
  }

  @Test
  void kmsThatIsOutOfReachCounts() throws IOException {
    try (RefusingPort kms = new RefusingPort()) {
      Result result =
          verify(Map.of("AWS_ENDPOINT_URL_KMS", kms.address().toString(), "AWS_MAX_ATTEMPTS", "1"));

      result.assertExitCode(0);
      assertThat(result.err()).contains("Check that you can reach KMS", "using the spare key");
    }
  }

  private Result verify(Map<String, String> variables) {
    return new CommandLineProcess(folder, variables)
        .answer(
            Json.textList(RECORDED, "recovery_keys_base64"),
            "verify",
            OpenableSnapshots.file("awskms.snap").toAbsolutePath().toString(),
            "--decrypt",
            "--spare-key",
            OpenableSnapshots.file("awskms-spare-key.json").toAbsolutePath().toString());
  }
}

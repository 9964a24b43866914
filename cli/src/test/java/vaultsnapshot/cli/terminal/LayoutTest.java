package vaultsnapshot.cli.terminal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import vaultsnapshot.support.Seed;

final class LayoutTest {
  @Test
  void rowContinuesUnderItsText() {
    assertThat(LineWrapper.wrap("Lost      Everything that was written since the snapshot.", 40))
        .isEqualTo("Lost      Everything that was written\n          since the snapshot.");
    assertThat(LineWrapper.wrap("Unchecked Everything that was written since the snapshot.", 40))
        .isEqualTo("Unchecked Everything that was written\n          since the snapshot.");
    assertThat(LineWrapper.wrap("  - Everything that was written since the snapshot.", 40))
        .isEqualTo("  - Everything that was written since\n    the snapshot.");
  }

  @Test
  void commandIsNeverBroken() {
    String command = "VAULT_ADDR=https://a vault-snapshot restore 'my  file.snap' --move";
    assertThat(LineWrapper.wrap("To go back, run: " + command, 30))
        .isEqualTo("To go back, run:\n" + command);
    assertThat(LineWrapper.wrap("  " + command, 30)).isEqualTo("  " + command);
    assertThat(LineWrapper.wrap("Then run 'vault operator rotate' and rekey it.", 25))
        .isEqualTo("Then run\n'vault operator rotate'\nand rekey it.");
  }

  @Test
  void variableStaysWithItsAwsCommand() {
    String command = "AWS_MAX_ATTEMPTS=1 aws lambda invoke --function-name audit audit.json";
    assertThat(LineWrapper.wrap("To start an audit now, run: " + command, 50)).contains(command);
  }

  @Test
  void pipelineIsNeverBroken() {
    String pipeline = "  gunzip < backup.tar.gz | tar -xOf - raft.snap > repaired.snap";
    assertThat(LineWrapper.wrap(pipeline, 30)).isEqualTo(pipeline);
  }

  @Test
  void wrappingChangesOnlyBlanks() {
    Random random = Seed.random();
    List<String> pieces =
        List.of("a", "word", "can't", "'", " ", " ", " ", "  ", "\n", "- ", "vault ", "(", "1. ");
    for (int sample = 0; sample < 2_000; sample++) {
      String text =
          Stream.generate(() -> pieces.get(random.nextInt(pieces.size())))
              .limit(random.nextInt(80))
              .collect(Collectors.joining());
      assertThat(LineWrapper.wrap(text, 1 + random.nextInt(60))).isEqualToIgnoringWhitespace(text);
    }
  }

  @Test
  void warningHasAColourAndTextOfOthersHasNone() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    new Layout(80)
        .println(
            new SafeOutput(out),
            "Warning   one\n          two\nRequired  \u001b[31m",
            Layout.Colour.NONE);

    assertThat(out.toString(UTF_8))
        .isEqualTo(
            "\u001b[33mWarning   one\u001b[0m\n\u001b[33m          two\u001b[0m\nRequired  \\u001b[31m\n");
  }

  @Test
  void ordinaryNamesAreNotTakenForSecrets() {
    assertThat(
            List.of(
                "secret/Production/database/credentials/replica",
                "s3://backups/prod/20261122T020000Z-before-restore.snap",
                "https://vaults.a-very-long-name-of-a-company.example.com",
                "pki/cert/3a-4b-5c-6d"))
        .noneMatch(ArgumentRedactor::looksSecret);
  }
}

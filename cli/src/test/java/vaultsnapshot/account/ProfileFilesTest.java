package vaultsnapshot.account;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.profiles.ProfileFile;

final class ProfileFilesTest {
  @Test
  void indentationAndCaseNeverChangeASetting() {
    Random random = new Random(1);
    for (int round = 0; round < 500; round++) {
      StringBuilder plain = new StringBuilder();
      StringBuilder styled = new StringBuilder();
      for (int profile = 0; profile < 3; profile++) {
        String header = "[profile Team" + profile + "]\n";
        String indent = List.of("", "  ", "\t").get(random.nextInt(3));
        plain.append(header);
        styled.append(header);
        for (String key : List.of("region", "role_arn", "s3")) {
          String value =
              List.of(" Mixed:Case=1", " [x]", "", "\n      nested = Value").get(random.nextInt(4));
          plain.append(key + " =" + value + "\n");
          styled.append(indent).append(random.nextBoolean() ? key : key.toUpperCase(Locale.ROOT));
          styled.append(List.of("=", "  =", ":").get(random.nextInt(3))).append(value);
          styled.append(List.of("\n", "\r\n", "\n\n", "\n    # a = b\n").get(random.nextInt(4)));
        }
      }
      assertThat(parse(ProfileFiles.toSdkSyntax(styled.toString())))
          .as(styled.toString())
          .isEqualTo(parse(plain.toString()));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void byteOrderMarkIsIgnored(Charset encoding, @TempDir Path folder) throws IOException {
    Path file =
        Files.write(
            folder.resolve("config"),
            "\uFEFF[default]\r\nregion = eu-west-1\r\n".getBytes(encoding));
    AwsVariables variables =
        new AwsVariables(
            Map.of(
                "AWS_CONFIG_FILE",
                file.toString(),
                "AWS_SHARED_CREDENTIALS_FILE",
                file.toString()));

    assertThat(ProfileFiles.read(variables).setting("default", "region")).contains("eu-west-1");
  }

  private static ProfileFile parse(String text) {
    return ProfileFile.builder().type(ProfileFile.Type.CONFIGURATION).content(text).build();
  }
}

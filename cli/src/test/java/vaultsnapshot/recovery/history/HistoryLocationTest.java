package vaultsnapshot.recovery.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.support.Seed;

final class HistoryLocationTest {
  private final Random random = Seed.random();

  @ParameterizedTest
  @CsvSource({
    "s3://acme, s3://acme/",
    "s3://acme/vault, s3://acme/vault/",
    "s3://acme/vault/*, s3://acme/vault/",
    "s3://acme/prod-*, s3://acme/prod-*",
    "/a/../b/./prod-*, /b/prod-*",
    "/, /"
  })
  void valueIsNormalized(String typed, String normal) throws Exception {
    assertThat(HistoryLocation.parse(typed, Path::of).toHistoryOption()).isEqualTo(normal);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "s3://",
        "s3://acme*",
        "s3://Acme/",
        "s3://acme/*/vault/",
        "/a/*.snap",
        "gs://acme/vault/"
      })
  void invalidValueIsRefused(String typed) {
    assertThatThrownBy(() -> HistoryLocation.parse(typed, Path::of))
        .isInstanceOf(InvalidInputException.class);
  }

  @Test
  void anyValueIsRefusedOrParsesBackFromItsText() throws Exception {
    for (int round = 0; round < 5_000; round++) {
      HistoryLocation folderLocation;
      try {
        folderLocation =
            HistoryLocation.parse(
                text("s3://acme", "s3://", "/", "*", "..", "a", "1", " ", "\0", "\n"), Path::of);
      } catch (InvalidInputException refused) {
        continue;
      }
      assertThat(HistoryLocation.parse(folderLocation.toHistoryOption(), Path::of))
          .isEqualTo(folderLocation);
    }
  }

  @Test
  void suggestedHistoryContainsItsObject() {
    for (int round = 0; round < 5_000; round++) {
      String uri = "s3://acme/" + text("/", "a", "2027", "-", "daily", "20270102T0215Z") + "x.snap";

      assertThat(HistoryLocation.ofHistoryContaining(uri).relativeNameOf(uri)).as(uri).isPresent();
    }
    assertThat(
            HistoryLocation.ofHistoryContaining("s3://acme/prod/2027/01/x.snap").toHistoryOption())
        .isEqualTo("s3://acme/prod/");
  }

  private String text(String... pieces) {
    return random
        .ints(random.nextInt(7), 0, pieces.length)
        .mapToObj(i -> pieces[i])
        .collect(Collectors.joining());
  }
}

package vaultsnapshot.fuzz;

import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import vaultsnapshot.support.fuzz.FuzzTarget;

/** Runs all targets with the inputs that {@code tools/fuzz --keep} stored. */
final class FuzzCorpusTest {
  static Stream<String> targets() {
    return FuzzTargets.all().keySet().stream();
  }

  @ParameterizedTest
  @MethodSource("targets")
  void targetPassesWithStoredInputs(String name) throws IOException {
    FuzzTarget target = FuzzTargets.named(name);
    for (byte[] seed : target.seeds()) {
      assertThatCode(() -> target.parser().run(seed)).doesNotThrowAnyException();
    }
    try (ZipInputStream zip = new ZipInputStream(corpus(name))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        byte[] input = zip.readAllBytes();
        assertThatCode(() -> target.parser().run(input))
            .as("%s in %s.zip", entry.getName(), name)
            .doesNotThrowAnyException();
      }
    }
  }

  private static InputStream corpus(String name) {
    return Objects.requireNonNull(
        FuzzCorpusTest.class.getResourceAsStream("/fuzz/" + name + ".zip"),
        "There is no file /fuzz/" + name + ".zip");
  }
}

package vaultsnapshot.cli.advice;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.AbstractList;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.CommandSpec;

final class RawCommandLineTest {
  private static final int WORD_COUNT = 1_000;

  private int readCount;

  @Test
  void checkingEveryWordTakesLinearWork() {
    List<String> words =
        new AbstractList<>() {
          @Override
          public String get(int index) {
            readCount++;
            return "secret/" + index;
          }

          @Override
          public int size() {
            return WORD_COUNT;
          }
        };
    RawCommandLine line = new RawCommandLine(CommandSpec.create(), words);

    assertThat(line.positionalIndexes()).noneMatch(index -> line.isOptionOrValue(index, "--to"));

    assertThat(readCount).isLessThan(10 * WORD_COUNT);
  }
}

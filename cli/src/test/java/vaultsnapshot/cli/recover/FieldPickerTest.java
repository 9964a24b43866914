package vaultsnapshot.cli.recover;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import vaultsnapshot.cli.advice.ShellText;
import vaultsnapshot.support.Seed;

final class FieldPickerTest {

  private static final List<String> PARTS =
      List.of("a", "1", " ", ",", "'", "\"", "\\", "$", "-", "#", "/", "=", "\n", "\u001b", "é");

  @Test
  void namesCanBeTypedAsTheListShowsThem() {
    Random random = Seed.random();
    for (int i = 0; i < 2_000; i++) {
      List<String> names =
          Stream.generate(() ->
                  random
                      .ints(1 + random.nextInt(5), 0, PARTS.size())
                      .mapToObj(PARTS::get)
                      .collect(Collectors.joining()))
              .limit(3)
              .toList();
      String answer = names.stream().map(ShellText::quote).collect(Collectors.joining(" "));
      assertThat(FieldPicker.parseFieldNames(answer, names)).as(answer).isEqualTo(names);
    }
  }

  @Test
  void commasSeparateNamesToo() {
    assertThat(FieldPicker.parseFieldNames("a, b,c", List.of("a", "b", "c")))
        .containsExactly("a", "b", "c");
    assertThat(FieldPicker.parseFieldNames("'a b', c", List.of("a b", "c")))
        .containsExactly("a b", "c");
  }
}

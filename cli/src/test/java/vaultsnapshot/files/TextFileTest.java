package vaultsnapshot.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TextFileTest {
  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void anyTextSurvivesWithAByteOrderMark(Charset encoding) throws IOException {
    Random random = new Random(1);
    for (int length = 0; length < 100; length++) {
      int[] codePoints =
          random
              .ints(length, 1, 0x20000)
              .filter(codePoint -> Character.getType(codePoint) != Character.SURROGATE)
              .toArray();
      String text = new String(codePoints, 0, codePoints.length);

      assertThat(TextFile.decodeStrictly(("\uFEFF" + text).getBytes(encoding))).isEqualTo(text);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-32", "X-UTF-32LE-BOM", "X-UTF-32BE-BOM"})
  void otherWideEncodingIsRefused(Charset encoding) {
    assertThatThrownBy(() -> TextFile.decode("kv/a".getBytes(encoding)))
        .hasMessageContaining("Save the file as UTF-8");
  }

  @Test
  void invalidByteIsRefusedOnlyWhereEveryCharacterCounts() throws IOException {
    byte[] bytes = "# M\u00FCller".getBytes(ISO_8859_1);

    assertThat(TextFile.decode(bytes)).isEqualTo("# M\uFFFDller");
    assertThatThrownBy(() -> TextFile.decodeStrictly(bytes))
        .isInstanceOf(TextFile.EncodingException.class);
  }
}

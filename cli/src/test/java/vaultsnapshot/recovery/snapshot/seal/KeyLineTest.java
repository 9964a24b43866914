package vaultsnapshot.recovery.snapshot.seal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.support.Seed;

final class KeyLineTest {
  private static final HexFormat HEX = HexFormat.of();
  private static final List<String> FORMS =
      List.of(
          "%s",
          "KEY=%s",
          "export UNSEAL_KEY_1='%s'",
          "key1 = \"%s\" # Ann's",
          "Unseal Key 1: %s\r",
          "\uFEFF\"%s\",");

  private final Random random = Seed.random();

  @Test
  void keyIsFoundInEveryEncodingAndForm() {
    for (int i = 0; i < 2_000; i++) {
      byte[] key = bytes(32 + random.nextInt(2));
      String text = random.nextBoolean() ? HEX.formatHex(key) : base64(key);
      String stored = random.nextBoolean() ? text : base64(text.getBytes(UTF_8));
      String line = FORMS.get(random.nextInt(FORMS.size())).formatted(stored);

      assertThat(KeyLine.keysIn(line.getBytes(UTF_8))).as(line).containsExactly(key);
    }
  }

  @Test
  void hexadecimalSharesNeedNoSeparator() {
    for (int i = 0; i < 500; i++) {
      List<byte[]> shares = Stream.generate(() -> bytes(33)).limit(random.nextInt(2, 12)).toList();
      String line = shares.stream().map(HEX::formatHex).collect(Collectors.joining());

      assertThat(KeyLine.keysIn(line.getBytes(UTF_8))).containsExactlyElementsOf(shares);
      assertThat(KeyLine.keysIn(line.substring(2).getBytes(UTF_8))).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({"c1c0cc03, 399", "c15e03, 96"})
  void pgpMessageAsLongAsSeveralSharesIsNotSplit(String header, int secondPacket) {
    byte[] message = bytes(16 * 33);
    ByteBuffer.wrap(message).put(HEX.parseHex(header)).put(secondPacket, (byte) 0xd2);
    byte[] line = HEX.formatHex(message).getBytes(UTF_8);

    assertThat(KeyLine.hasKey(line)).isFalse();
    assertThat(KeyLine.looksEncrypted(line)).isTrue();
  }

  @Test
  void damagedLineStaysUnchangedAndGivesOnlyWholeKeys() {
    for (int i = 0; i < 5_000; i++) {
      byte[] value = bytes(random.nextInt(1, 200));
      byte[] line = (random.nextBoolean() ? HEX.formatHex(value) : base64(value)).getBytes(UTF_8);
      line[random.nextInt(line.length)] = (byte) random.nextInt();
      byte[] original = line.clone();

      assertThat(KeyLine.keysIn(line)).allMatch(key -> key.length == 32 || key.length == 33);
      assertThat(line).isEqualTo(original);
    }
  }

  private byte[] bytes(int count) {
    byte[] bytes = new byte[count];
    random.nextBytes(bytes);
    return bytes;
  }

  private static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }
}

package vaultsnapshot.core.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Receipts compare their counts with those of earlier releases, which used this pattern. */
final class ShortLivedKeysTest {
  private static final Pattern SHORT_LIVED =
      Pattern.compile(
          "(?:namespaces/[^/]+/)?(?:sys/(?:token|expire|counters)|auth/[^/]+/(?:secret_id|accessor))/");

  @Test
  void bytesAreJudgedAsThePatternDoes() {
    List<String> parts =
        List.of(
            "namespaces/",
            "namespaces/n/",
            "sys/",
            "auth/",
            "auth/a/",
            "token/",
            "expire/",
            "counters/",
            "secret_id/",
            "accessor/",
            "token",
            "/",
            "é/");
    Random random = new Random(1);
    for (int i = 0; i < 50_000; i++) {
      StringBuilder key = new StringBuilder();
      random.ints(random.nextInt(6), 0, parts.size()).forEach(part -> key.append(parts.get(part)));
      byte[] entry = ("ab" + key + "/").getBytes(UTF_8);
      assertThat(LongLivedSize.isShortLived(entry, 2, entry.length - 1))
          .as("%s", key)
          .isEqualTo(SHORT_LIVED.matcher(key).lookingAt());
    }
  }
}

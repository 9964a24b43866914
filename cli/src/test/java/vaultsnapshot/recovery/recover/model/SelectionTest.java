package vaultsnapshot.recovery.recover.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SelectionTest {
  private final Selection selection =
      new Selection(
          Stream.of("pki/", "kv/app/", "kv/db", "sys/policy/Admin").map(RequestedPath::of).toList(),
          List.of("pki/config/", "kv/app/web"));

  @ParameterizedTest
  @CsvSource({
    "pki/roles/web,          true",
    "pki/config/urls,        false",
    "pki/configured,         true",
    "pki2/roles/web,         false",
    "kv/app/deep/mail,       true",
    "kv/app,                 false",
    "kv/app/web,             false",
    "kv/app/web/below,       true",
    "kv/db,                  true",
    "kv/db/below,            false",
    "kv/db2,                 false",
    "sys/policies/acl/admin, true"
  })
  void onlyASlashMakesAFolder(String item, boolean isWanted) {
    assertThat(selection.selects(item)).isEqualTo(isWanted);
    assertThat(new PathMatches().trySelect(selection, item)).isEqualTo(isWanted);
  }

  @Test
  void mistypedExclusionAndMissingSlashAreFound() {
    PathMatches matches = new PathMatches();
    for (String item : List.of("pki/config/urls", "kv/app/wbe", "kv/db/below")) {
      if (matches.trySelect(selection, item)) {
        matches.markFound(selection, item);
      }
    }

    assertThat(matches.findUnusedExclusions(selection)).contains("kv/app/web");
    assertThat(matches.lacksTrailingSlash(RequestedPath.of("kv/db"))).isTrue();
  }
}

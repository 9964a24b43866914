package vaultsnapshot.recovery.snapshot.names;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PolicyNameTest {
  @ParameterizedTest
  @CsvSource({
    "sys/policies/acl/Web, sys/policies/acl/web",
    "Team/sys/policies/acl/Web, Team/sys/policies/acl/web",
    "secret/sys/policies/acl/Web,"
  })
  void onlyThePathOfAPolicyIgnoresCase(String typed, @Nullable String stored) {
    assertThat(
            PolicyName.normalizePolicyPath(new FullPath(typed), Set.of("Team/"))
                .map(FullPath::text))
        .isEqualTo(Optional.ofNullable(stored));
  }

  @Test
  void allSpellingsHaveOnePath() {
    assertThat(PolicyName.setOf(List.of("Ops", " ops", "OPS")))
        .map(name -> name.pathIn("Team").text())
        .containsExactly("Team/sys/policies/acl/ops");
  }
}

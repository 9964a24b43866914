package vaultsnapshot.recovery.pause;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;

final class ClusterActivityTest {
  private static final List<NamespacedMount> ENGINES =
      List.of(
          engine("", "mounts", "a/b/", "kv"),
          engine("", "mounts", "a-b/", "kv"),
          engine("", "mounts", "db/", "database"),
          engine("", "auth", "token/", "token"),
          engine("team", "auth", "my users/", "userpass"));

  @Test
  void expiriesAndReadsAreNoWrites() {
    ClusterActivity activity =
        of(
            Map.of(
                "expire.revoke-common", 9L,
                "token.revoke-tree", 9L,
                "token.store", 9L,
                "route.revoke.db-", 1L,
                "route.rollback.db-", 1L,
                "database.DeleteUser", 1L,
                "route.read.a-b-", 1L));
    assertThat(activity.isQuiet()).isTrue();
    assertThat(activity.enginesWithExpiries()).containsExactly("db/");
  }

  @ParameterizedTest
  @CsvSource({
    "route.create.a-b-, a/b/ or a-b/ (2 requests)",
    "route.update.team-auth-my_users-, team/auth/my users/ (2 requests)",
    "route.patch.db-, db/ (2 requests)",
    "route.delete.new-, new- (2 requests)",
    "token.create, auth/token/ (2 new tokens)",
    "expire.register, db/ (2 new leases)",
    "expire.lazy-revoke, auth/token/ (2 revocations)",
    "database.UpdateUser, db/ (2 changed users)"
  })
  void writeIsNamedWithItsEngine(String counter, String expected) {
    assertThat(
            of(Map.of(counter, 2L, "route.read.db-", 1L, "route.read.auth-token-", 1L))
                .writeDescriptions())
        .containsExactly(expected);
  }

  private static ClusterActivity of(Map<String, Long> counts) {
    return ClusterActivity.ofCounters(counts, ENGINES, List.of(), List.of());
  }

  private static NamespacedMount engine(String namespace, String table, String path, String type) {
    return new NamespacedMount(
        namespace, new Mount("core/" + table, Json.of("path", path, "type", type)));
  }
}

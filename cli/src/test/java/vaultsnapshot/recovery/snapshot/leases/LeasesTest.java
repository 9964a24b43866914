package vaultsnapshot.recovery.snapshot.leases;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.support.Seed;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

final class LeasesTest {
  private static final String SECRET = "hvs.CANARY";
  private static final Instant END = Instant.parse("2026-12-01T12:00:00.5Z");

  @Test
  void leasesOfAllReadableNamespacesAreFound() throws Exception {
    List<Lease> found = new ArrayList<>();
    try (UnsealedSnapshot snapshot =
        OpenableSnapshots.openBaoWith(
            Map.of(
                "core/namespaces/1", Json.of("uuid", "1", "path", "team/"),
                "core/namespaces/2", Json.of("uuid", "2", "path", "locked/"),
                "namespaces/2/core/keyring", Json.of(),
                "namespaces/2/sys/expire/id/db/creds/app/c", secret(),
                "namespaces/1/sys/expire/id/db/creds/app/b.ns", secret(),
                "sys/expire/id/auth/approle/login/ha", token("auth/approle/login"),
                "sys/expire/token/ha/hb", Json.of()))) {
      Leases.forEach(snapshot, found::add);
    }

    assertThat(found)
        .containsExactly(
            new Lease(
                false, "team/", "db/creds/app/b.ns", Optional.empty(), Optional.of(END), true),
            new Lease(
                true, "", "auth/approle/login/ha", Optional.of("web"), Optional.of(END), true));
    assertThat(found)
        .extracting(Lease::pathAndRole)
        .containsExactly("team/db/creds/app", "auth/approle/login (role web)");
    assertThat(found)
        .allMatch(lease -> lease.expiresBy(END) && !lease.expiresBy(END.minusMillis(1)));
  }

  @Test
  void metadataOfACreatedTokenIsNoRole() throws Exception {
    assertThat(read(token("auth/token/create")).loginRole()).isEmpty();
  }

  @Test
  void leaseWithoutEndIsNeitherRenewedNorOver() throws Exception {
    JsonObject stored = token("auth/token/create");
    stored.addProperty("expire_time", "0001-01-01T00:00:00Z");
    assertThat(read(stored).expiresBy(Instant.MAX)).isFalse();
    assertThat(read(stored).isRenewable()).isFalse();
  }

  @Test
  void irrevocableLeaseIsNotRenewable() throws Exception {
    JsonObject stored = secret();
    stored.addProperty("revokeErr", "no such user");
    assertThat(read(stored).isRenewable()).isFalse();
  }

  @Test
  void damagedRecordIsReadOrRefusedWithoutItsSecrets() throws Exception {
    Random random = Seed.random();
    for (int i = 0; i < 5_000; i++) {
      byte[] content =
          (i % 2 == 0 ? secret() : token("auth/approle/login")).toString().getBytes(UTF_8);
      content[random.nextInt(content.length)] = (byte) random.nextInt(128);
      try {
        assertThat(Leases.read("", "a/b", content).toString()).doesNotContain(SECRET);
      } catch (ExplainedException refused) {
        assertThat(refused).hasNoCause().hasMessageNotContaining(SECRET);
      }
    }
  }

  private static Lease read(JsonObject stored) throws IOException {
    return Leases.read("", "a/b", stored.toString().getBytes(UTF_8));
  }

  private static JsonObject secret() {
    JsonObject stored = lease("db/creds/app");
    stored.add("secret", Json.of("renewable", true));
    stored.add("data", Json.of("password", SECRET));
    return stored;
  }

  private static JsonObject token(String path) {
    JsonObject stored = lease(path);
    stored.add("auth", Json.of("renewable", true, "metadata", Json.of("role_name", "web")));
    return stored;
  }

  private static JsonObject lease(String path) {
    return Json.of(
        "path", path, "client_token", SECRET, "expire_time", "2026-12-01T13:00:00.5+01:00");
  }
}

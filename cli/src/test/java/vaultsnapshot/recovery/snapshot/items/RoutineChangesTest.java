package vaultsnapshot.recovery.snapshot.items;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.servers.LocalCa;

/** The limits of what counts as routine work. */
final class RoutineChangesTest {
  private static final Instant NOON = Instant.parse("2026-01-01T12:00:00Z");

  private static ItemRecord read(String engine, String name, JsonObject content, Instant takenAt) {
    ParsedStorageKey record =
        new ParsedStorageKey(ItemTable.recordTypeOf(engine, name), "", "", "", name);
    return RecordParser.parse(record, content.toString().getBytes(StandardCharsets.UTF_8), takenAt)
        .getFirst();
  }

  private static ItemRecord crl(String url, String serial) {
    return read(
        "auth/cert",
        "crls/a",
        Json.of("cdp", Json.of("url", url), "serials", Json.of(serial, Json.of())),
        NOON);
  }

  private static ItemRecord oidcKey(String id, Instant takenAt) {
    return read(
        "identity",
        "oidc_tokens/named_keys/a",
        Json.of(
            "signing_key",
            Json.of("kid", id),
            "next_rotation",
            NOON.toString(),
            "verification_ttl",
            Duration.ofHours(1).toNanos()),
        takenAt);
  }

  @ParameterizedTest
  @CsvSource({"a, a, true", "a, b, false", "a, '', false", "'', '', false"})
  void crlRefreshesOnlyFromTheSameUrl(String before, String after, boolean isRoutine) {
    assertThat(ItemComparison.forward(crl(before, "1"), crl(after, "2")).isSame())
        .isEqualTo(isRoutine);
  }

  @ParameterizedTest
  @CsvSource({"59, false", "61, true"})
  void oidcKeysAreRoutinelyGoneOnlyAfterTheirTtl(long minutes, boolean isRoutine) {
    ItemRecord later = oidcKey("new", NOON.plus(Duration.ofMinutes(minutes)));

    assertThat(ItemComparison.forward(oidcKey("old", NOON), later).isSame()).isEqualTo(isRoutine);
  }

  @Test
  void revocationExpiresWithItsCertificate() throws GeneralSecurityException {
    X509Certificate certificate = new LocalCa().certificate();
    Instant end = certificate.getNotAfter().toInstant();
    ItemRecord revocation =
        read(
            "pki",
            "revoked/a",
            Json.of(
                "certificate_bytes", Base64.getEncoder().encodeToString(certificate.getEncoded())),
            NOON);

    assertThat(revocation.isExpiredAt(end.minusSeconds(5))).isFalse();
    assertThat(revocation.isExpiredAt(end.plusSeconds(5))).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"0001-01-01T00:00:00Z", "unreadable"})
  void policyWithoutAnExpiryNeverExpires(String expiry) {
    assertThat(read("system", "policy/a", Json.of("Expiration", expiry), NOON).isExpiredAt(NOON))
        .isFalse();
  }
}

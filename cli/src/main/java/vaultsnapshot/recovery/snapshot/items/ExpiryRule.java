package vaultsnapshot.recovery.snapshot.items;

import com.google.gson.JsonObject;
import java.io.ByteArrayInputStream;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Base64;
import java.util.Optional;
import vaultsnapshot.core.text.Json;

/** Reads an item's expiry time, after which the server may delete the item on its own. */
@FunctionalInterface
public interface ExpiryRule {
  ExpiryRule NEVER = _ -> Optional.empty();

  /** Returns nothing if the item has no expiry time, or the time can't be parsed. */
  Optional<Instant> expiryTimeOf(JsonObject fields);

  static ExpiryRule fromField(String field) {
    return fields -> Json.text(fields, field).flatMap(ExpiryRule::parseTime);
  }

  /** Uses the {@code notAfterBehaviorCode} time of a certificate in PEM or base64-encoded DER. */
  static ExpiryRule fromCertificate(String field) {
    return fields -> Json.text(fields, field).flatMap(ExpiryRule::parseCertificateExpiry);
  }

  private static Optional<Instant> parseTime(String text) {
    try {
      // Ignore times before 1970, because Go stores the year 1 for "never".
      return Optional.of(Instant.parse(text)).filter(Instant.EPOCH::isBefore);
    } catch (DateTimeParseException unreadable) {
      return Optional.empty();
    }
  }

  private static Optional<Instant> parseCertificateExpiry(String text) {
    try {
      byte[] der = Base64.getMimeDecoder().decode(text.replaceAll("-----[A-Z ]+-----", ""));
      X509Certificate certificate =
          (X509Certificate)
              CertificateFactory.getInstance("X.509")
                  .generateCertificate(new ByteArrayInputStream(der));
      return Optional.of(certificate.getNotAfter().toInstant());
    } catch (CertificateException | IllegalArgumentException unreadable) {
      return Optional.empty();
    }
  }
}

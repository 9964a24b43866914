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

/** Reads when an item expires. After that time, the server may delete the item on its own. */
@FunctionalInterface
interface Expiry {
  Expiry NEVER = _ -> Optional.empty();

  /** Returns nothing if the fields have no readable expiry. */
  Optional<Instant> of(JsonObject fields);

  static Expiry at(String field) {
    return fields -> Json.text(fields, field).flatMap(Expiry::parseTime);
  }

  /**
   * Returns an expiry that reads {@code notAfter} from a field with a certificate, in PEM or
   * base64-encoded DER.
   */
  static Expiry ofCertificate(String field) {
    return fields -> Json.text(fields, field).flatMap(Expiry::notAfter);
  }

  private static Optional<Instant> parseTime(String text) {
    try {
      // Go stores the year 1 for "never".
      return Optional.of(Instant.parse(text)).filter(Instant.EPOCH::isBefore);
    } catch (DateTimeParseException unreadable) {
      return Optional.empty();
    }
  }

  private static Optional<Instant> notAfter(String text) {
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

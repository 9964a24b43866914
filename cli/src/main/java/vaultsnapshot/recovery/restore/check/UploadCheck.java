package vaultsnapshot.recovery.restore.check;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Comparator;
import java.util.Optional;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.cluster.NetworkSpeed;
import vaultsnapshot.vault.LogicalApi;

/**
 * Compares the estimated time of a snapshot's upload with the listener's {@code http_read_timeout}.
 * It only warns: the time is an estimate, and a proxy near the server can buffer the upload.
 */
public final class UploadCheck {
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

  /** Leaves a margin, because the estimate is based on the fastest measured speed. */
  private static final double SAFE_FRACTION = 0.7;

  private UploadCheck() {}

  public static Optional<TargetWarning> run(VaultSession session, NetworkSpeed speed)
      throws InterruptedException {
    if (speed.uploadTime().isEmpty()) {
      return Optional.of(new TargetWarning.UnmeasuredUpload(speed.snapshotBytes()));
    }
    Duration uploadTime = speed.uploadTime().get();
    if (uploadTime.isZero()) {
      return Optional.empty();
    }
    Optional<Duration> timeout = readShortestTimeout(session);
    if (uploadTime.toMillis() <= SAFE_FRACTION * timeout.orElse(DEFAULT_TIMEOUT).toMillis()) {
      return Optional.empty();
    }
    return Optional.of(new TargetWarning.SlowUpload(speed.snapshotBytes(), uploadTime, timeout));
  }

  /** A load balancer hides which listener it uses. Empty if the configuration is unreadable. */
  private static Optional<Duration> readShortestTimeout(VaultSession session)
      throws InterruptedException {
    try {
      JsonObject config =
          LogicalApi.of(session, "").read("sys/config/state/sanitized").orElse(Json.of());
      return Json.objects(config, "listeners").stream()
          .map(listener -> timeoutOf(Json.objectOrEmpty(listener, "config")))
          .min(Comparator.naturalOrder());
    } catch (VaultException | DateTimeParseException timeoutUnreadable) {
      return Optional.empty();
    }
  }

  private static Duration timeoutOf(JsonObject listener) {
    if (!(listener.get("http_read_timeout") instanceof JsonPrimitive setting)) {
      return DEFAULT_TIMEOUT;
    }
    String text = setting.getAsString();
    // A Go duration such as 1m30s is also valid in ISO 8601, after the prefix PT.
    Duration timeout = Duration.parse("PT" + text + (text.matches("\\d+") ? "s" : ""));
    // Vault and OpenBao use the default if the timeout is 0.
    return timeout.isPositive() ? timeout : DEFAULT_TIMEOUT;
  }
}

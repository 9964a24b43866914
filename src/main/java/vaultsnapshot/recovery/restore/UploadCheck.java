package vaultsnapshot.recovery.restore;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Comparator;
import java.util.Optional;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.cluster.Link;

/**
 * Compares the upload with the listener's {@code http_read_timeout}. It only warns: the time is an
 * estimate, and a proxy that buffers the upload avoids that limit.
 */
public final class UploadCheck {
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

  /** Leaves a margin, because the estimate is based on the fastest measured speed. */
  private static final double SAFE_SHARE = 0.7;

  private UploadCheck() {}

  /**
   * Returns what the plan must say about the upload.
   *
   * @param heldBack how long the end of the upload can be withheld
   */
  public static Optional<TargetWarning> run(VaultSession cluster, Link link, Duration heldBack)
      throws InterruptedException {
    if (link.uploadTime().isEmpty()) {
      return Optional.of(new TargetWarning.UnmeasuredUpload(link.sizeBytes()));
    }
    Duration time = link.uploadTime().get().plus(heldBack);
    if (time.isZero()) {
      return Optional.empty();
    }
    Optional<Duration> timeout = readTimeout(cluster);
    if (time.toMillis() <= SAFE_SHARE * timeout.orElse(DEFAULT_TIMEOUT).toMillis()) {
      return Optional.empty();
    }
    return Optional.of(new TargetWarning.SlowUpload(link.sizeBytes(), time, timeout));
  }

  /** Returns the shortest timeout, because a load balancer hides which listener it uses. */
  private static Optional<Duration> readTimeout(VaultSession cluster) throws InterruptedException {
    try {
      JsonObject configuration =
          cluster.data("").read("sys/config/state/sanitized").orElse(Json.of());
      return Json.objects(configuration, "listeners").stream()
          .map(listener -> timeoutOf(Json.objectOrEmpty(listener, "config")))
          .min(Comparator.naturalOrder());
    } catch (VaultException | DateTimeParseException unknown) {
      return Optional.empty();
    }
  }

  private static Duration timeoutOf(JsonObject listener) {
    if (!(listener.get("http_read_timeout") instanceof JsonPrimitive setting)) {
      return DEFAULT_TIMEOUT;
    }
    String text = setting.getAsString();
    Duration timeout = Duration.parse("PT" + text + (text.matches("\\d+") ? "s" : ""));
    // Vault and OpenBao use the default if the timeout is 0.
    return timeout.isPositive() ? timeout : DEFAULT_TIMEOUT;
  }
}

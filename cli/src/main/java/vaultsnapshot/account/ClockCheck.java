package vaultsnapshot.account;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttribute;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;

/**
 * Warns once if the Date header of an AWS response differs from this machine's clock. The SDK
 * silently adjusts its signatures, so requests still succeed. This class corrects nothing, because
 * the header may come from a proxy whose own clock is wrong.
 */
final class ClockCheck implements ExecutionInterceptor {
  private static final Duration TOLERANCE = Duration.ofMinutes(5);
  private static final ExecutionAttribute<Instant> SENT_AT =
      new ExecutionAttribute<>("vaultsnapshot.sentAt");

  private final InstantSource clock;
  private final Consumer<String> onWarning;
  private final AtomicBoolean hasWarned = new AtomicBoolean();

  ClockCheck(InstantSource clock, Consumer<String> onWarning) {
    this.clock = clock;
    this.onWarning = onWarning;
  }

  @Override
  public void beforeTransmission(
      Context.BeforeTransmission context, ExecutionAttributes attributes) {
    attributes.putAttribute(SENT_AT, clock.instant());
  }

  @Override
  public void afterTransmission(Context.AfterTransmission context, ExecutionAttributes attributes) {
    context
        .httpResponse()
        .firstMatchingHeader("Date")
        .ifPresent(date -> warnIfSkewed(date, attributes.getAttribute(SENT_AT)));
  }

  void warnIfSkewed(String dateHeader, Instant sentAt) {
    Instant now = clock.instant();
    // A request can take many minutes, and the server may read its clock at any point in them.
    Optional<Instant> skewedDate =
        parse(dateHeader)
            .filter(date ->
                date.isBefore(sentAt.minus(TOLERANCE)) || date.isAfter(now.plus(TOLERANCE)));
    if (skewedDate.isPresent() && !hasWarned.getAndSet(true)) {
      onWarning.accept(
          "Warning: The clocks differ: this machine's says %s, but a response from AWS is dated %s. Ages, and the times in the names of snapshots that this machine takes, may be wrong. Check this machine's clock, and that of any proxy."
              .formatted(now.truncatedTo(ChronoUnit.SECONDS), skewedDate.get()));
    }
  }

  private static Optional<Instant> parse(String dateHeader) {
    try {
      return Optional.of(DateTimeFormatter.RFC_1123_DATE_TIME.parse(dateHeader, Instant::from));
    } catch (DateTimeParseException malformed) {
      return Optional.empty();
    }
  }
}

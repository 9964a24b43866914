package vaultsnapshot.lambda;

import static vaultsnapshot.core.telemetry.LogField.field;

import com.amazonaws.services.lambda.runtime.Context;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Locale;
import vaultsnapshot.core.aws.NativeCrypto;
import vaultsnapshot.core.config.Version;
import vaultsnapshot.core.telemetry.Log;
import vaultsnapshot.core.telemetry.LogField;
import vaultsnapshot.core.telemetry.Metrics;

/** One invocation of a Lambda function, with its log and its metrics. */
record InvocationContext(Context lambda, Log log, Metrics metrics, Instant startedAt) {
  static InvocationContext start(String cluster, Context lambda) {
    InstantSource clock = InstantSource.system();
    Log log = Log.to(System.out, clock);
    return new InvocationContext(
        lambda,
        log.withFields(field("cluster", cluster), field("requestId", lambda.getAwsRequestId())),
        new Metrics(log, cluster.isEmpty() ? "unknown" : cluster),
        clock.instant());
  }

  String requestId() {
    return lambda.getAwsRequestId();
  }

  InvocationDeadlines deadlines() {
    return InvocationDeadlines.of(
        Instant.now(), Duration.ofMillis(lambda.getRemainingTimeInMillis()));
  }

  void logStart(Enum<?> action) {
    log.info(
        "Started",
        field("version", Version.NUMBER),
        field("action", action.name().toLowerCase(Locale.ROOT)),
        field("memoryMb", lambda.getMemoryLimitInMB()),
        field("remainingMs", lambda.getRemainingTimeInMillis()),
        field("cryptoProvider", NativeCrypto.describeProvider()));
  }

  void logEnd(LogField... results) {
    Duration duration = Duration.between(startedAt, Instant.now());
    log.withFields(results).info("Finished", field("durationMs", duration.toMillis()));
  }
}

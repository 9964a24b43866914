package vaultsnapshot.recovery.cluster;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.vault.SystemApi;

/**
 * The measured latency and upload speed of the network between this machine and the cluster.
 *
 * @param sizeBytes the size of the snapshot to upload
 * @param uploadTime the estimated time to upload that snapshot; empty if it couldn't be measured
 */
public record NetworkSpeed(Duration roundTrip, long sizeBytes, Optional<Duration> uploadTime) {
  /** A connection without any delay, for a server on this machine. */
  public static final NetworkSpeed LOCAL =
      new NetworkSpeed(Duration.ZERO, 0, Optional.of(Duration.ZERO));

  private static final int PROBE_BYTES = 240 << 10;
  private static final int EMPTY_PROBES = 3;

  /**
   * The number of test requests with a body that measure the upload speed. Several are needed,
   * because TCP slow start delays the first ones.
   */
  private static final int FULL_PROBES = 6;

  private static final Duration MEASURING_LIMIT = Duration.ofSeconds(20);

  /**
   * The maximum number of bytes that are assumed to be still buffered after an upload has been
   * written. This is Linux's default limit for a TCP send buffer.
   */
  private static final long BUFFERED_BYTES = 4 << 20;

  /** Measures the network by timing test requests, which need no token and change nothing. */
  public static NetworkSpeed measure(VaultSession cluster, long sizeBytes, InstantSource clock)
      throws InterruptedException {
    VaultSession limited = cluster.withTimeout(MEASURING_LIMIT);
    Duration roundTrip = Duration.ZERO;
    try {
      roundTrip = fastest(limited, 0, EMPTY_PROBES, clock);
      if (sizeBytes <= PROBE_BYTES) {
        // Treat the upload of so small a snapshot as instant. Measuring the speed would take longer
        // than the upload.
        return new NetworkSpeed(roundTrip, sizeBytes, Optional.of(Duration.ZERO));
      }
      Duration probe = fastest(limited, PROBE_BYTES, FULL_PROBES, clock).minus(roundTrip);
      Duration upload =
          probe.isNegative() ? Duration.ZERO : probe.multipliedBy(sizeBytes).dividedBy(PROBE_BYTES);
      return new NetworkSpeed(roundTrip, sizeBytes, Optional.of(upload));
    } catch (VaultException refused) {
      // Leave the upload time unknown instead of failing. Some gateways reject the test request,
      // which is a GET with a body.
      return new NetworkSpeed(roundTrip, sizeBytes, Optional.empty());
    }
  }

  /**
   * Sends several test requests with a body of the given size, and returns the shortest response
   * time. That is the best estimate, because a handshake, a busy server or a rate limit can only
   * make a request slower.
   */
  private static Duration fastest(VaultSession cluster, int bytes, int probes, InstantSource clock)
      throws VaultException, InterruptedException {
    List<Duration> times = new ArrayList<>();
    for (int i = 0; i < probes; i++) {
      Instant start = clock.instant();
      SystemApi.of(cluster.vault()).sendSpeedProbe(cluster.node().address(), bytes);
      times.add(Duration.between(start, clock.instant()));
    }
    return Collections.min(times);
  }

  public Duration roundTrips(int count) {
    return roundTrip.multipliedBy(count);
  }

  /**
   * Estimates how long the upload's last bytes take to reach the server after they were written,
   * because they wait in network buffers.
   *
   * @param writingTime how long it took to hand the upload to the operating system
   */
  public Duration backlogAfter(Duration writingTime) {
    long upload = uploadTime.orElse(Duration.ZERO).toMillis();
    long fullBuffer = upload * BUFFERED_BYTES / Math.max(BUFFERED_BYTES, sizeBytes);
    return Duration.ofMillis(Math.clamp(upload - writingTime.toMillis(), 0, fullBuffer));
  }
}

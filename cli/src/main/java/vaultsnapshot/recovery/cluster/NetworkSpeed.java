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
import vaultsnapshot.vault.NodeApi;

/**
 * The measured latency and upload speed of the network between this machine and the cluster.
 *
 * @param uploadTime the estimated time to upload the snapshot; empty if it couldn't be measured
 */
public record NetworkSpeed(Duration roundTrip, long snapshotBytes, Optional<Duration> uploadTime) {
  /** A connection without any delay, for a server on this machine. */
  public static final NetworkSpeed LOCAL =
      new NetworkSpeed(Duration.ZERO, 0, Optional.of(Duration.ZERO));

  /** Below 256 KiB, because Go's HTTP server reads no more of an unused body. */
  private static final int PROBE_BYTES = 240 << 10;

  private static final int LATENCY_PROBE_COUNT = 3;

  /** Several are needed, because TCP slow start delays the first ones. */
  private static final int UPLOAD_PROBE_COUNT = 6;

  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(20);

  /** The most that can be unsent after the last write: Linux's default TCP send buffer limit. */
  private static final long MAX_BUFFERED_BYTES = 4 << 20;

  /** Measures the network by timing test requests, which need no token and change nothing. */
  public static NetworkSpeed measure(VaultSession session, long snapshotBytes, InstantSource clock)
      throws InterruptedException {
    VaultSession probeSession = session.withTimeout(PROBE_TIMEOUT);
    Duration roundTrip = Duration.ZERO;
    try {
      roundTrip = measureFastestProbe(probeSession, 0, LATENCY_PROBE_COUNT, clock);
      if (snapshotBytes <= PROBE_BYTES) {
        // Treat so small an upload as instant, because measuring would take longer.
        return new NetworkSpeed(roundTrip, snapshotBytes, Optional.of(Duration.ZERO));
      }
      Duration probeUploadTime =
          measureFastestProbe(probeSession, PROBE_BYTES, UPLOAD_PROBE_COUNT, clock)
              .minus(roundTrip);
      Duration uploadTime =
          probeUploadTime.isNegative()
              ? Duration.ZERO
              : probeUploadTime.multipliedBy(snapshotBytes).dividedBy(PROBE_BYTES);
      return new NetworkSpeed(roundTrip, snapshotBytes, Optional.of(uploadTime));
    } catch (VaultException probeFailure) {
      // Don't fail, because some gateways reject the test request, which is a GET with a body.
      return new NetworkSpeed(roundTrip, snapshotBytes, Optional.empty());
    }
  }

  /** The fastest is the best estimate: a handshake, a busy server or a quota only adds time. */
  private static Duration measureFastestProbe(
      VaultSession session, int bodyBytes, int probeCount, InstantSource clock)
      throws VaultException, InterruptedException {
    List<Duration> times = new ArrayList<>();
    for (int i = 0; i < probeCount; i++) {
      Instant start = clock.instant();
      NodeApi.of(session.client()).sendSpeedProbe(session.node().address(), bodyBytes);
      times.add(Duration.between(start, clock.instant()));
    }
    return Collections.min(times);
  }

  public Duration timeForRoundTrips(int count) {
    return roundTrip.multipliedBy(count);
  }

  /**
   * Estimates how long the upload's last bytes wait in network buffers after they were written: the
   * rest of the upload time, but no longer than it takes to send a full buffer.
   *
   * @param sendTime how long it took to hand the upload to the operating system
   */
  public Duration bufferDrainTime(Duration sendTime) {
    long uploadMillis = uploadTime.orElse(Duration.ZERO).toMillis();
    long fullBufferMillis =
        uploadMillis * MAX_BUFFERED_BYTES / Math.max(MAX_BUFFERED_BYTES, snapshotBytes);
    return Duration.ofMillis(Math.clamp(uploadMillis - sendTime.toMillis(), 0, fullBufferMillis));
  }
}

package vaultsnapshot.support.production;

import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import vaultsnapshot.support.servers.proxies.TcpListener;

/**
 * A TCP relay with the latency and bandwidth of a VPN: 20 Mbit/s up and 100 Mbit/s down, shared by
 * all connections. It loses no packets, and has no slow start.
 */
public final class SlowLink implements AutoCloseable {
  public static final Duration VPN_ROUND_TRIP = Duration.ofMillis(40);

  private static final int CHUNK_BYTES = 16 << 10;
  private static final int QUEUED_CHUNKS = 128;

  private final TcpListener listener = TcpListener.onLoopback();
  private final Direction up = new Direction(20);
  private final Direction down = new Direction(100);
  private final Duration roundTrip;

  /** An empty chunk is the end of the stream. */
  private record Chunk(ByteBuffer bytes, long arrivalNanos) {}

  private static final class Direction {
    private final int megabits;
    private long busyUntil = System.nanoTime();

    Direction(int megabits) {
      this.megabits = megabits;
    }

    /** Returns when the last of these bytes has left. */
    synchronized long reserve(int bytes) {
      busyUntil = Math.max(busyUntil, System.nanoTime()) + bytes * 8_000L / megabits;
      return busyUntil;
    }
  }

  public SlowLink(URI server, Duration roundTrip) {
    this.roundTrip = roundTrip;
    listener.start(client -> {
      // TCP's handshake.
      Thread.sleep(roundTrip);
      try (Socket upstream = listener.connect(server.getPort())) {
        listener.runInBackground(() -> carry(client, upstream, up));
        carry(upstream, client, down);
      }
    });
  }

  public URI address() {
    return URI.create("https://127.0.0.1:" + listener.port());
  }

  /** Closes all connections, as when a VPN reconnects. */
  public void drop() {
    listener.drop();
  }

  private void carry(Socket from, Socket to, Direction direction)
      throws IOException, InterruptedException {
    BlockingQueue<Chunk> inTransit = new LinkedBlockingQueue<>(QUEUED_CHUNKS);
    listener.runInBackground(() -> receive(from, direction, inTransit));
    to.setTcpNoDelay(true);
    for (Chunk chunk = inTransit.take(); chunk.bytes().hasRemaining(); chunk = inTransit.take()) {
      Thread.sleep(Duration.ofNanos(chunk.arrivalNanos() - System.nanoTime()));
      Channels.newChannel(to.getOutputStream()).write(chunk.bytes());
    }
    to.shutdownOutput();
  }

  private void receive(Socket from, Direction direction, BlockingQueue<Chunk> inTransit)
      throws IOException, InterruptedException {
    byte[] buffer = new byte[CHUNK_BYTES];
    try {
      InputStream in = from.getInputStream();
      for (int count = in.read(buffer); count > 0; count = in.read(buffer)) {
        long sent = direction.reserve(count);
        inTransit.put(
            new Chunk(
                ByteBuffer.wrap(Arrays.copyOf(buffer, count)), sent + roundTrip.toNanos() / 2));
        // A router queues about one round trip's worth of bytes.
        Thread.sleep(Duration.ofNanos(sent - System.nanoTime()).minus(roundTrip));
      }
    } finally {
      inTransit.put(new Chunk(ByteBuffer.allocate(0), 0));
    }
  }

  @Override
  public void close() {
    listener.close();
  }
}

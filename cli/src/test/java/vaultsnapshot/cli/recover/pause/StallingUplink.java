package vaultsnapshot.cli.recover.pause;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import javax.net.ssl.SSLSocketFactory;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.proxies.TcpListener;
import vaultsnapshot.support.servers.vault.LocalCluster;

/**
 * A link to the active node on which a snapshot upload takes as long as the test wants. It accepts
 * plain HTTP, so that it can tell the upload from other requests.
 */
final class StallingUplink implements AutoCloseable {
  private static final String UPLOAD = "POST /v1/sys/storage/raft/snapshot ";

  /** Enough for a request's headers, and far less than a snapshot. */
  private static final int CHUNK_BYTES = 1024;

  private final TcpListener listener = TcpListener.onLoopback();
  private final CountDownLatch resumed = new CountDownLatch(1);
  private volatile boolean stallsUploads;
  private volatile boolean isStalled;

  StallingUplink(LocalCluster cluster) {
    URI node = cluster.leader().address();
    SSLSocketFactory tls = cluster.ca().sslContext().getSocketFactory();
    listener.start(client -> {
      try (Socket upstream =
          tls.createSocket(
              listener.connect(node.getPort()), node.getHost(), node.getPort(), true)) {
        upstream.setTcpNoDelay(true);
        listener.runInBackground(() -> {
          try (client) {
            upstream.getInputStream().transferTo(client.getOutputStream());
          }
        });
        forwardRequests(client.getInputStream(), upstream.getOutputStream());
      }
    });
  }

  URI address() {
    return URI.create("http://127.0.0.1:" + listener.port());
  }

  /** From now on, the node gets only the start of an upload, until {@link #resume}. */
  void stallUploads() {
    stallsUploads = true;
  }

  void awaitStalledUpload() {
    Waiting.until("an upload", Duration.ofMinutes(1), () -> isStalled);
  }

  void resume() {
    resumed.countDown();
  }

  private void forwardRequests(InputStream client, OutputStream node)
      throws IOException, InterruptedException {
    byte[] chunk = new byte[CHUNK_BYTES];
    for (int count = client.read(chunk); count > 0; count = client.read(chunk)) {
      node.write(chunk, 0, count);
      if (stallsUploads && new String(chunk, 0, count, ISO_8859_1).startsWith(UPLOAD)) {
        isStalled = true;
        resumed.await();
      }
    }
  }

  @Override
  public void close() {
    listener.close();
  }
}

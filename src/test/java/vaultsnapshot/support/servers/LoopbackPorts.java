package vaultsnapshot.support.servers;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import vaultsnapshot.support.Unchecked;

/**
 * Finds free TCP ports on 127.0.0.1.
 *
 * <p>Test processes that run at the same time never get the same port. Each one locks the byte at
 * the port's number in a shared file until it ends.
 */
public final class LoopbackPorts {
  private static final int FIRST = 20_000;

  /** Linux and macOS use higher ports for outgoing connections. */
  private static final int LAST = 32_000;

  private static final FileChannel LOCKS = openLocks();
  private static int next = ThreadLocalRandom.current().nextInt(FIRST, LAST);

  private LoopbackPorts() {}

  /** Returns different free ports. */
  public static synchronized List<Integer> free(int count) {
    List<Integer> ports = new ArrayList<>();
    while (ports.size() < count) {
      next = next < LAST ? next + 1 : FIRST;
      if (isFree(next)) {
        ports.add(next);
      }
    }
    return ports;
  }

  /** Returns whether a server accepts connections on this port. */
  public static boolean isListening(int port) {
    try (Socket _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return true;
    } catch (IOException notYet) {
      return false;
    }
  }

  private static boolean isFree(int port) {
    if (Unchecked.get(() -> LOCKS.tryLock(port, 1, false)) == null) {
      return false;
    }
    try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      return socket.isBound();
    } catch (IOException taken) {
      return false;
    }
  }

  private static FileChannel openLocks() {
    String user = System.getProperty("user.name");
    return Unchecked.get(() ->
        FileChannel.open(
            Path.of(System.getProperty("java.io.tmpdir"), "vault-snapshot-ports-" + user),
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE));
  }
}

package vaultsnapshot.support.servers;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import vaultsnapshot.support.Unchecked;

/**
 * A folder for servers. When you close it, or when the JVM ends, its processes are killed and its
 * files deleted.
 */
public final class WorkFolder implements AutoCloseable {
  private static final int DELETION_ATTEMPTS = 100;
  private static final Path MEMORY = Path.of("/dev/shm");
  private static final long MIN_MEMORY_BYTES = 4_000_000_000L;

  private final Path path;
  private final Lock lock = new ReentrantLock();
  private final List<Process> processes = new ArrayList<>();
  private final Thread closeAtExit = new Thread(this::clear, "close-work-folder");
  private boolean closed;

  private WorkFolder(Path path) {
    this.path = path;
    Runtime.getRuntime().addShutdownHook(closeAtExit);
  }

  /** Creates a folder that only the current user can read. */
  public static WorkFolder temporary(String name) {
    return Unchecked.get(
        () -> new WorkFolder(Files.createTempDirectory("vault-snapshot-" + name + "-")));
  }

  /**
   * Creates a folder for a cluster. Raft waits for the disk at each write, so the folder is in
   * memory if the system property {@code clustersInMemory} allows that, and there is enough space.
   */
  public static WorkFolder forCluster() {
    if (!Boolean.getBoolean("clustersInMemory")
        || MEMORY.toFile().getUsableSpace() < MIN_MEMORY_BYTES) {
      return temporary("cluster");
    }
    return Unchecked.get(
        () -> new WorkFolder(Files.createTempDirectory(MEMORY, "vault-snapshot-cluster-")));
  }

  public Path path() {
    return path;
  }

  /** Returns the path of a file or folder in this folder. */
  public Path resolve(String name) {
    return path.resolve(name);
  }

  /** Creates a subfolder if it doesn't exist. */
  public Path folder(String name) {
    return Unchecked.get(() -> Files.createDirectories(path.resolve(name)));
  }

  /** Writes a text file. */
  public Path write(String name, String text) {
    return Unchecked.get(() -> Files.writeString(path.resolve(name), text));
  }

  /** Starts a process that is killed when this folder is closed. */
  public Process start(ProcessBuilder builder) throws IOException {
    lock.lock();
    try {
      if (closed) {
        throw new TestServerException("Can't start a process: " + path + " is closed");
      }
      Process process = builder.start();
      processes.add(process);
      return process;
    } finally {
      lock.unlock();
    }
  }

  /** Returns whether this folder's processes were killed on purpose. */
  public boolean isClosed() {
    lock.lock();
    try {
      return closed;
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void close() {
    clear();
    try {
      Runtime.getRuntime().removeShutdownHook(closeAtExit);
    } catch (IllegalStateException exiting) {
      // The JVM is already running the hook.
    }
  }

  private void clear() {
    lock.lock();
    try {
      closed = true;
      processes.forEach(Process::destroyForcibly);
      for (Process process : processes) {
        awaitEnd(process);
      }
      deleteFiles();
    } finally {
      lock.unlock();
    }
  }

  private static void awaitEnd(Process process) {
    try {
      process.waitFor();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** Tries again if child processes of the killed ones still change files. */
  private void deleteFiles() {
    for (int attempt = 0; Files.exists(path); attempt++) {
      if (attempt == DELETION_ATTEMPTS) {
        throw new TestServerException("Can't delete " + path);
      }
      try (Stream<Path> files = Files.walk(path)) {
        files.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(file -> file.delete());
      } catch (IOException | UncheckedIOException changed) {
        // A file disappeared. The next attempt deletes the rest.
      }
    }
  }
}

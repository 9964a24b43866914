package vaultsnapshot.files;

import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.regex.Pattern;

/**
 * Syncs local files, such as a backup or revert.txt, to disk, so that they survive a power loss.
 * Some file systems refuse to sync, and a backup on them is still better than none.
 */
public final class DiskSync {
  /** EIO, ENOSPC and EDQUOT mean that the data wasn't stored. Java gives only their texts. */
  private static final Pattern WRITE_FAILURE_PATTERN =
      Pattern.compile("(?i)Input/output error|I/O error|No space left|quota exceeded");

  private DiskSync() {}

  /** Fails only if the disk says that it couldn't store the file, or on Ctrl-C while syncing. */
  public static void syncFile(Path file) throws IOException {
    try {
      force(file, StandardOpenOption.WRITE);
    } catch (ClosedByInterruptException interrupted) {
      throw interrupted;
    } catch (IOException failure) {
      if (WRITE_FAILURE_PATTERN.matcher(String.valueOf(failure.getMessage())).find()) {
        throw failure;
      }
    }
    trySyncDirectory(file.toAbsolutePath().resolveSibling("")); // The parent, but never null.
  }

  /** Tries to sync a directory, which stores the names of its new and renamed files. */
  public static void trySyncDirectory(Path directory) {
    try {
      force(directory, StandardOpenOption.READ);
    } catch (IOException syncNotPossible) {
      // The directory can be writable but not readable, or on a file system that syncs only files.
    }
  }

  /** Tries to sync every directory above a new one, because they can be new too. */
  public static void trySyncAncestorsOf(Path directory) {
    for (Path ancestor = directory.getParent(); ancestor != null; ancestor = ancestor.getParent()) {
      trySyncDirectory(ancestor);
    }
  }

  private static void force(Path path, OpenOption mode) throws IOException {
    // An interrupted thread can't use a channel, but files are also saved after an earlier Ctrl-C.
    boolean wasInterrupted = Thread.interrupted();
    try (FileChannel channel = FileChannel.open(path, mode)) {
      channel.force(true);
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}

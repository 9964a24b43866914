package vaultsnapshot.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Replaces a file atomically, so that a full disk or a power loss leaves its earlier content. */
public final class AtomicFile {
  private AtomicFile() {}

  /** Writes a file that only its owner can read. */
  public static void writePrivate(Path file, String text) throws IOException {
    write(file, text, /* keepsAttributes= */ false);
  }

  /** Changes an existing file, and keeps its owner, its permissions and any symbolic link to it. */
  public static void edit(Path file, String text) throws IOException {
    write(file.toRealPath(), text, /* keepsAttributes= */ true);
  }

  private static void write(Path file, String text, boolean keepsAttributes) throws IOException {
    Path directory = file.toAbsolutePath().resolveSibling(""); // The parent, but never null.
    Path temporary = Files.createTempFile(directory, ".", ".tmp");
    try {
      if (keepsAttributes) {
        Files.copy(file, temporary, COPY_ATTRIBUTES, REPLACE_EXISTING);
      }
      Files.write(temporary, text.getBytes(UTF_8));
      DiskSync.syncFile(temporary);
      Files.move(temporary, file, ATOMIC_MOVE);
      DiskSync.trySyncDirectory(directory);
    } finally {
      Files.deleteIfExists(temporary);
    }
  }
}

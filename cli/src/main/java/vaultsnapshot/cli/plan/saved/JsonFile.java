package vaultsnapshot.cli.plan.saved;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.Failures;

/** Writes a plan or a result to a file that only its owner can read. */
public final class JsonFile {
  private JsonFile() {}

  /** Replaces the file atomically, so that a full disk can't leave half a document. */
  public static void write(Path file, JsonObject document) throws ExplainedException {
    try {
      Path tempFile =
          Files.createTempFile(file.toAbsolutePath().resolveSibling(""), ".plan-", ".tmp");
      try {
        Files.writeString(tempFile, PlanJson.format(document));
        Files.move(tempFile, file, StandardCopyOption.ATOMIC_MOVE);
      } finally {
        Files.deleteIfExists(tempFile);
      }
    } catch (IOException failure) {
      throw new ExplainedException(
          "Can't write %s: %s".formatted(file, Failures.message(failure)), failure);
    }
  }
}

package vaultsnapshot.cli.plan.saved;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.files.AtomicFile;

/** Writes a plan or a result to a file that only its owner can read. */
public final class JsonFile {
  private JsonFile() {}

  public static void write(Path file, JsonObject document) throws ExplainedException {
    write(file, PlanJson.format(document));
  }

  static void write(Path file, String text) throws ExplainedException {
    try {
      AtomicFile.writePrivate(file, text);
    } catch (IOException failure) {
      throw new ExplainedException(
          "Can't write %s: %s".formatted(file, Failures.message(failure)), failure);
    }
  }
}

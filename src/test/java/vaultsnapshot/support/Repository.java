package vaultsnapshot.support;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Finds the repository's files, such as pages, templates and packages, for all modules' tests. */
public final class Repository {
  /** The directory of {@code template.yaml} and the function's {@code pom.xml}. */
  public static final Path ROOT = findRoot();

  private Repository() {}

  /** Returns the absolute path of a file, given its path from the root. */
  public static Path file(String path) {
    return ROOT.resolve(path);
  }

  /**
   * Returns the path of a file from the working directory. A command that prints it then has the
   * same output in every clone.
   */
  public static Path relativeFile(String path) {
    return Path.of("").toAbsolutePath().relativize(file(path));
  }

  /** Starts at the compiled class, because IDEs and PIT run tests in a module's directory. */
  private static Path findRoot() {
    Path classes = locationOfClasses();
    for (Path directory = classes; directory != null; directory = directory.getParent()) {
      if (Files.isRegularFile(directory.resolve("parent/pom.xml"))) {
        return directory;
      }
    }
    throw new IllegalStateException("No directory above " + classes + " contains parent/pom.xml");
  }

  private static Path locationOfClasses() {
    try {
      return Path.of(Repository.class.getProtectionDomain().getCodeSource().getLocation().toURI())
          .toRealPath();
    } catch (IOException | URISyntaxException failure) {
      throw new IllegalStateException("Can't find the compiled tests", failure);
    }
  }
}

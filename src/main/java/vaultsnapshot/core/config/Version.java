package vaultsnapshot.core.config;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** The version of this program. */
public final class Version {
  /** Maven copies it from {@code parent/pom.xml} into the classpath resource {@code version}. */
  public static final String NUMBER = read();

  private Version() {}

  private static String read() {
    try (InputStream file =
        Objects.requireNonNull(Version.class.getResourceAsStream("version"), "the file version")) {
      return new String(file.readAllBytes(), StandardCharsets.US_ASCII).strip();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}

package vaultsnapshot.support;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * Skips tests that can't run on this machine. {@code ./test} lists them, and accepts them because
 * the reason begins with "Needs". In CI, they count as failed.
 */
public final class Machine {
  private Machine() {}

  /** Returns whether the native crypto provider works here. */
  public static boolean isLinuxOnX86() {
    return isLinux() && System.getProperty("os.arch").equals("amd64");
  }

  public static void assumeLinux(String reason) {
    assumeTrue(isLinux(), "Needs Linux, for " + reason);
  }

  public static void assumeLinuxOnX86(String reason) {
    assumeTrue(isLinuxOnX86(), "Needs Linux on x86-64, for " + reason);
  }

  public static void assumeProgram(String name) {
    assumeTrue(
        Stream.of(System.getenv("PATH").split(":"))
            .anyMatch(folder -> Files.isExecutable(Path.of(folder, name))),
        "Needs the program " + name);
  }

  public static boolean isLinux() {
    return System.getProperty("os.name").equals("Linux");
  }
}

package vaultsnapshot.programs.bench;

import java.nio.file.Path;
import vaultsnapshot.support.Repository;
import vaultsnapshot.support.servers.InstalledTools;

/** Starts the command as the archives for Linux do. */
final class CommandJvm {
  private static final Path OPTIONS = Repository.file("cli/src/main/assembly/java-options");

  private CommandJvm() {}

  /** Returns the beginning of a shell's command, to which the arguments are added. */
  static String command() {
    return command(InstalledTools.commandLineJar());
  }

  static String command(Path jar) {
    return "'%s/bin/java' '@%s' -XX:TieredStopAtLevel=1 -jar '%s'"
        .formatted(System.getProperty("java.home"), OPTIONS.toAbsolutePath(), jar.toAbsolutePath());
  }
}

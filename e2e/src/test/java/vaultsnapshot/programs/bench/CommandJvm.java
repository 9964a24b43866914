package vaultsnapshot.programs.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import vaultsnapshot.support.Repository;
import vaultsnapshot.support.servers.InstalledTools;

/** Starts the command as the archives for Linux do. */
final class CommandJvm {
  private static final Path LAUNCHER = Repository.file("cli/src/main/assembly/vault-snapshot");

  /** The launcher's options for memory and for the compiler. */
  private static final Pattern OPTION = Pattern.compile("-Xmn\\w+|-XX:(\\+UseSerialGC|\\w+=\\d+)");

  private CommandJvm() {}

  /** Returns the beginning of a shell's command, to which the arguments are added. */
  static String command() throws IOException {
    return command(InstalledTools.commandLineJar());
  }

  static String command(Path jar) throws IOException {
    return "'%s/bin/java' %s -jar '%s'"
        .formatted(
            System.getProperty("java.home"),
            OPTION
                .matcher(Files.readString(LAUNCHER))
                .results()
                .map(MatchResult::group)
                .collect(Collectors.joining(" ")),
            jar.toAbsolutePath());
  }
}

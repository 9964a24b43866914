package vaultsnapshot.cli.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.account.HomeDirectory;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.recovery.restore.DiskSync;

/** Chooses and creates the directory for the files that the CLI keeps between runs. */
public final class StateDirectory {
  private static final String NAME = "vault-snapshot";
  private static final String IN_HOME = ".local/state/" + NAME;

  private StateDirectory() {}

  /**
   * Returns the directories to try, the preferred one first.
   *
   * <p>After {@code sudo -E}, root prefers its own home. If it created {@code ~/.local} in the
   * user's, that user's later runs couldn't save a backup.
   */
  public static List<Path> candidates(CommandContext context) {
    String state = context.variables().getOrDefault("XDG_STATE_HOME", "");
    // The XDG specification says to ignore a relative path.
    if (state.startsWith("/")) {
      return List.of(Path.of(state, NAME));
    }
    Path home = context.resolveFile("~/").toAbsolutePath();
    Optional<Path> inOwnHome =
        HomeDirectory.fromPasswd()
            .filter(_ -> isRootInAnotherUsersHome(home))
            .map(own -> own.resolve(IN_HOME))
            .filter(StateDirectory::canBeCreated);
    return Stream.concat(inOwnHome.stream(), Stream.of(home.resolve(IN_HOME))).distinct().toList();
  }

  public static Path preferred(CommandContext context) {
    return candidates(context).getFirst();
  }

  /** Creates one of the candidates if it is missing, so that only the user can read it. */
  public static Path create(Path directory) throws IOException {
    Files.createDirectories(
        directory,
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    DiskSync.syncAncestorsOf(directory);
    return directory;
  }

  private static boolean isRootInAnotherUsersHome(Path home) {
    try {
      return "root".equals(System.getProperty("user.name"))
          && !Files.getAttribute(home, "unix:uid").equals(0);
    } catch (IOException missing) {
      return false;
    }
  }

  private static boolean canBeCreated(Path directory) {
    if (Files.exists(directory)) {
      return Files.isDirectory(directory) && Files.isWritable(directory);
    }
    Path parent = directory.getParent();
    return parent != null && canBeCreated(parent);
  }
}

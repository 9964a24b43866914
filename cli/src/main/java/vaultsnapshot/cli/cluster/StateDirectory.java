package vaultsnapshot.cli.cluster;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.account.HomeDirectory;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.files.DiskSync;

/** Chooses and creates the directory for the files that the CLI keeps between runs. */
public final class StateDirectory {
  private static final String NAME = "vault-snapshot";
  private static final String PATH_IN_HOME = ".local/state/" + NAME;

  private StateDirectory() {}

  /** Saves a snapshot from before a change in a directory that may not exist. Returns the file. */
  @FunctionalInterface
  public interface BackupWriter {
    Path storeIn(Path directory) throws IOException, InterruptedException;
  }

  /**
   * Returns the directories to try, the preferred one first.
   *
   * <p>After {@code sudo -E}, root prefers its own home: a root-owned {@code ~/.local} would keep
   * the user's later runs from saving a backup. The exception is a state directory that root
   * already has in {@code HOME}, because in a container, that may be the only persistent volume.
   */
  public static List<Path> candidates(CommandContext context) {
    String xdgStateHome = context.variables().getOrDefault("XDG_STATE_HOME", "");
    // The XDG specification says to ignore a relative path.
    if (xdgStateHome.startsWith("/")) {
      return List.of(Path.of(xdgStateHome, NAME));
    }
    Path home = context.resolveFile("~/").toAbsolutePath();
    Path directory = home.resolve(PATH_IN_HOME);
    if (!isRootInAnotherUsersHome(home) || belongsToRoot(directory)) {
      return List.of(directory);
    }
    Optional<Path> directoryInRootHome =
        HomeDirectory.fromPasswd()
            .map(rootHome -> rootHome.resolve(PATH_IN_HOME))
            .filter(StateDirectory::canBeCreated);
    return Stream.concat(directoryInRootHome.stream(), Stream.of(directory)).distinct().toList();
  }

  public static Path preferredPath(CommandContext context) {
    return candidates(context).getFirst();
  }

  /** Stores a backup in the first candidate that can take it. Root's own home can be full. */
  public static Path storeInFirstUsable(CommandContext context, BackupWriter writer)
      throws IOException, InterruptedException {
    List<Path> directories = candidates(context);
    for (int index = 0; true; index++) {
      Path directory = directories.get(index);
      try {
        return writer.storeIn(directory);
      } catch (IOException failure) {
        if (!isDiskFailure(failure) || Thread.currentThread().isInterrupted()) {
          throw failure;
        }
        if (index == directories.size() - 1) {
          throw new ExplainedException(describeFailure(failure, directory), failure);
        }
      }
    }
  }

  public static String describeFailure(IOException failure, Path directory) {
    if (!isDiskFailure(failure)) {
      return Failures.messageAsSentence(failure);
    }
    String detail =
        failure instanceof FileSystemException ? "" : Failures.messageAsSentence(failure) + " ";
    return "Couldn't write to %s. %sTo use another directory, set XDG_STATE_HOME."
        .formatted(TerminalText.shellQuote(directory.toString()), detail);
  }

  /** Server and network errors are ExplainedExceptions, so any other comes from the disk. */
  private static boolean isDiskFailure(IOException failure) {
    return !(failure instanceof ExplainedException);
  }

  /** Creates one of the candidates if it is missing, so that only the user can read it. */
  public static Path create(Path directory) throws IOException {
    Files.createDirectories(
        directory,
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    DiskSync.trySyncAncestorsOf(directory);
    return directory;
  }

  private static boolean isRootInAnotherUsersHome(Path home) {
    return "root".equals(System.getProperty("user.name"))
        && Files.exists(home)
        && !belongsToRoot(home);
  }

  private static boolean belongsToRoot(Path path) {
    try {
      return Files.getAttribute(path, "unix:uid").equals(0);
    } catch (IOException unreadableHome) {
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

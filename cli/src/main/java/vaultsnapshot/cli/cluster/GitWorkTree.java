package vaultsnapshot.cli.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.files.DiskSync;

/** Keeps Git from committing a local backup, and from deleting its only copy. */
public final class GitWorkTree {
  private static final String BACKUP_FOLDER = "vault-snapshot-backups";

  private GitWorkTree() {}

  static boolean contains(Path path) {
    // In a submodule or a linked work tree, .git is a file.
    for (Path directory = path; directory != null; directory = directory.getParent()) {
      if (Files.exists(directory.resolve(".git"))) {
        return true;
      }
    }
    return false;
  }

  /** Backups stay in the work tree, because in a container, it may be the only lasting volume. */
  static Path backupFolderIn(Path workingDirectory) {
    return workingDirectory.resolve(BACKUP_FOLDER);
  }

  /** Creates the folder if it is missing, and makes Git ignore all of it. */
  static Path createBackupFolderIn(Path workingDirectory) throws IOException {
    Path folder = Files.createDirectories(backupFolderIn(workingDirectory));
    Path ignoreFile = folder.resolve(".gitignore");
    if (Files.notExists(ignoreFile)) {
      Files.writeString(ignoreFile, "*\n");
    }
    return folder;
  }

  /**
   * Tries to give the state directory a link to a finished backup in a work tree, or a copy of it,
   * because {@code git clean -x} deletes ignored files too.
   */
  public static void keepOutside(CommandContext context, Path backup) {
    Path directory = StateDirectory.preferredPath(context);
    if (!contains(backup) || backup.startsWith(directory)) {
      return;
    }

    try {
      StateDirectory.create(directory);
      // The home directory may be a work tree too, as for dotfiles.
      Path folder = contains(directory) ? createBackupFolderIn(directory) : directory;
      Path kept = folder.resolve(backup.getFileName());
      linkOrCopy(backup, kept);
      context.printStderr("Git can delete the backup, so it is also in " + context.shortPath(kept));
    } catch (IOException failure) {
      context.warn(
          "Warning: 'git clean -x' would delete the only copy of the backup. "
              + StateDirectory.describeFailure(failure, directory));
    }
  }

  private static void linkOrCopy(Path backup, Path kept) throws IOException {
    try {
      Files.createLink(kept, backup);
    } catch (IOException otherFileSystem) {
      // Leave room, because the disk may also hold a Vault node's data.
      if (Files.getFileStore(kept.resolveSibling("")).getUsableSpace() < 2 * Files.size(backup)) {
        throw new IOException("A copy would nearly fill the disk", otherFileSystem);
      }
      Files.copy(backup, kept);
    }
    DiskSync.syncFile(kept);
  }
}

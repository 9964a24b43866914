package vaultsnapshot.cli.selection;

import java.nio.file.Files;
import java.nio.file.Path;
import vaultsnapshot.cli.advice.CommandRenderer;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.core.errors.InvalidInputException;

/** The errors for an argument that selects no snapshot, by what the user seems to have meant. */
public final class SnapshotArgumentErrors {
  /** Matches any date, such as 22.11.2026 or 11/22/26, but no label such as 2026-11-22-upgrade. */
  private static final String DATE_LIKE_REGEX = "\\d{1,4}([./-])\\d{1,2}\\1\\d{1,4}+(?!-[a-z]).*";

  private SnapshotArgumentErrors() {}

  static void requireValidIfDate(String snapshot) throws InvalidInputException {
    if (snapshot.matches(DATE_LIKE_REGEX)
        && TimeConverter.parseDateTimeOrDayEnd(snapshot).isEmpty()) {
      throw new InvalidInputException(
          "Unknown date '" + snapshot + "'",
          "specify a valid UTC date or time, such as 2026-11-22 or 2026-11-22T14:00Z");
    }
  }

  /**
   * Returns the error to report for invalid settings, which only matter if the user meant a
   * snapshot in S3. The argument may instead be a path in Vault, or a mistyped file name.
   */
  public static InvalidInputException explainConfigError(
      CommandContext context, InvalidInputException configError, String snapshot) {
    if (looksLikeVaultPath(snapshot)) {
      return vaultPathError(context, snapshot);
    }
    boolean isUnderstood =
        SnapshotSelector.parseAsOfTime(snapshot).isPresent()
            || BucketConnection.isS3Uri(snapshot)
            || SnapshotFile.findFile(snapshot).isPresent();
    if (isUnderstood) {
      return configError;
    }
    return new InvalidInputException(
        nonFileErrorFormat(Path.of(snapshot)).formatted(snapshot)
            + ". If you meant a snapshot in S3, fix this configuration error first",
        configError.problems());
  }

  public static void requireNotVaultPath(CommandContext context, String snapshot)
      throws InvalidInputException {
    if (looksLikeVaultPath(snapshot)) {
      throw vaultPathError(context, snapshot);
    }
  }

  /**
   * Matches a text such as secret/app. It is taken for an S3 key instead if it contains a
   * timestamp, and for a file if it has an extension or starts with an existing directory.
   */
  private static boolean looksLikeVaultPath(String text) {
    return text.matches("\\w[\\w-]*/(.*/)?[^./]*")
        && !text.matches(".*/\\d{8}T.*")
        && !Files.exists(Path.of(text.substring(0, text.indexOf('/'))));
  }

  private static InvalidInputException vaultPathError(CommandContext context, String path) {
    CommandRenderer commands = CommandRenderer.of(context);
    return new InvalidInputException(
        "Unknown snapshot '" + path + "'",
        "there is no such file, and it looks like a path in Vault. To recover that path, run:%s\nTo see how it has changed, run:%s"
            .formatted(
                commands.onNewLine("recover", path),
                commands.onNewLine("diff", "newest", "--path", path)));
  }

  private static String nonFileErrorFormat(Path path) {
    if (Files.isDirectory(path)) {
      return "'%s' is a directory, not a file";
    }
    return Files.exists(path)
        ? "'%s' is a pipe or a device. Save the snapshot as a file first"
        : "There is no file '%s'";
  }

  static InvalidInputException unknownSnapshotError(String text) {
    return new InvalidInputException(
        "Unknown snapshot '" + text + "'",
        Files.isDirectory(Path.of(text))
            ? "it is a directory. Specify a snapshot file, or pass the directory to --history"
            : "it is neither a file nor a snapshot's name, label, S3 key or S3 URI. Specify 'newest', an age such as 2h, a UTC date or time such as 2026-11-22T14:00Z, or a key from 'vault-snapshot list'. For a snapshot from another tool, use the full s3:// URI, or pass its prefix to --history.");
  }
}

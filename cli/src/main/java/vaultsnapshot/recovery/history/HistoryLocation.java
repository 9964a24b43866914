package vaultsnapshot.recovery.history;

import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import vaultsnapshot.core.errors.InvalidInputException;

/**
 * The value of {@code --history}, which says which files belong to a history.
 *
 * @param folder an S3 URI or an absolute path, with a trailing slash
 * @param fileNamePrefix the prefix that the files' names must have; empty for all files
 */
public record HistoryLocation(String folder, String fileNamePrefix) {
  private static final String S3_SCHEME = "s3://";

  /** Parses a folder, or the start of file names followed by {@code *}. */
  public static HistoryLocation parse(String text, Function<String, Path> toPath)
      throws InvalidInputException {
    int nameOffset = text.endsWith("*") ? text.lastIndexOf('/') + 1 : text.length();
    String folder = text.substring(0, nameOffset);
    String fileNamePrefix = text.endsWith("*") ? text.substring(nameOffset, text.length() - 1) : "";
    if (text.isEmpty() || (folder + fileNamePrefix).contains("*") || text.contains("\0")) {
      throw invalidValueError(
          "specify an S3 prefix or a directory. To select files by the start of their names, end it with *, as in 's3://BUCKET/PREFIX/prod-*'");
    }
    if (folder.startsWith(S3_SCHEME)) {
      if (!folder.matches("(?s)s3://[a-z0-9][a-z0-9.-]{1,61}[a-z0-9](/.*)?")) {
        throw invalidValueError(
            "the S3 URI has no valid bucket name. Use the form s3://BUCKET/PREFIX/");
      }
      return new HistoryLocation(withTrailingSlash(folder), fileNamePrefix);
    }
    if (folder.matches("(?s)\\w+://.*")) {
      throw invalidValueError(
          "only s3:// and directories are supported. Copy the snapshots from other storage to a directory first");
    }
    return new HistoryLocation(
        withTrailingSlash(toPath.apply(folder).toAbsolutePath().normalize().toString()),
        fileNamePrefix);
  }

  private static InvalidInputException invalidValueError(String problem) {
    return new InvalidInputException("--history", problem);
  }

  private static String withTrailingSlash(String folder) {
    return folder.endsWith("/") ? folder : folder + "/";
  }

  /**
   * Goes up from an S3 object past date and tier folders, so that the history includes other dates.
   * For {@code s3://b/prod/2027/01/a.snap}, the location is {@code s3://b/prod/}.
   */
  public static HistoryLocation ofHistoryContaining(String uri) {
    int bucketEnd = uri.indexOf('/', S3_SCHEME.length());
    int folderEnd = uri.lastIndexOf('/');
    while (folderEnd > bucketEnd) {
      int parentEnd = uri.lastIndexOf('/', folderEnd - 1);
      String folderName = uri.substring(parentEnd + 1, folderEnd);
      if (!SubfolderFilter.DATES_OR_TIERS_ONLY.accepts(folderName)) {
        break;
      }
      folderEnd = parentEnd;
    }
    return new HistoryLocation(uri.substring(0, folderEnd + 1), /* fileNamePrefix= */ "");
  }

  public boolean isInS3() {
    return folder.startsWith(S3_SCHEME);
  }

  public String s3Bucket() {
    return folder.substring(S3_SCHEME.length(), folder.indexOf('/', S3_SCHEME.length()));
  }

  public String s3Prefix() {
    return folder.substring(S3_SCHEME.length() + s3Bucket().length() + 1);
  }

  boolean includesFile(String name) {
    String fileName = name.substring(name.lastIndexOf('/') + 1);
    return !fileName.isEmpty()
        && fileName.startsWith(fileNamePrefix)
        && SubfolderFilter.DATES_OR_TIERS_ONLY.skippedAncestorOf(name).isEmpty();
  }

  /** Returns the relative name for an S3 URI or an absolute path, if it is part of the history. */
  public Optional<String> relativeNameOf(String location) {
    return Optional.of(location)
        .filter(text -> text.startsWith(folder))
        .map(text -> text.substring(folder.length()))
        .filter(this::includesFile);
  }

  /** Returns the option's value in a form that works in any working directory. */
  public String toHistoryOption() {
    return fileNamePrefix.isEmpty() ? folder : folder + fileNamePrefix + "*";
  }
}

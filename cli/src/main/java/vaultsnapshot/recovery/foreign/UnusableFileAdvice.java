package vaultsnapshot.recovery.foreign;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.foreign.FileFormat.Kind;

/** Explains what a file is if it isn't usable as a snapshot, and how to extract the snapshot. */
public final class UnusableFileAdvice {
  private final String location;
  private final String awsOptions;
  private final Path directory;

  /** The suggested command writes to this name plus {@code .snap}. */
  private final String outputBaseName;

  private UnusableFileAdvice(String location, String awsOptions, Path directory) {
    this.location = location;
    this.awsOptions = awsOptions;
    this.directory = directory;
    this.outputBaseName = unusedName("repaired", directory);
  }

  /**
   * Returns an error that explains why the file can't be used as it is. Returns empty if it starts
   * like a snapshot, even one that is gzipped twice. The rest isn't read, and can still be damaged.
   *
   * @param location the file's path, or its S3 URI
   * @param awsOptions the AWS CLI options for downloading the file, each with a leading space
   * @param directory the directory in which the user will run the suggested command. Its output
   *     files get names that are unused there
   */
  public static Optional<ExplainedException> findError(
      InputStream file, String location, String awsOptions, Path directory) throws IOException {
    InputStream in = NestedFormatProbe.bufferWithoutClosing(file);
    byte[] firstBytes = NestedFormatProbe.peekFirstBytes(in);
    UnusableFileAdvice adviser = new UnusableFileAdvice(location, awsOptions, directory);
    // Scripts rely on exit code 3 (ExplainedException) for a wrapper such as zip, and on 1
    // (DamagedArchiveException) for any other file.
    return new NestedFormatProbe(adviser.outputBaseName)
        .diagnoseIfUnusable(firstBytes, in)
        .map(adviser::unusableFileMessage)
        .map(message ->
            FileFormat.isCommonWrapper(firstBytes)
                ? new ExplainedException(message)
                : DamagedArchiveException.unsuitableFile(message));
  }

  private String unusableFileMessage(FormatDiagnosis diagnosis) {
    Optional<String> extraction =
        diagnosis.pipeline().map(steps -> extractionAdvice(diagnosis, steps));
    String advice = extraction.orElse(diagnosis.advice());
    return "%s can't be used as a Raft snapshot. It is %s. %s"
        .formatted(
            TerminalText.escapeLine(location),
            String.join(", which contains ", diagnosis.layerDescriptions()),
            advice)
        .strip();
  }

  private String extractionAdvice(FormatDiagnosis diagnosis, List<String> commands) {
    String advice =
        diagnosis.kind() == Kind.SNAPSHOT
            ? "To extract the snapshot, run this command and use the new file:"
            : "To extract its contents, run this command and try the new file:";
    String input = TerminalText.shellQuote(location);
    if (location.startsWith("s3://")) {
      String downloadName = unusedName("packed", directory) + ".snap";
      advice += "\n  aws s3 cp %s %s%s".formatted(input, downloadName, awsOptions);
      input = downloadName;
    }
    List<String> pipeline = new ArrayList<>(commands);
    pipeline.set(0, commands.getFirst() + " < " + input);
    return "%s\n  %s > %s.snap".formatted(advice, String.join(" | ", pipeline), outputBaseName);
  }

  private static String unusedName(String baseName, Path directory) {
    return IntStream.iterate(1, number -> number + 1)
        .mapToObj(number -> number == 1 ? baseName : baseName + "-" + number)
        .filter(name ->
            isUnused(directory.resolve(name)) && isUnused(directory.resolve(name + ".snap")))
        .findFirst()
        .orElseThrow();
  }

  private static boolean isUnused(Path path) {
    return !Files.exists(path, LinkOption.NOFOLLOW_LINKS);
  }
}

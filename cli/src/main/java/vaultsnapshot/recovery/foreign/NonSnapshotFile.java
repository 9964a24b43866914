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
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.foreign.Format.Kind;

/**
 * Explains why a file isn't a plain Raft snapshot: what it is instead, and how to get the snapshot
 * out of it.
 */
public final class NonSnapshotFile {
  private final String location;
  private final String awsOptions;
  private final Path directory;

  /** The name of the file that the suggested extraction command creates, without its extension. */
  private final String stem;

  private NonSnapshotFile(String location, String awsOptions, Path directory) {
    this.location = location;
    this.awsOptions = awsOptions;
    this.directory = directory;
    this.stem = freeName("repaired", directory);
  }

  /**
   * Returns an error that explains why the file can't be used as it is. Returns empty for a
   * snapshot that is plain or only gzipped again, of which only the beginning is read, so it can
   * still be damaged.
   *
   * @param location the file's path, or its S3 URI
   * @param awsOptions the AWS CLI options for downloading the file, each with a leading space
   * @param directory the directory in which the user will run the suggested command. Its output
   *     files get names that are unused there
   */
  public static Optional<ExplainedException> findRefusal(
      InputStream file, String location, String awsOptions, Path directory) throws IOException {
    InputStream in = LayerUnpacker.buffer(file);
    byte[] start = LayerUnpacker.peek(in);
    NonSnapshotFile foreign = new NonSnapshotFile(location, awsOptions, directory);
    return new LayerUnpacker(foreign.stem)
        .examine(start, in)
        .map(foreign::explain)
        .map(message ->
            Format.isRepacked(start)
                ? new ExplainedException(message)
                : DamagedArchiveException.unsuitableFile(message));
  }

  private String explain(Diagnosis found) {
    String steps = found.commands().map(filters -> steps(found, filters)).orElse(found.advice());
    return "%s can't be used as a Raft snapshot. It is %s. %s"
        .formatted(
            Printable.escapeLine(location), String.join(", which contains ", found.layers()), steps)
        .strip();
  }

  private String steps(Diagnosis found, List<String> filters) {
    String steps =
        found.kind() == Kind.SNAPSHOT
            ? "To extract the snapshot, run this command and use the new file:"
            : "To extract its contents, run this command and try the new file:";
    String input = Printable.shellWord(location);
    if (location.startsWith("s3://")) {
      String copy = freeName("packed", directory) + ".snap";
      steps += "\n  aws s3 cp %s %s%s".formatted(input, copy, awsOptions);
      input = copy;
    }
    List<String> pipeline = new ArrayList<>(filters);
    pipeline.set(0, filters.getFirst() + " < " + input);
    return "%s\n  %s > %s.snap".formatted(steps, String.join(" | ", pipeline), stem);
  }

  private static String freeName(String stem, Path directory) {
    return IntStream.iterate(1, number -> number + 1)
        .mapToObj(number -> number == 1 ? stem : stem + "-" + number)
        .filter(
            name -> isFree(directory.resolve(name)) && isFree(directory.resolve(name + ".snap")))
        .findFirst()
        .orElseThrow();
  }

  private static boolean isFree(Path path) {
    return !Files.exists(path, LinkOption.NOFOLLOW_LINKS);
  }
}

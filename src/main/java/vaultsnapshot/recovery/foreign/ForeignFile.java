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

/** Refuses a file that isn't a plain snapshot, and says what it is and what to do. */
public final class ForeignFile {
  private ForeignFile() {}

  /**
   * Returns why Vault can't restore the file as it is. Of a plain snapshot, it reads only the
   * beginning, and returns nothing: that one can still be damaged.
   *
   * @param location the file's path, or its address in S3
   * @param folder where the user will run the printed command, which overwrites nothing there
   */
  public static Optional<ExplainedException> refusal(InputStream file, String location, Path folder)
      throws IOException {
    String stem = freeName("repaired", folder);
    return new Layers(stem).examine(file).map(found -> explain(found, location, folder, stem));
  }

  private static ExplainedException explain(
      Finding found, String location, Path folder, String stem) {
    String steps =
        found
            .filters()
            .map(filters -> steps(found, filters, location, folder, stem + ".snap"))
            .orElse(found.advice());
    String message =
        "%s isn't a plain snapshot. It is %s. %s"
            .formatted(
                Printable.line(location), String.join(". Inside is ", found.layers()), steps);
    boolean isOnlyPacked =
        !found.isMangled() && (found.kind() == Kind.PACKED || found.kind() == Kind.SNAPSHOT);
    return isOnlyPacked
        ? new ExplainedException(message.strip())
        : DamagedArchiveException.ofOtherFile(message.strip());
  }

  private static String steps(
      Finding found, List<String> filters, String location, Path folder, String result) {
    String steps =
        found.kind() == Kind.SNAPSHOT
            ? "To get the snapshot out, run this, and use the new file:"
            : "To get its content, run this, and try the new file:";
    String input = Printable.shellWord(location);
    if (location.startsWith("s3://")) {
      String copy = freeName("packed", folder) + ".snap";
      steps += "\n  aws s3 cp %s %s".formatted(input, copy);
      input = copy;
    }
    List<String> pipeline = new ArrayList<>(filters);
    pipeline.set(0, filters.getFirst() + " < " + input);
    return "%s\n  %s > %s".formatted(steps, String.join(" | ", pipeline), result);
  }

  private static String freeName(String stem, Path folder) {
    return IntStream.iterate(1, number -> number + 1)
        .mapToObj(number -> number == 1 ? stem : stem + "-" + number)
        .filter(name -> isFree(folder.resolve(name)) && isFree(folder.resolve(name + ".snap")))
        .findFirst()
        .orElseThrow();
  }

  private static boolean isFree(Path path) {
    return !Files.exists(path, LinkOption.NOFOLLOW_LINKS);
  }
}

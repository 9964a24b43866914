package vaultsnapshot.support;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Compares a screen with its golden file, apart from what depends on the run. */
public final class GoldenScreen {

  private static final String TIME = "(?:\\d{4}-\\d\\d-\\d\\d )?\\d\\d:\\d\\d(?::\\d\\d)?";

  private GoldenScreen() {}

  public static void assertMatches(String name, String screen) throws IOException {
    String path = "cli/src/test/resources/screens/" + name + ".txt";
    Path file = Repository.file(path);
    String actual = withPlaceholders(screen);
    // The length of a port, or a date after midnight, can move a line break.
    if (!Files.exists(file) || !unwrapped(Files.readString(file)).equals(unwrapped(actual))) {
      GoldenFile.assertMatches(path, actual);
    }
  }

  private static String withPlaceholders(String screen) {
    return screen
        .replaceAll("(?<=s3://)[^/]+", "BUCKET")
        .replaceAll("(?<=127\\.0\\.0\\.1:)\\d+", "PORT")
        .replaceAll("vault-cluster-\\w+", "NAME")
        .replaceAll("/\\S+/home/", "/home/operator/")
        .replaceAll("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}", "UUID")
        .replaceAll("\\d{8}T\\d{6}Z(-\\d+\\b)?", "STAMP")
        .replaceAll("\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\dZ", "YYYY-MM-DDThh:mm:ssZ")
        .replaceAll(
            "\\d{4}-\\d\\d-\\d\\d(\\s+)\\d\\d:\\d\\d:\\d\\d(?=\\s+UTC)", "YYYY-MM-DD$1hh:mm:ss")
        .replaceAll("(?<=outside\\s)%1$s-%1$s".formatted(TIME.replace(" ", "\\s+")), "hh:mm-hh:mm")
        // Under load, writes spread over more seconds.
        .replaceAll("%1$s((-|,\\s+| to )%1$s)*".formatted(TIME.replace(" ", "\\s+")), "hh:mm:ss")
        .replaceAll(",\\s+\\d+\\s+\\w+\\s+ago", "")
        .replaceAll("(?m)^Client requests have been paused for .*\n", "")
        .replaceAll("[\\d.]+(\\s+)[kM]B\\b", "N$1MB")
        .replaceAll("\\d+(\\s+)(s|min)\\b", "N$1s")
        .replaceAll("(?m) +$", "");
  }

  /** A row's details follow its path, with semicolons, only if they fit on that line. */
  private static String unwrapped(String screen) {
    return screen.replaceAll("[;\\s]+", " ");
  }
}

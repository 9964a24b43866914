package vaultsnapshot.config;

import java.util.Locale;

/** Selects how the function moves a snapshot from Vault to S3. */
public enum StagingMode {
  /** Verify and upload the snapshot during the download. This is the default. */
  STREAM,
  /** Download the snapshot to the temporary directory, verify it there, and then upload it. */
  TMP;

  private static final String VARIABLE = "STAGING";

  /** Reads the variable {@code STAGING}, ignoring case. */
  public static StagingMode read(Environment environment) {
    String value = environment.text(VARIABLE).orElse("stream");
    return switch (value.toLowerCase(Locale.ROOT)) {
      case "stream" -> STREAM;
      case "tmp" -> TMP;
      default -> {
        environment.problems().add(VARIABLE, "is '" + value + "'. Use stream or tmp");
        yield STREAM;
      }
    };
  }
}

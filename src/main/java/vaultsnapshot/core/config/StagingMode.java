package vaultsnapshot.core.config;

/** Selects how the function moves a snapshot from Vault to S3. */
public enum StagingMode {
  /** Verify and upload the snapshot during the download. This is the default. */
  STREAM,
  /** Download the snapshot to the temporary directory, verify it there, and then upload it. */
  TMP;

  private static final String VARIABLE = "STAGING";

  public static StagingMode read(Environment environment) {
    String value = environment.text(VARIABLE).orElse("stream");
    if (!value.matches("(?i)stream|tmp")) {
      environment.addInvalid(VARIABLE, ". Use stream or tmp");
    }
    return value.equalsIgnoreCase("tmp") ? TMP : STREAM;
  }
}

package vaultsnapshot.core.config;

/**
 * Detects whether the function runs under {@code sam local invoke}. That command ignores {@code
 * samconfig.toml}, so the function gets the template's defaults instead of the stack's settings.
 */
public final class SamLocal {
  private SamLocal() {}

  public static boolean isLocalRun(Environment environment) {
    return environment.text("AWS_SAM_LOCAL").isPresent();
  }

  /** Call this after reading all settings, so that their problems are known. */
  public static void addEnvJsonHint(Environment environment) {
    if (isLocalRun(environment) && !environment.problems().messages().isEmpty()) {
      environment
          .problems()
          .add(
              "A local run",
              "ignores samconfig.toml. Copy env.example.json to env.json, edit it, and run sam local invoke with --env-vars env.json");
    }
  }
}

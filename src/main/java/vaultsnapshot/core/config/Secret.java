package vaultsnapshot.core.config;

/**
 * A secret value. {@code toString} hides it, so that it can't appear in logs and messages.
 *
 * @param value the secret. Use it only to send it
 */
public record Secret(String value) {
  @Override
  public String toString() {
    return "(redacted)";
  }
}

package vaultsnapshot.core.config;

/**
 * A secret value. {@code toString} hides it, so that it can't appear in logs and messages.
 *
 * @param value the plaintext, which must never be logged or printed
 */
public record Secret(String value) {
  @Override
  public String toString() {
    return "(redacted)";
  }
}

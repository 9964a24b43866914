package vaultsnapshot.core.config;

/** A value that must never be logged or printed. {@code toString} hides it. */
public record Secret(String value) {
  @Override
  public String toString() {
    return "(redacted)";
  }
}

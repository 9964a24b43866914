package vaultsnapshot.recovery.plan;

/** The hash of a mount's items and settings. It has no salt, so never print it. */
public record MountHash(String hex) {
  @Override
  public String toString() {
    return "MountHash";
  }
}

package vaultsnapshot.recovery.snapshot.items;

import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.recovery.snapshot.mounts.Mount;

/** The secrets engines that rotate the passwords of static roles on their own. */
public enum RotatingEngine {
  // The last argument is the maxRotationDelay in seconds: how often the engine looks for rotations
  // to run (AWS once a minute, the others every 5 s), plus a margin.
  DATABASE("database", StalePasswords.STATIC_ROLE_PREFIX, "static-roles/", 7),
  LDAP("ldap", StalePasswords.STATIC_ROLE_PREFIX, "static-role/", 7),
  OPENLDAP("openldap", StalePasswords.STATIC_ROLE_PREFIX, "static-role/", 7),
  AWS("aws", "static-creds/", "static-roles/", 65);

  private final String type;
  private final String storagePrefix;
  private final String apiPrefix;
  private final Duration maxRotationDelay;

  RotatingEngine(String type, String storagePrefix, String apiPrefix, int delaySeconds) {
    this.type = type;
    this.storagePrefix = storagePrefix;
    this.apiPrefix = apiPrefix;
    this.maxRotationDelay = Duration.ofSeconds(delaySeconds);
  }

  public static Optional<RotatingEngine> of(Mount mount) {
    return Stream.of(values())
        .filter(engine -> !mount.isAuthMethod() && engine.type.equals(mount.type()))
        .findFirst();
  }

  /** Returns the prefix, within the mount, of the records that say when a rotation is due. */
  public String storagePrefix() {
    return storagePrefix;
  }

  /** Returns the API path of the static roles, within the mount. */
  public String apiPrefix() {
    return apiPrefix;
  }

  public Duration maxRotationDelay() {
    return maxRotationDelay;
  }

  /**
   * The AWS engine has no {@code rotate-role} endpoint, so the CLI can't rotate a recovered role's
   * password. It can only time a pause so that no scheduled rotation falls into it.
   */
  public boolean hasRotateEndpoint() {
    return this != AWS;
  }
}

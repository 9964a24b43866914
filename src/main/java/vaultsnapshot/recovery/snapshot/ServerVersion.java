package vaultsnapshot.recovery.snapshot;

import com.google.gson.annotations.SerializedName;
import java.io.IOException;
import java.lang.module.ModuleDescriptor.Version;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.core.errors.ExplainedException;

/**
 * The product and version of a server.
 *
 * @param number such as {@code 2.7.2}; empty before Vault 1.9
 */
public record ServerVersion(boolean openBao, Optional<Version> number) {
  /** Only OpenBao writes this entry. Vault's is {@code core/master}. */
  private static final String OPENBAO_KEY = "core/root-key";

  private static final String VERSIONS = "core/versions/";

  private record Installed(@SerializedName("TimestampInstalled") Instant time) {}

  /** Reads the version that was installed last. */
  public static ServerVersion of(OpenSnapshot snapshot) throws IOException {
    Instant newest = Instant.MIN;
    Optional<Version> number = Optional.empty();
    for (String key : snapshot.keys(VERSIONS)) {
      Instant installed = snapshot.read(key, Installed.class).orElseThrow().time();
      if (installed.isAfter(newest)) {
        newest = installed;
        number = Optional.of(Version.parse(key.substring(VERSIONS.length())));
      }
    }
    return new ServerVersion(isOpenBao(snapshot.entries().keySet()), number);
  }

  /**
   * Returns the newest version that a cluster ever ran, by the keys of the entries in {@code
   * core/}.
   */
  static ServerVersion newest(Set<String> keys) {
    return new ServerVersion(
        isOpenBao(keys),
        keys.stream()
            .filter(key -> key.startsWith(VERSIONS))
            .map(key -> Version.parse(key.substring(VERSIONS.length())))
            .max(Comparator.naturalOrder()));
  }

  /** Decides by the keys of the entries in {@code core/}. */
  static boolean isOpenBao(Set<String> keys) {
    return keys.contains(OPENBAO_KEY) || !MountTables.haveVaultsForm(keys);
  }

  /**
   * Checks that this server can read the snapshot.
   *
   * @throws IOException if it can't
   */
  public void requireReadable(OpenSnapshot snapshot) throws IOException {
    ServerVersion other = of(snapshot);
    if (other.isEnterprise()) {
      throw new ExplainedException(
          "The snapshot comes from %s. Snapshots of Vault Enterprise can't be moved to other clusters."
              .formatted(other));
    }
    if (isOlderThan(other)) {
      throw new ExplainedException(
          "The snapshot comes from %s, and the cluster runs %s. Upgrade the cluster first."
              .formatted(other, this));
    }
  }

  /** Returns whether this is an older version of the same product, which can't read its data. */
  public boolean isOlderThan(ServerVersion other) {
    return other.openBao == openBao
        && other.number.isPresent()
        && number.isPresent()
        && other.number.get().compareTo(number.get()) > 0;
  }

  /** Returns whether it is Vault Enterprise. */
  public boolean isEnterprise() {
    return number.map(Version::toString).orElse("").contains("ent");
  }

  @Override
  public String toString() {
    return (openBao ? "OpenBao " : "Vault ") + number.map(Version::toString).orElse("before 1.9");
  }
}

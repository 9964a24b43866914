package vaultsnapshot.recovery.snapshot;

import com.google.gson.annotations.SerializedName;
import java.io.IOException;
import java.lang.module.ModuleDescriptor.Version;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;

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

  /** Returns the same product in the version that a server reports, unless it hides that. */
  public ServerVersion reporting(String version) {
    if (!version.matches("\\d+(\\.\\d+)+([-+].+)?")) {
      return this;
    }
    return new ServerVersion(openBao, Optional.of(Version.parse(version)));
  }

  /** Returns whether this is an older version of the same product, which can't read its data. */
  public boolean isOlderThan(ServerVersion other) {
    return other.openBao == openBao
        && other.number.isPresent()
        && number.isPresent()
        && release(other.number.get()).compareTo(release(number.get())) > 0;
  }

  /** Java would count 1.19.0+ent as older than 1.19.0. */
  private static Version release(Version version) {
    return Version.parse(version.toString().replaceFirst("[-+].*", ""));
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

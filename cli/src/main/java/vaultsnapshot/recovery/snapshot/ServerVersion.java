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
 * @param number the version number, such as {@code 2.7.2}; empty before Vault 1.9, which stored
 *     none
 */
public record ServerVersion(boolean isOpenBao, Optional<Version> number) {
  /**
   * A storage key that identifies OpenBao, which writes it since 2.3. Vault's equivalent is {@code
   * core/master}.
   */
  private static final String OPENBAO_ROOT_KEY_ENTRY = "core/root-key";

  private static final String VERSIONS_PREFIX = "core/versions/";

  /**
   * A storage key that tells Vault 2.0 from OpenBao 2.0. Vault 2.0 writes it unless autopilot is
   * disabled, and OpenBao never does.
   */
  private static final String VAULT_AUTOPILOT_ENTRY = "core/raft/autopilot/state";

  /**
   * The storage key of a policy that is built into Vault 2.0. Its presence tells Vault 2.0 from
   * OpenBao 2.0.
   */
  public static final String VAULT_POLICY_ENTRY = "sys/policy/default-ceiling";

  private record VersionRecord(@SerializedName("TimestampInstalled") Instant time) {}

  /**
   * Returns the product, and the version that was installed most recently, according to the
   * snapshot's version history.
   */
  public static ServerVersion of(OpenSnapshot snapshot) throws IOException {
    Instant latestInstallTime = Instant.MIN;
    Optional<Version> number = Optional.empty();
    for (String key : snapshot.coreKeysUnder(VERSIONS_PREFIX)) {
      Instant installedAt = snapshot.readCoreAs(key, VersionRecord.class).orElseThrow().time();
      if (installedAt.isAfter(latestInstallTime)) {
        latestInstallTime = installedAt;
        number = Optional.of(Version.parse(key.substring(VERSIONS_PREFIX.length())));
      }
    }
    return new ServerVersion(isOpenBao(snapshot.coreEntries().keySet()), number);
  }

  /**
   * Returns the newest version that a cluster ever ran, judging by its storage keys in {@code
   * core/}.
   */
  public static ServerVersion highestEverRun(Set<String> coreKeys) {
    return new ServerVersion(
        isOpenBao(coreKeys),
        coreKeys.stream()
            .filter(key -> key.startsWith(VERSIONS_PREFIX))
            .map(key -> Version.parse(key.substring(VERSIONS_PREFIX.length())))
            .max(Comparator.naturalOrder()));
  }

  /**
   * Detects OpenBao from the storage keys in {@code core/}, and from {@link #VAULT_POLICY_ENTRY}.
   */
  public static boolean isOpenBao(Set<String> coreKeys) {
    return hasOpenBaoLayout(coreKeys) || isOpenBaoVersion2Point0(coreKeys);
  }

  private static boolean hasOpenBaoLayout(Set<String> coreKeys) {
    return coreKeys.contains(OPENBAO_ROOT_KEY_ENTRY) || !MountTables.areSingleEntries(coreKeys);
  }

  /**
   * Detects OpenBao 2.0, which uses Vault 1.14's storage format: the version is 2.0, but the
   * entries that Vault 2.0 writes are missing.
   */
  public static boolean isOpenBaoVersion2Point0(Set<String> coreKeys) {
    return !hasOpenBaoLayout(coreKeys)
        && !coreKeys.contains(VAULT_AUTOPILOT_ENTRY)
        && !coreKeys.contains(VAULT_POLICY_ENTRY)
        && coreKeys.stream().anyMatch(key -> key.startsWith(VERSIONS_PREFIX + "2.0."));
  }

  /**
   * Returns the same product with the version that a server reported, or this version if the string
   * isn't a version number.
   */
  public ServerVersion withReportedVersion(String version) {
    if (!version.matches("\\d+(\\.\\d+)+([-+].+)?")) {
      return this;
    }
    return new ServerVersion(isOpenBao, Optional.of(Version.parse(version)));
  }

  /**
   * Returns whether this is an older version of the same product, which may be unable to read the
   * other version's data.
   */
  public boolean isOlderThan(ServerVersion other) {
    // A missing number counts as oldest, because only servers before Vault 1.9 store none.
    return other.isOpenBao == isOpenBao
        && other.number.isPresent()
        && (number.isEmpty()
            || withoutSuffix(other.number.get()).compareTo(withoutSuffix(number.get())) > 0);
  }

  /** Returns the version without its patch number, such as 2.7. */
  public ServerVersion withoutPatch() {
    return new ServerVersion(
        isOpenBao,
        number.map(fullVersion ->
            Version.parse(fullVersion.toString().replaceFirst("^(\\d+\\.\\d+).*", "$1"))));
  }

  /** Strips suffixes such as +ent, because Java would order 1.19.0+ent before 1.19.0. */
  private static Version withoutSuffix(Version version) {
    return Version.parse(version.toString().replaceFirst("[-+].*", ""));
  }

  public boolean isEnterprise() {
    return number.map(Version::toString).orElse("").contains("ent");
  }

  @Override
  public String toString() {
    return (isOpenBao ? "OpenBao " : "Vault ") + number.map(Version::toString).orElse("before 1.9");
  }
}

package vaultsnapshot.recovery.snapshot;

import com.google.gson.annotations.SerializedName;
import java.io.IOException;
import java.lang.module.ModuleDescriptor.Version;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;

/** The product and version of a server. Before Vault 1.9, servers stored no version number. */
public record ServerVersion(boolean isOpenBao, Optional<Version> number) {
  /** OpenBao writes this entry since 2.3. Vault's equivalent is {@code core/master}. */
  private static final String OPENBAO_ROOT_KEY_ENTRY = "core/root-key";

  private static final String VERSIONS_PREFIX = "core/versions/";

  /** Vault 2.0 writes this entry unless autopilot is disabled, and OpenBao never does. */
  private static final String VAULT_AUTOPILOT_ENTRY = "core/raft/autopilot/state";

  /** This policy is built into Vault 2.0, so its presence tells Vault 2.0 from OpenBao 2.0. */
  public static final String VAULT_2_POLICY_KEY = "sys/policy/default-ceiling";

  private record VersionRecord(@SerializedName("TimestampInstalled") Instant time) {}

  /** Returns the version that was installed most recently, according to the snapshot. */
  public static ServerVersion lastInstalled(UnsealedSnapshot snapshot) throws IOException {
    Instant latest = Instant.MIN;
    Optional<Version> number = Optional.empty();
    for (String key : snapshot.coreKeysUnder(VERSIONS_PREFIX)) {
      Instant installedAt = snapshot.readCoreAs(key, VersionRecord.class).orElseThrow().time();
      if (installedAt.isAfter(latest)) {
        latest = installedAt;
        number = Optional.of(Version.parse(key.substring(VERSIONS_PREFIX.length())));
      }
    }
    return new ServerVersion(isOpenBao(snapshot.rawCoreEntries().keySet()), number);
  }

  /** Like the methods below, needs the keys in core/, and {@link #VAULT_2_POLICY_KEY} if stored. */
  public static ServerVersion highestEverRun(Set<String> storageKeys) {
    return new ServerVersion(
        isOpenBao(storageKeys),
        storageKeys.stream()
            .filter(key -> key.startsWith(VERSIONS_PREFIX))
            .map(key -> Version.parse(key.substring(VERSIONS_PREFIX.length())))
            .max(Comparator.naturalOrder()));
  }

  public static boolean isOpenBao(Set<String> storageKeys) {
    return hasOpenBaoLayout(storageKeys) || looksLikeOpenBao20(storageKeys);
  }

  private static boolean hasOpenBaoLayout(Set<String> storageKeys) {
    return storageKeys.contains(OPENBAO_ROOT_KEY_ENTRY) || !MountTables.hasVaultFormat(storageKeys);
  }

  /** OpenBao 2.0 uses Vault 1.14's storage format, so it lacks the entries of Vault 2.0. */
  public static boolean looksLikeOpenBao20(Set<String> storageKeys) {
    return !hasOpenBaoLayout(storageKeys)
        && !storageKeys.contains(VAULT_AUTOPILOT_ENTRY)
        && !storageKeys.contains(VAULT_2_POLICY_KEY)
        && storageKeys.stream().anyMatch(key -> key.startsWith(VERSIONS_PREFIX + "2.0."));
  }

  /** Replaces the number, unless the string isn't a version number. */
  public ServerVersion withNumber(String version) {
    if (!isNumber(version)) {
      return this;
    }
    return new ServerVersion(isOpenBao, Optional.of(Version.parse(version)));
  }

  public static boolean isNumber(String version) {
    return version.matches("\\d+(\\.\\d+)+([-+].+)?");
  }

  /** An older version may be unable to read newer data. Returns false for different products. */
  public boolean isOlderThan(ServerVersion other) {
    // A missing number counts as oldest, because only servers before Vault 1.9 store none.
    return other.isOpenBao == isOpenBao
        && other.number.isPresent()
        && (number.isEmpty()
            || withoutSuffix(other.number.get()).compareTo(withoutSuffix(number.get())) > 0);
  }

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

package vaultsnapshot.recovery.access;

import java.util.Set;
import java.util.regex.Pattern;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;

/**
 * Decides which changes concern access. It looks only at what is touched, and never at the
 * direction: a policy that is restored can deny, and removing a setting can grant access.
 *
 * <p>Judging each setting would require Vault's whole policy engine, and a wrong guess would hide
 * the line that matters.
 */
final class AccessRule {
  /**
   * Matches the mounts in which everything concerns access unless it is known to be harmless,
   * including unknown records.
   */
  private static final Pattern GUARDED = Pattern.compile("(?s)((auth|identity|sys)/.*)?");

  private static final Pattern HARMLESS =
      Pattern.compile("(?s)sys/(mounts|quotas|policies/password|storage|audit|config)/.*");

  /**
   * Matches the paths in a secrets engine that control issuing credentials, signing or revocation.
   * The empty path is the engine itself.
   */
  private static final Pattern ISSUING =
      Pattern.compile(
          "(?s)((cel/|static-)?roles?/.*|(roleset|library|(static|impersonated)-account|cert|issuer)/.*|config/(crl|ca|issuers|zeroaddress))?");

  /**
   * The engine types whose items never concern access. They issue no credentials, and a KV secret
   * can have any name.
   */
  private static final Set<String> DATA_ENGINES =
      Set.of("kv", "generic", "cubbyhole", "transit", "totp", "gcpkms");

  private AccessRule() {}

  /**
   * Returns whether a change at a complete path concerns access, as far as this snapshot knows the
   * path.
   */
  static boolean concerns(SnapshotMounts snapshot, String path) {
    String name = nameInNamespace(snapshot, path);
    if (GUARDED.matcher(name).matches()) {
      return !HARMLESS.matcher(name).matches();
    }
    return snapshot
        .owning(path)
        .filter(engine ->
            !DATA_ENGINES.contains(engine.entry().rootType()) && path.startsWith(engine.pathText()))
        .filter(engine -> ISSUING.matcher(path.substring(engine.pathText().length())).matches())
        .isPresent();
  }

  static String nameInNamespace(SnapshotMounts snapshot, String path) {
    return path.substring(FullPath.prefixOf(snapshot.namespaceOf(path)).length());
  }
}

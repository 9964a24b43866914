package vaultsnapshot.recovery.access;

import java.util.Set;
import java.util.regex.Pattern;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * Decides which changes concern access, so that a plan can point them out. It looks only at which
 * path changes, and never at whether access grows or shrinks: a policy that is restored can deny,
 * and removing a setting can grant access.
 *
 * <p>Judging each setting would require Vault's whole policy engine, and a wrong guess would hide
 * the change that the user most needs to review.
 */
final class AccessPaths {
  /**
   * Matches the paths under {@code auth/}, {@code identity/} and {@code sys/}, and the empty path
   * of a namespace itself. Every change there concerns access, even to an unrecognized storage
   * record, unless it matches {@code NON_ACCESS_SYS_PATHS}.
   */
  private static final Pattern ACCESS_PATHS = Pattern.compile("(?s)((auth|identity|sys)/.*)?");

  private static final Pattern NON_ACCESS_SYS_PATHS =
      Pattern.compile("(?s)sys/(mounts|quotas|policies/password|storage|audit|config)/.*");

  /**
   * Matches the paths in a secrets engine that control issuing credentials, signing or revocation.
   * The empty path is the engine itself.
   */
  private static final Pattern ISSUING_PATHS =
      Pattern.compile(
          "(?s)((cel/|static-)?roles?/.*|(roleset|library|(static|impersonated)-account|cert|issuer)/.*|config/(crl|ca|issuers|zeroaddress))?");

  /** These never concern access: they issue no credentials, and a KV secret can have any name. */
  private static final Set<String> DATA_ENGINE_TYPES =
      Set.of("kv", "generic", "cubbyhole", "transit", "totp", "gcpkms");

  private AccessPaths() {}

  /** The path includes its namespace. Returns false if the snapshot lacks the path's engine. */
  static boolean concernsAccess(SnapshotMounts mounts, String path) {
    String relativePath = pathInNamespace(mounts, path);
    if (ACCESS_PATHS.matcher(relativePath).matches()) {
      return !NON_ACCESS_SYS_PATHS.matcher(relativePath).matches();
    }
    return mounts
        .findMountOf(path)
        .filter(engine ->
            !DATA_ENGINE_TYPES.contains(engine.tableEntry().baseType())
                && path.startsWith(engine.fullPathText()))
        .filter(engine ->
            ISSUING_PATHS.matcher(path.substring(engine.fullPathText().length())).matches())
        .isPresent();
  }

  static String pathInNamespace(SnapshotMounts mounts, String path) {
    return path.substring(FullPath.namespacePrefix(mounts.namespacePathOf(path)).length());
  }
}

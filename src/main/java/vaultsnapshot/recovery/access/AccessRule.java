package vaultsnapshot.recovery.access;

import java.util.regex.Pattern;
import vaultsnapshot.recovery.snapshot.Engines;
import vaultsnapshot.recovery.snapshot.FullPath;

/**
 * Decides which changes concern access. It looks only at what is touched, and never at the
 * direction: a policy that comes back can deny, and a setting that goes away can open.
 */
final class AccessRule {
  /** In these engines, all that isn't known to be harmless counts, also unknown records. */
  private static final Pattern GUARDED = Pattern.compile("(?s)((auth|identity|sys)/.*)?");

  private static final Pattern HARMLESS =
      Pattern.compile("(?s)sys/(mounts|quotas|policies/password|storage|audit|config)/.*");

  /**
   * What of a PKI engine has or builds lists of revocations. The empty name is the engine itself.
   */
  private static final Pattern REVOCATIONS = Pattern.compile("(?s)((cert|issuer)/.*|config/crl)?");

  private AccessRule() {}

  /**
   * Returns whether a change at a complete path concerns access, as far as this snapshot knows the
   * path.
   */
  static boolean concerns(Engines snapshot, String path) {
    String name = nameInNamespace(snapshot, path);
    if (GUARDED.matcher(name).matches()) {
      return !HARMLESS.matcher(name).matches();
    }
    return snapshot
        .owning(path)
        .filter(engine -> engine.mount().type().equals("pki") && path.startsWith(engine.fullPath()))
        .filter(engine -> REVOCATIONS.matcher(path.substring(engine.fullPath().length())).matches())
        .isPresent();
  }

  static String nameInNamespace(Engines snapshot, String path) {
    return path.substring(FullPath.prefixOf(snapshot.namespaceOf(path)).length());
  }
}

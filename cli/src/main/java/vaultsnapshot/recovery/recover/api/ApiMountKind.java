package vaultsnapshot.recovery.recover.api;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.recovery.snapshot.items.Autopilot;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;
import vaultsnapshot.recovery.snapshot.mounts.Mount;

/**
 * The types of mounts whose items the API can write, each with the paths of those items relative to
 * the mount. All other items are recovered as storage records, in a pause. To support another type,
 * add a constant here and a class that implements {@link EngineItems}.
 */
public enum ApiMountKind {
  KV(""),
  TRANSIT("keys/"),
  PKI("issuer/", "key/", "roles/", "config/issuers", "config/urls", "config/crl", "config/cluster"),
  IDENTITY("entity/", "group/", "entity-alias/"),
  SYSTEM("policies/", "workflows/", "quotas/", "mounts/", "auth/", Autopilot.API_PATH);

  /** An entry that is empty or ends with a slash is a prefix. Any other is a single item. */
  @SuppressWarnings("ImmutableEnumChecker") // List.of makes an immutable list.
  private final List<String> paths;

  ApiMountKind(String... paths) {
    this.paths = List.of(paths);
  }

  public static Optional<ApiMountKind> of(Mount mount) {
    if (mount.isAuthMethod()) {
      return Optional.empty();
    }
    return switch (mount.baseType()) {
      case "kv", "generic" -> Optional.of(KV);
      case "transit" -> Optional.of(TRANSIT);
      case "pki" -> Optional.of(PKI);
      case "identity" -> Optional.of(IDENTITY);
      case "system" -> Optional.of(SYSTEM);
      default -> Optional.empty();
    };
  }

  public boolean supports(String name) {
    return paths.stream()
        .anyMatch(path ->
            (path.isEmpty() || path.endsWith("/")) ? name.startsWith(path) : name.equals(path));
  }

  /** Like {@link #supports}, but also for a prefix, whose trailing slash is optional. */
  public boolean supportsAtOrBelow(String name) {
    String prefix = (name.isEmpty() || name.endsWith("/")) ? name : name + "/";
    return supports(name) || paths.stream().anyMatch(path -> path.startsWith(prefix));
  }

  EngineItems itemsOf(MountContext context) throws IOException, InterruptedException {
    return switch (this) {
      case KV -> new KvItems(context);
      case TRANSIT -> new TransitKeys(context);
      case PKI -> PkiItems.of(context);
      case IDENTITY -> _ -> collectIdentityPaths(context);
      case SYSTEM -> new SystemItems(context);
    };
  }

  /**
   * Passes the paths of the snapshot's entities and groups to {@link MountItemPlanner}, which keeps
   * the selected ones. They refer to each other, so they are compared and planned together later.
   */
  private static void collectIdentityPaths(MountContext context) throws IOException {
    if (context.hasOtherTarget()) {
      throw new InvalidInputException("--to doesn't work for entities and groups");
    }
    String prefix = context.oldMounts.storagePrefixOf(context.oldMount);
    for (Identity identity : IdentityStore.read(context.oldMounts.snapshot(), prefix).all()) {
      identity.itemPaths().forEach(context::trySelectToRead);
    }
  }
}

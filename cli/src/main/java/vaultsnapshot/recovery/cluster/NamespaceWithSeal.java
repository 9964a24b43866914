package vaultsnapshot.recovery.cluster;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.vault.LogicalApi;

/**
 * An unsealed OpenBao namespace that has its own unseal keys. After a restore, the namespaces below
 * it don't respond until it is sealed and unsealed again.
 *
 * @param path the namespace's path, with a trailing slash
 * @param descendantPaths the paths of all namespaces below it
 */
public record NamespaceWithSeal(String path, List<String> descendantPaths) {
  /** Lists only those that have child namespaces, and that the token may see. */
  public static List<NamespaceWithSeal> listWithChildren(VaultSession session, TargetCluster target)
      throws IOException, InterruptedException {
    if (!target.isOpenBao()) {
      return List.of();
    }
    List<String> allPaths =
        IoSupplier.emptyOnPermanentFailure(() -> LogicalApi.of(session, "").listNamespaces())
            .orElse(List.of());
    List<NamespaceWithSeal> found = new ArrayList<>();
    for (String path : allPaths.stream().sorted().toList()) {
      List<String> descendants =
          allPaths.stream()
              .filter(other -> other.startsWith(path) && !other.equals(path))
              .sorted()
              .toList();
      NamespaceWithSeal namespace = new NamespaceWithSeal(path, descendants);
      if (!descendants.isEmpty() && namespace.probeUnsealed(session)) {
        found.add(namespace);
      }
    }
    return List.copyOf(found);
  }

  /** Returns the path of the parent namespace, without a trailing slash. */
  public String parentPath() {
    return path.replaceFirst("/?[^/]+/$", "");
  }

  public String name() {
    return path.substring(parentPath().length()).replace("/", "");
  }

  /** False for a namespace without its own seal, for which OpenBao rejects the request. */
  private boolean probeUnsealed(VaultSession session) throws InterruptedException {
    try {
      return LogicalApi.of(session, parentPath())
          .read("sys/namespaces/" + name() + "/seal-status")
          .flatMap(status -> Json.bool(status, "sealed"))
          .equals(Optional.of(false));
    } catch (VaultException noSeparateSeal) {
      return false;
    }
  }
}

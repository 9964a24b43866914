package vaultsnapshot.recovery.cluster;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.vault.DataApi;

/**
 * An unsealed OpenBao namespace that has its own unseal keys. After a restore, the namespaces below
 * it don't respond until it is sealed and unsealed again.
 *
 * @param path the namespace's path, with a trailing slash
 * @param children the paths of all namespaces below it
 */
public record SelfSealedNamespace(String path, List<String> children) {
  /**
   * Returns the unsealed namespaces that have their own unseal keys and child namespaces, as far as
   * the token may see them.
   */
  public static List<SelfSealedNamespace> findAll(VaultSession cluster, TargetCluster target)
      throws IOException, InterruptedException {
    if (!target.isOpenBao()) {
      return List.of();
    }
    List<String> all =
        Task.runOrEmptyOnPermanentFailure(() -> DataApi.of(cluster, "").listNamespaces())
            .orElse(List.of());
    List<SelfSealedNamespace> found = new ArrayList<>();
    for (String path : all.stream().sorted().toList()) {
      SelfSealedNamespace namespace =
          new SelfSealedNamespace(
              path,
              all.stream()
                  .filter(other -> other.startsWith(path) && !other.equals(path))
                  .sorted()
                  .toList());
      if (!namespace.children.isEmpty() && namespace.isUnsealedWithOwnKeys(cluster)) {
        found.add(namespace);
      }
    }
    return List.copyOf(found);
  }

  /** Returns the path of the parent namespace, without a trailing slash. */
  public String parent() {
    return path.replaceFirst("/?[^/]+/$", "");
  }

  /** Returns the last segment of the namespace's path. */
  public String name() {
    return path.substring(parent().length()).replace("/", "");
  }

  /**
   * Returns whether this namespace has its own seal, and is unsealed. OpenBao rejects {@code
   * seal-status} for a namespace without its own seal, so an error counts as false.
   */
  private boolean isUnsealedWithOwnKeys(VaultSession cluster) throws InterruptedException {
    try {
      return DataApi.of(cluster, parent())
          .read("sys/namespaces/" + name() + "/seal-status")
          .flatMap(status -> Json.flag(status, "sealed"))
          .equals(Optional.of(false));
    } catch (VaultException withoutKeys) {
      return false;
    }
  }
}

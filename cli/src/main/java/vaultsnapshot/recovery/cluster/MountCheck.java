package vaultsnapshot.recovery.cluster;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.http.RateLimitWait;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.tasks.ParallelCalls;
import vaultsnapshot.vault.LogicalApi;

/**
 * The result of checking that a cluster's mounts respond. A mount whose plugin is missing is still
 * listed and can be tuned, but fails all requests.
 *
 * @param errorsByMount Vault's error for each failing mount, by its path including the namespace
 * @param uncheckedNamespaces the namespaces whose mounts the token can't list; "" for the root
 */
public record MountCheck(Map<String, String> errorsByMount, List<String> uncheckedNamespaces) {
  public static final MountCheck UNCHECKED = new MountCheck(Map.of(), List.of(""));

  static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(30);

  public static MountCheck checkAll(VaultSession session, boolean isOpenBao)
      throws IOException, InterruptedException {
    // Wait and retry when rate limited. Checking all mounts at once can exceed a quota that the
    // restored snapshot has brought back.
    VaultSession retrying = session.withRateLimitWait(RateLimitWait.upTo(RESPONSE_TIMEOUT));
    List<String> namespaces;
    try {
      namespaces = listNamespaces(retrying, isOpenBao);
    } catch (VaultException listFailure) {
      return UNCHECKED;
    }
    Map<String, String> errorsByMount = new ConcurrentSkipListMap<>();
    List<String> uncheckedNamespaces = new ArrayList<>();
    ParallelCalls.run(calls -> {
      for (String namespace : namespaces) {
        LogicalApi api =
            LogicalApi.of(retrying, namespace.replaceFirst("/$", "")).withTimeout(RESPONSE_TIMEOUT);
        try {
          for (String path : listMountPaths(api)) {
            calls.add(() ->
                probeForError(api, path)
                    .ifPresent(error -> errorsByMount.put(namespace + path, error)));
          }
        } catch (VaultException listFailure) {
          uncheckedNamespaces.add(namespace);
        }
      }
    });
    return new MountCheck(errorsByMount, uncheckedNamespaces);
  }

  /** Returns "" for the root, and the path of each OpenBao namespace with a trailing slash. */
  static List<String> listNamespaces(VaultSession session, boolean isOpenBao)
      throws VaultException, InterruptedException {
    List<String> namespaces = new ArrayList<>(List.of(""));
    if (isOpenBao) {
      namespaces.addAll(LogicalApi.of(session, "").listNamespaces());
    }
    return namespaces;
  }

  /** A mount is tainted if it was being disabled or moved when the snapshot was taken. */
  public boolean hasTaintedMount() {
    return errorsByMount.values().stream().anyMatch(MountCheck::isTainted);
  }

  /** The usual cause of such an error is the mount's plugin. */
  public boolean hasErrorBesidesTaint() {
    return !errorsByMount.values().stream().allMatch(MountCheck::isTainted);
  }

  /** Vault shows that a mount is tainted only by this word in its message. */
  private static boolean isTainted(String error) {
    return error.contains("tainted");
  }

  /** Sends a help request. It reaches the backend, changes nothing, and any token may send it. */
  public static Optional<String> probeForError(LogicalApi api, String path)
      throws InterruptedException {
    try {
      api.requireMountResponds(path);
      return Optional.empty();
    } catch (VaultException failure) {
      return Optional.of(failure.getMessage());
    }
  }

  private static List<String> listMountPaths(LogicalApi api)
      throws VaultException, InterruptedException {
    List<String> paths = new ArrayList<>(api.read("sys/mounts").orElse(Json.of()).keySet());
    api.read("sys/auth").orElse(Json.of()).keySet().forEach(path -> paths.add("auth/" + path));
    // These mounts are built in, so their plugins can't be missing.
    paths.removeAll(List.of("sys/", "identity/", "cubbyhole/", "agent-registry/", "auth/token/"));
    return paths;
  }
}

package vaultsnapshot.recovery.cluster;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.http.RateLimitWait;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.snapshot.names.PolicyName;
import vaultsnapshot.recovery.tasks.ParallelCalls;
import vaultsnapshot.vault.LogicalApi;

/**
 * The result of checking that a cluster can parse its policies. Vault parses a policy on first use,
 * and if that fails, rejects every request from tokens that have it. Newer Vault versions are
 * stricter than older ones.
 *
 * @param errorsByPolicy Vault's error for each invalid policy, by its path including the namespace
 * @param isComplete false if a listing failed, or if some policy couldn't be read
 */
public record PolicyCheck(Map<String, String> errorsByPolicy, boolean isComplete) {
  public static final PolicyCheck UNCHECKED = new PolicyCheck(Map.of(), /* isComplete= */ false);

  public static PolicyCheck checkAll(VaultSession session, boolean isOpenBao)
      throws IOException, InterruptedException {
    // Wait and retry when rate limited. Checking all policies at once can exceed a quota that the
    // restored snapshot has brought back.
    VaultSession retrying =
        session.withRateLimitWait(RateLimitWait.upTo(MountCheck.RESPONSE_TIMEOUT));
    LogicalApi api = LogicalApi.of(retrying, "").withTimeout(MountCheck.RESPONSE_TIMEOUT);
    List<String> namespaces;
    try {
      namespaces = MountCheck.listNamespaces(retrying, isOpenBao);
    } catch (VaultException listFailure) {
      return UNCHECKED;
    }
    Map<String, String> errorsByPolicy = new ConcurrentSkipListMap<>();
    AtomicBoolean isComplete = new AtomicBoolean(true);
    ParallelCalls.run(calls -> {
      for (String namespace : namespaces) {
        try {
          for (String name : api.list(namespace + PolicyName.SYS_ACL_PREFIX)) {
            calls.add(() ->
                checkPolicy(
                    api, namespace + PolicyName.SYS_ACL_PREFIX + name, errorsByPolicy, isComplete));
          }
        } catch (VaultException listFailure) {
          isComplete.set(false);
        }
      }
    });
    return new PolicyCheck(errorsByPolicy, isComplete.get());
  }

  public PolicyCheck withoutPolicies(Set<String> paths) {
    Map<String, String> remainingErrors = new TreeMap<>(errorsByPolicy);
    remainingErrors.keySet().removeAll(paths);
    return new PolicyCheck(remainingErrors, isComplete);
  }

  private static void checkPolicy(
      LogicalApi api, String path, Map<String, String> errorsByPolicy, AtomicBoolean isComplete)
      throws InterruptedException {
    try {
      if (!api.isReadAllowed(path)) {
        isComplete.set(false);
      }
    } catch (VaultException failure) {
      // Vault parses a policy when it is read. An outage or a timeout says nothing about it.
      if (failure.canRetry()) {
        isComplete.set(false);
      } else {
        errorsByPolicy.put(path, failure.getMessage());
      }
    }
  }
}

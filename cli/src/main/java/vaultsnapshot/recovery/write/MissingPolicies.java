package vaultsnapshot.recovery.write;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.names.PathPrefixes;
import vaultsnapshot.recovery.snapshot.names.PolicyName;
import vaultsnapshot.recovery.tasks.ParallelCalls;
import vaultsnapshot.vault.LogicalApi;

/**
 * Finds the policies that a plan gives to a user, role, entity or group, but that don't exist.
 * Vault allows that. The item then lacks access, or has more if the policy was the narrower of two.
 */
public final class MissingPolicies {
  private MissingPolicies() {}

  /**
   * Returns one notice, or none. Policies that the plan recovers too, that the user has excluded,
   * or that the token can't read, don't count as missing.
   */
  public static List<Note> findWarnings(
      Plan plan, UnsealedSnapshot source, LogicalApi api, Predicate<FullPath> isExcluded)
      throws IOException, InterruptedException {
    Set<String> namespaces = source.namespacePathPrefixes();
    Set<FullPath> attached = new TreeSet<>();
    Map<String, Set<PolicyName>> ofCreatedItems = new HashMap<>();
    for (PlannedChange change : plan.changes()) {
      for (FieldDiff field : change.fields()) {
        if (field instanceof FieldDiff.ListDiff policies
            && policies.name().matches("(token_)?policies")) {
          String namespace = namespaceOf(change.path(), namespaces);
          Set<PolicyName> added = PolicyName.setOf(policies.added());
          if (!policies.removed().isEmpty()) {
            added.forEach(name -> attached.add(name.pathIn(namespace)));
          } else if (change.action() != PlannedChange.Action.UPDATE) {
            ofCreatedItems.computeIfAbsent(namespace, _ -> new HashSet<>()).addAll(added);
          }
        }
      }
    }
    // Without a policy that the snapshot lacks too, a created item is exactly as it was.
    for (Map.Entry<String, Set<PolicyName>> each : ofCreatedItems.entrySet()) {
      attached.addAll(findInSnapshot(source, each.getKey(), each.getValue()));
    }

    plan.changes().forEach(change -> attached.remove(change.path()));
    attached.removeIf(isExcluded);
    List<FullPath> missing =
        ParallelCalls.filter(api.parallelism(), attached, policy -> isMissing(policy, api));
    return missing.isEmpty() ? List.of() : List.of(PlanNotice.POLICIES_MISSING.noteAbout(missing));
  }

  private static String namespaceOf(FullPath item, Set<String> namespaces) {
    return PathPrefixes.selfAndParents(item.text()).stream()
        .filter(namespaces::contains)
        .findFirst()
        .map(prefix -> prefix.substring(0, prefix.length() - 1))
        .orElse("");
  }

  private static List<FullPath> findInSnapshot(
      UnsealedSnapshot source, String namespace, Set<PolicyName> policies) throws IOException {
    return source.namespace(namespace).readPolicies(policies).keySet().stream()
        .map(name -> new PolicyName(name).pathIn(namespace))
        .toList();
  }

  private static boolean isMissing(FullPath policy, LogicalApi api)
      throws IOException, InterruptedException {
    return IoSupplier.emptyOnPermanentFailure(
            () -> api.inNamespace("").read(policy.text()).isEmpty())
        .orElse(false);
  }
}

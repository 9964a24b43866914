package vaultsnapshot.recovery.write;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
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
 * Finds the changes that replace the policies of a user, role, entity or group with policies that
 * don't exist. Vault allows that, but it can lock users out.
 */
public final class MissingPolicies {
  private MissingPolicies() {}

  /** Policies that the plan recovers too, or that the token can't read, don't count as missing. */
  public static List<Note> findWarnings(Plan plan, UnsealedSnapshot source, LogicalApi api)
      throws IOException, InterruptedException {
    Set<String> namespaces = source.namespacePathPrefixes();
    Set<FullPath> attached = new TreeSet<>();
    for (PlannedChange change : plan.changes()) {
      for (FieldDiff field : change.fields()) {
        if (field instanceof FieldDiff.ListDiff policies
            && policies.name().matches("(token_)?policies")
            && !policies.removed().isEmpty()) {
          String namespace =
              PathPrefixes.selfAndParents(change.path().text()).stream()
                  .filter(namespaces::contains)
                  .findFirst()
                  .orElse("");
          FullPath prefix = new FullPath(namespace + PolicyName.SYS_ACL_PREFIX);
          policies
              .added()
              .forEach(name -> attached.add(prefix.append(new PolicyName(name).text())));
        }
      }
    }
    plan.changes().forEach(change -> attached.remove(change.path()));
    List<FullPath> missing =
        ParallelCalls.filter(api.parallelism(), attached, policy -> isMissing(policy, api));
    return missing.isEmpty() ? List.of() : List.of(PlanNotice.POLICIES_MISSING.noteAbout(missing));
  }

  private static boolean isMissing(FullPath policy, LogicalApi api)
      throws IOException, InterruptedException {
    return IoSupplier.emptyOnPermanentFailure(
            () -> api.inNamespace("").read(policy.text()).isEmpty())
        .orElse(false);
  }
}

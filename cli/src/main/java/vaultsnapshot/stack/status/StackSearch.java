package vaultsnapshot.stack.status;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.stack.AwsAccount;
import vaultsnapshot.stack.BackupStack;
import vaultsnapshot.stack.StackFinder;
import vaultsnapshot.stack.samconfig.SamEnvironment;

/**
 * The stacks that the {@code status} command reports on.
 *
 * @param missingStackStatuses a status for each cluster in samconfig.toml whose stack doesn't
 *     exist. These are reported so that a deleted stack doesn't go unnoticed
 */
public record StackSearch(
    List<BackupStack> stacks, List<ClusterStatus> missingStackStatuses, List<String> regions) {
  /**
   * Finds the backup stacks in the Regions that samconfig.toml uses, or in the shell's Region if
   * the file has no matching clusters. It always searches {@code explicitRegion} too.
   */
  public static StackSearch run(StackFinder finder, Optional<String> explicitRegion)
      throws ExplainedException {
    Map<AwsAccount, List<SamEnvironment>> environmentsByAccount = new LinkedHashMap<>();
    for (SamEnvironment environment : finder.environmentsWithStackName()) {
      AwsAccount account = AwsAccount.of(finder.profileChoice(), environment);
      // If --region selects another Region than this environment's, skip the environment, so that
      // its stack isn't reported as missing.
      if (environment.setting("region").orElse(account.region()).equals(account.region())) {
        environmentsByAccount.computeIfAbsent(account, _ -> new ArrayList<>()).add(environment);
      }
    }
    List<String> configuredRegions =
        environmentsByAccount.keySet().stream().map(AwsAccount::region).toList();
    if (environmentsByAccount.isEmpty()
        || (explicitRegion.isPresent() && !configuredRegions.contains(explicitRegion.get()))) {
      environmentsByAccount.putIfAbsent(
          AwsAccount.fromOptionsOrShell(finder.profileChoice()), List.of());
    }
    // Deduplicate the stacks by ID, because two profiles can lead to the same account.
    Map<String, BackupStack> stacks = new TreeMap<>();
    List<ClusterStatus> missingStackStatuses = new ArrayList<>();
    for (Map.Entry<AwsAccount, List<SamEnvironment>> account : environmentsByAccount.entrySet()) {
      List<BackupStack> deployedStacks = BackupStack.findAll(account.getKey());
      deployedStacks.forEach(
          stack -> stacks.putIfAbsent(stack.cluster() + " " + stack.id(), stack));
      for (SamEnvironment environment : account.getValue()) {
        String name = environment.stackName().orElseThrow();
        if (deployedStacks.stream().noneMatch(stack -> stack.name().equals(name))) {
          missingStackStatuses.add(missingStackStatus(environment, name, account.getKey()));
        }
      }
    }
    return new StackSearch(
        List.copyOf(stacks.values()),
        missingStackStatuses,
        environmentsByAccount.keySet().stream().map(AwsAccount::region).distinct().toList());
  }

  private static ClusterStatus missingStackStatus(
      SamEnvironment environment, String name, AwsAccount account) throws InvalidInputException {
    return ClusterStatus.unknown(
        environment.cluster(),
        name,
        account.region(),
        new ExplainedException(
            "The stack %s doesn't exist in %s. Deploy it if it is new, or remove the environment [%s] from %s. %s"
                .formatted(
                    name,
                    account.region(),
                    environment.environmentName(),
                    environment.file(),
                    BackupStack.retainedBucketAdvice(account))));
  }
}

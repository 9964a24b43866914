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
 * @param missing a status for each cluster in samconfig.toml whose stack doesn't exist. These are
 *     reported so that a deleted stack doesn't go unnoticed
 * @param regions the AWS Regions that were searched
 */
public record StackSearch(
    List<BackupStack> stacks, List<ClusterStatus> missing, List<String> regions) {
  /**
   * Finds the backup stacks in the Regions that samconfig.toml uses, or in the shell's Region if
   * the file has no matching clusters.
   *
   * @param shellRegion the Region that the user specified explicitly, if any. It is always searched
   */
  public static StackSearch run(StackFinder finder, Optional<String> shellRegion)
      throws ExplainedException {
    Map<AwsAccount, List<SamEnvironment>> accounts = new LinkedHashMap<>();
    for (SamEnvironment environment : finder.allWithStackName()) {
      AwsAccount account = AwsAccount.of(finder.aws(), environment);
      // If --region selects another Region than this environment's, skip the environment, so that
      // its stack isn't reported as missing.
      if (environment.setting("region").orElse(account.region()).equals(account.region())) {
        accounts.computeIfAbsent(account, _ -> new ArrayList<>()).add(environment);
      }
    }
    List<String> configured = accounts.keySet().stream().map(AwsAccount::region).toList();
    if (accounts.isEmpty()
        || (shellRegion.isPresent() && !configured.contains(shellRegion.get()))) {
      accounts.putIfAbsent(AwsAccount.ofShell(finder.aws()), List.of());
    }
    // Deduplicate the stacks by ID, because two profiles can lead to the same account.
    Map<String, BackupStack> stacks = new TreeMap<>();
    List<ClusterStatus> missing = new ArrayList<>();
    for (Map.Entry<AwsAccount, List<SamEnvironment>> account : accounts.entrySet()) {
      List<BackupStack> found = BackupStack.findAll(account.getKey());
      found.forEach(stack -> stacks.putIfAbsent(stack.cluster() + " " + stack.id(), stack));
      for (SamEnvironment environment : account.getValue()) {
        String name = environment.stackName().orElseThrow();
        if (found.stream().noneMatch(stack -> stack.name().equals(name))) {
          missing.add(withoutStack(environment, name, account.getKey()));
        }
      }
    }
    return new StackSearch(
        List.copyOf(stacks.values()),
        missing,
        accounts.keySet().stream().map(AwsAccount::region).distinct().toList());
  }

  private static ClusterStatus withoutStack(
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

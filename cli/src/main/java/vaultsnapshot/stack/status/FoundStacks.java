package vaultsnapshot.stack.status;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.stack.AwsClients;
import vaultsnapshot.stack.BackupStack;
import vaultsnapshot.stack.StackFinder;
import vaultsnapshot.stack.samconfig.SamConfigEnv;

/**
 * The stacks that the {@code status} command reports on.
 *
 * @param missingStacks a status for each cluster in samconfig.toml whose stack doesn't exist. These
 *     are reported so that a deleted stack doesn't go unnoticed
 */
public record FoundStacks(
    List<BackupStack> stacks, List<BackupStatus> missingStacks, List<String> regions) {
  /**
   * Finds the backup stacks in the Regions that samconfig.toml uses, or in the shell's Region if
   * the file has no matching clusters. It always searches {@code explicitRegion} too.
   */
  public static FoundStacks find(StackFinder finder, Optional<String> explicitRegion)
      throws ExplainedException {
    Map<AwsClients, List<SamConfigEnv>> envsByClients = new LinkedHashMap<>();
    for (SamConfigEnv configEnv : finder.environmentsWithStackName()) {
      AwsClients aws = AwsClients.of(finder.sessions(), configEnv);
      // If --region selects another Region than this environment's, skip the environment, so that
      // its stack isn't reported as missing.
      if (configEnv.setting("region").orElse(aws.region()).equals(aws.region())) {
        envsByClients.computeIfAbsent(aws, _ -> new ArrayList<>()).add(configEnv);
      }
    }
    List<String> configuredRegions =
        envsByClients.keySet().stream().map(AwsClients::region).toList();
    if (envsByClients.isEmpty()
        || (explicitRegion.isPresent() && !configuredRegions.contains(explicitRegion.get()))) {
      envsByClients.putIfAbsent(AwsClients.withoutSamConfig(finder.sessions()), List.of());
    }
    // The key sorts by cluster, and its ARN drops duplicates: two profiles can share an account.
    Map<String, BackupStack> stacks = new TreeMap<>();
    List<BackupStatus> missing = new ArrayList<>();
    for (Map.Entry<AwsClients, List<SamConfigEnv>> entry : envsByClients.entrySet()) {
      List<BackupStack> deployed = BackupStack.findAll(entry.getKey());
      deployed.forEach(stack -> stacks.putIfAbsent(stack.clusterName() + " " + stack.arn(), stack));
      for (SamConfigEnv configEnv : entry.getValue()) {
        String name = configEnv.stackName().orElseThrow();
        if (deployed.stream().noneMatch(stack -> stack.name().equals(name))) {
          missing.add(missingStackStatus(configEnv, name, entry.getKey()));
        }
      }
    }
    return new FoundStacks(
        List.copyOf(stacks.values()),
        missing,
        envsByClients.keySet().stream().map(AwsClients::region).distinct().toList());
  }

  private static BackupStatus missingStackStatus(
      SamConfigEnv configEnv, String name, AwsClients aws) throws InvalidInputException {
    return BackupStatus.unknown(
        configEnv.clusterName(),
        name,
        aws.region(),
        new ExplainedException(
            "The stack %s doesn't exist in %s. Deploy it if it is new, or remove the environment [%s] from %s. %s"
                .formatted(
                    name,
                    aws.region(),
                    configEnv.environmentName(),
                    configEnv.file(),
                    BackupStack.deletedStackAdvice(aws))));
  }
}

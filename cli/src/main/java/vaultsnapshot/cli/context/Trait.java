package vaultsnapshot.cli.context;

import java.lang.reflect.Method;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;

/**
 * How a command differs from the most cautious default: without any, the CLI assumes that it
 * changes a cluster, uses AWS, and must be told its stack.
 */
public enum Trait {
  /** Runs even if VAULT_ADDR and BAO_ADDR differ. Other commands refuse to guess the cluster. */
  LEAVES_CLUSTER_UNCHANGED,

  /** Changes no cluster, but uses VAULT_* variables, so it warns if the BAO_* ones differ. */
  READS_VAULT_VARIABLES,

  /** Has no {@code --profile}, {@code --region} or {@code --cluster}, nor do its subcommands. */
  WITHOUT_AWS,

  /** Has no {@code --cluster}, which selects an existing CloudFormation stack. */
  WITHOUT_CLUSTER_OPTION,

  /** Has {@code --history}, because it only reads snapshots from their storage. */
  HAS_HISTORY_OPTION,

  /**
   * May search the AWS Region for its stack, if neither an option nor samconfig.toml names it. Only
   * top-level commands that write nothing may guess.
   */
  MAY_GUESS_STACK,

  /** Stores a backup in the bucket, if one is configured. */
  STORES_BACKUP;

  public boolean isDeclaredBy(CommandSpec command) {
    Traits declaredTraits =
        switch (command.userObject()) {
          case null -> null;
          case Method method -> method.getAnnotation(Traits.class);
          case Object instance -> instance.getClass().getAnnotation(Traits.class);
        };
    return declaredTraits != null && List.of(declaredTraits.value()).contains(this);
  }
}

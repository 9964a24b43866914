package vaultsnapshot.cli.restore;

/**
 * The warnings that follow from a restore's plan, in the order in which it shows them. The checks
 * that a pause runs too produce a {@code TargetWarning} instead.
 */
enum PlanWarning {
  OTHER_CLUSTER,
  COMPATIBILITY,
  SELF_SEALED_NAMESPACES,
  CONFIG_CONFLICT,
  REVERTED_KEY_ROTATION,
  TAKEN_DURING_PAUSE,
  SHARED_ADDRESS,
  UNAVAILABLE_NODES
}

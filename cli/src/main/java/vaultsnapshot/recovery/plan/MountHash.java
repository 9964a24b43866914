package vaultsnapshot.recovery.plan;

/**
 * The hash of a mount's items and settings. It has no salt, so never print it.
 *
 * @param withoutDeletedVersions the hash that new saved plans cover
 * @param withDeletedVersions the hash that also changes when a KV version expires, which only
 *     {@code LegacyPlanRules} accepts
 */
public record MountHash(String withoutDeletedVersions, String withDeletedVersions) {
  @Override
  public String toString() {
    return "MountHash";
  }
}

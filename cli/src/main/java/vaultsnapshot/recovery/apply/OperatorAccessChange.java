package vaultsnapshot.recovery.apply;

/**
 * A policy or group membership that a step adds to or removes from the entity of the operator's
 * token, or one of that entity's groups.
 *
 * @param identityId the ID of the entity or group that changes
 * @param policyOrGroup the name of the policy that it gains or loses, or the ID of the group that
 *     it joins or leaves
 */
public record OperatorAccessChange(String identityId, Kind kind, String policyOrGroup) {
  public enum Kind {
    GAINS_POLICY,
    LOSES_POLICY,
    JOINS_GROUP,
    LEAVES_GROUP
  }

  public boolean isGain() {
    return kind == Kind.GAINS_POLICY || kind == Kind.JOINS_GROUP;
  }
}

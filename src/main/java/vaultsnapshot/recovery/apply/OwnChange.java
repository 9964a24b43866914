package vaultsnapshot.recovery.apply;

/**
 * What a step does to the entity of the command's own token, or to one of its groups.
 *
 * @param holder the ID of that entity or group
 * @param target the name of a policy, or the ID of a group
 */
public record OwnChange(String holder, Kind kind, String target) {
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

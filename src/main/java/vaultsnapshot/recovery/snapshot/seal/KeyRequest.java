package vaultsnapshot.recovery.snapshot.seal;

import java.util.List;

/**
 * The keys that the user must enter.
 *
 * @param thresholds the numbers of keys that can be enough, in ascending order
 * @param staticKeyId the ID of a static seal's key; otherwise empty
 */
public record KeyRequest(Kind kind, Owner owner, List<Integer> thresholds, String staticKeyId) {
  public enum Kind {
    UNSEAL,
    RECOVERY,
    /** The key in the server's configuration. */
    STATIC
  }

  /** Whose keys are meant. */
  public enum Owner {
    /** The command needs no other keys, so the user can't confuse them. */
    OBVIOUS,
    SNAPSHOT,
    RUNNING_CLUSTER
  }

  public static KeyRequest unsealKeys(Owner owner, int threshold) {
    return new KeyRequest(Kind.UNSEAL, owner, List.of(threshold), "");
  }

  public static KeyRequest recoveryKeys(Owner owner, List<Integer> thresholds) {
    return new KeyRequest(Kind.RECOVERY, owner, thresholds, "");
  }

  public static KeyRequest staticKey(Owner owner, String id) {
    return new KeyRequest(Kind.STATIC, owner, List.of(1), id);
  }

  /** Returns what people call one of the keys. */
  public String noun() {
    return switch (kind) {
      case UNSEAL -> "unseal key";
      case RECOVERY -> "recovery key";
      case STATIC -> "static seal key";
    };
  }
}

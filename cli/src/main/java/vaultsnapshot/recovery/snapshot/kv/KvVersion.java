package vaultsnapshot.recovery.snapshot.kv;

import java.time.Instant;
import java.util.Optional;

/**
 * A version in a KV v2 secret's metadata.
 *
 * @param isCurrent whether it is the secret's newest version
 * @param author the display name of the token that wrote it, if the server records that. Clients
 *     can influence this text
 */
public record KvVersion(
    long number, Instant writtenAt, State state, boolean isCurrent, Optional<String> author) {
  public enum State {
    READABLE,
    DELETED,
    DESTROYED;

    public static State of(boolean isDestroyed, boolean isDeleted) {
      if (isDestroyed) {
        return DESTROYED;
      }
      return isDeleted ? DELETED : READABLE;
    }
  }

  public boolean isReadable() {
    return state == State.READABLE;
  }

  /** Compares times too: numbers repeat after a secret is recreated or a cluster is restored. */
  public boolean isSameWrite(KvVersion other) {
    return number == other.number && writtenAt.equals(other.writtenAt);
  }
}

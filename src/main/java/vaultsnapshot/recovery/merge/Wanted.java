package vaultsnapshot.recovery.merge;

import com.google.gson.JsonObject;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.IdentityChange;
import vaultsnapshot.recovery.snapshot.items.RecordType;
import vaultsnapshot.recovery.snapshot.items.StoredItem;

/**
 * One write that the merge wants. Each has the state that it expects, and isn't made if the cluster
 * has another one by then. An empty state means that the item doesn't exist.
 */
public sealed interface Wanted {
  ItemRef item();

  /** Returns the namespace that it writes to, without a slash at its end. */
  default String namespace() {
    return switch (this) {
      case WholeEngine write -> write.original().namespace();
      case Move write -> write.expected().namespace();
      case Settings write -> write.engine().namespace();
      case Item write -> write.engine().namespace();
      case KvSecret write -> write.engine().namespace();
      case EntityOrGroup write -> write.engine().engine().namespace();
      case FollowUp write -> write.engine().namespace();
      case Quota _ -> "";
    };
  }

  /**
   * An engine or login method comes back with its records.
   *
   * @param successor the one that was enabled at its path, and gives way
   * @param waitsForMove whether its path is free only after another engine has moved back
   */
  record WholeEngine(
      ItemRef item, Engine original, Optional<MountedEngine> successor, boolean waitsForMove)
      implements Wanted {}

  /** An engine or login method gets its old path. */
  record Move(ItemRef item, Engine expected, Engine original) implements Wanted {}

  /**
   * The settings of an engine, of KV v2 or of autopilot.
   *
   * @param engine as it is now. For autopilot, it is {@code sys/}
   */
  record Settings(
      ItemRef item, RecordType type, Engine engine, JsonObject expected, JsonObject wanted)
      implements Wanted {

    @Override
    public String toString() {
      return item.toString();
    }
  }

  /**
   * A rate limit quota.
   *
   * @param limited the engine to which it applies, if it has one
   */
  record Quota(
      ItemRef item, Optional<StoredItem> expected, StoredItem wanted, Optional<Engine> limited)
      implements Wanted {}

  /**
   * A role, user, key, policy or the like.
   *
   * @param engine as it is now
   * @param expected the item itself, or the successor that gives way to it
   * @param wanted nothing for settings that get their defaults
   * @param oldCredentials whether it gets the passwords and keys of {@code wanted}
   */
  record Item(
      ItemRef item,
      Engine engine,
      Optional<StoredItem> expected,
      Optional<StoredItem> wanted,
      boolean oldCredentials)
      implements Wanted {
    public StoredItem inEitherState() {
      return wanted.or(() -> expected).orElseThrow();
    }
  }

  /**
   * A KV secret.
   *
   * @param engine as it is now
   * @param getsOldValue whether it gets the value of {@code old}, and not only settings
   */
  record KvSecret(
      ItemRef item,
      Engine engine,
      Optional<SecretState> expected,
      SecretState old,
      boolean getsOldValue,
      JsonObject settings)
      implements Wanted {
    public boolean isFromDestroyedVersion() {
      return getsOldValue
          && expected
              .filter(now -> now.destroyed().contains(Long.toString(old.version())))
              .isPresent();
    }

    @Override
    public String toString() {
      return item.toString();
    }
  }

  /**
   * An entity or group. One that is removed has the path of the original to which it gives way.
   *
   * @param oldMfaSecrets whether it gets the MFA secrets that it had before the accident
   */
  record EntityOrGroup(
      ItemRef item,
      MountedEngine engine,
      Optional<Identity> expected,
      Optional<Identity> wanted,
      boolean oldMfaSecrets)
      implements Wanted {
    /** Returns it under its path as the user types it. */
    public IdentityChange asChange(String shownPath) {
      return new IdentityChange(shownPath, engine.folder(), item.id(), expected, wanted);
    }
  }

  /** A request that takes back what the accident has done beyond an item's own records. */
  sealed interface FollowUp extends Wanted {
    /** Returns the item's engine as it is now. */
    Engine engine();
  }

  /** The last step of recovering an item, which an interrupted run can have missed. */
  sealed interface Repair extends FollowUp {}

  /** The held accounts of a recovered LDAP library are checked in. */
  record CheckIn(ItemRef item, Engine engine, String library) implements Repair {}

  /** A CA that is back gets a revocation list. */
  record RevocationList(ItemRef item, Engine engine) implements Repair {}

  /** A static role that is back gets a password that the other system accepts. */
  record NewPassword(ItemRef item, Engine engine, String role) implements Repair {}

  /**
   * Versions of a KV secret lose the time of deletion that the accident's setting gave them.
   *
   * @param ends those times by the numbers of the versions
   */
  record KeptVersions(ItemRef item, Engine engine, String secret, Map<Long, Instant> ends)
      implements FollowUp {}
}

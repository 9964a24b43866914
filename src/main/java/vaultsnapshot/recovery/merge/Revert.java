package vaultsnapshot.recovery.merge;

import com.google.gson.JsonObject;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.recovery.snapshot.NamespacedMount;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.IdentityChange;
import vaultsnapshot.recovery.snapshot.items.RecordType;
import vaultsnapshot.recovery.snapshot.items.StoredItem;

/**
 * One write that the merge wants. Each has the state that it expects, and isn't made if the cluster
 * has another one by then. An empty state means that the item doesn't exist.
 */
public sealed interface Revert {
  ItemRef item();

  /** Returns the namespace that this write goes to, without a trailing slash. */
  default String namespace() {
    return switch (this) {
      case WholeMount write -> write.original().namespace();
      case Move write -> write.expected().namespace();
      case Settings write -> write.mount().namespace();
      case Item write -> write.mount().namespace();
      case KvSecret write -> write.mount().namespace();
      case EntityOrGroup write -> write.mount().mount().namespace();
      case FollowUp write -> write.mount().namespace();
      case Quota _ -> "";
    };
  }

  /**
   * A mount is recovered with its records.
   *
   * @param successor the mount that was enabled at its path since, and must make room
   * @param waitsForMove whether its path is free only after another mount has moved back
   */
  record WholeMount(
      ItemRef item, NamespacedMount original, Optional<MountState> successor, boolean waitsForMove)
      implements Revert {}

  /** A mount gets its old path. */
  record Move(ItemRef item, NamespacedMount expected, NamespacedMount original) implements Revert {}

  /**
   * The settings of a mount, of KV v2 or of autopilot.
   *
   * @param mount as it is now. For autopilot, it is {@code sys/}
   */
  record Settings(
      ItemRef item, RecordType type, NamespacedMount mount, JsonObject expected, JsonObject wanted)
      implements Revert {

    @Override
    public String toString() {
      return item.toString();
    }
  }

  /**
   * A rate limit quota.
   *
   * @param limited the mount to which it applies, if it has one
   */
  record Quota(
      ItemRef item,
      Optional<StoredItem> expected,
      StoredItem wanted,
      Optional<NamespacedMount> limited)
      implements Revert {}

  /**
   * A role, user, key, policy or the like.
   *
   * @param mount as it is now
   * @param expected the item itself, or the newer item that it replaces
   * @param wanted nothing for settings that get their defaults
   * @param oldCredentials whether it gets the passwords and keys of {@code wanted}
   */
  record Item(
      ItemRef item,
      NamespacedMount mount,
      Optional<StoredItem> expected,
      Optional<StoredItem> wanted,
      boolean oldCredentials)
      implements Revert {
    public StoredItem inEitherState() {
      return wanted.or(() -> expected).orElseThrow();
    }
  }

  /**
   * A KV secret.
   *
   * @param mount as it is now
   * @param getsOldValue whether it gets the value of {@code old}, and not only settings
   */
  record KvSecret(
      ItemRef item,
      NamespacedMount mount,
      Optional<SecretState> expected,
      SecretState old,
      boolean getsOldValue,
      JsonObject settings)
      implements Revert {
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
   * An entity or group. One that is removed has the path of the original that replaces it.
   *
   * @param oldMfaSecrets whether it gets the MFA secrets that it had before the incident
   */
  record EntityOrGroup(
      ItemRef item,
      MountState mount,
      Optional<Identity> expected,
      Optional<Identity> wanted,
      boolean oldMfaSecrets)
      implements Revert {
    /** Returns this write as a change, under the path that the user would type. */
    public IdentityChange asChange(String shownPath) {
      return new IdentityChange(shownPath, mount.folder(), item.id(), expected, wanted);
    }
  }

  /** A request that reverts what the incident has done beyond an item's own records. */
  sealed interface FollowUp extends Revert {
    /** Returns the item's mount as it is now. */
    NamespacedMount mount();
  }

  /** The last step of recovering an item, which an interrupted run can have missed. */
  sealed interface Repair extends FollowUp {}

  /** The held accounts of a recovered LDAP library are checked in. */
  record CheckIn(ItemRef item, NamespacedMount mount, String library) implements Repair {}

  /** Rebuilds the CRL of a recovered CA. */
  record RevocationList(ItemRef item, NamespacedMount mount) implements Repair {}

  /** Rotates a recovered static role, so that the external system accepts its password. */
  record NewPassword(ItemRef item, NamespacedMount mount, String role) implements Repair {}

  /**
   * Clears the scheduled deletion of KV versions that got one from the incident's {@code
   * delete_version_after}.
   *
   * @param ends the deletion times by version number
   */
  record KeptVersions(ItemRef item, NamespacedMount mount, String secret, Map<Long, Instant> ends)
      implements FollowUp {}
}

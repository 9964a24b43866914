package vaultsnapshot.recovery.merge;

import com.google.gson.JsonObject;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.IdentityChange;
import vaultsnapshot.recovery.snapshot.items.RecordType;
import vaultsnapshot.recovery.snapshot.items.StoredItem;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * One write that the merge has decided on. It isn't made unless the item still has the state {@code
 * current}. An empty current or wanted state means that the item doesn't exist. In each record,
 * {@code item} only identifies what is written, and {@code mount} is the running cluster's mount.
 *
 * <p>The records that hold raw settings override {@code toString}, to keep those out of logs.
 */
public sealed interface WantedWrite {
  ItemRef item();

  /** Returns the namespace that this write goes to, without a trailing slash. */
  default String namespace() {
    return switch (this) {
      case MountRecovery write -> write.original().namespace();
      case MountMove write -> write.current().namespace();
      case Settings write -> write.mount().namespace();
      case OrdinaryItem write -> write.mount().namespace();
      case KvSecret write -> write.mount().namespace();
      case EntityOrGroup write -> write.mountState().mount().namespace();
      case FollowUp write -> write.mount().namespace();
      case Quota _ -> "";
    };
  }

  /**
   * Recovers a deleted mount with its storage records.
   *
   * @param successor the mount that has since been enabled at the same path and must make room
   * @param waitsForMove whether the original path is free only after another mount has moved back
   */
  record MountRecovery(
      ItemRef item, NamespacedMount original, Optional<MountState> successor, boolean waitsForMove)
      implements WantedWrite {}

  record MountMove(ItemRef item, NamespacedMount current, NamespacedMount original)
      implements WantedWrite {}

  /** Reverts tune settings, a KV v2 engine's configuration, or autopilot's (in {@code sys/}). */
  record Settings(
      ItemRef item, RecordType type, NamespacedMount mount, JsonObject current, JsonObject wanted)
      implements WantedWrite {

    @Override
    public String toString() {
      return item.toString();
    }
  }

  /** Reverts or recreates a rate limit quota, for the mount that it applied to before, if any. */
  record Quota(
      ItemRef item,
      Optional<StoredItem> current,
      StoredItem wanted,
      Optional<NamespacedMount> targetMount)
      implements WantedWrite {}

  /**
   * Reverts or recreates a role, user, key, policy or the like.
   *
   * @param current what the running cluster has now: the item itself, or a newer item that it
   *     replaces
   * @param wanted the item to write, or empty if settings are reset to their defaults
   * @param revertsCredentials whether the item gets the passwords and keys of {@code wanted},
   *     instead of keeping its current ones
   */
  record OrdinaryItem(
      ItemRef item,
      NamespacedMount mount,
      Optional<StoredItem> current,
      Optional<StoredItem> wanted,
      boolean revertsCredentials)
      implements WantedWrite {
    public StoredItem wantedOrCurrent() {
      return wanted.or(() -> current).orElseThrow();
    }
  }

  /**
   * Reverts or recreates a KV secret.
   *
   * @param revertsValue whether the write restores the secret's value from before the incident, and
   *     not only its metadata settings
   * @param settings the metadata settings that the secret has after the write
   */
  record KvSecret(
      ItemRef item,
      NamespacedMount mount,
      Optional<SecretState> current,
      SecretState original,
      boolean revertsValue,
      JsonObject settings)
      implements WantedWrite {
    public boolean isFromDestroyedVersion() {
      return revertsValue
          && current
              .filter(now -> now.destroyedVersions().contains(Long.toString(original.version())))
              .isPresent();
    }

    @Override
    public String toString() {
      return item.toString();
    }
  }

  /**
   * Reverts, recreates or removes an entity or group. One is removed to make room for a recovered
   * one, and the plan lists the removal under the recovered one's path.
   *
   * @param revertsMfaSecrets whether the entity gets the MFA secrets that it had before the
   *     incident
   */
  record EntityOrGroup(
      ItemRef item,
      MountState mountState,
      Optional<Identity> current,
      Optional<Identity> wanted,
      boolean revertsMfaSecrets)
      implements WantedWrite {
    /** Returns the path before the write, or the path at which the entity or group is recreated. */
    public FullPath currentPath() {
      return current.map(now -> mountState.path().append(now.namePath())).orElse(item.path());
    }

    public IdentityChange toIdentityChange(String shownPath) {
      return new IdentityChange(shownPath, mountState.storagePrefix(), item.id(), current, wanted);
    }
  }

  /**
   * An API request that reverts a side effect of the incident, such as a missing CRL or a scheduled
   * deletion. Reverting the item's own data doesn't fix such effects.
   */
  sealed interface FollowUp extends WantedWrite {
    NamespacedMount mount();
  }

  /** The last step of recovering an item, which an earlier, interrupted run may have missed. */
  sealed interface Repair extends FollowUp {}

  /**
   * Checks in the service accounts of a recovered LDAP library, which rotates their passwords. The
   * recovery leaves them checked out until then.
   */
  record CheckIn(ItemRef item, NamespacedMount mount, String libraryName) implements Repair {}

  record RebuildCrl(ItemRef item, NamespacedMount mount) implements Repair {}

  /** Rotates a recovered static role, so that the external system accepts its password. */
  record RotatePassword(ItemRef item, NamespacedMount mount, String roleName) implements Repair {}

  /** Cancels the incident's {@code delete_version_after} deletions, keyed by KV version. */
  record CancelDeletions(
      ItemRef item, NamespacedMount mount, String secretName, Map<Long, Instant> deletionTimes)
      implements FollowUp {}
}

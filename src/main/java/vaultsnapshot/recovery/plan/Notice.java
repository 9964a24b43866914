package vaultsnapshot.recovery.plan;

import java.util.List;
import vaultsnapshot.recovery.snapshot.NamespacedMount;

/** A caveat about a mount, or about a whole plan or result. */
public enum Notice implements Note.Code {
  WIDER_THAN_REQUESTED,
  /** Values: both versions. */
  SERVER_UPGRADED,
  /** Values: the ID and the name of the snapshot's cluster. */
  OTHER_CLUSTER,
  /** Path: a deleted mount or key. Value: the last snapshot that has it. */
  NEWER_SNAPSHOT,
  /** Paths: items that a newer snapshot has with other values. Value: that snapshot. */
  OUTDATED_ITEMS,
  /** Paths: items that only a declined plan would have recreated. Value: that plan's snapshot. */
  ITEMS_LEFT_BEHIND,
  OVERWRITE_ASSUMED,
  /** Values: the number of a KV version, and when it was written. */
  VERSION_CHOSEN_BY_DATE,
  NEW_IDS,
  EXACT_KEEPS_IDS,
  /** Path: the mount. Value: the equivalent command. */
  ENABLES_ENGINE,
  /** Path: the mount. */
  DIFFERENT_ENGINE,
  /**
   * Path: the mount. Value: {@code other-namespace} if {@code --whole} can't help because the mount
   * is in another namespace.
   */
  WITHOUT_KV_HISTORY,
  /** Like {@link #WITHOUT_KV_HISTORY}. */
  WITHOUT_PKI_HISTORY,
  /** Like {@link #WITHOUT_KV_HISTORY}. */
  WITHOUT_WRAPPING_KEY,
  /** Values: their types, but only if none of them stores credentials. */
  WHOLE_MOUNTS,
  DATABASE_PASSWORDS,
  /** Paths: the items. */
  ADDED_SINCE,
  /** Paths: the items. */
  CREDENTIALS_CHANGED_SINCE,
  /** Values: the numbers of secret IDs and of tokens. */
  ISSUED_SINCE,
  /** Value: how many. */
  TOKENS_REVOKED,
  /** Path: the mount. */
  ALREADY_MOUNTED,
  /** Paths: the changes. */
  AFFECTS_OWN_TOKEN,
  /** Paths: the policies. */
  POLICIES_MISSING,
  /** Paths: the failed writes. */
  ACCESS_CHANGES_BLOCKED,
  LOST_WRITES,
  CLUSTER_NEEDS_ATTENTION;

  /** Returns the caveats of recovering these mounts as a whole. */
  public static List<Note> ofWholeMounts(List<NamespacedMount> mounts) {
    if (mounts.isEmpty()) {
      return List.of();
    }
    List<String> types = mounts.stream().map(mount -> mount.entry().rootType()).distinct().toList();
    if (mounts.stream()
        .allMatch(mount ->
            mount.entry().isAuthMethod()
                && mount.entry().rootType().matches("kubernetes|jwt|oidc"))) {
      return List.of(WHOLE_MOUNTS.listing(types));
    }
    return mounts.stream().anyMatch(mount -> mount.entry().type().equals("database"))
        ? List.of(WHOLE_MOUNTS.note(), DATABASE_PASSWORDS.note())
        : List.of(WHOLE_MOUNTS.note());
  }
}

package vaultsnapshot.recovery.plan;

import java.util.List;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;

/** The codes of the notes that are caveats about a mount, or about a whole plan or result. */
public enum PlanNotice implements Note.Code {
  /** An undo reverts undated changes, and its snapshots span more than the user's time range. */
  WIDER_THAN_REQUESTED,
  /** An undo keeps KV secrets, and no selected item was edited or deleted within its time range. */
  NOTHING_WITHIN_TIMES,
  /**
   * The KV secrets at the paths have values from between an undo's first snapshot and its start
   * time. The values are the earliest one's time, that snapshot, and whether none of the secrets
   * was written within the time range.
   */
  VALUES_FROM_BEFORE_START,
  /** The undo reverts an earlier recover or undo, which wrote every line of {@code --paths}. */
  REVERTS_RUN,
  /**
   * The undo changes access, but keeps the identities, policies, users or roles that an earlier run
   * created, so users may gain access. The paths are the kept items.
   */
  CREATED_ACCESS_MAY_WIDEN,
  /** The server was upgraded between the snapshots. The values are the old and new version. */
  SERVER_UPGRADED,
  /** The snapshot has the cluster's ID, but none of its keys. */
  UNPROVEN_CLUSTER_ID,
  /**
   * A later snapshot has a more recent copy of a deleted mount or transit key than the plan
   * recovers. The note's path is that mount or key, and its value is the last snapshot that
   * contains it.
   */
  NEWER_SNAPSHOT,
  /**
   * The plan recreates items with older values than a plan that the user has declined. The note's
   * paths are those items, and its value is the declined plan's snapshot.
   */
  OUTDATED_ITEMS,
  /**
   * The user has declined an earlier plan that would have recreated some items, and this plan
   * doesn't recreate them. The note's paths are those items, and its value is the declined plan's
   * snapshot.
   */
  ITEMS_LEFT_BEHIND,
  /** The plan overwrites without {@code --overwrite}, because the user typed the items' paths. */
  OVERWRITE_ASSUMED,
  /**
   * The plan takes a KV version from Vault's own history, chosen by its date without decrypting the
   * snapshot. The note's values are the version number and the time when it was written.
   */
  VERSION_CHOSEN_BY_DATE,
  /** The entities, groups and CAs that the plan recreates get new IDs. */
  NEW_IDS,
  /** Follows {@link #NEW_IDS} if {@code --exact} would keep the original IDs. */
  EXACT_KEEPS_IDS,
  /**
   * The plan enables a missing secrets engine. The note's path is the mount, and its value is the
   * equivalent {@code vault secrets enable} command.
   */
  ENABLES_ENGINE,
  /** The items go to a new engine that has replaced the original. The path is the mount. */
  DIFFERENT_ENGINE,
  /** The items are compared and written in their moved mount. The path is the mount's new one. */
  FOLLOWS_MOVED_MOUNT,
  /**
   * A KV engine's {@code delete_version_after} deletes versions sooner than in the snapshot, and
   * the plan doesn't revert it. The note's path is the engine's {@code config}.
   */
  KV_EXPIRY_CHANGED,
  /**
   * A mount is KV v1 in the snapshot, and KV v2 now. The note's paths are the mount, and a path for
   * a copy of it.
   */
  WAS_KV_V1,
  /**
   * A KV engine is recovered through the API, so it lacks older versions and soft-deleted secrets.
   * The note's path is the mount. The note has the value {@code other-namespace} if {@code --whole}
   * can't avoid this, because the original namespace is gone.
   */
  WITHOUT_KV_HISTORY,
  /**
   * A PKI engine is recovered through the API, so it lacks its issued certificates and issuer IDs.
   * The note's path is the mount, and its optional value is the same as for {@link
   * #WITHOUT_KV_HISTORY}.
   */
  WITHOUT_PKI_HISTORY,
  /**
   * A transit engine is recovered through the API, so it lacks its wrapping key for key imports.
   * The note's path is the mount, and its optional value is the same as for {@link
   * #WITHOUT_KV_HISTORY}.
   */
  WITHOUT_WRAPPING_KEY,
  /**
   * Entire mounts get the contents that they had in the snapshot, including anything that was
   * revoked since. If all of them are Kubernetes, JWT or OIDC auth methods, which store no user
   * credentials, the note's values are their types. Otherwise it has no values.
   */
  WHOLE_MOUNTS,
  /** A recovered database engine has the snapshot's root passwords, which may be outdated. */
  DATABASE_PASSWORDS,
  /** The undo has kept the items at the paths, which were added since the earlier snapshot. */
  ADDED_SINCE,
  /** The items at the paths keep passwords or keys that differ from those before the incident. */
  CREDENTIALS_CHANGED_SINCE,
  /**
   * The {@code undo} command hasn't revoked the secret IDs and tokens that were issued since the
   * snapshot from before the incident. The values are the numbers of each, in that order.
   */
  ISSUED_SINCE,
  /** Unexpired tokens vanished between the snapshots, for good. The value is their number. */
  TOKENS_REVOKED,
  /** The mount at the path exists, so despite {@code --whole}, its items are compared singly. */
  ALREADY_MOUNTED,
  /** The changes at the paths could take access away from the token that runs the command. */
  AFFECTS_OWN_TOKEN,
  /** The plan attaches the policies at the paths, which don't exist. The result repeats this. */
  POLICIES_MISSING,
  /** Failed writes have blocked other access changes. The paths are the failed writes. */
  ACCESS_CHANGES_BLOCKED,
  /** The pause may have overwritten writes that Vault accepted meanwhile. */
  LOST_WRITES,
  /** After the pause, clients may still be blocked, or get outdated data. */
  CLUSTER_NEEDS_ATTENTION;

  /** Marks a loss that {@code --whole} can't avoid, because the original namespace is gone. */
  public static final String IN_OTHER_NAMESPACE = "other-namespace";

  /** Returns the caveats of recovering these mounts as a whole. */
  public static List<Note> notesForWholeMounts(List<NamespacedMount> mounts) {
    if (mounts.isEmpty()) {
      return List.of();
    }
    List<String> types =
        mounts.stream().map(mount -> mount.tableEntry().baseType()).distinct().toList();
    if (mounts.stream()
        .allMatch(mount ->
            mount.tableEntry().isAuthMethod()
                && mount.tableEntry().baseType().matches("kubernetes|jwt|oidc"))) {
      return List.of(WHOLE_MOUNTS.noteWithValues(types));
    }
    return mounts.stream().anyMatch(mount -> mount.tableEntry().type().equals("database"))
        ? List.of(WHOLE_MOUNTS.note(), DATABASE_PASSWORDS.note())
        : List.of(WHOLE_MOUNTS.note());
  }
}

package vaultsnapshot.recovery.undo;

import java.util.regex.Pattern;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.SideEffect;

/**
 * Describes the limits of undoing a finished {@code recover} or {@code undo}: which changes stay,
 * and which need further arguments. Above all, {@code undo} keeps whatever was created. {@link
 * ManualRevertRules} covers the {@code vault} commands that the user can run instead.
 */
public final class UndoLimitations {
  private static final Pattern PKI_ISSUER_OR_KEY = Pattern.compile(".*/(issuer|key)/[^/]+");

  private UndoLimitations() {}

  /** A role that the run created or replaced doesn't count: its secret IDs go with it. */
  public static boolean leavesSecretIdsAfterUndo(PlannedChange change) {
    return change.action() == PlannedChange.Action.UPDATE && change.revivesSecretIds();
  }

  public static boolean leavesAccessAfterUndo(PlannedChange change) {
    return creates(change) && change.accessChange().isPresent();
  }

  public static boolean leavesDataAfterUndo(PlannedChange change) {
    return creates(change) && change.accessChange().isEmpty() && !movesMountAside(change);
  }

  /** {@code undo} keeps the recovered mount, so the one that made room can't move back. */
  public static boolean movesMountAside(PlannedChange change) {
    return change.hasNote(SideEffect.MOVES_MOUNT_ASIDE);
  }

  /** Unlike a transit key, a PKI issuer or key has an ID, so {@code undo} keeps it as added. */
  public static boolean takesPkiName(PlannedChange change) {
    return change.hasNote(SideEffect.RENAMES_KEY)
        && PKI_ISSUER_OR_KEY.matcher(change.path().text()).matches();
  }

  /** {@code undo} reverts an unrecognized record only if the command names its exact path. */
  public static boolean needsExactPath(PlannedChange change) {
    return change.mayLoseData() && change.hasNote(SideEffect.UNRECOGNIZED_RECORD);
  }

  /** Returns whether {@code undo} reverts the change only with {@code --old-credentials}. */
  public static boolean needsOldCredentialsFlag(PlannedChange change) {
    return change.sideEffects().anyMatch(SideEffect::replacesCredentials);
  }

  private static boolean creates(PlannedChange change) {
    return change.action() == PlannedChange.Action.CREATE || change.hasNote(SideEffect.WHOLE_MOUNT);
  }
}

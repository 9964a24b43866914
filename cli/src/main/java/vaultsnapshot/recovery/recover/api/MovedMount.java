package vaultsnapshot.recovery.recover.api;

import java.io.IOException;
import java.util.List;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.vault.login.TokenStatus;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.Difference.State;
import vaultsnapshot.recovery.compare.LiveComparison;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.write.api.LiveMount;
import vaultsnapshot.recovery.write.api.LiveMounts;
import vaultsnapshot.recovery.write.api.Remount;

/** Plans to move a mount back to the path that it has in the snapshot. */
record MovedMount(RecoveryRequest request, NamespacedMount mount) {

  LiveComparison compare() throws IOException, InterruptedException {
    LiveMounts mounts = new LiveMounts(request.api());
    LiveMount liveMount =
        mounts
            .find(mount)
            .orElseThrow(() ->
                new ExplainedException(
                    "This secrets engine is no longer mounted in Vault. To get it back, run 'recover MOUNT/ --whole'."));
    if (liveMount.fullPath().equals(mount.pathText())) {
      return LiveComparison.withoutWrite(Difference.SAME);
    }
    FullPath currentPath = new FullPath(liveMount.fullPath());
    // Without --overwrite, the move is only reported, so nothing needs to be refused.
    if (request.allowsOverwrite() && mounts.findAtPathOf(mount).isPresent()) {
      return LiveComparison.withoutWrite(
          Difference.notWrittenBecause(ItemProblem.MOUNT_PATH_TAKEN.noteAbout(currentPath)));
    }
    if (request.allowsOverwrite() && hasIssuedOperatorToken(liveMount)) {
      Note problem = ItemProblem.TOKEN_LOSES_MOUNT.noteAbout(currentPath);
      List<Note> reasons = List.of(problem, ItemProblem.NEEDS_OTHER_TOKEN.note());
      return LiveComparison.withoutWrite(Difference.of(State.WONT_WRITE, reasons));
    }
    List<Note> effects =
        List.of(SideEffect.MOVES_MOUNT.noteAbout(currentPath), SideEffect.REVOKES_LEASES.note());
    Difference difference =
        Difference.of(State.WOULD_DESTROY_VALUE, effects)
            .withWrittenPaths(List.of(currentPath))
            .withLiveValuesHashed(currentPath);
    return new LiveComparison(difference, () -> Remount.move(liveMount, mount));
  }

  private boolean hasIssuedOperatorToken(LiveMount liveMount)
      throws IOException, InterruptedException {
    if (!mount.entry().isAuthMethod()) {
      return false;
    }
    TokenStatus token = request.api().lookUpToken();
    return FullPath.of(token.namespace(), token.path()).text().startsWith(liveMount.fullPath());
  }
}

package vaultsnapshot.recovery.recover.api;

import java.io.IOException;
import java.util.List;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.vault.login.TokenStatus;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.Difference.State;
import vaultsnapshot.recovery.compare.DifferenceAndWrite;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.write.api.LiveMounts;
import vaultsnapshot.recovery.write.api.MountClient;
import vaultsnapshot.recovery.write.api.Remount;

/** Plans to move a mount back to the path that it has in the snapshot. */
record MovedMount(RecoveryRequest request, NamespacedMount mount) {

  DifferenceAndWrite compareAndPrepareMove() throws IOException, InterruptedException {
    LiveMounts mounts = new LiveMounts(request.api());
    MountClient mountClient =
        mounts
            .findByUuid(mount)
            .orElseThrow(() ->
                new ExplainedException(
                    "This secrets engine is no longer mounted in Vault. To get it back, run 'recover MOUNT/ --whole'."));
    if (mountClient.fullPath().equals(mount.fullPathText())) {
      return DifferenceAndWrite.withNoOpWrite(Difference.SAME);
    }
    FullPath currentPath = new FullPath(mountClient.fullPath());
    // Without --overwrite, the move is only reported, so nothing needs to be refused.
    if (request.allowsOverwrite() && mounts.findAtPathOf(mount).isPresent()) {
      return DifferenceAndWrite.withNoOpWrite(
          Difference.wontWrite(ItemProblem.MOUNT_PATH_TAKEN.noteAbout(currentPath)));
    }
    if (request.allowsOverwrite() && moveRevokesOperatorToken(mountClient)) {
      Note problem = ItemProblem.TOKEN_LOSES_MOUNT.noteAbout(currentPath);
      List<Note> reasons = List.of(problem, ItemProblem.NEEDS_OTHER_TOKEN.note());
      return DifferenceAndWrite.withNoOpWrite(Difference.of(State.WONT_WRITE, reasons));
    }
    List<Note> effects =
        List.of(SideEffect.MOVES_MOUNT.noteAbout(currentPath), SideEffect.REVOKES_LEASES.note());
    // Hashing the current path stops the move if somebody moves the mount again after planning.
    Difference difference =
        Difference.of(State.WOULD_OVERWRITE, effects)
            .plusPathsToWrite(List.of(currentPath))
            .plusLiveValuesHash(currentPath);
    return new DifferenceAndWrite(difference, () -> Remount.move(mountClient, mount));
  }

  private boolean moveRevokesOperatorToken(MountClient mountClient)
      throws IOException, InterruptedException {
    if (!mount.tableEntry().isAuthMethod()) {
      return false;
    }
    TokenStatus token = request.api().lookUpToken();
    return FullPath.of(token.namespace(), token.creationPath())
        .text()
        .startsWith(mountClient.fullPath());
  }
}

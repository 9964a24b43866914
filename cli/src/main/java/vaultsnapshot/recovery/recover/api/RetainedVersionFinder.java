package vaultsnapshot.recovery.recover.api;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.recover.model.RequestedPath;
import vaultsnapshot.recovery.write.api.MountClient;
import vaultsnapshot.recovery.write.api.RetainedVersion;

/**
 * Checks, without decrypting a snapshot, whether Vault's own version history still has the wanted
 * version of a KV v2 secret.
 */
public final class RetainedVersionFinder {
  private RetainedVersionFinder() {}

  /**
   * Returns the version that was current at {@code time}, or the version that the user asked for,
   * if Vault still has it. The result is empty unless the request is for a single secret, without
   * options such as {@code --overwrite} or {@code --to}.
   *
   * @param isSnapshotChosen whether the user chose the snapshot. Otherwise, the result for a
   *     deleted secret is its newest version, even if that is newer than the snapshot
   */
  public static Optional<RetainedVersion> find(
      RecoveryRequest request, Instant time, boolean isSnapshotChosen)
      throws IOException, InterruptedException {
    List<RequestedPath> paths = request.selection().paths();
    RequestedPath wantedPath = paths.getFirst();
    if (request.hasOption(RecoveryRequest.RecoverOption.WHOLE)
        || request.allowsOverwrite()
        || paths.size() > 1
        || !request.selection().exclusions().isEmpty()
        || wantedPath.isPrefix()
        || wantedPath.hasOtherTarget()) {
      return Optional.empty();
    }
    String path = request.relativePath(wantedPath.path());
    Optional<MountClient> engine = MountClient.findByPath(request.api(), path);
    if (engine.isEmpty() || !engine.get().isKvV2() || !path.startsWith(engine.get().path())) {
      return Optional.empty();
    }
    String name = path.substring(engine.get().path().length());
    boolean wantsOlderValue =
        isSnapshotChosen
            || request.kvVersion().isPresent()
            || request.kvChoice().hasChosenFields()
            || request.hasOption(RecoveryRequest.RecoverOption.IGNORE_NEWER_VERSIONS);
    return RetainedVersion.find(engine.get(), name, time, request.kvVersion(), !wantsOlderValue);
  }
}

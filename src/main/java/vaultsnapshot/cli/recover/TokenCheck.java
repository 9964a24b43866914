package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.recovery.cluster.ClientPause;
import vaultsnapshot.recovery.cluster.PermissionCheck;
import vaultsnapshot.recovery.cluster.RateLimits;
import vaultsnapshot.recovery.cluster.RequiredCapabilities;
import vaultsnapshot.recovery.recover.online.ApiKind;
import vaultsnapshot.recovery.recover.plan.RecoveryRequest;
import vaultsnapshot.recovery.recover.plan.RecoveryRequest.Permission;
import vaultsnapshot.recovery.recover.plan.WantedPath;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.Mount;
import vaultsnapshot.recovery.write.api.LiveEngine;

/** Checks the token of {@code recover} or {@code undo} before anyone is asked for a key. */
record TokenCheck(ClusterAccess access) {
  /** Each path can cost a request. Planning checks the token again. */
  private static final int MAX_PATHS = 20;

  /** An undo may write in any mount. Whether it pauses shows only in its plan. */
  void forUndo() throws IOException, InterruptedException {
    VaultSession session = access.logIn();
    PermissionCheck check =
        new PermissionCheck(
            session,
            RequiredCapabilities.UNDO,
            () ->
                access.api().read("sys/mounts").orElse(Json.of()).keySet().stream()
                    .filter(path -> !path.matches("sys/|cubbyhole/"))
                    .map(FullPath.prefixOf(access.context().namespace())::concat)
                    .toList());
    requireReading(check);
  }

  /** Items that the API reaches need no administrator, so most requests aren't checked. */
  void forRecovery(RecoveryRequest request) throws IOException, InterruptedException {
    List<String> mounts = new ArrayList<>();
    for (WantedPath path : request.selection().paths().stream().limit(MAX_PATHS).toList()) {
      findMountWithRecords(request, path).ifPresent(mounts::add);
    }
    if (!mounts.isEmpty()) {
      PermissionCheck check =
          new PermissionCheck(access.logIn(), RequiredCapabilities.PAUSE, () -> mounts);
      RateLimits limits = requireReading(check);
      check.run(() -> ClientPause.checkToken(check.cluster(), limits));
    }
  }

  private static RateLimits requireReading(PermissionCheck check)
      throws IOException, InterruptedException {
    check.requireIfKnown("read", PermissionCheck.SNAPSHOT);
    check.run(check.cluster().raft()::peers);
    return check.run(() -> RateLimits.read(check.cluster().data("")));
  }

  /** Returns the path's mount if recovering it is known to take a snapshot of the cluster. */
  private static Optional<String> findMountWithRecords(RecoveryRequest request, WantedPath path)
      throws IOException, InterruptedException {
    String typed = request.show(path.target());
    // This also shows an expired token.
    Optional<LiveEngine> live = LiveEngine.find(request.api(), typed);
    boolean needsRecords =
        request.may(Permission.WHOLE)
            || typed.startsWith("auth/")
            || (request.may(Permission.EXACT) && typed.startsWith("identity/"))
            || live.filter(
                    engine -> ApiKind.of(new Mount("mounts", engine.description())).isEmpty())
                .isPresent();
    return Optional.of(live.map(LiveEngine::fullPath).orElse(path.path()))
        .filter(_ -> needsRecords && !path.onlyPlace() && !path.isCopy());
  }
}

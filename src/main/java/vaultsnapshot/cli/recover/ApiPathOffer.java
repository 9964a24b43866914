package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.core.errors.Problems;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.recover.model.Selection;
import vaultsnapshot.recovery.recover.model.WantedPath;
import vaultsnapshot.recovery.snapshot.Mount;
import vaultsnapshot.recovery.snapshot.NamespacedMount;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.kv.KvSecrets;

/**
 * Offers to correct a KV v2 path that was typed as in policies and the HTTP API, such as
 * secret/data/app/db, to the form that {@code vault kv} uses, secret/app/db.
 */
final class ApiPathOffer {
  private ApiPathOffer() {}

  /**
   * Offers to remove {@code data/} or {@code metadata/} from the requested KV v2 paths, and returns
   * the corrected request. Returns nothing if no path needs correcting or the user declines.
   */
  static Optional<RecoveryRequest> ask(
      CommandContext context, RecoveryRequest request, OpenSnapshot snapshot)
      throws IOException, InterruptedException {
    // Offer no correction if there are exclusions. An exclusion that also contains data/ would no
    // longer match the corrected paths.
    if (!request.selection().excluded().isEmpty()) {
      return Optional.empty();
    }
    SnapshotMounts mounts = new SnapshotMounts(snapshot);
    Map<WantedPath, WantedPath> meant = new LinkedHashMap<>();
    for (WantedPath path : request.typed().paths()) {
      Optional<WantedPath> corrected = correct(path, mounts);
      if (corrected.isPresent() && !exists(path, mounts)) {
        meant.put(path, corrected.get());
      }
    }
    List<String> shown =
        meant.values().stream()
            .map(path -> Printable.shellWord(request.show(path.path())))
            .toList();
    if (meant.isEmpty()
        || !context.confirms(
            "This command takes KV paths as 'vault kv' does, without the API's data/ or metadata/ segment.\nContinue with %s?"
                .formatted(Problems.firstOf(shown, ", ")))) {
      return Optional.empty();
    }
    return Optional.of(
        new RecoveryRequest(
            request.api(),
            replace(request.selection(), meant),
            replace(request.typed(), meant),
            replace(request.oldCredentials(), meant),
            request.version(),
            request.permissions()));
  }

  private static Optional<WantedPath> correct(WantedPath typed, SnapshotMounts mounts) {
    return mounts
        .owning(typed.path())
        .filter(engine -> engine.entry().kind().equals(Mount.KV_V2))
        .map(engine ->
            typed
                .path()
                .replaceFirst("^(" + Pattern.quote(engine.pathText()) + ")(data|metadata)/", "$1"))
        .filter(path -> !path.equals(typed.path()))
        .map(typed::storedAs);
  }

  /**
   * Returns whether the snapshot has the path as typed, since a secret's own name can start with
   * data/.
   */
  private static boolean exists(WantedPath path, SnapshotMounts mounts) throws IOException {
    NamespacedMount engine = mounts.owning(path.path()).orElseThrow();
    return new KvSecrets(mounts.home(engine))
        .hasAnyAt(path.path().substring(engine.namespacePrefix().length()));
  }

  private static Selection replace(Selection selection, Map<WantedPath, WantedPath> meant) {
    return selection.with(
        selection.paths().stream().map(path -> meant.getOrDefault(path, path)).toList());
  }
}

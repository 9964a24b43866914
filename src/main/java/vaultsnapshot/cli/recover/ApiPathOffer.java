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
import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.snapshot.Engines;
import vaultsnapshot.recovery.snapshot.Mount;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.kv.KvSecrets;

/** Offers to read secret/data/app/db, as policies and the HTTP API spell it, as secret/app/db. */
final class ApiPathOffer {
  private ApiPathOffer() {}

  /** Returns the corrected request, if there is one and the user accepts it. */
  static Optional<RecoveryRequest> ask(
      CommandContext context, RecoveryRequest request, OpenSnapshot snapshot)
      throws IOException, InterruptedException {
    // An exclusion with the same mistake would no longer match anything.
    if (!request.selection().excluded().isEmpty()) {
      return Optional.empty();
    }
    Engines engines = new Engines(snapshot);
    Map<WantedPath, WantedPath> meant = new LinkedHashMap<>();
    for (WantedPath path : request.typed().paths()) {
      Optional<WantedPath> corrected = correct(path, engines);
      if (corrected.isPresent() && !exists(path, engines)) {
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

  private static Optional<WantedPath> correct(WantedPath typed, Engines engines) {
    return engines
        .owning(typed.path())
        .filter(engine -> engine.mount().kind().equals(Mount.KV_V2))
        .map(engine ->
            typed
                .path()
                .replaceFirst("^(" + Pattern.quote(engine.fullPath()) + ")(data|metadata)/", "$1"))
        .filter(path -> !path.equals(typed.path()))
        .map(typed::storedAs);
  }

  /** A secret's own name can start with data/. */
  private static boolean exists(WantedPath path, Engines engines) throws IOException {
    Engine engine = engines.owning(path.path()).orElseThrow();
    return new KvSecrets(engines.home(engine))
        .hasAnyAt(path.path().substring(engine.namespacePrefix().length()));
  }

  private static Selection replace(Selection selection, Map<WantedPath, WantedPath> meant) {
    return selection.with(
        selection.paths().stream().map(path -> meant.getOrDefault(path, path)).toList());
  }
}

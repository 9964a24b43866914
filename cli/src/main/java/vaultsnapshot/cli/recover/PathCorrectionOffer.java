package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.net.URI;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.cli.approval.ClusterAccess;
import vaultsnapshot.cli.approval.Interaction;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.recover.model.Selection;
import vaultsnapshot.recovery.recover.model.WantedPath;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.paths.PathCorrection;
import vaultsnapshot.recovery.snapshot.paths.PathCorrections;
import vaultsnapshot.recovery.snapshot.paths.VaultUrl;
import vaultsnapshot.recovery.write.api.LiveMount;
import vaultsnapshot.recovery.write.api.LiveMounts;
import vaultsnapshot.recovery.write.api.LiveSecretReader;

/** Offers to recover the items that the user's URLs, API endpoints and policy globs mean. */
record PathCorrectionOffer(ClusterAccess access, Interaction mode, RecoveryRequest request) {
  /**
   * Returns the request with the corrections that the user has accepted. Corrections that can't be
   * offered are only named.
   */
  RecoveryRequest ask(OpenSnapshot snapshot) throws IOException, InterruptedException {
    return mode.appliesSavedPlan()
        ? request
        : offer(
            PathCorrections.findCorrections(snapshot, access.context().namespace(), typedPaths()));
  }

  /**
   * Does the same for one KV v2 secret, with the running cluster's mounts.
   *
   * @param asTyped the place that the typed path names, if that is in a KV v2 engine
   */
  RecoveryRequest askWithoutSnapshot(Optional<LiveSecretReader> asTyped)
      throws IOException, InterruptedException {
    if (mode.appliesSavedPlan()) {
      return request;
    }
    String namespace = access.context().namespace();
    Map<String, String> kinds = new HashMap<>();
    (asTyped.isPresent()
            ? List.of(asTyped.get().engine())
            : new LiveMounts(request.api()).list(namespace))
        .stream()
            .filter(LiveMount::isVersioned)
            .forEach(engine -> kinds.put(engine.fullPath(), engine.typeAndVersion()));
    List<PathCorrection> corrections =
        PathCorrections.correctKvPath(kinds, namespace, typedPaths().getFirst())
            .filter(each -> !each.correctedPath().isPrefix())
            .stream()
            .toList();
    // A secret with exactly the typed name wins.
    if (corrections.isEmpty()
        || (asTyped.isPresent()
            && !Task.runOrEmptyOnPermanentFailure(asTyped.get()::versions)
                .orElse(List.of())
                .isEmpty())) {
      return request;
    }
    return offer(corrections);
  }

  private List<String> typedPaths() {
    return request.commandLineSelection().paths().stream()
        .map(path -> request.displayPath(path.path()))
        .toList();
  }

  private RecoveryRequest offer(List<PathCorrection> corrections)
      throws IOException, InterruptedException {
    CommandContext context = access.context();
    warnAboutOtherHosts(typedPaths());
    Map<String, String> meant = new LinkedHashMap<>();
    for (PathCorrection each : corrections) {
      if (each.kind() == PathCorrection.Kind.SSH_CA) {
        continue; // The plan refuses this path, and suggests an undo.
      }
      if (canOffer(each)) {
        meant.put(each.typedPath(), each.correctedPath().text());
      } else {
        context.inform(each.advice(context.namespace()));
      }
    }
    List<String> shown =
        meant.values().stream()
            .distinct()
            .map(request::displayPath)
            .map(Printable::shellWord)
            .toList();
    if (meant.isEmpty()
        || !context.confirms(
            "This command takes an item's own path, not its form in a URL, policy or API request.\nContinue with %s?"
                .formatted(InputProblems.joinFirstTen(shown, ", ")))) {
      return request;
    }
    return new RecoveryRequest(
        request.api(),
        replace(request.selection(), meant),
        replace(request.commandLineSelection(), meant),
        replace(request.oldCredentials(), meant),
        request.version(),
        request.options(),
        request.secretChoice());
  }

  private void warnAboutOtherHosts(List<String> typed) {
    List<URI> own = access.vault().addresses();
    typed.stream()
        .flatMap(path -> VaultUrl.parse(path).stream())
        .map(VaultUrl::host)
        .distinct()
        .filter(host -> own.stream().map(URI::getHost).noneMatch(host::equalsIgnoreCase))
        .forEach(host ->
            access
                .context()
                .warn(
                    "Warning: The URL's host is %s, but this command writes to %s. If those are different clusters, change VAULT_ADDR."
                        .formatted(Printable.escapeLine(host), request.api().node())));
  }

  private boolean canOffer(PathCorrection correction) {
    // An exclusion in the same form as the typed path would no longer match anything.
    if (!mode.allows(Interaction.Question.FIX_PATH) || !request.selection().excluded().isEmpty()) {
      return false;
    }
    if (correction.kind() == PathCorrection.Kind.KV_API_PATH) {
      return true;
    }
    // The other corrections can change the last segment, from which --to may have derived its
    // target, or select a whole prefix, which nobody would review with --yes or --confirm.
    return !mode.hasYesOption()
        && !mode.hasConfirmOption()
        && correction.isReachableFrom(request.api().namespace())
        && request.commandLineSelection().paths().stream().noneMatch(WantedPath::hasOtherTarget)
        && !((request.version().isPresent() || request.secretChoice().isLimitedToFields())
            && correction.correctedPath().isPrefix());
  }

  private Selection replace(Selection selection, Map<String, String> meant) {
    return selection.with(
        selection.paths().stream()
            .map(path ->
                path.withSourcePath(
                    meant.getOrDefault(request.displayPath(path.path()), path.path())))
            .toList());
  }
}

package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.net.URI;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.cli.approval.CliClusterConnection;
import vaultsnapshot.cli.approval.Interaction;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.recover.model.RequestedPath;
import vaultsnapshot.recovery.recover.model.Selection;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.paths.PathCorrection;
import vaultsnapshot.recovery.snapshot.paths.PathCorrections;
import vaultsnapshot.recovery.snapshot.paths.VaultUrl;
import vaultsnapshot.recovery.write.api.LiveMount;
import vaultsnapshot.recovery.write.api.LiveMounts;
import vaultsnapshot.recovery.write.api.LiveSecretReader;

/** Offers to replace a URL, API path or policy glob, such as secret/data/db, by the item's path. */
record PathCorrectionOffer(
    CliClusterConnection access, Interaction interaction, RecoveryRequest request) {
  /** Returns the request with the accepted corrections. Those that can't be offered are printed. */
  RecoveryRequest ask(OpenSnapshot snapshot) throws IOException, InterruptedException {
    return interaction.appliesSavedPlan()
        ? request
        : offer(
            PathCorrections.findCorrections(snapshot, access.context().namespace(), typedPaths()));
  }

  /**
   * Like {@link #ask}, for one KV v2 secret and the running cluster's mounts.
   *
   * @param secretAtTypedPath a reader for the typed path if it is in a KV v2 engine, even if no
   *     secret exists there
   */
  RecoveryRequest askWithoutSnapshot(Optional<LiveSecretReader> secretAtTypedPath)
      throws IOException, InterruptedException {
    if (interaction.appliesSavedPlan()) {
      return request;
    }
    String namespace = access.context().namespace();
    List<LiveMount> mounts =
        secretAtTypedPath.isPresent()
            ? List.of(secretAtTypedPath.get().engine())
            : new LiveMounts(request.api()).list(namespace);
    Map<String, String> typesByMount = new HashMap<>();
    mounts.stream()
        .filter(LiveMount::isVersioned)
        .forEach(engine -> typesByMount.put(engine.fullPath(), engine.typeAndVersion()));
    List<PathCorrection> corrections =
        PathCorrections.correctKvPath(typesByMount, namespace, typedPaths().getFirst())
            .filter(correction -> !correction.correctedPath().isPrefix())
            .stream()
            .toList();
    // A secret with exactly the typed name wins.
    if (corrections.isEmpty()
        || (secretAtTypedPath.isPresent() && exists(secretAtTypedPath.get()))) {
      return request;
    }
    return offer(corrections);
  }

  private static boolean exists(LiveSecretReader secret) throws IOException, InterruptedException {
    return !Task.runOrEmptyOnPermanentFailure(secret::listVersions).orElse(List.of()).isEmpty();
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
    Map<String, String> correctedPaths = new LinkedHashMap<>();
    for (PathCorrection correction : corrections) {
      if (correction.kind() == PathCorrection.Kind.SSH_CA) {
        continue; // The plan refuses this path, and suggests an undo.
      }
      if (canOffer(correction)) {
        correctedPaths.put(correction.typedPath(), correction.correctedPath().text());
      } else {
        context.inform(correction.advice(context.namespace()));
      }
    }
    List<String> displayPaths =
        correctedPaths.values().stream()
            .distinct()
            .map(request::displayPath)
            .map(Printable::shellWord)
            .toList();
    if (correctedPaths.isEmpty()
        || !context.askYesOrNo(
            "This command takes an item's own path, not its form in a URL, policy or API request.\nContinue with %s?"
                .formatted(InputProblems.joinFirstTen(displayPaths, ", ")))) {
      return request;
    }
    return new RecoveryRequest(
        request.api(),
        applyCorrections(request.selection(), correctedPaths),
        applyCorrections(request.commandLineSelection(), correctedPaths),
        applyCorrections(request.oldCredentialsSelection(), correctedPaths),
        request.version(),
        request.options(),
        request.secretChoice());
  }

  private void warnAboutOtherHosts(List<String> paths) {
    List<URI> vaultAddresses = access.vault().addresses();
    paths.stream()
        .flatMap(path -> VaultUrl.parse(path).stream())
        .map(VaultUrl::host)
        .distinct()
        .filter(host -> vaultAddresses.stream().map(URI::getHost).noneMatch(host::equalsIgnoreCase))
        .map(host ->
            "Warning: The URL's host is %s, but this command writes to %s. If those are different clusters, change VAULT_ADDR."
                .formatted(Printable.escapeLine(host), request.api().node()))
        .forEach(access.context()::warn);
  }

  private boolean canOffer(PathCorrection correction) {
    // Exclusions aren't corrected, so one that is also a URL or API path would match nothing.
    if (!interaction.allows(Interaction.Question.CORRECT_PATH)
        || !request.selection().exclusions().isEmpty()) {
      return false;
    }
    if (correction.kind() == PathCorrection.Kind.KV_API_PATH) {
      return true;
    }
    // The other corrections can change the last segment, from which --to may have derived its
    // target, or select a whole prefix, which nobody would review with --yes or --confirm.
    boolean isUnreviewed = interaction.hasYesOption() || interaction.hasConfirmOption();
    boolean hasTarget =
        request.commandLineSelection().paths().stream().anyMatch(RequestedPath::hasOtherTargetPath);
    boolean needsOneSecret =
        request.version().isPresent() || request.secretChoice().isLimitedToFields();
    if (isUnreviewed || hasTarget || (needsOneSecret && correction.correctedPath().isPrefix())) {
      return false;
    }
    return correction.isReachableFrom(request.api().namespace());
  }

  private Selection applyCorrections(Selection selection, Map<String, String> correctedPaths) {
    return selection.withPaths(
        selection.paths().stream()
            .map(path ->
                path.withSourcePath(
                    correctedPaths.getOrDefault(request.displayPath(path.path()), path.path())))
            .toList());
  }
}

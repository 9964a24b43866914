package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.net.URI;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.cli.approval.CliClusterConnection;
import vaultsnapshot.cli.approval.PromptPolicy;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.recover.model.RequestedPath;
import vaultsnapshot.recovery.recover.model.Selection;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.paths.PathCorrection;
import vaultsnapshot.recovery.snapshot.paths.PathCorrections;
import vaultsnapshot.recovery.snapshot.paths.VaultUrl;
import vaultsnapshot.recovery.write.api.LiveMounts;
import vaultsnapshot.recovery.write.api.LiveSecretReader;
import vaultsnapshot.recovery.write.api.MountClient;

/** Offers to replace a URL, API path or policy glob, such as secret/data/db, by the item's path. */
record PathCorrectionOffer(
    CliClusterConnection connection, PromptPolicy promptPolicy, RecoveryRequest request) {
  /** Returns the request with the accepted corrections. Those that can't be offered are printed. */
  RecoveryRequest correctPaths(UnsealedSnapshot snapshot) throws IOException, InterruptedException {
    return promptPolicy.appliesSavedPlan()
        ? request
        : offer(
            PathCorrections.findCorrections(
                snapshot, connection.context().namespace(), pathsAsTyped()));
  }

  /**
   * Like {@link #correctPaths}, for one KV v2 secret and the running cluster's mounts.
   *
   * @param secretAtTypedPath a reader for the typed path if it is in a KV v2 engine, even if no
   *     secret exists there
   */
  RecoveryRequest correctWithoutSnapshot(Optional<LiveSecretReader> secretAtTypedPath)
      throws IOException, InterruptedException {
    if (promptPolicy.appliesSavedPlan()) {
      return request;
    }
    String namespace = connection.context().namespace();
    List<MountClient> mounts =
        secretAtTypedPath.isPresent()
            ? List.of(secretAtTypedPath.get().engine())
            : new LiveMounts(request.api()).list(namespace);
    Map<String, String> typesByMount = new HashMap<>();
    mounts.stream()
        .filter(MountClient::isKvV2)
        .forEach(engine -> typesByMount.put(engine.fullPath(), engine.typeLabel()));
    List<PathCorrection> corrections =
        PathCorrections.correctKvPath(typesByMount, namespace, pathsAsTyped().getFirst())
            .filter(correction -> !correction.correctedPath().endsWithSlash())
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
    return !IoSupplier.emptyOnPermanentFailure(secret::listVersions).orElse(List.of()).isEmpty();
  }

  /** Omits the paths from a {@code --paths} file, which only {@code selection()} includes. */
  private List<String> pathsAsTyped() {
    return request.commandLineSelection().paths().stream()
        .map(path -> request.relativePath(path.path()))
        .toList();
  }

  private RecoveryRequest offer(List<PathCorrection> corrections)
      throws IOException, InterruptedException {
    CommandContext context = connection.context();
    warnAboutOtherHosts(pathsAsTyped());
    Map<String, String> fullPathsByTyped = new LinkedHashMap<>();
    for (PathCorrection correction : corrections) {
      if (correction.kind() == PathCorrection.Kind.SSH_CA) {
        continue; // The plan refuses this path, and suggests an undo.
      }
      if (canOffer(correction)) {
        fullPathsByTyped.put(correction.typedPath(), correction.correctedPath().text());
      } else {
        context.printStderr(correction.advice(context.namespace()));
      }
    }
    List<String> displayPaths =
        fullPathsByTyped.values().stream()
            .distinct()
            .map(request::relativePath)
            .map(TerminalText::shellQuote)
            .toList();
    if (fullPathsByTyped.isEmpty()
        || !context.askYesOrNo(
            "This command takes an item's own path, not its form in a URL, policy or API request.\nContinue with %s?"
                .formatted(InputProblems.joinFirstTen(displayPaths, ", ")))) {
      return request;
    }
    return new RecoveryRequest(
        request.api(),
        corrected(request.selection(), fullPathsByTyped),
        corrected(request.commandLineSelection(), fullPathsByTyped),
        corrected(request.oldCredentialsSelection(), fullPathsByTyped),
        request.kvVersion(),
        request.options(),
        request.kvChoice());
  }

  private void warnAboutOtherHosts(List<String> paths) {
    List<URI> addresses = connection.vault().addresses();
    paths.stream()
        .flatMap(path -> VaultUrl.parse(path).stream())
        .map(VaultUrl::host)
        .distinct()
        .filter(host -> addresses.stream().map(URI::getHost).noneMatch(host::equalsIgnoreCase))
        .map(host ->
            "Warning: The URL's host is %s, but this command writes to %s. If those are different clusters, change VAULT_ADDR."
                .formatted(TerminalText.escapeLine(host), request.api().node()))
        .forEach(connection.context()::warn);
  }

  private boolean canOffer(PathCorrection correction) {
    // Exclusions aren't corrected, so one that is also a URL or API path would match nothing.
    if (!promptPolicy.mayAsk(PromptPolicy.Question.CORRECT_PATH)
        || !request.selection().exclusions().isEmpty()) {
      return false;
    }
    if (correction.kind() == PathCorrection.Kind.KV_API_PATH) {
      return true;
    }
    // Other corrections can select a whole prefix, which nobody reviews with --yes or --confirm.
    boolean isUnreviewed = promptPolicy.hasYesOption() || promptPolicy.hasConfirmOption();
    // They can also change the last segment, from which --to may have derived its target.
    boolean hasTarget =
        request.commandLineSelection().paths().stream().anyMatch(RequestedPath::hasOtherTarget);
    // A version or field needs one secret, not a prefix.
    boolean needsOneSecret =
        request.kvVersion().isPresent() || request.kvChoice().hasChosenFields();
    if (isUnreviewed
        || hasTarget
        || (needsOneSecret && correction.correctedPath().endsWithSlash())) {
      return false;
    }
    return correction.isInNamespace(request.api().namespace());
  }

  private Selection corrected(Selection selection, Map<String, String> fullPathsByTyped) {
    return selection.withPaths(
        selection.paths().stream()
            .map(path ->
                path.withSnapshotPath(
                    fullPathsByTyped.getOrDefault(request.relativePath(path.path()), path.path())))
            .toList());
  }
}

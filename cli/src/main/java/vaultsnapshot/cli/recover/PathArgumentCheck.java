package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import vaultsnapshot.cli.advice.RawCommandLine;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.context.VaultPathConverter;
import vaultsnapshot.cli.selection.OlderSnapshots;
import vaultsnapshot.cli.selection.SnapshotDownloads;
import vaultsnapshot.cli.selection.SnapshotWithFile;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.recover.model.RequestedPath;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.kv.KvSecretReader;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.write.api.LiveSecretReader;
import vaultsnapshot.recovery.write.api.MountClient;

/**
 * Refuses a PATH argument that was meant as something else, such as the {@code 14:00} in {@code
 * --snapshot 2026-11-22 14:00}. Any word can be a path, so an obvious non-path is first looked up
 * in the cluster, and a suspicious one in snapshots too. An {@code index} counts all typed words.
 */
record PathArgumentCheck(
    NonPathDetector detector, RecoveryRequest request, RecoverSession session) {
  /** Lists the snapshots before the chosen one. That can take many requests, so it is put off. */
  @FunctionalInterface
  interface OlderSnapshotsSource {
    Optional<OlderSnapshots> list() throws IOException, InterruptedException;
  }

  /** Refuses what can be judged without a snapshot, so that nobody enters keys for nothing. */
  void refuseObviousNonPaths() throws IOException, InterruptedException {
    for (int index : typedLine().positionalIndexes()) {
      if (detector.isObviouslyNotPath(index) && !clusterMayHavePath(index)) {
        throw detector.notAPathError(index);
      }
    }
  }

  /** Refuses the first suspicious word that is in neither the cluster nor these snapshots. */
  void requireSuspiciousPathsExist(SnapshotWithFile chosen, OlderSnapshotsSource older)
      throws IOException, InterruptedException {
    // If the only path is unknown, nothing is written, and the plan lists similar paths.
    if (request.selection().paths().size() < 2) {
      return;
    }
    SnapshotMounts mounts = new SnapshotMounts(chosen.snapshot());
    for (int index : typedLine().positionalIndexes()) {
      Optional<String> joinedPath = findJoinedPath(chosen, mounts, index);
      boolean isSuspicious = joinedPath.isPresent() || detector.isSuspicious(index);
      if (!isSuspicious || !isStillRequested(index)) {
        continue;
      }
      // Look in the cheapest place first.
      if (snapshotMayHavePath(mounts, index) || clusterMayHavePath(index)) {
        continue;
      }
      Optional<OlderSnapshots> candidates = older.list();
      if (candidates.isEmpty() || !olderMayHavePath(candidates.get(), index, chosen.snapshot())) {
        throw joinedPath.isPresent()
            ? detector.splitPathError(index, joinedPath.get())
            : detector.notAPathError(index);
      }
    }
  }

  /** A path that the user has had corrected, such as a URL, is no longer in the request. */
  private boolean isStillRequested(int index) {
    return request.commandLineSelection().paths().stream()
        .anyMatch(path -> path.path().equals(fullPathAt(index)));
  }

  /** Finds a path that a space has split, as in {@code secret/ app/db} or {@code secret/old db}. */
  private Optional<String> findJoinedPath(SnapshotWithFile chosen, SnapshotMounts mounts, int index)
      throws IOException, InterruptedException {
    if (mounts.findMountOf(fullPathAt(index)).isPresent() || !typedLine().isPositional(index - 1)) {
      return Optional.empty();
    }
    for (String separator : List.of("", " ")) {
      String joinedPath = typedLine().wordBefore(index) + separator + typedLine().word(index);
      RequestedPath path =
          RequestedPath.of(VaultPathConverter.normalize(joinedPath))
              .withNamespacePrefix(FullPath.namespacePrefix(context().namespace()));
      if (mounts.findMountOf(path.path()).isPresent() && session.hasItemsAt(path, chosen)) {
        return Optional.of(joinedPath);
      }
    }
    return Optional.empty();
  }

  /** Returns false if a snapshot has no mount for a word's path, or no readable KV secret there. */
  private boolean snapshotMayHavePath(SnapshotMounts mounts, int index) throws IOException {
    String path = fullPathAt(index);
    String namespace = mounts.namespacePathOf(path + "/");
    // The path is a namespace, or is in one that can't be decrypted. The plan refuses both itself.
    if (namespace.equals(path) || mounts.namespace(namespace).isEmpty()) {
      return true;
    }
    Optional<NamespacedMount> mount = mounts.findMountOf(path);
    if (mount.isEmpty()) {
      return false;
    }
    boolean isBelowMount = path.length() > mount.get().fullPathText().length();
    return !isBelowMount
        || !isKv(mount.get().tableEntry().typeLabel())
        || hasSecretAt(mounts, path);
  }

  private static boolean hasSecretAt(SnapshotMounts mounts, String path) throws IOException {
    NamespacedMount mount = mounts.findMountOf(path).orElseThrow();
    String relativePath = path.substring(FullPath.namespacePrefix(mount.namespace()).length());
    AtomicBoolean isFound = new AtomicBoolean();
    try {
      new KvSecretReader(mounts.namespaceReaderOf(mount))
          .list(VaultPathConverter.trimSlashes(relativePath), _ -> isFound.set(true));
    } catch (ExplainedException partlyReadable) {
      // In an incomplete or damaged engine, only what was listed counts. A plan reports the rest.
    }
    return isFound.get();
  }

  private boolean clusterMayHavePath(int index) throws IOException, InterruptedException {
    String path = detector.relativePathAt(index).path();
    Optional<MountClient> mount = MountClient.findByPath(request.api(), path);
    if (mount.isEmpty()) {
      return false;
    }
    // In other engines, a read can create credentials.
    if (path.length() <= mount.get().path().length() || !isKv(mount.get().typeLabel())) {
      return true;
    }
    String name = path.substring(mount.get().path().length());
    LiveSecretReader reader = new LiveSecretReader(mount.get(), name);
    // A secret that the token may not read counts as absent.
    return IoSupplier.emptyOnPermanentFailure(() -> reader.readCurrent().isPresent()).orElse(false);
  }

  /**
   * Searches older snapshots without asking. Scripts pipe their answers in order, and the usual
   * search asks only after the first plan, so a question here would consume the plan's answer.
   */
  private boolean olderMayHavePath(OlderSnapshots older, int index, UnsealedSnapshot chosen)
      throws IOException, InterruptedException {
    context()
        .printStderr(
            "%s isn't in this snapshot or the cluster. Before anything is written, looking for it in %s. If it is a typo, press Ctrl-C."
                .formatted(typedLine().describeWord(index), older.describeCountAndSize()));
    AtomicBoolean isFound = new AtomicBoolean();
    try (SnapshotDownloads downloads =
        new SnapshotDownloads(context(), older.history(), older.entries())) {
      older.visitUntil(entry -> {
        try (SnapshotWithFile candidate =
            SnapshotWithFile.decrypt(
                downloads.fetch(entry),
                file -> session.gate().openUncheckedForAdvice(file, chosen))) {
          isFound.set(snapshotMayHavePath(new SnapshotMounts(candidate.snapshot()), index));
        } catch (ExplainedException unreadable) {
          String name = TerminalText.escapeLine(entry.name());
          context().printStderr("Not searched: %s: %s".formatted(name, unreadable.getMessage()));
        }
        return isFound.get();
      });
    }
    return isFound.get();
  }

  private static boolean isKv(String mountKind) {
    return mountKind.equals(Mount.KV_V1) || mountKind.equals(Mount.KV_V2);
  }

  private String fullPathAt(int index) {
    return FullPath.namespacePrefix(context().namespace()) + detector.relativePathAt(index).path();
  }

  private RawCommandLine typedLine() {
    return detector.line();
  }

  private CommandContext context() {
    return detector.context();
  }
}

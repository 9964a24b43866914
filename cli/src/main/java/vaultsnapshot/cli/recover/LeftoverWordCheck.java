package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import vaultsnapshot.cli.advice.TypedLine;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.context.SecretPath;
import vaultsnapshot.cli.selection.OlderSnapshots;
import vaultsnapshot.cli.selection.SnapshotDownloads;
import vaultsnapshot.cli.selection.SnapshotWithFile;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.recover.model.WantedPath;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.kv.KvSecrets;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.write.api.LiveMount;
import vaultsnapshot.recovery.write.api.LiveSecretReader;

/**
 * Refuses a recover command with a leftover word, before its first plan. A mount or a secret can
 * have any name, so a word that {@link LeftoverWords} doubts is only refused if no such path
 * exists.
 *
 * <p>Each {@code index} is that of a PATH in the typed line.
 */
record LeftoverWordCheck(LeftoverWords words, RecoveryRequest request, SnapshotRecovery recovery) {
  /** Lists the snapshots before the chosen one. That can take many requests, so it is put off. */
  @FunctionalInterface
  interface OlderSnapshotsSource {
    Optional<OlderSnapshots> list() throws IOException, InterruptedException;
  }

  /**
   * Refuses the words that need no snapshot to be judged, so that nobody enters keys for nothing.
   */
  void refusePlainLeftovers() throws IOException, InterruptedException {
    for (int index : line().positionals()) {
      if (words.isPlainlyLeftover(index) && !isInCluster(index)) {
        throw words.refusalOf(index);
      }
    }
  }

  /** Refuses the first doubtful word that is in neither the cluster nor any of these snapshots. */
  void refuseUnknownWords(SnapshotWithFile chosen, OlderSnapshotsSource older)
      throws IOException, InterruptedException {
    // If the only path is unknown, nothing is written, and the plan lists similar paths.
    if (request.selection().paths().size() < 2) {
      return;
    }
    SnapshotMounts mounts = new SnapshotMounts(chosen.snapshot());
    for (int index : line().positionals()) {
      Optional<String> whole = findSplitPath(chosen, mounts, index);
      boolean isDoubtful = whole.isPresent() || words.isDoubtful(index);
      if (!isDoubtful || !isStillRequested(index) || mayHave(mounts, index) || isInCluster(index)) {
        continue;
      }
      Optional<OlderSnapshots> candidates = older.list();
      if (candidates.isEmpty() || !isInAny(candidates.get(), index, chosen.snapshot())) {
        throw whole.isPresent()
            ? words.refusalOfSplitPath(index, whole.get())
            : words.refusalOf(index);
      }
    }
  }

  /** A URL or a glob is no longer requested once the user has accepted its correction. */
  private boolean isStillRequested(int index) {
    return request.commandLineSelection().paths().stream()
        .anyMatch(path -> path.path().equals(fullPath(index)));
  }

  /**
   * Returns the path that a word without a mount spells together with the PATH before it, as in
   * {@code secret/ app/db}, or {@code secret/old db} without quotes.
   */
  private Optional<String> findSplitPath(SnapshotWithFile chosen, SnapshotMounts mounts, int index)
      throws IOException, InterruptedException {
    if (mounts.findMountOf(fullPath(index)).isPresent()
        || !line().positionals().contains(index - 1)) {
      return Optional.empty();
    }
    for (String separator : List.of("", " ")) {
      String whole = line().wordBefore(index) + separator + line().word(index);
      WantedPath path =
          WantedPath.of(new SecretPath().convert(whole))
              .withNamespacePrefix(FullPath.namespacePrefix(context().namespace()));
      if (mounts.findMountOf(path.path()).isPresent() && recovery.hasItemsAt(path, chosen)) {
        return Optional.of(whole);
      }
    }
    return Optional.empty();
  }

  /** Returns false only if a snapshot certainly has nothing at a word's path. */
  private boolean mayHave(SnapshotMounts mounts, int index) throws IOException {
    String path = fullPath(index);
    String namespace = mounts.namespacePathOf(path + "/");
    // The plan has its own refusals for a namespace, and for one that it can't decrypt.
    if (namespace.equals(path) || mounts.namespace(namespace).isEmpty()) {
      return true;
    }
    Optional<NamespacedMount> mount = mounts.findMountOf(path);
    if (mount.isEmpty()) {
      return false;
    }
    boolean isBelowMount = path.length() > mount.get().pathText().length();
    return !isBelowMount
        || !isKv(mount.get().entry().typeAndVersion())
        || hasSecretAt(mounts, path);
  }

  private static boolean hasSecretAt(SnapshotMounts mounts, String path) throws IOException {
    NamespacedMount mount = mounts.findMountOf(path).orElseThrow();
    String inNamespace = path.substring(FullPath.namespacePrefix(mount.namespace()).length());
    AtomicBoolean isFound = new AtomicBoolean();
    try {
      new KvSecrets(mounts.namespaceContaining(mount))
          .list(SecretPath.strip(inNamespace), _ -> isFound.set(true));
    } catch (ExplainedException partlyReadable) {
      // The plan reports an incomplete or damaged engine.
    }
    return isFound.get();
  }

  private boolean isInCluster(int index) throws IOException, InterruptedException {
    String path = words.pathAt(index).path();
    Optional<LiveMount> mount = LiveMount.find(request.api(), path);
    if (mount.isEmpty()) {
      return false;
    }
    // In other engines, a read can create credentials.
    if (path.length() <= mount.get().path().length() || !isKv(mount.get().typeAndVersion())) {
      return true;
    }
    String name = path.substring(mount.get().path().length());
    LiveSecretReader secret = new LiveSecretReader(mount.get(), name);
    return Task.runOrEmptyOnPermanentFailure(() -> secret.readCurrent().isPresent()).orElse(false);
  }

  /**
   * Searches older snapshots without a question. The usual search asks only after the first plan is
   * applied, and an earlier question would take a script's answer to that plan.
   */
  private boolean isInAny(OlderSnapshots older, int index, OpenSnapshot chosen)
      throws IOException, InterruptedException {
    context()
        .inform(
            "%s isn't in this snapshot or the cluster. Before anything is written, looking for it in %s. If it is a typo, press Ctrl-C."
                .formatted(line().quote(index), older.describe()));
    AtomicBoolean isFound = new AtomicBoolean();
    try (SnapshotDownloads downloads =
        new SnapshotDownloads(context(), older.history(), older.newestFirst())) {
      older.search(entry -> {
        try (SnapshotWithFile opened =
            SnapshotWithFile.of(
                downloads.fetch(entry),
                file -> recovery.gate().openUncheckedForAdvice(file, chosen))) {
          isFound.set(mayHave(new SnapshotMounts(opened.snapshot()), index));
        } catch (ExplainedException unreadable) {
          context()
              .inform(
                  "Not searched: %s: %s"
                      .formatted(Printable.escapeLine(entry.name()), unreadable.getMessage()));
        }
        return isFound.get();
      });
    }
    return isFound.get();
  }

  private static boolean isKv(String mountKind) {
    return mountKind.equals(Mount.KV_V1) || mountKind.equals(Mount.KV_V2);
  }

  private String fullPath(int index) {
    return FullPath.namespacePrefix(context().namespace()) + words.pathAt(index).path();
  }

  private TypedLine line() {
    return words.line();
  }

  private CommandContext context() {
    return words.context();
  }
}

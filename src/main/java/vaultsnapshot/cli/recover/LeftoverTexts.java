package vaultsnapshot.cli.recover;

import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.inspect.diff.Change;
import vaultsnapshot.recovery.inspect.diff.SnapshotDiff;
import vaultsnapshot.recovery.merge.Leftover;
import vaultsnapshot.recovery.merge.Reason;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.write.IdentityRemarks;

/**
 * Says why a change of the accident stays, and what the user can do about it.
 *
 * @param namespace the one in which the user types paths
 * @param from an argument that selects the first snapshot
 * @param to one that selects the second, unless that is the running cluster
 * @param end the time of the second
 * @param sharedOptions those with which another command finds the same bucket
 */
record LeftoverTexts(
    String namespace, String from, Optional<String> to, Instant end, String sharedOptions) {

  /** Returns the paths at which an undo up to now would write. */
  static List<FullPath> pathsOf(SnapshotDiff diff) {
    return diff.items().stream()
        .filter(item -> item.change().kind() != Change.Kind.ADDED)
        .flatMap(item -> item.paths().stream())
        .map(FullPath::new)
        .sorted()
        .toList();
  }

  String show(FullPath path) {
    return path.typedIn(namespace);
  }

  String reason(Leftover leftover) {
    String all = String.join(", ", leftover.details());
    String path = show(new FullPath(all));
    return switch (leftover.reason()) {
      case EDITED_AGAIN ->
          "keeps its present %s, because the item was edited again after %s".formatted(all, end);
      case EDITED_BESIDE ->
          "that edit has changed %s, and these settings only go back together".formatted(all);
      case DELETED_LATER -> "was deleted after " + end;
      case CREATED_AGAIN ->
          "the original doesn't come back, because another one was created after " + end;
      case SUCCESSOR_EDITED ->
          "the original doesn't come back: the accident created a new one, and that was edited after "
              + end;
      case ENGINE_DISABLED -> "its engine was disabled after " + end;
      case ENGINE_ELSEWHERE -> "its engine %s is in another namespace now".formatted(path);
      case NOT_COMPARED ->
          "has changed, maybe by later work: its engine was in another namespace at " + end;
      case BOUND_TO_PASSWORD ->
          "keeps its present %s, because the password or key that belongs to it has changed too"
              .formatted(all);
      case BOUND_TO_SETTINGS ->
          "keeps its present policies, because the old ones were meant for other settings: %s"
              .formatted(all);
      case LIFTS_REVOCATION ->
          "stays, because the old list lacks certificates that are revoked now";
      case DESTROYED_LATER ->
          "doesn't get its old value, because version %s was destroyed after %s"
              .formatted(all, end);
      case TRIMMED ->
          "its versions before %s were trimmed, so it can't read what they have encrypted"
              .formatted(all);
      case NAME_TAKEN ->
          path.equals(show(leftover.item().path()))
              ? "another one has its name now"
              : "%s has its old name or path now".formatted(path);
      case ALIAS_TAKEN ->
          "it doesn't get its old alias, because an alias of %s is in the way".formatted(path);
      case CYCLE ->
          "it doesn't join %s again, because that group is its member now".formatted(path);
      case LINK_TO_NAMESAKE -> IdentityRemarks.ofNamesake(leftover, namespace);
      case LINKED_TO_COPY -> IdentityRemarks.ofCopy(path);
      case UNKNOWN_RECORD ->
          "unrecognized record: the change could be damage, or routine work such as a password rotation";
      case KEPT_SIGNING_KEYS ->
          "keeps its current signing keys, because the old ones may have leaked. To trust the old ones again, run: %1$s undo %2$s%3$s --path %4$s --old-credentials %4$s%5$s"
              .formatted(
                  program(),
                  Printable.shellWord(from),
                  to.map(snapshot -> " " + Printable.shellWord(snapshot)).orElse(""),
                  word(leftover.item().path()),
                  sharedOptions);
      case AUDIT_DEVICE ->
          "An audit device can stop the cluster, so enable it yourself, as it was.";
      case NAMESPACE_DELETED ->
          "The namespace was deleted, and 'undo' writes nothing into a new one with its name. Only 'restore' brings back all of it. 'recover' brings its secrets, transit keys, CAs and policies into a new one.";
      case NAMESPACE_CHANGED -> "Change the settings of a namespace back yourself.";
      case NAMESPACE_LOCKED ->
          "The namespace is locked. Unlock it, and undo again: bao namespace unlock "
              + Printable.shellWord(all.replaceFirst("/$", ""));
      case OWN_KEYS ->
          "The namespace has its own unseal keys, so only 'restore' can bring it back.";
      case FIXED_RECORD ->
          "It is a salt, an engine's own key, or a record that this version doesn't know. An old one could make newer data unreadable.";
      case INCOMPLETE_ENGINE ->
          "It was already being disabled in the first snapshot. Choose an earlier FROM.";
      case KV_UPGRADED -> "It was KV v1, and Vault can't take back the upgrade to KV v2.";
      case REVOKED ->
          "This CA was revoked, and no revocation is lifted. Clients that check refuse its certificates, so have a new one signed.";
      case REFUSED -> String.join(" ", leftover.details());
      case KEPT_CREDENTIALS ->
          "doesn't get its old %s back, unless you add --old-credentials %s"
              .formatted(all, word(leftover.item().path()));
      case LINK_LEFT_OUT ->
          "its link to %s is left out, because that is gone, or you haven't chosen it"
              .formatted(path);
      case ALREADY_DELETED ->
          "was already deleted before the accident; 'recover' brings back its versions";
      case EXPIRED ->
          "has expired, as was planned before the accident; 'recover' can bring it back";
      case DESTROYED_VERSIONS ->
          "its older versions %s stay destroyed. %s".formatted(all, howToRead(leftover));
      case REMOVED_VERSIONS ->
          "the lower max_versions has removed its versions %s. %s"
              .formatted(all, howToRead(leftover));
    };
  }

  private String howToRead(Leftover versions) {
    return "To read one, run: %s kv get %s --secret-version %s --snapshot %s%s"
        .formatted(
            program(),
            word(versions.item().path()),
            versions.details().getLast(),
            Printable.shellWord(from),
            sharedOptions);
  }

  private String program() {
    return (namespace.isEmpty() ? "" : "VAULT_NAMESPACE=" + Printable.shellWord(namespace) + " ")
        + "vault-snapshot";
  }

  /**
   * Returns the two ways out of the conflicts at one path.
   *
   * @param differing sorted: all paths at which the cluster differs from the first snapshot
   */
  List<String> waysOut(List<Leftover> conflicts, List<FullPath> differing) {
    Set<String> ways = new LinkedHashSet<>();
    for (Leftover conflict : conflicts) {
      ways.addAll(
          conflict.reason() == Reason.LINK_TO_NAMESAKE
              ? IdentityRemarks.waysOut(conflict, namespace)
              : List.of(takeBack(conflict, differing)));
    }
    if (conflicts.stream().allMatch(conflict -> conflict.reason() == Reason.LINK_TO_NAMESAKE)) {
      return List.copyOf(ways);
    }
    FullPath path = conflicts.getFirst().item().path();
    String when =
        hasChangesBelow(path, differing)
            ? ", once all else in %s is undone,".formatted(show(path.asFolder()))
            : ",";
    ways.add("To accept it as it is%s add: --exclude %s".formatted(when, word(path)));
    return List.copyOf(ways);
  }

  private String takeBack(Leftover conflict, List<FullPath> differing) {
    FullPath path = conflict.item().path();
    FullPath other = new FullPath(String.join("", conflict.details()));
    String command = program() + " undo " + Printable.shellWord(from);
    String second = to.map(snapshot -> " " + Printable.shellWord(snapshot)).orElse("");
    return switch (conflict.reason()) {
      case BOUND_TO_PASSWORD ->
          "To take it back with the old password, run: %s%s --path %s --old-credentials %s%s"
              .formatted(command, second, word(path), word(path), sharedOptions);
      case LIFTS_REVOCATION ->
          "To let those certificates log in again, run: %s recover %s --overwrite --snapshot %s%s"
              .formatted(program(), word(path), Printable.shellWord(from), sharedOptions);
      case TRIMMED ->
          "To bring them back under another name, run: %s recover %s --to %s --snapshot %s%s"
              .formatted(
                  program(),
                  word(path),
                  word(new FullPath(path.text() + "-untrimmed")),
                  Printable.shellWord(from),
                  sharedOptions);
      case ENGINE_DISABLED ->
          "To bring back the engine anyway, run: %s --path %s%s"
              .formatted(command, word(other), sharedOptions);
      default ->
          "To take it back anyway, %srun: %s %s%s"
              .formatted(
                  firstStep(conflict.reason(), other),
                  // Once the name is free, later edits of the item can stay.
                  conflict.reason() == Reason.NAME_TAKEN && !other.isFolder()
                      ? command + second
                      : command,
                  only(path, differing),
                  sharedOptions);
    };
  }

  private String firstStep(Reason reason, FullPath other) {
    return switch (reason) {
      case NAME_TAKEN ->
          (other.isFolder() ? "move or disable %s, and " : "rename or delete %s, and ")
              .formatted(show(other));
      case ALIAS_TAKEN -> "delete that alias, and ";
      case CYCLE -> "take that group out of it, and ";
      case ENGINE_ELSEWHERE -> "move the engine back, and ";
      default -> "";
    };
  }

  /** Returns the options that choose one change. {@code --path} means a folder too. */
  private String only(FullPath path, List<FullPath> differing) {
    if (!hasChangesBelow(path, differing)) {
      return "--path " + word(path);
    }
    return path.isFolder()
        ? "--paths <(echo %s)".formatted(Printable.shellWord("- " + word(path)))
        : "--path %s --exclude %s".formatted(word(path), word(path.asFolder()));
  }

  private static boolean hasChangesBelow(FullPath path, List<FullPath> differing) {
    FullPath folder = path.asFolder();
    // No path has this character, so the search ends at the first one in the folder.
    int next = -Collections.binarySearch(differing, folder.resolve("\0")) - 1;
    return next < differing.size() && folder.contains(differing.get(next));
  }

  private String word(FullPath path) {
    return Printable.shellWord(show(path));
  }
}

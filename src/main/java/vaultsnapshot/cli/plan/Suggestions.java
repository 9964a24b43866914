package vaultsnapshot.cli.plan;

import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import vaultsnapshot.core.text.RecordJson;
import vaultsnapshot.core.vault.UrlPaths;
import vaultsnapshot.recovery.snapshot.FullPath;

/**
 * Builds the paths and commands that a plan suggests, so that they work when pasted.
 *
 * @param program how the user has started the CLI
 * @param namespace the one in which the user types paths
 * @param from an argument that selects the first snapshot
 * @param to one that selects the second, if there is one
 * @param sharedOptions those with which another command finds the same bucket
 * @param differing sorted: the paths that an undo up to now would write. Only conflicts need them
 * @param typed the arguments of the running command; empty in {@code show}
 */
public record Suggestions(
    String program,
    String namespace,
    String from,
    Optional<String> to,
    String sharedOptions,
    List<FullPath> differing,
    List<String> typed) {

  String path(FullPath path) {
    return SafeText.word(path.typedIn(namespace));
  }

  private String command(String arguments) {
    return line(arguments + sharedOptions);
  }

  /** Returns a command on a line of its own. The indentation keeps it from being wrapped. */
  private String line(String arguments) {
    String variable =
        namespace.isEmpty() ? "" : "VAULT_NAMESPACE=" + SafeText.word(namespace) + " ";
    return "\n  " + variable + program + " " + arguments;
  }

  String vault(String subcommand, String arguments) {
    return "\n  vault %s %s%s"
        .formatted(
            subcommand,
            namespace.isEmpty() ? "" : "-namespace=" + SafeText.word(namespace) + " ",
            arguments);
  }

  /** Returns the commands that show the aliases of an entity or group, and delete one of them. */
  String deleteAlias(FullPath owner) {
    FullPath alias =
        new FullPath(
            owner
                .text()
                .replaceFirst("(?s)(identity/(?:entity|group))/name/.*", "$1-alias/id/ALIAS_ID"));
    if (UrlPaths.worksInCommand(owner.text())) {
      return vault("read -format=json", path(owner)) + vault("delete", path(alias));
    }
    FullPath lookup =
        new FullPath(
            owner.text().replaceFirst("(?s)identity/(entity|group)/name/.*", "identity/lookup/$1"));
    String name = owner.text().replaceFirst("(?s).*?identity/(entity|group)/name/", "name=");
    return vault("write -format=json", path(lookup) + " " + SafeText.word(name))
        + vault("delete", path(alias));
  }

  String recover(FullPath path, String options) {
    return command(
        "recover %s %s --snapshot %s".formatted(path(path), options, SafeText.word(from)));
  }

  String readVersion(FullPath path, String version) {
    return command(
        "kv get %s --secret-version %s --snapshot %s"
            .formatted(path(path), version, SafeText.word(from)));
  }

  public String show(Path savedPlan) {
    return line("show " + SafeText.word(savedPlan.toString()));
  }

  public String apply(PlanReport.Operation operation, Path savedPlan) {
    return command(RecordJson.label(operation) + " --plan " + SafeText.word(savedPlan.toString()));
  }

  /** Returns the running command. Its arguments already have the shared options. */
  String repeat() {
    return typed.isEmpty()
        ? ""
        : line(typed.stream().map(SafeText::word).collect(Collectors.joining(" ")));
  }

  String diff() {
    return command("diff " + SafeText.word(from));
  }

  String undo(String options) {
    return undoUpToNow(to.map(end -> SafeText.word(end) + " ").orElse("") + options);
  }

  String undoUpToNow(String options) {
    return command("undo " + SafeText.word(from) + " " + options);
  }

  /**
   * Returns the options that select one change. {@code --path} alone would include the paths below
   * it.
   */
  String only(FullPath path) {
    if (!hasChangesBelow(path)) {
      return "--path " + path(path);
    }
    return path.isFolder()
        ? "--paths <(echo %s)".formatted(SafeText.word("- " + path(path)))
        : "--path %s --exclude %s".formatted(path(path), path(path.asFolder()));
  }

  boolean hasChangesBelow(FullPath path) {
    FullPath folder = path.asFolder();
    // No path has this character, so the search ends at the first path in the folder.
    int next = -Collections.binarySearch(differing, folder.resolve("\0")) - 1;
    return next < differing.size() && folder.contains(differing.get(next));
  }
}

package vaultsnapshot.cli.plan;

import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.core.tasks.ParallelCalls;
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
 * @param parallelism that of the running command, which the user may have lowered for a quota
 * @param differing sorted: the paths that an undo up to now would write. Only conflicts need them
 * @param typed the arguments of the running command; empty in {@code show}
 */
public record Suggestions(
    String program,
    String namespace,
    String from,
    Optional<String> to,
    String sharedOptions,
    int parallelism,
    List<FullPath> differing,
    List<String> typed,
    Request request) {
  private static final int MAX_HISTORY_PATHS = 5;

  /**
   * What the plan was made for. Unlike the typed command, it follows a search and the answers at a
   * prompt.
   *
   * @param arguments the paths and options without the snapshots, if they are known
   * @param folders those of {@code recover} in which the user can pick overwritten items with
   *     {@code undo}
   */
  public record Request(
      PlanReport.Operation operation,
      Optional<List<String>> arguments,
      Optional<Path> spareKey,
      List<FullPath> folders) {
    static Request unknown(PlanReport.Operation operation) {
      return new Request(operation, Optional.empty(), Optional.empty(), List.of());
    }
  }

  /** Returns the suggestions of {@code diff}. */
  public static Suggestions between(
      CommandContext context, String from, Optional<String> to, Optional<Path> spareKey) {
    return new Suggestions(
        CommandContext.program(),
        context.namespace(),
        from,
        to,
        context.sharedOptions(),
        ParallelCalls.DEFAULT_THREADS,
        List.of(),
        List.of(),
        new Request(PlanReport.Operation.RECOVER, Optional.empty(), spareKey, List.of()));
  }

  String path(FullPath path) {
    return SafeText.word(path.typedIn(namespace));
  }

  /** Returns the option once for each path. */
  String each(String option, Collection<FullPath> paths) {
    return paths.stream()
        .map(path -> (option + " " + path(path)).strip())
        .collect(Collectors.joining(" "));
  }

  private String command(String... parts) {
    return line(
        Stream.of(parts).filter(part -> !part.isEmpty()).collect(Collectors.joining(" "))
            + sharedOptions);
  }

  /** Returns a command of {@code recover} or {@code undo}. */
  private String recovery(String... parts) {
    return command(parts)
        + (parallelism == ParallelCalls.DEFAULT_THREADS ? "" : " --parallelism " + parallelism);
  }

  private String spareKey() {
    return request
        .spareKey()
        .map(file -> "--spare-key " + SafeText.word(file.toString()))
        .orElse("");
  }

  private String snapshotOption() {
    return "--snapshot " + SafeText.word(from);
  }

  private static String words(List<String> arguments) {
    return arguments.stream().map(SafeText::word).collect(Collectors.joining(" "));
  }

  private boolean isUndo() {
    return request.operation() == PlanReport.Operation.UNDO;
  }

  boolean isCopy() {
    return has("--to");
  }

  private boolean has(String option) {
    return request.arguments().orElse(List.of()).contains(option);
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
    return recover(List.of(path), options);
  }

  public String recover(Collection<FullPath> paths, String options) {
    return recovery("recover", each("", paths), options, snapshotOption(), spareKey());
  }

  /** Returns the command that reverts the passwords and keys at these paths, and nothing else. */
  String oldCredentials(Collection<FullPath> paths) {
    return isUndo()
        ? undo(each("--path", paths) + " " + each("--old-credentials", paths))
        : recover(paths, (has("--exact") ? "--exact " : "") + "--overwrite --old-credentials");
  }

  /** Returns this plan's command with more arguments, or nothing if that command isn't known. */
  Optional<String> again(String more) {
    return request
        .arguments()
        .map(Suggestions::words)
        .map(own ->
            isUndo()
                ? undo((own + " " + more).strip())
                : recovery("recover", own, more, snapshotOption(), spareKey()));
  }

  /**
   * Ends a sentence that advises more options. Without the snapshot, a second run could read
   * another one.
   */
  String adding(String options) {
    return "add "
        + options
        + again(options).map(":"::concat).orElse(isUndo() ? "." : " " + snapshotOption());
  }

  /** Returns the command that recovers other paths too, or if that isn't possible, only them. */
  String including(Collection<FullPath> paths, String options) {
    String missing =
        Stream.of(options.split(" "))
            .filter(option -> !has(option))
            .collect(Collectors.joining(" "));
    return again((each("", paths) + " " + missing).strip())
        .filter(_ -> !isUndo() && !isCopy() && !has("--secret-version"))
        .orElseGet(() -> recover(paths, options));
  }

  /**
   * Returns the command that lists when items in the folders were overwritten, and reverts one such
   * change.
   */
  Optional<String> pickOverwritten() {
    return Optional.of(request.folders())
        .filter(folders -> !folders.isEmpty())
        .map(folders -> recovery("undo", each("--path", folders)));
  }

  /** Returns the command that shows when something has changed at these paths. */
  public String history(List<FullPath> paths) {
    return command(
        "diff --since 7d",
        paths.size() > MAX_HISTORY_PATHS ? "" : each("--path", paths),
        spareKey());
  }

  String readVersion(FullPath path, String version) {
    return command("kv get", path(path), "--secret-version", version, snapshotOption(), spareKey());
  }

  public String show(Path savedPlan) {
    return line("show " + SafeText.word(savedPlan.toString()));
  }

  public String apply(PlanReport.Operation operation, Path savedPlan) {
    return recovery(RecordJson.label(operation) + " --plan " + SafeText.word(savedPlan.toString()));
  }

  /**
   * Returns the command that makes this plan again. The typed one already has the shared options.
   */
  String repeat() {
    return again("").orElse(typed.isEmpty() ? "" : line(words(typed)));
  }

  String diffUpToNow() {
    return command("diff", SafeText.word(from));
  }

  public String diff(String options) {
    return command("diff", SafeText.word(from), end(), options, spareKey());
  }

  private String end() {
    return to.map(SafeText::word).orElse("");
  }

  String undo(String options) {
    return undoFrom(from, options);
  }

  String undoFrom(String start, String options) {
    return recovery("undo", SafeText.word(start), end(), options);
  }

  String undoUpToNow(String options) {
    return recovery("undo", SafeText.word(from), options);
  }

  /**
   * Returns the options that select one change without those below it, which {@code --path} would
   * include.
   */
  String only(FullPath path) {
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

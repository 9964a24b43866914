package vaultsnapshot.cli.plan;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.core.tasks.ParallelCalls;
import vaultsnapshot.core.text.RecordJson;
import vaultsnapshot.core.vault.UrlPaths;
import vaultsnapshot.recovery.snapshot.FullPath;

/**
 * Renders suggested commands so that they work when pasted. Each command starts on a new line, and
 * its indentation keeps it from being word-wrapped.
 *
 * @param program the name or path with which the user started the CLI
 * @param namespace the user's {@code VAULT_NAMESPACE}, to which paths in commands are relative
 * @param sharedOptions the options, such as {@code --cluster} and {@code --profile}, that a
 *     suggested command needs to find the same S3 bucket
 * @param parallelism the running command's {@code --parallelism}, which is passed on because the
 *     user may have lowered it to stay within a rate limit quota
 */
public record CommandRenderer(
    String program,
    String namespace,
    String sharedOptions,
    int parallelism,
    Optional<Path> spareKey) {
  private static final int MAX_HISTORY_PATHS = 5;

  public static CommandRenderer of(
      CommandContext context, int parallelism, Optional<Path> spareKey) {
    return new CommandRenderer(
        CommandContext.program(),
        context.namespace(),
        context.sharedOptions(),
        parallelism,
        spareKey);
  }

  /**
   * Returns the command as a line to paste, or nothing if one of its paths can't be expressed as a
   * command-line argument.
   */
  public Optional<String> render(SuggestedCommand command) {
    return command.words(namespace).map(this::line);
  }

  private String line(List<String> arguments) {
    String name = arguments.getFirst();
    List<String> words = new ArrayList<>(arguments);
    if (spareKey.isPresent() && !name.matches("undo|show")) {
      words.addAll(List.of("--spare-key", spareKey.get().toString()));
    }
    if (parallelism != ParallelCalls.DEFAULT_THREADS && name.matches("recover|undo")) {
      words.addAll(List.of("--parallelism", Integer.toString(parallelism)));
    }
    return "\n  %s%s %s%s"
        .formatted(
            namespace.isEmpty() ? "" : "VAULT_NAMESPACE=" + SafeText.word(namespace) + " ",
            program,
            words.stream().map(SafeText::word).collect(Collectors.joining(" ")),
            name.equals("show") ? "" : sharedOptions);
  }

  private String line(CommandWords words) {
    return line(words.toList().orElseThrow());
  }

  private CommandWords words(String... start) {
    return new CommandWords(namespace, start);
  }

  /** Returns a {@code diff --since} command that shows when the data at these paths changed. */
  public String history(List<FullPath> paths) {
    return words("diff", "--since", "7d")
        .each("--path", paths)
        .toList()
        .filter(_ -> paths.size() <= MAX_HISTORY_PATHS)
        .map(this::line)
        .orElseGet(() -> line(words("diff", "--since", "7d")));
  }

  /**
   * Returns the command that compares two snapshots.
   *
   * @param to the second snapshot, or empty to compare with the running cluster
   */
  public String diff(String from, Optional<String> to, List<String> options) {
    CommandWords words = words("diff").file(from);
    to.ifPresent(words::file);
    options.forEach(words::add);
    return line(words);
  }

  Optional<String> readVersion(FullPath path, String version, String snapshot) {
    return words("kv", "get")
        .path(path)
        .add("--secret-version", version, "--snapshot")
        .file(snapshot)
        .toList()
        .map(this::line);
  }

  public String show(Path savedPlan) {
    return line(words("show").file(savedPlan.toString()));
  }

  public String apply(PlanReport.Operation operation, Path savedPlan) {
    return line(words(RecordJson.label(operation), "--plan").file(savedPlan.toString()));
  }

  String path(FullPath path) {
    return SafeText.word(path.typedIn(namespace));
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
}

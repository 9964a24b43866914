package vaultsnapshot.cli.approval;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import vaultsnapshot.cli.advice.ShellText;
import vaultsnapshot.cli.plan.saved.PlanFile;
import vaultsnapshot.cli.plan.suggest.RecoverArguments;
import vaultsnapshot.cli.plan.suggest.UndoArguments;
import vaultsnapshot.cli.terminal.Layout;
import vaultsnapshot.cli.terminal.Line;
import vaultsnapshot.cli.terminal.ListLimit;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.recover.model.RequestedPath;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * Renders the arguments that a saved plan was made from. The plan's changes alone don't show the
 * source of a copy ({@code --to}), or which KV version is recovered.
 */
final class ArgumentsRenderer {
  private static final String IGNORES_NEWER_VERSIONS =
      "(writes the snapshot's values despite newer KV versions)";

  private final List<Line> output = new ArrayList<>();
  private final String namespace;
  private final ListLimit listLimit;

  private ArgumentsRenderer(String namespace, ListLimit listLimit) {
    this.namespace = namespace;
    this.listLimit = listLimit;
  }

  /** Returns no lines for the JSON record of a run, which doesn't store its command and paths. */
  static List<Line> render(PlanFile file, ListLimit listLimit) throws InvalidInputException {
    ArgumentsRenderer renderer =
        new ArgumentsRenderer(file.report().cluster().namespace(), listLimit);
    // An error about invalid arguments starts with the name of this command, "show".
    switch (file.report().operation()) {
      case RECOVER ->
          file.parseArguments(RecoverArguments.class, "show").ifPresent(renderer::addRecover);
      case UNDO -> file.parseArguments(UndoArguments.class, "show").ifPresent(renderer::addUndo);
    }
    return renderer.output;
  }

  private void addRecover(RecoverArguments saved) {
    List<String> words = new ArrayList<>(List.of("recover"));
    saved.secretVersion().ifPresent(version -> words.add("--secret-version " + version));
    saved
        .kvChoice()
        .liveVersion()
        .ifPresent(version -> words.add("--live-version " + version.number()));
    // Saved plans fix the accessors' names. "permissions" are options such as --overwrite.
    saved.permissions().forEach(option -> words.add(optionText(option)));
    addLines("Command:", Stream.of(String.join(" ", words)));
    // "Path" shows the paths typed on the command line, and "Listed" those from the --paths file.
    Set<RequestedPath> typedPaths = Set.copyOf(saved.typed());
    addLines(
        "Copies:",
        saved.paths().stream().filter(RequestedPath::hasOtherTarget).map(this::describe));
    addLines(
        "Path:", saved.typed().stream().filter(path -> !path.hasOtherTarget()).map(this::describe));
    addLines(
        "Listed:",
        saved.paths().stream()
            .filter(path -> !path.hasOtherTarget() && !typedPaths.contains(path))
            .map(this::describe));
    addLines("Excludes:", saved.exclude().stream().map(this::formatPath));
    addLines("Field:", saved.kvChoice().fields().stream().map(ShellText::quote));
    addLines("Old credentials:", saved.oldCredentials().stream().map(this::describe));
  }

  private void addUndo(UndoArguments saved) {
    String command = saved.exact() ? "undo --exact" : "undo";
    boolean ignoresNewerVersions = saved.ignoresNewerVersions().orElse(false);
    addLines(
        "Command:",
        Stream.of(ignoresNewerVersions ? command + " " + IGNORES_NEWER_VERSIONS : command));
    addLines("Path:", saved.paths().stream().map(this::formatPath));
    // The saved plan's "lines" are the paths from the --paths file.
    addLines("Listed:", saved.lines().stream().map(this::formatPath));
    addLines("Excludes:", saved.exclude().stream().map(this::formatPath));
    addLines("Old credentials:", saved.oldCredentials().stream().map(this::formatPath));
  }

  private static String optionText(RecoveryRequest.RecoverOption option) {
    return switch (option) {
      case OVERWRITE -> "--overwrite";
      case WHOLE -> "--whole";
      case EXACT -> "--exact";
      case OVERWRITE_NAMED -> "(overwrites items named by their own path)";
      case IGNORE_NEWER_VERSIONS -> IGNORES_NEWER_VERSIONS;
    };
  }

  private String describe(RequestedPath path) {
    return formatPath(path.path())
        + (path.hasOtherTarget() ? " to " + formatPath(path.target()) : "")
        + (path.onlyPlace() ? " (only the mount's location)" : "");
  }

  private String formatPath(String path) {
    return ShellText.quote(new FullPath(path).relativeTo(namespace));
  }

  /** Repeats the label for each value, so that a crafted path can't pass for a line of the plan. */
  private void addLines(String label, Stream<String> values) {
    for (String value : listLimit.shorten(values.toList())) {
      output.add(new Line("%-9s %s".formatted(label, value), Layout.Colour.NONE));
    }
  }
}

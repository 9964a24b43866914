package vaultsnapshot.cli.approval;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import vaultsnapshot.cli.advice.SafeText;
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
 * Describes the command and paths that a saved plan was made from. The plan's changes alone don't
 * show the source of a copy ({@code --to}), or which KV version is recovered.
 */
final class RequestTexts {
  private final List<Line> lines = new ArrayList<>();
  private final String namespace;
  private final ListLimit listLimit;

  private RequestTexts(String namespace, ListLimit listLimit) {
    this.namespace = namespace;
    this.listLimit = listLimit;
  }

  /** Returns no lines for the JSON record of a run, which doesn't store its command and paths. */
  static List<Line> render(PlanFile file, ListLimit listLimit) throws InvalidInputException {
    RequestTexts texts = new RequestTexts(file.report().cluster().namespace(), listLimit);
    switch (file.report().operation()) {
      case RECOVER ->
          file.parseRequest(RecoverArguments.class, "show").ifPresent(texts::addRecover);
      case UNDO -> file.parseRequest(UndoArguments.class, "show").ifPresent(texts::addUndo);
    }
    return texts.lines;
  }

  private void addRecover(RecoverArguments request) {
    List<String> words = new ArrayList<>(List.of("recover"));
    request.secretVersion().ifPresent(version -> words.add("--secret-version " + version));
    request
        .secretChoice()
        .liveVersion()
        .ifPresent(version -> words.add("--live-version " + version.number()));
    request.permissions().forEach(option -> words.add(optionText(option)));
    addLabeledLines("Command:", Stream.of(String.join(" ", words)));
    // "Path" shows the paths from the command line, and "Listed" those from the --paths file.
    Set<RequestedPath> typedPaths = Set.copyOf(request.typed());
    addLabeledLines(
        "Copies:",
        request.paths().stream().filter(RequestedPath::hasOtherTargetPath).map(this::describe));
    addLabeledLines(
        "Path:",
        request.typed().stream().filter(path -> !path.hasOtherTargetPath()).map(this::describe));
    addLabeledLines(
        "Listed:",
        request.paths().stream()
            .filter(path -> !path.hasOtherTargetPath() && !typedPaths.contains(path))
            .map(this::describe));
    addLabeledLines("Excludes:", request.exclude().stream().map(this::formatPath));
    addLabeledLines("Field:", request.secretChoice().fields().stream().map(SafeText::quote));
    addLabeledLines("Old credentials:", request.oldCredentials().stream().map(this::describe));
  }

  private void addUndo(UndoArguments request) {
    addLabeledLines("Command:", Stream.of(request.exact() ? "undo --exact" : "undo"));
    addLabeledLines("Path:", request.paths().stream().map(this::formatPath));
    addLabeledLines("Listed:", request.lines().stream().map(this::formatPath));
    addLabeledLines("Excludes:", request.exclude().stream().map(this::formatPath));
    addLabeledLines("Old credentials:", request.oldCredentials().stream().map(this::formatPath));
  }

  private static String optionText(RecoveryRequest.RecoverOption option) {
    return switch (option) {
      case OVERWRITE -> "--overwrite";
      case WHOLE -> "--whole";
      case EXACT -> "--exact";
      case OVERWRITE_NAMED -> "(overwrites items named by their own path)";
    };
  }

  private String describe(RequestedPath path) {
    return formatPath(path.path())
        + (path.hasOtherTargetPath() ? " to " + formatPath(path.target()) : "")
        + (path.onlyPlace() ? " (only the mount's location)" : "");
  }

  private String formatPath(String path) {
    return SafeText.quote(new FullPath(path).relativeTo(namespace));
  }

  /** Repeats the label for each value, so that a crafted path can't pass for a line of the plan. */
  private void addLabeledLines(String label, Stream<String> values) {
    for (String value : listLimit.shorten(values.toList())) {
      lines.add(new Line("%-9s %s".formatted(label, value), Layout.Colour.NONE));
    }
  }
}

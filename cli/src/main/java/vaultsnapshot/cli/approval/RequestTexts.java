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
import vaultsnapshot.recovery.recover.model.WantedPath;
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

  /**
   * Returns the lines that describe a saved plan's command and paths. Returns no lines if the file
   * is the JSON record of a run, which doesn't store them.
   */
  static List<Line> of(PlanFile file, ListLimit listLimit) throws InvalidInputException {
    RequestTexts texts = new RequestTexts(file.report().cluster().namespace(), listLimit);
    switch (file.report().operation()) {
      case RECOVER -> file.request(RecoverArguments.class, "show").ifPresent(texts::addRecover);
      case UNDO -> file.request(UndoArguments.class, "show").ifPresent(texts::addUndo);
    }
    return texts.lines;
  }

  private void addRecover(RecoverArguments request) {
    List<String> words = new ArrayList<>(List.of("recover"));
    request.secretVersion().ifPresent(version -> words.add("--secret-version " + version));
    request
        .choice()
        .liveVersion()
        .ifPresent(version -> words.add("--live-version " + version.number()));
    request.permissions().forEach(option -> words.add(option(option)));
    add("Command:", Stream.of(String.join(" ", words)));
    Set<WantedPath> typed = Set.copyOf(request.typed());
    add("Copies:", request.paths().stream().filter(WantedPath::hasOtherTarget).map(this::describe));
    add(
        "Path:",
        request.typed().stream().filter(path -> !path.hasOtherTarget()).map(this::describe));
    add(
        "Listed:",
        request.paths().stream()
            .filter(path -> !path.hasOtherTarget() && !typed.contains(path))
            .map(this::describe));
    add("Excludes:", request.exclude().stream().map(this::word));
    add("Field:", request.choice().fields().stream().map(SafeText::word));
    add("Old credentials:", request.oldCredentials().stream().map(this::describe));
  }

  private void addUndo(UndoArguments request) {
    add("Command:", Stream.of(request.exact() ? "undo --exact" : "undo"));
    add("Path:", request.paths().stream().map(this::word));
    add("Listed:", request.lines().stream().map(this::word));
    add("Excludes:", request.exclude().stream().map(this::word));
    add("Old credentials:", request.oldCredentials().stream().map(this::word));
  }

  private static String option(RecoveryRequest.RecoverOption option) {
    return switch (option) {
      case OVERWRITE -> "--overwrite";
      case WHOLE -> "--whole";
      case EXACT -> "--exact";
      case OVERWRITE_NAMED -> "(overwrites items named by their own path)";
    };
  }

  private String describe(WantedPath path) {
    return word(path.path())
        + (path.hasOtherTarget() ? " to " + word(path.target()) : "")
        + (path.onlyPlace() ? " (only the mount's location)" : "");
  }

  private String word(String path) {
    return SafeText.word(new FullPath(path).relativeTo(namespace));
  }

  /**
   * Adds one line for each value. Every line repeats the label, so that a crafted path can't be
   * mistaken for a line of the plan.
   */
  private void add(String label, Stream<String> values) {
    for (String value : listLimit.shorten(values.toList())) {
      lines.add(new Line("%-9s %s".formatted(label, value), Layout.Colour.NONE));
    }
  }
}

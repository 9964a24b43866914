package vaultsnapshot.cli.plan.saved;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import vaultsnapshot.cli.advice.CommandRenderer;
import vaultsnapshot.cli.advice.ShellText;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.plan.suggest.Exclusions;
import vaultsnapshot.cli.plan.suggest.RecoverArguments;
import vaultsnapshot.cli.plan.suggest.SuggestedCommand;
import vaultsnapshot.cli.plan.suggest.SuggestedRecover;
import vaultsnapshot.cli.plan.suggest.SuggestedUndo;
import vaultsnapshot.cli.plan.suggest.Suggester;
import vaultsnapshot.cli.plan.suggest.UndoArguments;
import vaultsnapshot.cli.plan.text.PlanRenderer;
import vaultsnapshot.cli.plan.text.PlanTimes;
import vaultsnapshot.cli.plan.text.ResultRenderer;
import vaultsnapshot.cli.terminal.Layout;
import vaultsnapshot.cli.terminal.Line;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.JsonMapper;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.plan.TimeWindow;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * The contents of a saved plan, or of the JSON record of a finished or interrupted run. {@code
 * show} and {@code --plan} both read the file with this class, so {@code --plan} can't approve
 * anything that {@code show} doesn't display.
 *
 * @param result the run's result, or empty for a saved plan
 * @param json the file's fields, without the changes
 */
public record PlanFile(
    PlanReport report,
    Optional<RunResult> result,
    Optional<String> user,
    Optional<Instant> savedOrStartedAt,
    JsonObject json) {
  private record Header(
      PlanReport.Operation command,
      PlanReport.Cluster cluster,
      List<PlanReport.Snapshot> snapshots,
      List<String> excluded,
      Optional<PlanReport.Downtime> downtime) {

    String snapshotLocation() {
      return snapshots.isEmpty() ? "" : snapshots.getFirst().location();
    }
  }

  /** An error starts with {@code errorPrefix}, such as "--plan". */
  public static PlanFile read(Path file, String errorPrefix) throws InvalidInputException {
    return read(file, PlanDocument.read(file, errorPrefix), errorPrefix);
  }

  static PlanFile read(Path file, PlanDocument document, String errorPrefix)
      throws InvalidInputException {
    JsonObject json = document.json();
    Optional<Long> version = Json.wholeNumber(json, "formatVersion");
    if (version.isPresent() && version.get() > PlanJson.NEWEST_FORMAT) {
      throw invalidFileError(
          errorPrefix,
          "%s was saved by a newer version of vault-snapshot. Use that version".formatted(file));
    }
    if (version.isEmpty() || !json.has("changes")) {
      throw invalidFileError(
          errorPrefix,
          "%s is not a saved plan. Create one with 'recover' or 'undo' and --out FILE"
              .formatted(file));
    }
    return parseOrRefuse(errorPrefix, () -> of(document));
  }

  private static PlanFile of(PlanDocument document) {
    JsonObject json = document.json();
    Header header = JsonMapper.read(json, Header.class);
    Optional<JsonObject> arguments = Json.object(json, "request");
    if (!hasExpectedSnapshots(header, arguments)) {
      throw new JsonParseException("the snapshots don't fit the request");
    }
    PlanReport report = parseReport(header, document);

    // Only a saved plan has arguments ("request"), and only a run's record has a result.
    Optional<JsonObject> result =
        json.has("request") ? Optional.empty() : Json.object(json, "result");
    boolean isRun = result.isPresent();
    Optional<RunResult> runResult = result.map(PlanReader::parseResult);
    Optional<String> user = Json.text(result.orElse(json), isRun ? "user" : "savedBy");
    Optional<String> time = Json.text(result.orElse(json), isRun ? "startedAt" : "savedAt");
    PlanFile file = new PlanFile(report, runResult, user, time.map(Instant::parse), json);

    // A file that 'show' can't render can't have been reviewed, so --plan must reject it too.
    file.render(Layout.PLAIN, Instant.EPOCH);
    return file;
  }

  /** Only {@code recover --live-version} uses no snapshot. */
  private static boolean hasExpectedSnapshots(Header header, Optional<JsonObject> arguments) {
    boolean hasSnapshots = !header.snapshots().isEmpty();
    if (header.command() != PlanReport.Operation.RECOVER) {
      return hasSnapshots;
    }
    if (arguments.isEmpty()) {
      return true; // A run's record doesn't say whether it used --live-version.
    }
    return Json.object(arguments.get(), "liveVersion").isPresent() ? !hasSnapshots : hasSnapshots;
  }

  private static PlanReport parseReport(Header header, PlanDocument document) {
    JsonObject json = document.json();
    Plan plan = PlanReader.parsePlan(document);
    JsonObject windowJson = Json.objectOrEmpty(Json.objectOrEmpty(json, "request"), "window");
    return new PlanReport(
        header.command(),
        header.cluster(),
        /* storedClusterName= */ Optional.empty(),
        header.snapshots(),
        JsonMapper.read(windowJson, TimeWindow.class),
        plan,
        // Drop the warnings. They are free text, and describe the cluster as it was back then.
        header.downtime().map(downtime -> new PlanReport.Downtime(downtime.seconds(), List.of())),
        header.excluded().stream().map(FullPath::new).toList(),
        suggesterFor(header, json, plan));
  }

  private static Suggester suggesterFor(Header header, JsonObject json, Plan plan) {
    return new Suggester(
        CommandRenderer.standalone(header.cluster().namespace()),
        header.snapshotLocation(),
        Json.object(json, "request").map(arguments -> commandOf(header, arguments)),
        plan.changeAndFailurePaths().sorted().toList(),
        /* canSuggestInteractiveUndo= */ false,
        /* isFromOtherCluster= */ false,
        /* sparedSecrets= */ List.of());
  }

  private static SuggestedCommand commandOf(Header header, JsonObject arguments) {
    List<String> snapshots =
        header.snapshots().stream().map(PlanReport.Snapshot::location).toList();
    // The header lists all exclusions. Those that aren't from --exclude were made at the prompt.
    Set<FullPath> promptExclusions = new HashSet<>();
    header.excluded().forEach(path -> promptExclusions.add(new FullPath(path)));
    Json.textList(arguments, "exclude")
        .forEach(path -> promptExclusions.remove(new FullPath(path)));
    return switch (header.command()) {
      case RECOVER ->
          SuggestedRecover.of(
              JsonMapper.read(arguments, RecoverArguments.class),
              header.snapshotLocation(),
              promptExclusions);
      case UNDO -> // SuggestedUndo.of adds the paths of --exclude from the arguments itself.
          SuggestedUndo.of(
              JsonMapper.read(arguments, UndoArguments.class),
              snapshots.getFirst(),
              snapshots.stream().skip(1).findFirst(),
              Exclusions.of(/* commandLinePaths= */ Set.of(), promptExclusions));
    };
  }

  /** Parses a saved plan's arguments as {@code --plan} does. A run's record has none. */
  public <T extends Record> Optional<T> parseArguments(Class<T> type, String errorPrefix)
      throws InvalidInputException {
    return parseOrRefuse(
        errorPrefix,
        () -> Json.object(json, "request").map(arguments -> JsonMapper.read(arguments, type)));
  }

  public List<Line> render(Layout layout, Instant now) {
    List<Line> lines = new ArrayList<>(authorLines(layout, now));
    lines.addAll(new PlanRenderer(report, layout, now).renderAllDetails());
    lines.addAll(resultLines(layout, /* listsAll= */ true));
    return lines;
  }

  /** Fits the plan on one screen, shortened as at the approval prompt. */
  public List<Line> renderOverview(List<Line> leadingLines, Layout layout, Instant now) {
    List<Line> lines = new ArrayList<>(leadingLines);
    lines.addAll(authorLines(layout, now));
    List<Line> resultLines = resultLines(layout, /* listsAll= */ false);
    int rows =
        layout.terminal().rows() - Line.height(lines, layout) - Line.height(resultLines, layout);
    Layout remainingLayout =
        new Layout(
            layout.width(),
            new Layout.TerminalSize(rows, layout.terminal().columns()),
            layout.hasColours());
    lines.addAll(
        new PlanRenderer(report, remainingLayout, now)
            .renderToFit(/* howToUnfold= */ "press Enter"));
    lines.addAll(resultLines);
    return lines;
  }

  private List<Line> authorLines(Layout layout, Instant now) {
    if (savedOrStartedAt.isEmpty()) {
      return List.of();
    }
    String label = result.isPresent() ? "Started: " : "Saved:   ";
    String time = PlanTimes.formatWithAge(savedOrStartedAt.get(), now);
    String author = user.map(name -> ", by " + ShellText.quote(name)).orElse("");
    return Line.wrap("", label + " " + time + author, Layout.Colour.NONE, layout);
  }

  private List<Line> resultLines(Layout layout, boolean listsAll) {
    List<Line> lines = new ArrayList<>();
    result.ifPresent(runResult -> {
      ResultRenderer renderer = new ResultRenderer(report, runResult, layout, listsAll);
      // A killed run leaves the empty result that was saved when it started.
      boolean wasKilled = runResult.equals(RunResult.of(RunResult.Status.UNFINISHED));
      lines.add(Line.EMPTY);
      String status = JsonMapper.kebabCase(runResult.status());
      String warning = wasKilled ? ". Any part of the plan may have been written." : "";
      lines.add(new Line("Result: " + status + warning, Layout.Colour.BOLD));
      lines.addAll(renderer.summaryLines());
      lines.addAll(renderer.failureLines());
    });
    return lines;
  }

  static <T> T parseOrRefuse(String errorPrefix, Supplier<T> reader) throws InvalidInputException {
    try {
      return reader.get();
    } catch (Note.InvalidArgument failure) {
      throw invalidFileError(errorPrefix, failure.getMessage() + ". Create a new plan with --out");
    } catch (JsonParseException
        | DateTimeException
        | ArithmeticException // An extreme number or time overflows.
        | UnsupportedOperationException failure) { // Gson finds an object in place of a string.
      throw invalidFileError(
          errorPrefix, "a field in the file is missing or invalid. Create a new plan with --out");
    }
  }

  static InvalidInputException invalidFileError(String errorPrefix, String problem) {
    return new InvalidInputException(errorPrefix, problem + ".");
  }

  @Override
  public String toString() {
    return "plan file";
  }
}

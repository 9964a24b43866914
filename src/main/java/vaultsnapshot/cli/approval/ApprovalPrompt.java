package vaultsnapshot.cli.approval;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import vaultsnapshot.cli.approval.Interaction.Question;
import vaultsnapshot.cli.options.HostConfirmation;
import vaultsnapshot.cli.pause.PauseTexts;
import vaultsnapshot.cli.pause.RunRecord;
import vaultsnapshot.cli.plan.Hint;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.plan.notes.NoticeTexts;
import vaultsnapshot.cli.plan.saved.SavedPlan;
import vaultsnapshot.cli.plan.text.PlanRecap;
import vaultsnapshot.cli.plan.text.PlanRenderer;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.cli.terminal.Layout;
import vaultsnapshot.cli.terminal.Line;
import vaultsnapshot.cli.terminal.Placement;
import vaultsnapshot.cli.terminal.TextKind;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.core.text.RecordJson;
import vaultsnapshot.recovery.apply.PlannedRun;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.recovery.merge.UndoSelection;
import vaultsnapshot.recovery.pause.PausePlan;
import vaultsnapshot.recovery.plan.Notice;
import vaultsnapshot.recovery.plan.PathsLeftOut;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.recover.model.WantedPath;
import vaultsnapshot.recovery.snapshot.FullPath;

/**
 * Shows a plan and gets it approved. At the prompt, the user can first view the full plan, exclude
 * paths from it, or save it.
 */
public final class ApprovalPrompt {

  /**
   * How many invalid answers in a row end the prompt. Retries are allowed because starting over
   * after a typo would mean entering the unseal keys again.
   */
  private static final int ATTEMPTS = 3;

  /**
   * The rows to allow for the reply to a menu choice, such as a warning or a saved plan's commands.
   */
  private static final int ROWS_OF_REPLY = 10;

  private static final String PAGER_CHOICES = "q for the menu (where 'd PATH' shows one path)";

  private final Inputs inputs;
  private final CommandContext context;
  private final Set<FullPath> excluded;
  private final OlderOption older;
  private PreparedRun run;
  private PlanReport report;
  private Optional<OtherPlans> others = Optional.empty();

  /** The rows that were printed from the plan's header on, or from its last recap on. */
  private int rowsShown;

  record Inputs(
      CommandContext context,
      PlanOptions options,
      PauseOptions pauseOptions,
      Interaction interaction,
      RunRecord runRecord,
      BackupCheck backupCheck,
      List<Hint> hints) {}

  ApprovalPrompt(Inputs inputs, PreparedRun run, Collection<FullPath> excluded, OlderOption older)
      throws IOException, InterruptedException {
    this.older = older;
    this.inputs = inputs;
    this.context = inputs.context();
    this.excluded = new HashSet<>(excluded);
    this.run = run;
    this.report = reportOf(run);
  }

  private PlanReport reportOf(PreparedRun prepared) throws IOException, InterruptedException {
    PlannedRun<?> planned = prepared.planned();
    Optional<PlanReport.Downtime> downtime =
        planned.pause().map(inputs.pauseOptions()::applyTo).map(PauseTexts::downtime);
    return prepared
        .report(downtime)
        .excluding(excluded)
        .withHints(inputs.hints())
        .with(inputs.backupCheck().forPlan(prepared.plan()));
  }

  /** Adds choices to the menu, and hints about them to the plan. */
  public void offer(OtherPlans choices, List<Hint> hints) {
    others = Optional.of(choices);
    report = report.withHints(hints);
  }

  public PreparedRun run() {
    return run;
  }

  public PlanReport report() {
    return report;
  }

  public void show() throws IOException, InterruptedException {
    inputs.runRecord().planned(report);
    Plan plan = report.plan();
    boolean foundNothing =
        plan.changes().isEmpty()
            && plan.unchanged() == 0
            && !plan.skipped().isEmpty()
            && plan.skipped().stream().allMatch(skip -> skip.category() == Skip.Category.ABSENT)

            // Standard error has all warnings of the header but one.
            && plan.notices().stream()
                .allMatch(notice -> Notice.isInHeader(notice) && !notice.is(Notice.OTHER_CLUSTER));
    if (!foundNothing && (!inputs.options().json() || asks())) {
      List<Line> view = firstView();
      context.printPlan(view);
      rowsShown = Line.height(view, context.layouts().out());
    } else if (!report.takesBackup()) {
      context.printLines(renderer().backup());
    }
  }

  private List<Line> firstView() throws IOException, InterruptedException {
    if (inputs.options().all()) {
      return renderer().details();
    }
    return inputs.options().listsAll(context)
        ? renderer().complete()
        : prompts()
            ? PlanRenderer.of(report, context, context.placement()).folded("type d")
            : PlanRenderer.of(report, context, context.placement().withoutDetails())
                .folded("add --all");
  }

  private PlanRenderer renderer() {
    return PlanRenderer.of(report, context, Placement.COMPLETE);
  }

  /**
   * Returns whether the user will be asked to approve the plan. A person may be answering "Apply?"
   * even if the output is redirected, so that question doesn't require a terminal.
   */
  private boolean asks() throws IOException, InterruptedException {
    return !inputs.interaction().dryRun()
        && run.plan().canApply()
        && (needsYes() || (context.terminal() && hostToType().isPresent()));
  }

  /** Returns whether a person is asked to approve the plan on a terminal. */
  boolean prompts() throws IOException, InterruptedException {
    return context.terminal() && asks();
  }

  private boolean needsYes() throws IOException, InterruptedException {
    return run.approval(inputs.pauseOptions()).needsYes() && allows(Question.APPLY);
  }

  private Optional<TargetCluster> hostToType() throws IOException, InterruptedException {
    return run.approval(inputs.pauseOptions()).host().filter(_ -> allows(Question.HOST_NAME));
  }

  void requireFeasiblePause() throws IOException, InterruptedException {
    Optional<PausePlan> pause = run.planned().pause();
    if (pause.isPresent()) {
      inputs.pauseOptions().requireFeasible(pause.get());
    }
  }

  boolean wantsOtherPlan() {
    return older.chosen().isPresent() || others.filter(OtherPlans::isChosen).isPresent();
  }

  /**
   * Asks for any approval that the plan needs, and returns false if the user declines. A plan that
   * writes nothing needs no approval.
   */
  boolean approve() throws IOException, InterruptedException {
    requireFeasiblePause();
    if (prompts()) {
      return prompt();
    }
    if (!run.plan().canApply()) {
      return true;
    }
    // Without a terminal, "Apply?" is answered on standard input. --confirm doesn't answer it,
    // because that option only supplies the host name.
    if (needsYes() && !context.confirmsWithYesHint("Apply?")) {
      return false;
    }
    confirmHost(inputs.pauseOptions().confirmed());
    return true;
  }

  private void confirmHost(Optional<String> answer) throws IOException, InterruptedException {
    Optional<TargetCluster> host = run.approval(inputs.pauseOptions()).host();
    if (host.isPresent()) {
      HostConfirmation.require(context, host.get(), answer, "apply this plan", Optional.empty());
    }
  }

  /**
   * Prompts until the user approves or declines, and returns whether to proceed. After the user
   * excludes paths, the narrowed plan needs an answer too, even if {@code --yes} or {@code
   * --confirm} would have approved it.
   */
  private boolean prompt() throws IOException, InterruptedException {
    int mistakes = 0;
    while (run.plan().canApply()) {
      Optional<TargetCluster> host = hostToType();
      String answer =
          ask(
              host.map(cluster ->
                      "To apply this to the cluster, type its host name (%s): "
                          .formatted(cluster.hostNames().getFirst()))
                  .orElse("Apply? [y/N] "));
      if (host.map(TargetCluster::hostNames).orElse(List.of("y", "yes")).stream()
          .anyMatch(answer::equalsIgnoreCase)) {
        confirmHost(inputs.pauseOptions().confirmed().or(() -> Optional.of(answer)));
        return true;
      }
      if (answer.matches("(?i)q|quit|n|no") || (answer.isEmpty() && host.isEmpty())) {
        return false;
      }
      if (older.matches(answer)) {
        if (older.choose(answer)) {
          return false;
        }
      } else if (others.isPresent() && others.get().matches(answer)) {
        if (others.get().choose(answer)) {
          return false;
        }
      } else if (handle(answer)) {
        mistakes = 0;
      } else if (++mistakes < ATTEMPTS) {
        // Don't print the answer, because the user may have pasted an unseal key.
        context.warn(
            host.isPresent()
                ? "That doesn't match. Type the host name shown in the prompt, or q to quit."
                : "Type y, n, or one of the options.");
      } else {
        confirmHost(inputs.pauseOptions().confirmed().or(() -> Optional.of(answer)));
        return false;
      }
    }
    return true;
  }

  /** Shows the menu and the question, after a recap if the plan's header is out of sight. */
  private String ask(String question) throws IOException, InterruptedException {
    String prompt = options() + "\n" + question;
    PlanRecap recap = recap();
    if (recap.isNeededAfter(rowsShown, prompt)) {
      context.printLines(recap.lines());
      rowsShown = Line.height(recap.lines(), context.layouts().out());
    }
    rowsShown += recap.heightOf(prompt) + ROWS_OF_REPLY;
    context.print(options());
    return context.askForLine(question, "an answer");
  }

  private PlanRecap recap() {
    return new PlanRecap(report, context.layouts().out(), context.clock().instant());
  }

  private boolean allows(Question question) {
    return inputs.interaction().allows(question);
  }

  private String options() {
    return "Options: [d]etails, %s%s%s[s]ave, [q]uit"
        .formatted(
            exclusionOptions(),
            others.stream()
                .flatMap(choices -> choices.labels().stream())
                .map(label -> label + ", ")
                .collect(Collectors.joining()),
            older.isOffered() ? "[o]lder (or o 6h), " : "");
  }

  private String exclusionOptions() {
    if (!allows(Question.EXCLUDE)) {
      return "";
    }
    return "[e]xclude, " + (writtenOutside().isEmpty() ? "" : "exclude [o]utside your times, ");
  }

  private Set<FullPath> writtenOutside() {
    return run.plan().writtenOutside();
  }

  /**
   * Runs a choice from the prompt's menu, such as {@code d PATH} for details. Returns false if the
   * answer isn't on the menu.
   */
  private boolean handle(String answer) throws IOException, InterruptedException {
    String[] words = (answer + " ").split("\\s", 2);
    String option = words[0].toLowerCase(Locale.ROOT);
    String argument = words[1].strip();
    try {
      if (option.matches("d|details")) {
        showDetails(pathsIn(argument));
      } else if (option.matches("e|exclude") && allows(Question.EXCLUDE)) {
        exclude(pathsIn(orAsk(argument, "Paths to exclude, separated by spaces: ")));
      } else if (option.matches("o|outside")
          && allows(Question.EXCLUDE)
          && !writtenOutside().isEmpty()) {
        narrow(run.withholding(PathsLeftOut.excluding(writtenOutside())), writtenOutside());
      } else if (option.matches("s|save")) {
        saveAs(orAsk(argument, "Save the plan as [plan.json]: "));
      } else {
        return false;
      }
    } catch (InvalidInputException mistake) {
      context.warn(Failures.message(mistake));
    }
    return true;
  }

  private String orAsk(String argument, String question) throws IOException, InterruptedException {
    return argument.isEmpty() ? context.askForLine(question, "an answer") : argument;
  }

  private List<FullPath> pathsIn(String answer) {
    return PathList.words(answer).stream()
        .map(path ->
            FullPath.of(context.namespace(), WantedPath.of(path.replaceFirst("^/+", "")).path()))
        .toList();
  }

  /** Returns a predicate that matches the typed paths and everything below them. */
  private static Predicate<FullPath> under(List<FullPath> typed) {
    return path -> !Collections.disjoint(typed, UndoSelection.waysToType(path));
  }

  private void showDetails(List<FullPath> paths) throws IOException, InterruptedException {
    List<Line> lines =
        new ArrayList<>(paths.isEmpty() ? allDetails() : renderer().detailsOf(under(paths)));
    if (lines.isEmpty()) {
      context.warn("The plan has nothing at that path.");
      return;
    }

    Layout layout = context.layouts().out();
    rowsShown = (paths.isEmpty() ? 0 : rowsShown) + Line.height(lines, layout);
    // Page the recap too. After a full last page, it would scroll unread lines off the screen.
    PlanRecap recap = recap();
    boolean hasRecap = recap.isNeededAfter(rowsShown, options() + "\n" + PAGER_CHOICES);
    if (hasRecap) {
      lines.addAll(recap.lines());
    }
    if (Pager.show(context, report, lines, PAGER_CHOICES, options()) && hasRecap) {
      rowsShown = Line.height(recap.lines(), layout);
    }
  }

  private List<Line> allDetails() {
    List<Line> lines = new ArrayList<>(renderer().details());
    if (report.operation() == PlanReport.Operation.UNDO
        && !context.placement().prints(TextKind.EXPLANATION)) {
      String advice = NoticeTexts.afterAttack(report.suggestions());
      lines.addAll(Line.wrap("", advice, Layout.Colour.NONE, context.layouts().out()));
    }
    return lines;
  }

  /** Recomputes the plan as if these paths had been passed to {@code --exclude}. */
  private void exclude(List<FullPath> typed) throws IOException, InterruptedException {
    PreparedRun narrowed = run;
    List<FullPath> meant = typed.stream().map(this::withMissingSlash).toList();
    for (FullPath path : meant) {
      try {
        narrowed = narrowed.excluding(path);
      } catch (ExplainedException refused) {
        if (refused.canRetry()) {
          throw refused;
        }
        if (run.plan().paths().noneMatch(path::contains)) {
          context.warn(
              "%s matches nothing in this plan, so nothing was excluded. Type the full path, such as %s"
                  .formatted(
                      typed.size() == 1 ? "That path" : "Path " + (meant.indexOf(path) + 1),
                      Printable.shellWord(
                          run.plan().changes().getFirst().path().typedIn(context.namespace()))));
          return;
        }
      }
    }
    // Also drop any planned paths that remain under the excluded ones. --exclude can't match every
    // path in a plan, such as the items of a mount that has moved since the snapshot.
    Set<FullPath> rest =
        narrowed
            .plan()
            .paths()
            .filter(path -> !Collections.disjoint(meant, path.withFolders()))
            .collect(Collectors.toSet());
    if (!typed.isEmpty()) {
      narrow(rest.isEmpty() ? narrowed : narrowed.withholding(PathsLeftOut.excluding(rest)), rest);
    }
  }

  private FullPath withMissingSlash(FullPath typed) {
    return run.plan().paths().noneMatch(typed::equals)
            && run.plan().paths().anyMatch(typed.asFolder()::contains)
        ? typed.asFolder()
        : typed;
  }

  private void narrow(PreparedRun narrowed, Set<FullPath> withheld)
      throws IOException, InterruptedException {
    report = reportOf(narrowed).excluding(withheld);
    run = narrowed;
    excluded.addAll(withheld);
    context.print("");
    show();
    requireFeasiblePause();
  }

  private void saveAs(String name) {
    try {
      save(context.file(name.isEmpty() ? "plan.json" : name));
    } catch (ExplainedException failure) {
      context.warn(Failures.message(failure));
    }
  }

  void save(Path file) throws ExplainedException {
    SavedPlan.write(
        file, report, run.request(), run.macs(report, false), context.clock().instant());
    context.printData(
        report.plan().changes().isEmpty()
            ? "Saved the plan, which has no changes."
            : "Saved the plan, without any secret values. To review it, run:"
                + report.suggestions().commands().show(file)
                + "\nTo apply it later, run:"
                + report
                    .suggestions()
                    .commands()
                    .apply(RecordJson.label(report.operation()), file));
  }
}

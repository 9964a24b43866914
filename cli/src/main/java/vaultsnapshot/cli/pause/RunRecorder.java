package vaultsnapshot.cli.pause;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.plan.PlanReport.Operation;
import vaultsnapshot.cli.plan.saved.JsonFile;
import vaultsnapshot.cli.plan.saved.PlanJson;
import vaultsnapshot.cli.plan.text.EffectTexts;
import vaultsnapshot.cli.terminal.ArgumentRedactor;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.JsonMapper;
import vaultsnapshot.core.vault.login.TokenStatus;
import vaultsnapshot.recovery.apply.PlanRunner;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.plan.RunResult.Status;
import vaultsnapshot.recovery.plan.Skip;

/**
 * The JSON record of a run's plan and result, whether or not the run succeeds. {@code --json}
 * prints it. A run with a pause also saves it next to the pause's backup of the cluster, because
 * Vault's audit log doesn't show what a pause writes.
 *
 * <p>A command has one record, which {@link #close} prints as it is then. A plan is first recorded,
 * and then either ends as a dry run, or is started if approved, and finished. If the command
 * applies several plans, the record describes the last.
 */
public final class RunRecorder implements AutoCloseable {
  private final CommandContext context;
  private final Operation operation;
  private final boolean printsJson;

  private final List<PlanRunner> runners = new ArrayList<>();

  private Optional<PlanReport> report = Optional.empty();

  /** The result to report if the command ended now. A dry run has none. */
  private Optional<RunResult> result = Optional.of(RunResult.of(Status.NOT_STARTED));

  private boolean hasApprovedPlan;
  private boolean mayHaveLeftPause;

  /** The fields that the JSON adds to the result, in the order in which they were recorded. */
  private JsonObject runMetadata = new JsonObject();

  /** The saved record of a run with a pause, until {@link #finish} has added the result to it. */
  private Optional<Path> savedFile = Optional.empty();

  public RunRecorder(CommandContext context, Operation operation, boolean printsJson) {
    this.context = context;
    this.operation = operation;
    this.printsJson = printsJson;
  }

  /** With {@code --json}, text goes to standard error, so standard output has only the JSON. */
  public CommandContext messageContext() {
    return printsJson ? context.withTextOnStandardError() : context;
  }

  public Operation operation() {
    return operation;
  }

  /** From now on, messages show the paths of the plan's items even if they look like secrets. */
  public void recordPlan(PlanReport plan) {
    report = Optional.of(plan);
    ArgumentRedactor redactor = context.outputState().redactor();
    plan.plan().changes().forEach(change -> redactor.reveal(change.path().text()));
    plan.plan().skipped().stream()
        .filter(skip -> skip.category() != Skip.Category.ABSENT)
        .forEach(skip -> redactor.reveal(skip.path().text()));
  }

  public void endDryRun() {
    result = Optional.empty();
  }

  /**
   * Records who applies an approved plan, and when. It discards the metadata of an earlier plan, so
   * call it before you record this plan's backup or revert command.
   */
  public void recordStart(TokenStatus token) {
    runMetadata =
        Json.of(
            "user", System.getProperty("user.name", ""),
            "tokenName", token.displayName(),
            "entityId", Optional.of(token.entityId()).filter(id -> !id.isEmpty()),
            "startedAt", nowAsText());
    result = Optional.of(RunResult.of(Status.UNFINISHED));
    hasApprovedPlan = true;
  }

  /** Returns whether a plan was approved, so that the command may have written to the cluster. */
  public boolean hasApprovedPlan() {
    return hasApprovedPlan;
  }

  public void recordRevertCommand(String command, Path directory) {
    runMetadata.add("revert", Json.of("command", command, "directory", directory.toString()));
  }

  public void recordBackupFailure(String message) {
    runMetadata.addProperty("backupError", message);
  }

  /** Makes {@link #hasSentWrites} include this runner's writes, even while it runs. */
  public void trackWritesOf(PlanRunner runner) {
    runners.add(runner);
  }

  /** Includes earlier plans. After any write, the command must not say that nothing changed. */
  public boolean hasSentWrites() {
    return runners.stream().anyMatch(PlanRunner::hasSentWrites);
  }

  void recordUnendedPause() {
    mayHaveLeftPause = true;
  }

  /**
   * Runs the command. If it fails, this says whether it has written, before its error is shown.
   * Nobody wonders about that after a dry run, whose plan may reach a pipe's reader afterwards.
   */
  public <T> T runAndReportEffect(boolean isDryRun, IoSupplier<T> command)
      throws IOException, InterruptedException {
    try {
      return command.get();
    } catch (IOException | InterruptedException | RuntimeException failure) {
      if (!isDryRun) {
        context.printStderr(EffectTexts.ofStoppedCommand(hasSentWrites(), mayHaveLeftPause));
      }
      throw failure;
    }
  }

  /** Call this before the pause, so that the plan is on disk even if the process is killed. */
  void saveNextToBackup(Path backup) throws ExplainedException {
    savedFile = Optional.of(Path.of(backup.toString().replaceFirst("[.]snap$", ".json")));
    runMetadata.addProperty("backup", backup.toString());
    JsonFile.write(savedFile.get(), document());
  }

  /** Reverses {@link #saveNextToBackup}, after a pause that wrote nothing to the cluster. */
  void deleteSavedFile() throws IOException {
    Files.deleteIfExists(savedFile.orElseThrow());
    savedFile = Optional.empty();
    runMetadata.remove("backup");
  }

  /** Records how the plan ended, and adds that to the saved record if there is one. */
  public void finish(RunResult finalResult) {
    result = Optional.of(finalResult);
    runMetadata.addProperty("finishedAt", nowAsText());
    savedFile.ifPresent(this::saveResult);
    savedFile = Optional.empty();
  }

  private void saveResult(Path json) {
    try {
      JsonFile.write(json, document());
      messageContext().print(savedFilesMessage(json));
    } catch (ExplainedException failure) {
      context.warn(
          "Warning: Couldn't save the result to this command's local log file. The data in Vault isn't affected. "
              + failure.getMessage());
    }
  }

  private String savedFilesMessage(Path json) {
    String stem = json.toString().replaceFirst("[.]json$", "");
    return Path.of(stem + ".snap").toFile().length() > 0
        ? "Saved a backup and a record: " + context.shortPath(Path.of(stem)) + ".{snap,json}"
        : "Saved a record: " + context.shortPath(json);
  }

  private String nowAsText() {
    return context.clock().instant().truncatedTo(ChronoUnit.SECONDS).toString();
  }

  private JsonObject document() {
    Optional<PlanJson> json = report.map(PlanJson::new);
    JsonObject document =
        json.map(PlanJson::planDocument).orElseGet(() -> PlanJson.emptyDocument(operation));
    if (result.isPresent()) {
      JsonObject fields =
          json.isPresent()
              ? json.get().resultJson(result.get())
              : Json.of("status", JsonMapper.kebabCase(result.get().status()));
      fields.asMap().putAll(runMetadata.asMap());
      document.add("result", fields);
    }
    return document;
  }

  @Override
  public void close() {
    if (printsJson) {
      context.printRaw(PlanJson.format(document()).strip());
    }
  }
}

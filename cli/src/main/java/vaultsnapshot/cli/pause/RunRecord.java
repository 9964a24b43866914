package vaultsnapshot.cli.pause;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.plan.PlanReport.Operation;
import vaultsnapshot.cli.plan.saved.JsonFile;
import vaultsnapshot.cli.plan.saved.PlanJson;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.RecordJson;
import vaultsnapshot.core.vault.login.TokenStatus;
import vaultsnapshot.recovery.apply.PlanRunner;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.plan.RunResult.Status;

/**
 * The JSON record of a run's plan and result, whether or not the run succeeds. {@code --json}
 * prints it. A run with a pause also saves it next to the pause's backup of the cluster, because
 * Vault's audit log doesn't show what a pause writes.
 */
public final class RunRecord implements AutoCloseable {
  private static final Pattern UNCHANGED =
      Pattern.compile(
          "The cluster was not changed|[Nn]othing was changed|this command changed nothing");

  private final CommandContext context;
  private final Operation operation;
  private final boolean isPrinted;

  private Optional<PlanReport> report = Optional.empty();
  private Optional<RunResult> result = Optional.of(RunResult.of(Status.NOT_STARTED));
  private JsonObject runMetadata = new JsonObject();
  private Optional<Path> file = Optional.empty();
  private final List<PlanRunner> runners = new ArrayList<>();

  public RunRecord(CommandContext context, Operation operation, boolean isPrinted) {
    this.context = context;
    this.operation = operation;
    this.isPrinted = isPrinted;
  }

  /**
   * Returns the context for the command's text output. With {@code --json}, that text goes to
   * standard error, so that standard output has only the JSON.
   */
  public CommandContext textContext() {
    return isPrinted ? context.withTextOnStandardError() : context;
  }

  public Operation operation() {
    return operation;
  }

  public void recordPlan(PlanReport plan) {
    report = Optional.of(plan);
  }

  /** Ends a dry run, whose record has no result. */
  public void endDryRun() {
    result = Optional.empty();
  }

  public void start(TokenStatus token) {
    runMetadata =
        Json.of(
            "user",
            System.getProperty("user.name", ""),
            "tokenName",
            token.displayName(),
            "entityId",
            Optional.of(token.entityId()).filter(id -> !id.isEmpty()),
            "startedAt",
            now());
    result = Optional.of(RunResult.of(Status.UNFINISHED));
  }

  /** Returns whether a plan was approved, so that the command may have written to the cluster. */
  public boolean hasStarted() {
    return runMetadata.has("startedAt");
  }

  public void recordRevertCommand(String command, Path directory) {
    runMetadata.add("revert", Json.of("command", command, "directory", directory.toString()));
  }

  public void recordBackupFailure(String message) {
    runMetadata.addProperty("backupError", message);
  }

  public void watch(PlanRunner runner) {
    runners.add(runner);
  }

  /**
   * Returns whether this command has sent any write to Vault, for the current plan or an earlier
   * one. If so, the command must not say that nothing was changed.
   */
  public boolean hasSentWrites() {
    return runners.stream().anyMatch(PlanRunner::hasSentWrites);
  }

  /**
   * Corrects an error message that says that nothing was changed, if an earlier plan of this
   * command has already written to the cluster. The code that threw the error doesn't know about
   * earlier plans.
   */
  public ExplainedException correctUnchangedClaim(ExplainedException refusal) {
    Matcher claim = UNCHANGED.matcher(refusal.getMessage());
    if (!hasSentWrites() || !claim.find()) {
      return refusal;
    }
    String message =
        claim.replaceAll(found ->
            (Character.isUpperCase(found.group().charAt(0)) ? "Only" : "only")
                + " the writes reported above were made");
    // Keep the exception type, which decides the exit code.
    return refusal instanceof InvalidInputException
        ? new InvalidInputException(message)
        : new ExplainedException(message, refusal);
  }

  /**
   * Saves this JSON record next to the pause's backup file. This happens before the pause begins,
   * so that the plan is on disk even if the process is killed.
   */
  void saveBeside(Path backup) throws ExplainedException {
    file = Optional.of(Path.of(backup.toString().replaceFirst("[.]snap$", ".json")));
    runMetadata.addProperty("backup", backup.toString());
    JsonFile.write(file.get(), document());
  }

  /** Deletes the saved JSON record, after a pause that wrote nothing to the cluster. */
  void deleteFile() throws IOException {
    Files.deleteIfExists(file.orElseThrow());
    file = Optional.empty();
    runMetadata.remove("backup");
  }

  public void finish(RunResult end) {
    result = Optional.of(end);
    runMetadata.addProperty("finishedAt", now());
    if (file.isPresent()) {
      try {
        JsonFile.write(file.get(), document());
        textContext().print(describeSaved(file.get()));
      } catch (ExplainedException failure) {
        context.warn(
            "Warning: Couldn't save the result to this command's local log file. The data in Vault isn't affected. "
                + failure.getMessage());
      }
      file = Optional.empty();
    }
  }

  private String describeSaved(Path json) {
    String stem = json.toString().replaceFirst("[.]json$", "");
    return Path.of(stem + ".snap").toFile().length() > 0
        ? "Saved a backup and a record: " + context.shortPath(Path.of(stem)) + ".{snap,json}"
        : "Saved a record: " + context.shortPath(json);
  }

  private String now() {
    return context.clock().instant().truncatedTo(ChronoUnit.SECONDS).toString();
  }

  private JsonObject document() {
    Optional<PlanJson> json = report.map(PlanJson::new);
    JsonObject document = json.map(PlanJson::plan).orElseGet(() -> PlanJson.empty(operation));
    result.ifPresent(end -> {
      JsonObject fields =
          json.map(plan -> plan.result(end))
              .orElseGet(() -> Json.of("status", RecordJson.jsonName(end.status())));
      fields.asMap().putAll(runMetadata.asMap());
      document.add("result", fields);
    });
    return document;
  }

  @Override
  public void close() {
    if (isPrinted) {
      context.printData(PlanJson.format(document()).strip());
    }
  }
}

package vaultsnapshot.stack;

import com.google.gson.JsonObject;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import vaultsnapshot.core.catalog.Receipt;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.stack.DeployedFunction.Response;

/**
 * Takes a backup by invoking a stack's backup function.
 *
 * @param listCommand the command with which the user can list the snapshots
 * @param onProgress receives a message if Lambda must first reactivate an idle function
 */
public record BackupInvoker(BackupStack stack, String listCommand, Consumer<String> onProgress) {
  public Receipt takeBackup(String label) throws ExplainedException, InterruptedException {
    Response response;
    try {
      response =
          new DeployedFunction(stack, stack.backupFunctionName(), onProgress)
              .invoke(Json.of("label", label));
    } catch (ExplainedException failure) {
      if (failure instanceof InvalidInputException) {
        throw failure; // The AWS settings are wrong, so keep the exit code of a usage error.
      }
      if (DeployedFunction.neverStarted(failure)) {
        throw new ExplainedException(
            failure.getMessage()
                + " The function didn't start, so this command took no backup. Fix the cause, and run the command again.",
            failure);
      }
      throw new ExplainedException(
          "%s The backup may still be running, for up to %s minutes. Before you start another, look for it with: %s"
              .formatted(failure.getMessage(), stack.functionTimeout().toMinutes(), listCommand),
          failure);
    }
    if (response.failed()) {
      throw new ExplainedException(
          "The backup function reported an error: " + response.errorMessage());
    }
    try {
      return Receipt.fromJson("The function's response", response.text());
    } catch (InvalidInputException unreadable) {
      // Change the type, because a bad response isn't a usage error.
      throw new ExplainedException(unreadable.getMessage(), unreadable);
    }
  }

  /**
   * Returns whether the stack's alarms may still be waiting for the first backup audit: the daily
   * audit may not have run yet, or had no snapshot to check until now.
   */
  public boolean needsFirstAudit(Receipt receipt, Instant now) {
    return receipt.previousKey().isEmpty() || stack.isInFirstDay(now);
  }

  /** Runs the age check and the audit, which feed the alarms. Returns the audit's problems. */
  public List<String> runAudit() throws ExplainedException, InterruptedException {
    DeployedFunction function =
        new DeployedFunction(stack, stack.readAuditFunctionName(), onProgress);
    invokeAuditAction(function, "age");
    List<String> problems = new ArrayList<>();
    for (JsonObject problem : Json.objects(invokeAuditAction(function, "audit"), "problems")) {
      String subject = Json.text(problem, "subject").orElse("");
      problems.add(subject + ": " + Json.text(problem, "message").orElse(""));
    }
    return problems;
  }

  private static JsonObject invokeAuditAction(DeployedFunction function, String action)
      throws ExplainedException, InterruptedException {
    Response response = function.invoke(Json.of("action", action));
    if (response.failed()) {
      throw new ExplainedException("The audit function failed. " + response.errorMessage());
    }
    return response.json();
  }
}

package vaultsnapshot.cli.backups;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.cli.backups.VerificationReport.ResultRow;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.cli.options.MaxAgeOption;
import vaultsnapshot.core.catalog.StoredSnapshotCheck;
import vaultsnapshot.core.catalog.VerificationResult;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.text.TerminalText;

/** Prints the result of each snapshot that {@code verify} checks, newest first, and the verdict. */
final class VerifyOutput {
  private final CommandContext context;
  private final MaxAgeOption maxAge;
  private final boolean printsJson;
  private final List<ResultRow> results = new ArrayList<>();
  private final List<VerificationResult> badResults = new ArrayList<>();
  private int unreadableCount;
  private boolean hasCheckedAge;

  VerifyOutput(CommandContext context, MaxAgeOption maxAge, boolean printsJson) {
    this.context = context;
    this.maxAge = maxAge;
    this.printsJson = printsJson;
  }

  /** Adds a snapshot's result. Add the newest first, because --max-age applies only to that. */
  void addResult(VerificationResult result, Optional<Instant> time) {
    Optional<String> ageProblem =
        hasCheckedAge ? Optional.empty() : maxAge.findProblem(context, time);
    hasCheckedAge = true;
    if (result.problems().isEmpty()) {
      add(ageProblem.isPresent() ? "OLD" : "good", new ResultRow(result, time, ageProblem));
    } else {
      badResults.add(result);
      add("BAD", new ResultRow(result, time, ageProblem));
    }
  }

  /** Adds a snapshot of which only the receipt is left. --max-age skips it. */
  void addDeleted(VerificationResult result) {
    badResults.add(result);
    add("BAD", new ResultRow(result, Optional.empty(), Optional.empty()));
  }

  /** Adds a snapshot that S3 didn't deliver, so that nothing is known about its content. */
  void addUnreadable(VerificationResult result) {
    unreadableCount++;
    // If this is the newest, an older one's age would suggest that backups have stopped.
    hasCheckedAge = true;
    add("ERROR", new ResultRow(result, Optional.empty(), Optional.empty()));
  }

  private void add(String mark, ResultRow row) {
    results.add(row);
    if (!printsJson) {
      context.print("%-6s%s".formatted(mark, TerminalText.escapeLine(row.result().key())));
      row.problems().forEach(problem -> context.print("      " + problem));
    }
  }

  /** Prints the verdict, and returns the exit code. */
  int finish() throws ExplainedException {
    if (results.isEmpty()) {
      throw new ExplainedException(
          "Nothing was verified, because every selected snapshot has expired. To see the remaining ones, run 'vault-snapshot list'.");
    }
    VerificationReport report = new VerificationReport(results);
    if (printsJson) {
      context.printRaw(report.toJson().strip());
    } else {
      printVerdict(report);
    }
    if (unreadableCount > 0 && badResults.isEmpty()) {
      return ExitCode.FAILED;
    }
    return report.passed() ? ExitCode.SUCCESS : ExitCode.PROBLEM_FOUND;
  }

  /** Uses standard error, in red for errors. Scripts expect only the results on standard output. */
  private void printVerdict(VerificationReport report) {
    String total = Amounts.pluralize(results.size(), "snapshot");
    if (unreadableCount > 0) {
      context.printError(
          "Incomplete: %d of %s couldn't be checked. Fix the cause under each ERROR, and verify again."
              .formatted(unreadableCount, total));
    }
    if (!badResults.isEmpty()) {
      context.printError(
          "Failed: %d of %s. %s".formatted(badResults.size(), total, badSnapshotAdvice()));
    } else if (report.passed()) {
      context.printStderr("Passed: %s, complete and undamaged.".formatted(total));
    } else if (unreadableCount == 0) {
      context.printError(
          "Failed: %s complete and undamaged, but not recent enough for --max-age."
              .formatted(total));
    }
  }

  private String badSnapshotAdvice() {
    // The advice below is about receipts, which another tool's snapshots (--history) don't have.
    if (context.historyOption().location().isPresent()) {
      return "Don't restore a snapshot that is marked BAD.";
    }
    return badResults.stream().allMatch(StoredSnapshotCheck::isIntactButMoved)
        ? "Before you restore a snapshot that was moved, check that its old prefix belongs to the right cluster."
        : "Don't restore a snapshot that is marked BAD, unless it is only archived, or only its receipt (.json metadata file) is missing or unreadable.";
  }
}

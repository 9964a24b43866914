package vaultsnapshot.cli.backups;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.cli.backups.VerificationReport.Dated;
import vaultsnapshot.cli.options.MaxAgeOption;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.cli.terminal.ExitCode;
import vaultsnapshot.core.catalog.SnapshotResult;
import vaultsnapshot.core.catalog.StoredSnapshotCheck;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.text.Printable;

/** Prints the result of each snapshot that {@code verify} checks, newest first, and the verdict. */
final class VerifyOutput {
  private final CommandContext context;
  private final MaxAgeOption maxAge;
  private final boolean json;
  private final List<Dated> findings = new ArrayList<>();
  private final List<SnapshotResult> bad = new ArrayList<>();
  private int unread;
  private boolean hasCheckedAge;

  VerifyOutput(CommandContext context, MaxAgeOption maxAge, boolean json) {
    this.context = context;
    this.maxAge = maxAge;
    this.json = json;
  }

  /** Adds a snapshot's result. --max-age applies to the first. */
  void checked(SnapshotResult result, Optional<Instant> time) {
    Optional<String> ageProblem =
        hasCheckedAge ? Optional.empty() : maxAge.findProblem(context, time);
    hasCheckedAge = true;
    if (result.problems().isEmpty()) {
      add(ageProblem.isPresent() ? "OLD" : "good", new Dated(result, time, ageProblem));
    } else {
      bad.add(result);
      add("BAD", new Dated(result, time, ageProblem));
    }
  }

  /** Adds a snapshot that was missing from the start, so that its age doesn't count. */
  void deleted(SnapshotResult result) {
    bad.add(result);
    add("BAD", new Dated(result, Optional.empty(), Optional.empty()));
  }

  /** Adds a snapshot that S3 didn't deliver, so that nothing is known about its content. */
  void unread(SnapshotResult result) {
    unread++;
    // If this is the newest, an older one's age would suggest that backups have stopped.
    hasCheckedAge = true;
    add("ERROR", new Dated(result, Optional.empty(), Optional.empty()));
  }

  private void add(String mark, Dated finding) {
    findings.add(finding);
    if (!json) {
      context.print("%-6s%s".formatted(mark, Printable.line(finding.result().key())));
      finding.problems().forEach(problem -> context.print("      " + problem));
    }
  }

  /** Prints the verdict, and returns the exit code. */
  int finish() throws ExplainedException {
    if (findings.isEmpty()) {
      throw new ExplainedException(
          "Nothing was verified, because every selected snapshot has expired. To see the remaining ones, run 'vault-snapshot list'.");
    }
    VerificationReport report = new VerificationReport(findings);
    if (json) {
      context.printData(report.toJson().strip());
    } else {
      printVerdict(report);
    }
    if (unread > 0 && bad.isEmpty()) {
      return ExitCode.FAILED;
    }
    return report.passed() ? ExitCode.SUCCESS : ExitCode.DAMAGED;
  }

  /**
   * The verdict goes to standard error, because scripts expect standard output to have only the
   * result of each snapshot.
   */
  private void printVerdict(VerificationReport report) {
    String all = Amounts.count(findings.size(), "snapshot");
    if (unread > 0) {
      context.fail(
          "Incomplete: %d of %s couldn't be checked. Fix the cause under each ERROR, and verify again."
              .formatted(unread, all));
    }
    if (!bad.isEmpty()) {
      context.fail("Failed: %d of %s. %s".formatted(bad.size(), all, advice()));
    } else if (report.passed()) {
      context.note("Passed: %s, complete and undamaged.".formatted(all));
    } else if (unread == 0) {
      context.fail(
          "Failed: %s complete and undamaged, but not recent enough for --max-age.".formatted(all));
    }
  }

  private String advice() {
    if (context.history().address().isPresent()) {
      return "Don't restore a snapshot that is marked BAD.";
    }
    return bad.stream().allMatch(StoredSnapshotCheck::isOnlyMoved)
        ? "Before you restore a snapshot that was moved, check that its old prefix belongs to the right cluster."
        : "Don't restore a snapshot that is marked BAD, unless it is only archived, or only its receipt (.json metadata file) is missing or unreadable.";
  }
}

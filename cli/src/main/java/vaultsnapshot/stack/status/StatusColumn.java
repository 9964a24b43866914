package vaultsnapshot.stack.status;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.core.errors.AwsErrorResponse;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.stack.check.StackCheck.Result;
import vaultsnapshot.stack.check.StackCheck.StackFinding;
import vaultsnapshot.stack.status.HealthProblem.Severity;

/**
 * One column of a cluster's status, such as its last backup.
 *
 * @param label the short text to show in the column, such as "switched off"
 * @param time when the backup, audit or restore test ran, if the column is about one
 * @param directProblems the problems, apart from those that {@link #problems} derives from findings
 * @param findings the results of extra checks, such as whether the alarms reach somebody
 * @param error the error that the function has logged since that backup or audit, if a problem led
 *     to a search of its log
 */
public record StatusColumn(
    String label,
    Optional<Instant> time,
    List<HealthProblem> directProblems,
    List<StackFinding> findings,
    Optional<LoggedError> error) {
  public static final String OK = "ok";
  static final String UNKNOWN = "unknown";

  StatusColumn(
      String label,
      Optional<Instant> time,
      List<HealthProblem> problems,
      List<StackFinding> findings) {
    this(label, time, problems, findings, Optional.empty());
  }

  static StatusColumn ofLabel(String label) {
    return new StatusColumn(label, /* time= */ Optional.empty(), List.of(), List.of());
  }

  static StatusColumn ofProblem(String label, Severity severity, String message) {
    HealthProblem problem = new HealthProblem(severity, message);
    return new StatusColumn(label, /* time= */ Optional.empty(), List.of(problem), List.of());
  }

  static StatusColumn unknown(IOException failure) {
    return ofProblem(UNKNOWN, Severity.UNKNOWN, withoutRequestId(Failures.message(failure)));
  }

  /** Without AWS's request ID, an error in several columns has one text, and is shown once. */
  private static String withoutRequestId(String message) {
    return message.replaceAll(", " + AwsErrorResponse.REQUEST_ID_PATTERN, "");
  }

  /** Turns a failure into the label "unknown", so that the other columns are still shown. */
  static StatusColumn readOrUnknown(IoSupplier<StatusColumn> reader) throws InterruptedException {
    try {
      return reader.get();
    } catch (IOException failure) {
      return unknown(failure);
    }
  }

  StatusColumn withTime(Instant when) {
    return new StatusColumn(label, Optional.of(when), directProblems, findings, error);
  }

  public List<HealthProblem> problems() {
    List<HealthProblem> problems = new ArrayList<>(directProblems);
    for (StackFinding finding : findings) {
      // A finding has its own scale. FAILED only rates a warning here, because backups still work.
      // A finding's WARNING means that the check couldn't run, so the health is unknown.
      switch (finding.result()) {
        case FAILED -> problems.add(new HealthProblem(Severity.WARNING, finding.text()));
        case WARNING -> problems.add(new HealthProblem(Severity.UNKNOWN, finding.text()));
        case NOTE, NOT_TRIED, PASSED -> {}
      }
    }
    return problems;
  }

  /** Returns advice, and why the log couldn't be searched. */
  List<String> notes() {
    return findings.stream()
        .filter(finding -> finding.result() == Result.NOTE || finding.result() == Result.NOT_TRIED)
        .map(StackFinding::text)
        .toList();
  }

  /**
   * Returns why the column couldn't be read, and its findings that fail {@code check}.
   *
   * @param question the text that completes the sentence "Couldn't check whether ..."
   */
  List<StackFinding> findingsForCheck(String check, String question) {
    Stream<StackFinding> unread =
        directProblems.stream()
            .filter(problem -> problem.severity() == Severity.UNKNOWN)
            .map(problem ->
                new StackFinding(
                    Result.WARNING,
                    check,
                    "Couldn't check whether %s. %s".formatted(question, problem.message())));
    return Stream.concat(unread, findings.stream().filter(StackFinding::isProblem)).toList();
  }

  StatusColumn withoutFindingsPrintedByCheck() {
    return new StatusColumn(
        label,
        time,
        directProblems.stream().filter(problem -> problem.severity() != Severity.UNKNOWN).toList(),
        findings.stream().filter(finding -> !finding.isProblem()).toList(),
        error);
  }
}

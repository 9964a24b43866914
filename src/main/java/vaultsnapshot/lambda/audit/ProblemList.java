package vaultsnapshot.lambda.audit;

import static vaultsnapshot.core.telemetry.LogField.field;

import java.io.IOException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import vaultsnapshot.core.errors.AwsAnswer;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.tasks.IoRunnable;
import vaultsnapshot.core.telemetry.Log;
import vaultsnapshot.lambda.audit.AuditReport.Problem;

/** Collects and logs the problems of an audit, and knows which ones the last audit reported too. */
final class ProblemList {
  private final Log log;
  private final Set<String> known = new HashSet<>();
  private final Map<String, Problem> problems = new LinkedHashMap<>();

  ProblemList(Log log) {
    this.log = log;
  }

  /**
   * Takes the {@link #ids} of the problems that the last audit reported, so that those problems
   * don't count as new.
   */
  void markAsKnown(List<String> ids) {
    known.addAll(ids);
  }

  /**
   * Adds a problem.
   *
   * @param message the problem's description. It must be the same in every audit, or the problem
   *     counts as new each time
   */
  void add(String subject, String message) {
    // Ignore the request ID in S3's messages, which would make the problem new every time.
    String id = subject + ": " + message.replaceAll(AwsAnswer.REQUEST_ID_PATTERN, "");
    if (problems.put(id, new Problem(subject, message)) == null) {
      log.warn(
          "Audit found a problem",
          field("subject", subject),
          field("problem", message),
          field("new", !known.contains(id)));
    }
  }

  /** Runs one check. If the check itself fails, reports that, and the audit continues. */
  void check(String subject, IoRunnable check) throws InterruptedException {
    try {
      check.run();
    } catch (IOException | RuntimeException failure) {
      addFailure(subject, "The audit couldn't check this: ", failure);
    }
  }

  /** Adds a problem whose text ends with the failure's message. */
  void addFailure(String subject, String introduction, Exception failure) {
    log.ifBug("Check of " + subject + " failed unexpectedly", failure);
    add(subject, introduction + Failures.message(failure));
  }

  List<Problem> all() {
    return List.copyOf(problems.values());
  }

  /** Returns an identifier for each problem, which stays the same from one audit to the next. */
  List<String> ids() {
    return List.copyOf(problems.keySet());
  }

  int newCount() {
    return (int) problems.keySet().stream().filter(id -> !known.contains(id)).count();
  }
}

package vaultsnapshot.lambda.audit;

import static vaultsnapshot.core.telemetry.LogField.field;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import vaultsnapshot.core.errors.AwsErrorResponse;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.s3.BucketException;
import vaultsnapshot.core.tasks.IoRunnable;
import vaultsnapshot.core.telemetry.Log;
import vaultsnapshot.core.text.JsonMapper;
import vaultsnapshot.lambda.audit.AuditReport.AuditProblem;

/** Collects and logs the problems of an audit, and knows which ones the last audit reported too. */
final class ProblemList {
  private final Log log;

  /** The keys are the {@link #texts}, so a problem that is added twice counts once. */
  private final Map<String, Entry> problems = new LinkedHashMap<>();

  /** The problems that the last audit reported. */
  private Map<String, List<CodedProblem>> knownBySubject = Map.of();

  /** A problem as the report shows it, and as the next audit recognizes it. */
  private record Entry(AuditProblem problem, CodedProblem codedProblem, boolean isNew) {}

  ProblemList(Log log) {
    this.log = log;
  }

  /**
   * Takes the last audit's record, so that its problems don't count as new. Call it before adding a
   * problem, because each is logged at once as new or known. The constructor can't take the record,
   * because a failure to read it is a problem too.
   */
  void loadKnown(AuditRecord record) {
    if (!problems.isEmpty()) {
      throw new IllegalStateException("Problems were added before the known ones were marked");
    }
    knownBySubject =
        record.codedProblems().stream().collect(Collectors.groupingBy(CodedProblem::subject));
  }

  void add(ProblemCode code, String subject, String message) {
    add(code, subject, /* facts= */ List.of(), message);
  }

  /**
   * Adds a problem. Its code, subject and facts identify it across audits. An added fact, such as a
   * storage class, makes it new. So facts must contain no wording, and nothing that changes by
   * itself.
   */
  void add(ProblemCode code, String subject, List<String> facts, String message) {
    // Ignore the request ID in S3's messages, which differs in every audit.
    String text = subject + ": " + message.replaceAll(AwsErrorResponse.REQUEST_ID_PATTERN, "");
    CodedProblem codedProblem = new CodedProblem(JsonMapper.kebabCase(code), subject, facts);
    boolean isNew =
        knownBySubject.getOrDefault(subject, List.of()).stream()
            .noneMatch(known -> known.covers(codedProblem));

    boolean isDuplicate = problems.containsKey(text);
    problems.put(text, new Entry(new AuditProblem(subject, message), codedProblem, isNew));
    if (!isDuplicate) {
      log.warn(
          "Audit found a problem",
          field("subject", subject),
          field("problem", message),
          field("new", isNew));
    }
  }

  /** If the check throws, reports that and returns false, so that the audit continues. */
  boolean runOrReport(String subject, IoRunnable check) throws InterruptedException {
    try {
      check.run();
      return true;
    } catch (IOException | RuntimeException failure) {
      addFailedCheck(subject, failure);
      return false;
    }
  }

  void addFailedCheck(String subject, Exception failure) {
    addFailure(ProblemCode.CHECK_FAILED, subject, "The audit couldn't check this: ", failure);
  }

  void addFailure(ProblemCode code, String subject, String introduction, Exception failure) {
    log.errorIfBug("Check of " + subject + " failed unexpectedly", failure);
    String cause =
        failure instanceof BucketException bucketFailure
            ? "status=" + bucketFailure.status()
            : "other";
    add(code, subject, List.of(cause), introduction + Failures.message(failure));
  }

  List<AuditProblem> all() {
    return problems.values().stream().map(Entry::problem).toList();
  }

  /** Returns each problem's subject and message, as {@code status} shows them. */
  List<String> texts() {
    return List.copyOf(problems.keySet());
  }

  List<CodedProblem> codedProblems() {
    return problems.values().stream().map(Entry::codedProblem).toList();
  }

  int newCount() {
    return (int) problems.values().stream().filter(Entry::isNew).count();
  }
}

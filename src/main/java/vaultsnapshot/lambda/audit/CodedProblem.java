package vaultsnapshot.lambda.audit;

import java.util.List;
import java.util.Set;

/**
 * Identifies a problem from one audit to the next, whatever its wording.
 *
 * @param code the label of a {@link ProblemCode}. It is text, so that the record of a later release
 *     stays readable after a rollback
 * @param subject the S3 key, S3 prefix or bucket setting that has the problem
 * @param facts what distinguishes it from other problems with this code and subject, such as the
 *     keys of the deleted snapshots
 */
record CodedProblem(String code, String subject, List<String> facts) {
  /** Returns whether the later problem is the same, or what remains after a partial fix. */
  boolean covers(CodedProblem laterProblem) {
    return code.equals(laterProblem.code)
        && subject.equals(laterProblem.subject)
        && Set.copyOf(facts).containsAll(laterProblem.facts);
  }
}

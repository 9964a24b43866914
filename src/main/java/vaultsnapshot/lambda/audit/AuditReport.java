package vaultsnapshot.lambda.audit;

import java.util.List;
import vaultsnapshot.core.text.JsonMapper;

/**
 * The result of an audit.
 *
 * @param cluster the name from {@code CLUSTER_NAME}
 * @param snapshots how many snapshots are stored
 * @param newProblems how many of the problems the last audit didn't report
 * @param readBack keys of the snapshots that were read back
 * @param notReadBack how many snapshots the audit had no time to read back
 */
public record AuditReport(
    String cluster,
    int snapshots,
    List<AuditProblem> problems,
    int newProblems,
    List<String> readBack,
    int notReadBack) {

  /**
   * A problem to fix.
   *
   * @param subject the S3 key, S3 prefix or bucket setting that has the problem
   * @param message what is wrong and how to fix it
   */
  public record AuditProblem(String subject, String message) {}

  public boolean passed() {
    return problems.isEmpty();
  }

  public String toJson() {
    return JsonMapper.formatReport("audited", passed(), this);
  }
}

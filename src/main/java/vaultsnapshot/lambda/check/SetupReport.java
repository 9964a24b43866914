package vaultsnapshot.lambda.check;

import com.google.gson.annotations.SerializedName;
import java.util.List;
import vaultsnapshot.core.text.JsonMapper;

/**
 * The result of {@link SetupCheck}.
 *
 * @param cluster the name from {@code CLUSTER_NAME}
 */
public record SetupReport(String cluster, String toolVersion, List<Check> checks) {
  static final String NEEDS_BACKUP_MESSAGE =
      "This check needs a stored snapshot. Take a backup, then check again.";

  static final String CAPABILITY_CHECK_NAME = "snapshot capability";

  public enum Result {
    PASSED,
    /** Information that doesn't affect the exit code of {@code check}. */
    NOTE,
    /** Backups work, but you should change the setting. */
    WARNING,
    FAILED,
    /** An earlier check failed, no backup exists yet, or the check would use up the token. */
    NOT_TRIED
  }

  /** The result of one check. The finding tells the user what it found, or what to change. */
  public record Check(@SerializedName("check") String name, Result result, String finding) {}

  /**
   * Returns whether a backup would probably succeed. It is false for a token with a use limit,
   * because that token's permission to read snapshots isn't checked.
   */
  public boolean passed() {
    return checks.stream().noneMatch(check -> check.result() == Result.FAILED)
        && checks.stream()
            .anyMatch(check ->
                check.name().equals(CAPABILITY_CHECK_NAME) && check.result() == Result.PASSED);
  }

  public String toJson() {
    return JsonMapper.formatReport("checked", passed(), this);
  }
}

package vaultsnapshot.cli.backups;

import com.google.gson.JsonObject;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.core.archive.VerifiedSnapshot;
import vaultsnapshot.core.catalog.VerificationResult;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.JsonMapper;

/** The result of {@code vault-snapshot verify}. */
record VerificationReport(List<ResultRow> results) {

  /**
   * A snapshot's result, with that of {@code --max-age}.
   *
   * @param time when the snapshot was taken; absent if that is unknown
   * @param ageProblem why the snapshot fails {@code --max-age}. It can still be restored
   */
  public record ResultRow(
      VerificationResult result, Optional<Instant> time, Optional<String> ageProblem) {
    public List<String> problems() {
      return Stream.concat(result.problems().stream(), ageProblem.stream()).toList();
    }
  }

  public boolean passed() {
    return results.stream().allMatch(result -> result.problems().isEmpty());
  }

  public String toJson() {
    List<JsonObject> jsonResults = results.stream().map(VerificationReport::resultToJson).toList();
    return JsonMapper.formatReport("verified", passed(), Map.of("snapshots", jsonResults));
  }

  private static JsonObject resultToJson(ResultRow row) {
    VerificationResult result = row.result();
    return Json.of(
        "key", result.key(),
        "time", row.time().map(Instant::toString),
        "sizeBytes", result.sizeBytes(),
        "raftIndex", result.verified().map(content -> content.meta().index()),
        "raftTerm", result.verified().map(content -> content.meta().term()),
        "entries", result.verified().map(VerifiedSnapshot::entryCount),
        "sha256", result.verified().map(VerifiedSnapshot::sha256),
        "problems", row.problems());
  }
}

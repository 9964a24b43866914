package vaultsnapshot.cli.backups;

import com.google.gson.JsonObject;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.core.archive.VerifiedSnapshot;
import vaultsnapshot.core.catalog.SnapshotResult;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.RecordJson;

/** The result of {@code vault-snapshot verify}. */
record VerificationReport(List<ResultWithTime> results) {

  /**
   * A snapshot's result, with that of {@code --max-age}.
   *
   * @param time when the snapshot was taken; absent if that is unknown
   * @param ageProblem why the snapshot fails {@code --max-age}. It can still be restored
   */
  public record ResultWithTime(
      SnapshotResult result, Optional<Instant> time, Optional<String> ageProblem) {
    public List<String> problems() {
      return Stream.concat(result.problems().stream(), ageProblem.stream()).toList();
    }
  }

  public boolean passed() {
    return results.stream().allMatch(result -> result.problems().isEmpty());
  }

  public String toJson() {
    List<JsonObject> jsonResults = results.stream().map(VerificationReport::resultToJson).toList();
    return RecordJson.formatResult("verified", passed(), Map.of("snapshots", jsonResults));
  }

  private static JsonObject resultToJson(ResultWithTime resultWithTime) {
    SnapshotResult result = resultWithTime.result();
    return Json.of(
        "key", result.key(),
        "time", resultWithTime.time().map(Instant::toString),
        "sizeBytes", result.sizeBytes(),
        "raftIndex", result.content().map(content -> content.meta().index()),
        "raftTerm", result.content().map(content -> content.meta().term()),
        "entries", result.content().map(VerifiedSnapshot::entryCount),
        "sha256", result.content().map(VerifiedSnapshot::sha256),
        "problems", resultWithTime.problems());
  }
}

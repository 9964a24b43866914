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
record VerificationReport(List<ResultWithTime> snapshots) {

  /**
   * A snapshot's result with its time.
   *
   * @param time when the snapshot was taken; absent if that is unknown
   * @param ageProblem why the snapshot fails {@code --max-age}, which is no reason not to restore
   *     it
   */
  public record ResultWithTime(
      SnapshotResult result, Optional<Instant> time, Optional<String> ageProblem) {
    public List<String> problems() {
      return Stream.concat(result.problems().stream(), ageProblem.stream()).toList();
    }
  }

  public boolean passed() {
    return snapshots.stream().allMatch(finding -> finding.problems().isEmpty());
  }

  public String toJson() {
    List<JsonObject> list = snapshots.stream().map(VerificationReport::json).toList();
    return RecordJson.formatResult("verified", passed(), Map.of("snapshots", list));
  }

  private static JsonObject json(ResultWithTime dated) {
    SnapshotResult finding = dated.result();
    return Json.of(
        "key",
        finding.key(),
        "time",
        dated.time().map(Instant::toString),
        "sizeBytes",
        finding.sizeBytes(),
        "raftIndex",
        finding.content().map(content -> content.meta().index()),
        "raftTerm",
        finding.content().map(content -> content.meta().term()),
        "entries",
        finding.content().map(VerifiedSnapshot::entryCount),
        "sha256",
        finding.content().map(VerifiedSnapshot::sha256),
        "problems",
        dated.problems());
  }
}

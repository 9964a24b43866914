package vaultsnapshot.core.catalog;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.core.archive.VerifiedSnapshot;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.RecordJson;

/** The result of {@code vault-snapshot verify}. */
public record VerificationReport(List<SnapshotResult> snapshots) {

  /**
   * The result for one snapshot.
   *
   * @param key the snapshot's S3 key or file path
   * @param content what the verifier found; absent if the snapshot is damaged or can't be read
   * @param problems the reasons not to restore the snapshot
   */
  public record SnapshotResult(
      String key, long sizeBytes, Optional<VerifiedSnapshot> content, List<String> problems) {}

  public boolean passed() {
    return snapshots.stream().allMatch(finding -> finding.problems().isEmpty());
  }

  public String toJson() {
    List<JsonObject> list = snapshots.stream().map(VerificationReport::json).toList();
    return RecordJson.printResult("verified", passed(), Map.of("snapshots", list));
  }

  private static JsonObject json(SnapshotResult finding) {
    return Json.of(
        "key", finding.key(),
        "sizeBytes", finding.sizeBytes(),
        "raftIndex", finding.content().map(content -> content.meta().index()),
        "raftTerm", finding.content().map(content -> content.meta().term()),
        "entries", finding.content().map(VerifiedSnapshot::entries),
        "sha256", finding.content().map(VerifiedSnapshot::sha256),
        "problems", finding.problems());
  }
}

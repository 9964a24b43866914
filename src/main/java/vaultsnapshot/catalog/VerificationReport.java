package vaultsnapshot.catalog;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.archive.VerifiedSnapshot;
import vaultsnapshot.text.RecordJson;

/** The result of {@code vault-snapshot verify}. */
public record VerificationReport(List<Finding> snapshots) {
  public VerificationReport {
    snapshots = List.copyOf(snapshots);
  }

  /**
   * The result for one snapshot.
   *
   * @param key the object's key or the file's path
   * @param content absent if the snapshot is damaged or can't be read
   * @param problems reasons not to restore the snapshot
   */
  public record Finding(
      String key, long sizeBytes, Optional<VerifiedSnapshot> content, List<String> problems) {
    public Finding {
      problems = List.copyOf(problems);
    }
  }

  /** Whether no snapshot has a problem. */
  public boolean passed() {
    return snapshots.stream().allMatch(finding -> finding.problems().isEmpty());
  }

  /** Returns the report as indented JSON. */
  public String toJson() {
    JsonArray list = new JsonArray();
    snapshots.forEach(finding -> list.add(json(finding)));
    return RecordJson.printResult("verified", passed(), Map.of("snapshots", list));
  }

  private static JsonObject json(Finding finding) {
    JsonObject json = new JsonObject();
    json.addProperty("key", finding.key());
    json.addProperty("sizeBytes", finding.sizeBytes());
    finding
        .content()
        .ifPresent(content -> {
          json.addProperty("raftIndex", content.meta().index());
          json.addProperty("raftTerm", content.meta().term());
          json.addProperty("entries", content.entries());
          json.addProperty("sha256", content.sha256());
        });
    json.add("problems", RecordJson.tree(finding.problems()));
    return json;
  }
}

package vaultsnapshot.cli.plan.saved;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import vaultsnapshot.cli.advice.ShellText;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.terminal.ArgumentRedactor;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.JsonMapper;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.saved.ApprovedPlan;
import vaultsnapshot.recovery.saved.PlanMacs;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * A plan that {@code --out} saved, to be reviewed and later applied with {@code --plan}, which
 * recomputes it from the original command's {@code arguments}. The file calls those "request".
 */
public record SavedPlan(
    PlanReport.Operation operation,
    PlanReport.Cluster cluster,
    List<PlanReport.Snapshot> snapshots,
    ApprovedPlan approvedPlan,
    JsonObject arguments) {

  private static final String PLAN_OPTION = "--plan";

  private record Mac(String path, String mac) {}

  public static void write(
      Path file, PlanReport report, JsonObject arguments, PlanMacs macs, Instant now)
      throws ExplainedException {
    requireWritable(file);
    JsonObject json = new PlanJson(report).planDocument();
    Iterator<PlannedChange> changes = report.plan().changes().iterator();
    for (JsonObject entry : Json.objects(json, "changes")) {
      entry.addProperty("mac", macs.macOfChange(changes.next()));
    }
    json.addProperty("excludedMac", macs.macOfExclusions(report.excludedPaths()));
    json.addProperty("savedBy", System.getProperty("user.name", ""));
    json.addProperty("savedAt", now.truncatedTo(ChronoUnit.SECONDS).toString());
    json.add("request", arguments);
    String text = PlanJson.format(json);
    if (text.getBytes(StandardCharsets.UTF_8).length > PlanDocument.MAX_BYTES) {
      throw new ExplainedException("Can't save the plan: it is " + PlanDocument.TOO_LARGE + ".");
    }
    JsonFile.write(file, text);
  }

  /** An existing file must be empty or a plan, so a wrong tab completion can't destroy a key. */
  public static void requireWritable(Path file) throws InvalidInputException {
    if (ArgumentRedactor.looksSecret(file.toString())) {
      throw new InvalidInputException(
          "Can't save the plan", "the file name looks like a token or a key. Choose another name");
    }
    Path directory = file.toAbsolutePath().resolveSibling("");
    if (!Files.isDirectory(directory) || !Files.isWritable(directory)) {
      throw new InvalidInputException(
          "Can't save the plan",
          "the directory of %s doesn't exist or isn't writable".formatted(file));
    }
    if (Files.exists(file)
        && !(Files.isRegularFile(file) && (file.toFile().length() == 0 || isPlan(file)))) {
      throw new InvalidInputException(
          "Can't save the plan",
          "%s exists and is not a saved plan. Choose another name".formatted(file));
    }
  }

  private static boolean isPlan(Path file) {
    try {
      return PlanDocument.read(file, PLAN_OPTION).json().has("request");
    } catch (InvalidInputException notAPlan) {
      return false;
    }
  }

  public static SavedPlan read(Path file, PlanReport.Operation expected)
      throws InvalidInputException {
    PlanDocument document = PlanDocument.read(file, PLAN_OPTION);
    PlanFile planFile = PlanFile.read(file, document, PLAN_OPTION);
    if (!planFile.json().has("request")) {
      throw invalidFileError(
          "%s is not a saved plan. Create one with --out FILE; the output of --json can't be applied"
              .formatted(file));
    }
    SavedPlan savedPlan =
        PlanFile.parseOrRefuse(PLAN_OPTION, () -> of(planFile.report(), document));
    if (savedPlan.operation != expected) {
      throw invalidFileError(
          "%s is a plan for '%s'. Apply it with that command"
              .formatted(file, JsonMapper.kebabCase(savedPlan.operation)));
    }

    return savedPlan;
  }

  private static SavedPlan of(PlanReport report, PlanDocument document) {
    JsonObject json = document.json();
    JsonObject arguments =
        Json.object(json, "request")
            .orElseThrow(() -> new JsonParseException("the request is invalid"));
    Map<FullPath, String> macs = new HashMap<>();
    for (Mac change : document.mapChanges(entry -> JsonMapper.read(entry, Mac.class))) {
      if (macs.put(new FullPath(change.path()), change.mac()) != null) {
        throw new JsonParseException("a path has two changes");
      }
    }
    return new SavedPlan(
        report.operation(),
        report.cluster(),
        report.snapshots(),
        new ApprovedPlan(
            report.plan(),
            macs,
            Set.copyOf(report.excludedPaths()), // All exclusions, also those made at the prompt.
            Json.text(json, "excludedMac")),
        arguments);
  }

  public <T extends Record> T parseArguments(Class<T> type) throws InvalidInputException {
    return PlanFile.parseOrRefuse(PLAN_OPTION, () -> JsonMapper.read(arguments, type));
  }

  /**
   * Fails unless the running cluster has the cluster ID and namespace that the plan was saved for.
   * Its address may differ, for example through a tunnel. A copy of the cluster can have the same
   * ID, so only the user's confirmation guards against applying the plan to a copy.
   */
  public void requireCluster(PlanReport.Cluster actual) throws InvalidInputException {
    // A Vault listener can be configured to hide the ID, so the addresses are the fallback.
    if (!cluster.id().equals(actual.id())
        || (actual.id().isEmpty() && !cluster.address().equals(actual.address()))) {
      throw invalidFileError(
          "the plan is for another cluster: %s (ID %s). VAULT_ADDR points to %s (ID %s). Check VAULT_ADDR"
              .formatted(
                  ShellText.quote(cluster.address()),
                  ShellText.quote(cluster.id()),
                  actual.address(),
                  ShellText.quote(actual.id())));
    }
    if (!cluster.namespace().equals(actual.namespace())) {
      throw invalidFileError(
          "the plan is for another namespace. Set VAULT_NAMESPACE="
              + ShellText.quote(cluster.namespace())
              + ", and BAO_NAMESPACE too if you use it");
    }
  }

  public void requireSnapshots(List<PlanReport.Snapshot> actual) throws InvalidInputException {
    for (int i = 0; i < actual.size(); i++) {
      if (!actual.get(i).sha256().equals(snapshots.get(i).sha256())) {
        throw invalidFileError(
            "%s is not the snapshot that the plan was made from: its SHA-256 differs. Create a new plan with --out"
                .formatted(ShellText.quote(actual.get(i).location())));
      }
    }
  }

  private static InvalidInputException invalidFileError(String problem) {
    return PlanFile.invalidFileError(PLAN_OPTION, problem);
  }

  @Override
  public String toString() {
    return "saved plan";
  }
}

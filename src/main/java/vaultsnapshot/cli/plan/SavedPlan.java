package vaultsnapshot.cli.plan;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import vaultsnapshot.cli.terminal.SecretsInArguments;
import vaultsnapshot.core.config.TextDecoder;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.RecordJson;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.saved.ApprovedPlan;
import vaultsnapshot.recovery.saved.PlanMacs;
import vaultsnapshot.recovery.snapshot.FullPath;

/**
 * A plan in a file.
 *
 * @param request what the command needs to plan again
 */
public record SavedPlan(
    PlanReport.Operation command,
    PlanReport.Cluster cluster,
    List<PlanReport.Snapshot> snapshots,
    ApprovedPlan approved,
    JsonObject request) {
  private static final int MAX_BYTES = 256 << 20;

  private record Header(
      PlanReport.Operation command,
      PlanReport.Cluster cluster,
      List<PlanReport.Snapshot> snapshots,
      List<Mac> changes,
      List<String> excluded,
      Optional<String> excludedMac) {}

  private record Mac(String path, String mac) {}

  public static void write(Path file, PlanReport report, JsonObject request, PlanMacs macs)
      throws ExplainedException {
    requireWritable(file);
    JsonObject json = new PlanJson(report).plan();
    Iterator<PlannedChange> changes = report.plan().changes().iterator();
    for (JsonObject entry : Json.objects(json, "changes")) {
      PlannedChange change = changes.next();
      entry.addProperty("mac", macs.ofChange(change.path(), change.state()));
    }
    json.addProperty("excludedMac", macs.ofExclusions(report.excluded()));
    json.add("request", request);
    JsonFile.write(file, json);
  }

  /** A slip of the shell's completion must not overwrite a snapshot or a file of keys. */
  public static void requireWritable(Path file) throws InvalidInputException {
    if (SecretsInArguments.hasSecret(file.toString())) {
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
      return parse(file).has("request");
    } catch (InvalidInputException other) {
      return false;
    }
  }

  public static SavedPlan read(Path file, PlanReport.Operation expected)
      throws InvalidInputException {
    JsonObject json = parse(file);
    if (Json.wholeNumber(json, "formatVersion")
        .filter(version -> version > PlanJson.FORMAT_VERSION)
        .isPresent()) {
      throw invalid(
          "%s was saved by a newer version of vault-snapshot. Apply it with that version"
              .formatted(file));
    }
    if (!json.has("formatVersion") || !json.has("request") || !json.has("changes")) {
      throw invalid(
          "%s is not a saved plan. Create one with --out FILE; the output of --json can't be applied"
              .formatted(file));
    }
    SavedPlan saved = convert(() -> of(json));
    if (saved.command != expected) {
      throw invalid(
          "%s is a plan for '%s'. Apply it with that command"
              .formatted(file, RecordJson.label(saved.command)));
    }
    if (saved.snapshots.isEmpty()) {
      throw damaged();
    }
    return saved;
  }

  private static SavedPlan of(JsonObject json) {
    Header header = RecordJson.read(json, Header.class);
    JsonObject request =
        Json.object(json, "request")
            .orElseThrow(() -> new JsonParseException("the request is invalid"));
    Map<FullPath, String> macs = new HashMap<>();
    for (Mac change : header.changes()) {
      if (macs.put(new FullPath(change.path()), change.mac()) != null) {
        throw new JsonParseException("a path has two changes");
      }
    }
    return new SavedPlan(
        header.command(),
        header.cluster(),
        header.snapshots(),
        new ApprovedPlan(
            PlanReader.plan(json),
            macs,
            paths(header.excluded()),
            paths(Json.texts(request, "exclude")),
            header.excludedMac()),
        request);
  }

  private static Set<FullPath> paths(List<String> texts) {
    return texts.stream().map(FullPath::new).collect(Collectors.toSet());
  }

  private static JsonObject parse(Path file) throws InvalidInputException {
    byte[] bytes;
    try (InputStream in = Files.newInputStream(file)) {
      bytes = in.readNBytes(MAX_BYTES + 1);
    } catch (IOException unreadable) {
      throw invalid("%s doesn't exist or can't be read".formatted(file));
    }
    if (bytes.length > MAX_BYTES) {
      throw invalid(
          "%s is larger than %d MiB. Save several smaller plans, each for some of the paths"
              .formatted(file, MAX_BYTES >> 20));
    }
    String text = TextDecoder.decode(bytes);
    if (!TextDecoder.isValid(bytes)) {
      throw invalid(
          "%s is not UTF-8 text. Copy the original file, or create a new plan with --out"
              .formatted(file));
    }
    return Json.object(text)
        .orElseThrow(() ->
            invalid(
                "%s is truncated or is not valid JSON. Copy it again, or create a new plan with --out"
                    .formatted(file)));
  }

  public <T extends Record> T request(Class<T> type) throws InvalidInputException {
    return convert(() -> RecordJson.read(request, type));
  }

  private static <T> T convert(Supplier<T> reader) throws InvalidInputException {
    try {
      return reader.get();
    } catch (JsonParseException | DateTimeException | UnsupportedOperationException wrong) {
      throw damaged();
    }
  }

  private static InvalidInputException damaged() {
    return invalid("a field in the file is missing or invalid. Create a new plan with --out");
  }

  /**
   * The address can differ, for example through a tunnel. A copy of the cluster can have the same
   * ID, and then the confirmation is the only guard.
   */
  public void requireCluster(PlanReport.Cluster actual) throws InvalidInputException {
    // A listener can hide the ID.
    if (!cluster.id().equals(actual.id())
        || (actual.id().isEmpty() && !cluster.address().equals(actual.address()))) {
      throw invalid(
          "the plan is for another cluster: %s (ID %s). VAULT_ADDR points to %s (ID %s). Check VAULT_ADDR"
              .formatted(
                  SafeText.word(cluster.address()),
                  SafeText.word(cluster.id()),
                  actual.address(),
                  SafeText.word(actual.id())));
    }
    if (!cluster.namespace().equals(actual.namespace())) {
      throw invalid(
          "the plan is for another namespace. Set VAULT_NAMESPACE="
              + SafeText.word(cluster.namespace()));
    }
  }

  public void requireSnapshots(List<PlanReport.Snapshot> actual) throws InvalidInputException {
    for (int i = 0; i < actual.size(); i++) {
      if (!actual.get(i).sha256().equals(snapshots.get(i).sha256())) {
        throw invalid(
            "%s is not the snapshot that the plan was made from: its SHA-256 differs. Create a new plan with --out"
                .formatted(SafeText.word(actual.get(i).location())));
      }
    }
  }

  private static InvalidInputException invalid(String problem) {
    return new InvalidInputException("--plan", problem + ". Nothing was changed.");
  }

  @Override
  public String toString() {
    return "saved plan";
  }
}

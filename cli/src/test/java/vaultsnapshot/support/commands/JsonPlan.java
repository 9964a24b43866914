package vaultsnapshot.support.commands;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.cli.plan.saved.PlanJson;
import vaultsnapshot.cli.plan.saved.PlanReader;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.JsonMapper;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.support.commands.CommandLineProcess.Result;

/**
 * The output of {@code recover --json} or {@code undo --json}. Tests assert on this instead of on
 * wording.
 */
public record JsonPlan(JsonObject json) {
  /** Building this map fails if two codes have the same name, which scripts couldn't tell apart. */
  private static final Map<String, Note.Code> CODES =
      Note.Code.enums().stream()
          .flatMap(type -> Stream.of(type.getEnumConstants()))
          .map(Note.Code.class::cast)
          .collect(Collectors.toMap(PlanJson::jsonName, code -> code));

  /** Checks the exit code, and that standard output is exactly one document. */
  public static JsonPlan of(Result result, int exitCode) {
    result.assertExitCode(exitCode);
    return parse(result.out());
  }

  public static JsonPlan parse(String text) {
    return new JsonPlan(
        Json.parseObject(text)
            .orElseThrow(() -> new AssertionError("Not one JSON document: " + text)));
  }

  /** Returns the action of each change, by its path. */
  public Map<String, String> changes() {
    return Json.objects(json, "changes").stream()
        .collect(Collectors.toMap(each -> text(each, "path"), each -> text(each, "action")));
  }

  /**
   * Returns the paths of the changes with {@code access}, {@code irreversible} or {@code pause}.
   */
  public List<String> flagged(String flag) {
    return Json.objects(json, "changes").stream()
        .filter(each -> each.get(flag).getAsBoolean())
        .map(each -> text(each, "path"))
        .toList();
  }

  public JsonObject change(String path) {
    return at(path, json, "changes")
        .findFirst()
        .orElseThrow(() -> new AssertionError("No change at " + path + " in " + json));
  }

  /** Returns the paths that the plan skips, or that the result has left, in a category. */
  public List<String> skipped(Skip.Category category) {
    return Stream.concat(
            Json.objects(json, "skipped").stream(), Json.objects(result(), "remaining").stream())
        .filter(each -> text(each, "category").equals(JsonMapper.kebabCase(category)))
        .map(each -> text(each, "path"))
        .distinct()
        .toList();
  }

  /** Returns everything that the plan and the result note about a path. */
  public List<Note> notes(String path) {
    return Stream.concat(
            at(path, json, "changes")
                .flatMap(change -> Json.objects(change, "notes").stream())
                .map(note -> note(note, "code")),
            Stream.concat(at(path, json, "skipped"), at(path, result(), "remaining"))
                .map(skip -> note(skip, "reason")))
        .distinct()
        .toList();
  }

  public List<Note.Code> codes(String path) {
    return notes(path).stream().map(Note::code).toList();
  }

  public List<Note> notices() {
    return Stream.of(json, result())
        .flatMap(part -> Json.objects(part, "notices").stream())
        .map(notice -> note(notice, "code"))
        .toList();
  }

  /** Returns the fields that differ at a path, whether or not they are written. */
  public List<FieldDiff> fields(String path) {
    return Stream.concat(at(path, json, "changes"), at(path, json, "skipped"))
        .flatMap(each -> Json.objects(each, "fields").stream())
        .map(PlanReader::parseField)
        .distinct()
        .toList();
  }

  /** Returns the members, policies and aliases that a change takes from what is at its path now. */
  public List<String> removed(String path) {
    return at(path, json, "changes")
        .flatMap(each ->
            Json.objects(each, each.has("comparedWithCurrent") ? "comparedWithCurrent" : "fields")
                .stream())
        .flatMap(field -> Json.textList(field, "removed").stream())
        .toList();
  }

  public int unchanged() {
    return json.get("unchanged").getAsInt();
  }

  public JsonObject result() {
    return Json.objectOrEmpty(json, "result");
  }

  public String status() {
    return text(result(), "status");
  }

  public List<String> written() {
    return Json.textList(result(), "written");
  }

  private static Stream<JsonObject> at(String path, JsonObject parent, String list) {
    return Json.objects(parent, list).stream().filter(each -> text(each, "path").equals(path));
  }

  private static Note note(JsonObject note, String codeField) {
    return new Note(
        Objects.requireNonNull(CODES.get(text(note, codeField))),
        Json.textList(note, "paths").stream().map(FullPath::new).toList(),
        Json.textList(note, "values"));
  }

  private static String text(JsonObject object, String name) {
    return Json.text(object, name).orElse("");
  }
}

package vaultsnapshot.cli.plan.saved;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.text.JsonMapper;
import vaultsnapshot.recovery.access.AccessChange;
import vaultsnapshot.recovery.access.SecretId;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.plan.SnapshotWarning;
import vaultsnapshot.recovery.plan.UnknownCode;
import vaultsnapshot.recovery.plan.WriteTimes;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * Parses the JSON that {@link PlanJson} writes into a {@link Plan}. It reads each note's code and
 * values, and its stored message only if this version doesn't know the code.
 *
 * <p>People also review the JSON itself, so they rely on derived fields such as {@code
 * irreversible} and a policy's {@code diff}. If such a field was edited to hide a fact, that fact
 * is left out of the plan, so that it doesn't count as reviewed.
 */
public final class PlanReader {
  private static final Map<String, Note.Code> CODES_BY_JSON_NAME =
      Note.Code.enums().stream()
          .flatMap(type -> Stream.of(type.getEnumConstants()))
          .map(Note.Code.class::cast)
          .collect(Collectors.toMap(PlanJson::jsonName, code -> code));

  /** The changes are always empty. Declaring them rejects a value that isn't a list. */
  private record Document(
      List<Change> changes,
      List<Skipped> skipped,
      List<NoteJson> notices,
      Optional<Integer> unchanged) {}

  private record Change(
      String path,
      PlannedChange.Action action,
      boolean access,
      boolean irreversible,
      boolean pause,
      List<JsonObject> fields,
      Optional<List<JsonObject>> comparedWithCurrent,
      List<NoteJson> notes,
      List<Instant> writtenOutside, // Replaces writtenAt if all are outside the incident's times.
      List<Instant> writtenAt,
      Optional<AccessChange.HolderCounts> attachments,
      List<SecretId> secretIds) {
    @Override
    public String toString() {
      return path; // Omits the raw JSON of the fields, which could hold a secret.
    }
  }

  private record Skipped(
      String path,
      Skip.Category category,
      String reason,
      List<String> paths,
      List<String> values,
      Optional<String> message,
      List<JsonObject> fields) {
    NoteJson note() {
      return new NoteJson(reason, paths, values, message);
    }

    @Override
    public String toString() {
      return path; // Omits the raw JSON of the fields, which could hold a secret.
    }
  }

  private record NoteJson(
      String code, List<String> paths, List<String> values, Optional<String> message) {}

  private record Result(
      RunResult.Status status,
      List<String> written,
      List<Skipped> remaining,
      List<NoteJson> notices) {}

  private PlanReader() {}

  /** Throws {@link JsonParseException} if a field is missing or invalid. */
  static Plan parsePlan(PlanDocument file) {
    Document document = JsonMapper.read(file.json(), Document.class);
    return new Plan(
        file.mapChanges(change -> parseChange(JsonMapper.read(change, Change.class))),
        parseSkips(document.skipped()),
        parseNotices(document.notices()),
        document.unchanged().orElse(0));
  }

  static RunResult parseResult(JsonObject json) {
    Result result = JsonMapper.read(json, Result.class);
    return new RunResult(
        result.status(),
        result.written().stream().map(FullPath::new).toList(),
        parseSkips(result.remaining()),
        parseNotices(result.notices()));
  }

  /**
   * Parses plan-wide notices, and rejects any other kind of note. Notices are printed without
   * indentation, so an error note's free text could otherwise imitate lines of the plan.
   */
  private static List<Note> parseNotices(List<NoteJson> entries) {
    List<Note> notes = parseNotes(entries);
    for (Note note : notes) {
      boolean isNotice =
          note.code() instanceof PlanNotice || SnapshotWarning.isSnapshotWarning(note);
      if (!isNotice && !(note.code() instanceof UnknownCode)) {
        throw new JsonParseException("a notice has the code of another kind of note");
      }
    }
    return notes;
  }

  private static PlannedChange parseChange(Change change) {
    return new PlannedChange(
            new FullPath(change.path()),
            change.action(),
            parseUntamperedFields(change.fields()),
            parseNotes(change.notes()).stream()
                .filter(note ->
                    change.irreversible()
                        || !(note.code() instanceof SideEffect effect && effect.isIrreversible()))
                .toList(),
            change.access()
                ? Optional.of(new AccessChange(change.attachments(), change.secretIds()))
                : Optional.empty(),
            change.pause(),
            change.writtenOutside().isEmpty()
                ? new WriteTimes(change.writtenAt(), /* areAllOutsideWindow= */ false)
                : new WriteTimes(change.writtenOutside(), /* areAllOutsideWindow= */ true),
            0)
        .withDiffFromReplacedItem(
            change.comparedWithCurrent().map(PlanReader::parseUntamperedFields));
  }

  private static List<Skip> parseSkips(List<Skipped> entries) {
    return Skip.sortAndMerge(
        entries.stream()
            .map(entry ->
                new Skip(
                    new FullPath(entry.path()),
                    entry.category(),
                    List.of(parseNote(entry.note())),
                    parseUntamperedFields(entry.fields())))
            .toList());
  }

  private static List<FieldDiff> parseUntamperedFields(List<JsonObject> entries) {
    return entries.stream()
        .flatMap(json ->
            Stream.of(parseField(json)).filter(field -> PlanJson.fieldJson(field).equals(json)))
        .toList();
  }

  public static FieldDiff parseField(JsonObject json) {
    if (json.has("sensitive")) {
      return JsonMapper.read(json, FieldDiff.Sensitive.class);
    }
    if (json.has("diff")) {
      return JsonMapper.read(json, FieldDiff.PolicyDocument.class);
    }
    return json.has("added")
        ? JsonMapper.read(json, FieldDiff.ListDiff.class)
        : JsonMapper.read(json, FieldDiff.Value.class);
  }

  private static List<Note> parseNotes(List<NoteJson> entries) {
    return entries.stream().map(PlanReader::parseNote).toList();
  }

  private static Note parseNote(NoteJson entry) {
    Note.Code code = CODES_BY_JSON_NAME.get(entry.code());
    if (code == null) {
      String message =
          entry.message().orElseThrow(() -> new JsonParseException("a note has no message"));
      return new UnknownCode(entry.code()).note(message);
    }
    return new Note(code, entry.paths().stream().map(FullPath::new).toList(), entry.values());
  }
}

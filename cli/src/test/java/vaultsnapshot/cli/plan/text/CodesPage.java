package vaultsnapshot.cli.plan.text;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import vaultsnapshot.cli.plan.saved.PlanJson;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.OmissionReason;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.plan.SnapshotWarning;
import vaultsnapshot.support.GoldenFile;
import vaultsnapshot.support.Repository;

/** Generates the manual's tables of note codes from the first sentence of each message. */
final class CodesPage {
  private static final String PATH = "docs/reference/codes.md";
  private static final String MARKER = "<!-- PlanRendererTest generates the rest. -->\n";

  /** The meanings of the codes whose first sentence doesn't explain them out of context. */
  private static final Map<Note.Code, String> MEANINGS =
      Map.ofEntries(
          entry(
              SideEffect.MATCHED_BY_NAME, "Recovers the membership of OTHER, matched only by name"),
          entry(SideEffect.REATTACHES_QUOTA, "The quota will limit its original mount again"),
          entry(
              OmissionReason.UNCHECKED_REFERENCE, "Your token can't check the reference to OTHER"),
          entry(ItemProblem.ERROR, "An error occurred, which MESSAGE describes"),
          entry(ItemProblem.PATH_SYNTAX, "The path may be mistyped, or has a wildcard"),
          entry(ItemProblem.SAME_NAME_ELSEWHERE, "The snapshot has the same name at OTHER"),
          entry(ItemProblem.QUOTA_FROM_PAUSE, "The snapshot has the quotas of a pause"),
          entry(
              ItemProblem.MOUNT_PATH_TAKEN,
              "The mount can't move back from OTHER, because its path is taken"),
          entry(ItemProblem.UNDELETE_MANUALLY, "VERSIONS may still be scheduled for deletion"),
          entry(ItemProblem.RETRY_WITH_OVERWRITE, "A second run may need --overwrite"),
          entry(
              ItemProblem.VERSION_STILL_HELD,
              "Vault still has version VERSION, from before the snapshot"),
          entry(ItemProblem.ALIAS_IN_USE, "Another entity has a conflicting alias"),
          entry(
              MergeSkipReason.KEPT_FROM_BEFORE_START,
              "The secret isn't part of the incident, and keeps a value from before your start time"),
          entry(
              MergeSkipReason.KEPT_FROM_AFTER_END,
              "The secret isn't part of the incident, and keeps a value from after your end time"),
          entry(
              MergeSkipReason.ROLLED_BACK,
              "The secret is back at a value from before version VERSION, which was current at your start time"),
          entry(
              PlanNotice.VALUES_FROM_BEFORE_START,
              "The secrets in `paths` have values from between the first snapshot and your start time"),
          entry(MergeSkipReason.ALIAS_TAKEN, "Another entity has a conflicting alias"),
          entry(
              SnapshotWarning.OTHER_SEAL_KEY,
              "The snapshot has the seal key KEY, but SNAPSHOT has OTHER_KEY"),
          entry(
              SnapshotWarning.SEAL_KEY_NOT_COMPARED,
              "The snapshot's seal key KEY couldn't be compared with that of earlier snapshots"),
          entry(
              SnapshotWarning.SEAL_KEY_UNCONFIRMED,
              "No earlier snapshot in S3 confirms the seal key KEY"),
          entry(
              PlanNotice.EXACT_KEEPS_IDS, "With --exact, the items would keep their original IDs"),
          entry(
              ItemProblem.IS_NAMESPACE,
              "The path is a whole namespace. If the cluster lacks it, `paths` lists what can be recovered after recreating it"),
          entry(PlanNotice.ADDED_SINCE, "Items that were added since the FROM snapshot are kept"),
          entry(
              PlanNotice.CLUSTER_NEEDS_ATTENTION,
              "Clients may get HTTP 500 or outdated data until you follow the printed instructions"));

  private final Map<String, Map<String, String>> tables = new LinkedHashMap<>();

  void add(String heading, Note.Code code, String message) {
    tables
        .computeIfAbsent(heading, _ -> new TreeMap<>())
        .put(PlanJson.jsonName(code), MEANINGS.getOrDefault(code, firstSentence(message)));
  }

  void assertIsCurrent() throws IOException {
    String page = Files.readString(Repository.file(PATH));
    assertThat(page).contains(MARKER);
    StringBuilder text = new StringBuilder(page.substring(0, page.indexOf(MARKER)) + MARKER);
    tables.forEach((heading, rows) -> {
      text.append("\n### %s\n\n| Code | Meaning |\n|---|---|\n".formatted(heading));
      rows.forEach((code, meaning) -> text.append("| `%s` | %s. |\n".formatted(code, meaning)));
    });
    GoldenFile.assertMatches(PATH, text.toString());
  }

  private static String firstSentence(String message) {
    String sentence = message.replaceFirst("^Warning: ", "").split("[.;](\\s|$)|\\n", 2)[0];
    return sentence.matches("[a-z]+_.*")
        ? sentence
        : Character.toUpperCase(sentence.charAt(0)) + sentence.substring(1);
  }
}

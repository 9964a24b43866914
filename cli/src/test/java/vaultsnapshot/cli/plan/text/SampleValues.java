package vaultsnapshot.cli.plan.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import vaultsnapshot.cli.plan.saved.PlanJson;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.PlanNotice;

/**
 * Names the values of a note code in {@code codes.md}. Messages parse some as numbers, so numbers
 * stand in for them.
 */
record SampleValues(List<String> names) {
  private static final int FIRST_NUMBER = 701;

  static SampleValues of(Note.Code code) {
    if (code == PlanNotice.WHOLE_MOUNTS) {
      return new SampleValues(List.of());
    }
    String names =
        switch (PlanJson.jsonName(code)) {
          case "keeps-version",
              "undeletes",
              "renumbered",
              "from-destroyed-version",
              "key-trimmed",
              "newer-version-unused",
              "newer-version-destroyed",
              "live-version-deleted",
              "live-version-missing",
              "trimmed" ->
              "VERSION";
          case "evicts-versions",
              "undeletes-versions",
              "undelete-manually",
              "destroyed-later",
              "destroyed-versions",
              "removed-versions" ->
              "VERSIONS";
          case "bound-to-revived-secret-ids" -> "ACCESSOR";
          case "reverts-writes" -> "COUNT TIMES";
          case "written-outside",
              "written-after-end",
              "kept-from-before-start",
              "kept-from-after-end",
              "kept-with-other-settings" ->
              "TIMES";
          case "start-version-destroyed" -> "VERSION TIME true";
          case "values-from-before-start" -> "TIME SNAPSHOT true";
          case "deleted-after" -> "DURATION";
          case "expires-at", "scheduled-deletion", "deleted-before-start" -> "TIME";
          case "with-secret-ids",
              "invalidates-secret-ids",
              "without-items",
              "revokes-leases",
              "revokes-certificates",
              "similar-paths",
              "only-deleted-secrets",
              "added-since",
              "has-later-versions",
              "tokens-revoked" ->
              "COUNT";
          case "replaces-credentials",
              "refills-credentials",
              "unsupported-fields",
              "unsupported-restriction",
              "needs-exact",
              "only-fields",
              "may-round-numbers",
              "fields-not-in-snapshot",
              "fields-not-in-version",
              "account-kept",
              "edited-later",
              "edited-beside",
              "metadata-edited-after-run",
              "bound-to-password",
              "bound-to-settings",
              "kept-credentials" ->
              "FIELDS";
          case "takes-alias",
              "deletes-login-entity",
              "token-loses-entity",
              "token-entity-changes" ->
              "ENTITY";
          case "joins-groups", "regains-subgroups" -> "GROUPS";
          case "gains-alias-members", "loses-alias-members", "regains-alias-members" -> "ENTITIES";
          case "whole-mount", "replaces-empty-mount" -> "TYPE";
          case "loses-policies" -> "POLICIES";
          case "with-items", "moves-items-aside" -> "CONTENTS";
          case "issuer-replaced", "plugin-missing" -> "NAME";
          case "cannot-revoke" -> "RULE";
          case "error" -> "MESSAGE";
          case "mount-type-changed" -> "OLD_TYPE NEW_TYPE";
          case "token-policy-changes", "token-loses-policy", "token-gains-denial" -> "POLICY";
          case "server-upgraded" -> "OLD_VERSION NEW_VERSION";
          case "seal-key-unavailable" -> "TYPE KEY";
          case "other-seal-key" -> "KEY SNAPSHOT OTHER_KEY true";
          case "seal-key-not-compared" -> "KEY SNAPSHOT MESSAGE";
          case "seal-key-unconfirmed" -> "KEY true";
          case "doubtful-time", "raft-index-drops", "several-clusters" ->
              "SNAPSHOT INDEX EARLIER_SNAPSHOT HIGHER_INDEX HISTORY FOLDER/";
          case "other-nodes" -> "SNAPSHOT EARLIER_SNAPSHOT FOLDER/";
          case "other-cluster" -> "CLUSTER_ID CLUSTER_NAME";
          case "newer-snapshot", "outdated-items", "items-left-behind" -> "SNAPSHOT";
          case "version-chosen-by-date", "from-live-version", "from-start-version" ->
              "VERSION TIME";
          case "enables-engine" -> "COMMAND";
          case "issued-since" -> "SECRET_ID_COUNT TOKEN_COUNT";
          case "has-newer-version", "written-before-start", "rolled-back" ->
              "VERSION true true TIME";
          case "version-still-held" -> "VERSION true true";
          default -> "UNNAMED UNNAMED UNNAMED";
        };
    return new SampleValues(List.of(names.split(" ")));
  }

  List<String> values() {
    return IntStream.range(0, names.size())
        .mapToObj(i -> names.get(i).equals("true") ? "true" : String.valueOf(FIRST_NUMBER + i))
        .toList();
  }

  String withNames(String message) {
    String named = message;
    for (int i = 0; i < names.size(); i++) {
      named = named.replace(String.valueOf(FIRST_NUMBER + i), names.get(i));
    }
    assertThat(named).as("Name this code's values in SampleValues").doesNotContain("UNNAMED");
    return named;
  }
}

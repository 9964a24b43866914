package vaultsnapshot.recovery.merge;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.plans.SampleMerge.states;
import static vaultsnapshot.support.plans.SampleMerge.undo;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.plans.SampleMerge;
import vaultsnapshot.support.plans.SampleState;

/** {@link SampleState} and {@link SampleMerge} explain the tables. */
final class SecretMergeTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # from                      | to                          | now                         | result
          secret A s 1                | secret A s 2                | =                           | write a/s 1
          secret A s 1                | secret A s 1                | secret A s 2                | ''
          secret A s 1 version:1      | secret A s 2 version:2      | secret A s 2 version:2 destroyed:1 | DESTROYED_LATER a/s (1)
          secret A s 1 version:1      | secret A s 2 version:2      | secret A s 1 version:3 destroyed:1 | ''
          secret A s 1 version:1      | secret A s 2 version:2 destroyed:1 | =                    | write a/s 1
          secret A s 1                | secret A s 1                | ''                          | ''
          secret A s 1                | secret A s 2                | secret A s 1                | ''
          secret A s 1                | secret A s 2                | secret A s 3                | EDITED_LATER a/s (value)
          secret A s 1                | secret A s 2                | ''                          | DELETED_LATER a/s
          secret A s 1 version:1      | secret A s 1 version:2      | =                           | ''
          secret A s 1 version:1      | secret A s - version:1 ends | =                           | write a/s 1
          secret A s 1 max_versions=1 | secret A s 1 max_versions=2 | secret A s 3 max_versions=2 | write a/s max_versions=1
          secret A s 1 max_versions=1 | secret A s 2 max_versions=1 | secret A s 2 max_versions=3 | write a/s 1 max_versions=3
          """)
  void valueIsOneField(String from, String to, String now, String result) {
    assertThat(undo(states("engine A a/", from, to, now))).isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # from                      | to | now          | result
          secret A s 1 max_versions=1 | '' | =            | create a/s 1 max_versions=1
          secret A s 1                | '' | secret A s 1 | ''
          secret A s 1                | '' | secret A s 2 | CREATED_AGAIN a/s
          # The old value was put back by hand, without the settings.
          secret A s 1 max_versions=1 | '' | secret A s 1 | write a/s max_versions=1
          # A secret whose newest version was already deleted differs from one that has only settings.
          secret A s - version:1      | '' | =            | ALREADY_DELETED a/s
          secret A s - max_versions=1 | '' | =            | create a/s max_versions=1
          """)
  void deletedSecretComesBack(String from, String to, String now, String result) {
    assertThat(undo(states("engine A a/", from, to, now))).isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # from                      | to                          | now                         | result
          secret A s 1 version:1      | secret A s 1 version:2 ends | =                           | write a/s 1
          secret A s 1 version:1      | secret A s 1 version:2 ends | secret A s 1 version:3      | ''
          secret A s 1 version:1      | secret A s 1 version:2 ends | secret A s - version:2 ends | ''
          secret A s 1 version:1 ends | secret A s 1 version:2 ends | =                           | ''
          """)
  void onlyANewVersionTakesBackAPlannedDeletion(String from, String to, String now, String result) {
    assertThat(undo(states("engine A a/", from, to, now))).isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # from                             | to                                             | now | result
          secret A s 1 version:3 destroyed:1 | secret A s 1 version:3 destroyed:1 destroyed:2 | =   | DESTROYED_VERSIONS a/s (2)
          secret A s 1 version:3             | secret A s - version:3 destroyed:3             | =   | write a/s 1
          """)
  void destroyedOlderVersionsAreNamed(String from, String to, String now, String result) {
    assertThat(undo(states("engine A a/", from, to, now))).isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # from                              | to                        | now                       | options             | result
          engine A a/; secret A s 1           | engine A a/; secret A s 2 | engine A b/; secret A s 2 | ''                  | write a/s 1
          engine A a/; secret A s 1           | engine A b/; secret A s 2 | =                         | path:b/s            | write a/s 1
          engine A a/; secret A s 1           | engine A a/; secret A s 2 | engine B a/; secret B s 2 | ''                  | ENGINE_DISABLED a/s (a/)
          engine A a/; secret A s 1           | ''                        | =                         | ''                  | enable a/
          engine A a/; secret A s - version:1 | ''                        | engine A a/               | ''                  | ''
          # A deleted engine is one line of diff, with all its secrets.
          engine A a/; secret A s 1           | ''                        | engine A a/               | line:a/             | create a/s 1
          engine A a/; secret A s 1           | ''                        | engine A a/               | line:a/ exclude:a/s | ''
          engine A a/; secret A s 1           | ''                        | engine A a/               | line:b/             | ''
          engine A a/; secret A s 1           | engine A a/               | =                         | line:a/             | ''
          """)
  void secretFollowsItsEngine(String from, String to, String now, String options, String result) {
    assertThat(undo(states(from, to, now), options)).isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # from                    | to                        | now                       | options | result
          engine A a/; secret A s 1 | engine A a/; secret A s 2 | engine A a/ in:n          | ''      | ENGINE_ELSEWHERE a/s (a/)
          engine A a/; secret A s 1 | engine A a/ in:n          | =                         | ''      | move n/a/ to a/
          engine A a/; secret A s 1 | engine A a/ in:n          | engine A a/; secret A s 2 | ''      | NOT_COMPARED a/s
          engine A a/; secret A s 1 | engine A a/ in:n          | engine A a/; secret A s 1 | ''      | ''
          """)
  void engineInAnotherNamespaceIsNotWritten(
      String from, String to, String now, String options, String result) {
    assertThat(undo(states("namespace n", from, to, now), options)).isEqualTo(result);
  }

  @Test
  void hashesShowWhichEntriesOfAValueDiffer() {
    SecretState secret = SampleState.of("secret A s -").secret("As").orElseThrow();

    SecretState old = secret.withHashesOf(Json.of("user", "ann", "password", "a"));
    SecretState now = secret.withHashesOf(Json.of("user", "ann", "password", "b"));

    assertThat(now.valueHash()).isNotEqualTo(old.valueHash());
    assertThat(now.entryHashes().get("user")).isEqualTo(old.entryHashes().get("user"));
    assertThat(now.entryHashes().get("password")).isNotEqualTo(old.entryHashes().get("password"));
  }

  @ParameterizedTest
  @CsvSource({"-, ''", "1, DELETED_LATER a/s"})
  void removalAfterARunConflictsOnlyWithAFormerValue(String former, String result) {
    MergeInputs inputs =
        states(
            "engine A a/",
            "secret A s %s version:1".formatted(former),
            "secret A s 2 version:2",
            "");

    assertThat(SampleMerge.revert(inputs, "")).isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # to                                      | result
          secret A s - version:1 ends:9             | EXPIRED a/s
          secret A s - version:1 ends:5             | write a/s 1
          secret A s - version:1 ends:9 destroyed:1 | write a/s 1
          secret A s 1 version:1 ends:9             | ''
          """)
  void valueThatExpiredOnScheduleStaysDeleted(String to, String result) {
    assertThat(undo(states("engine A a/", "secret A s 1 version:1 ends:9", to, "=")))
        .isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # now                         | result
          secret A s - version:2 ends:9 | write a/s 1
          secret A s - version:2 ends:5 | EDITED_LATER a/s (value)
          """)
  void deletionOfARunsVersionIsLaterWorkButItsExpiryIsNot(String now, String result) {
    MergeInputs inputs =
        states("engine A a/", "secret A s 1 version:1", "secret A s 2 version:2 ends:9", now);

    assertThat(SampleMerge.revert(inputs, "")).isEqualTo(result);
    assertThat(undo(inputs)).isEqualTo("EDITED_LATER a/s (value)");
  }

  @Test
  void revivedSecretKeepsItsLaterMetadata() {
    MergeInputs inputs =
        states(
            "engine A a/",
            "secret A s - max_versions=1",
            "secret A s 1 max_versions=2",
            "secret A s 1 max_versions=3");

    assertThat(SampleMerge.revert(inputs, ""))
        .isEqualTo("METADATA_EDITED_AFTER_RUN a/s (max_versions)");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # to                                              | is from a destroyed version
          secret A s 2 version:2 destroyed:1                | true
          secret A s 2 version:2                            | false
          secret A s 1 version:2 destroyed:1 max_versions=2 | false
          """)
  void writeSaysWhetherItRevivesADestroyedValue(String to, boolean isDestroyed) {
    MergeResult merge =
        MergeResult.of(
            states("engine A a/", "secret A s 1 version:1", to, "="), SampleMerge.selection(""));

    assertThat(((WantedWrite.KvSecret) merge.wantedWrites().getFirst()).isFromDestroyedVersion())
        .isEqualTo(isDestroyed);
  }
}

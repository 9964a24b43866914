package vaultsnapshot.recovery.merge;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.plans.SampleMerge.describe;
import static vaultsnapshot.support.plans.SampleMerge.recover;
import static vaultsnapshot.support.plans.SampleMerge.states;
import static vaultsnapshot.support.plans.SampleMerge.undo;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.support.plans.SampleMerge;
import vaultsnapshot.support.plans.SampleState;

/** {@link SampleState} and {@link SampleMerge} explain the tables. */
final class IdentityMergeTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # from          | to                     | now                    | result
          entity A ann +a | entity A ann +b        | =                      | A ann +a
          entity A ann +a | entity A ann +b        | entity A ann +b +c     | A ann +a +c
          entity A ann +a | entity A ann +b        | entity A ann +a        | ''
          entity A ann +a | entity A ann +b        | ''                     | DELETED_LATER entity/ann
          entity A ann +a | entity A ann +a        | ''                     | ''
          entity A ann #1 | entity A ann #2 +admin | entity A ann #3 +admin | A ann #3; EDITED_LATER entity/ann (metadata)
          entity A ann    | entity A bob disabled  | =                      | A ann
          entity A ann    | entity A ann disabled  | entity A bob disabled  | EDITED_LATER entity/ann (disabled)
          group G g +a #1 | group G h +b #2        | =                      | G g +a #1
          """)
  void settingsAreMergedFieldByField(String from, String to, String now, String result) {
    assertThat(undo(states(from, to, now))).isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # from                     | to                           | now                                        | result
          entity A ann; entity B bob | entity A bob; entity B ann   | =                                          | A ann; B bob
          entity A ann               | entity A bob disabled +admin | entity A bob disabled +admin; entity C Ann | A bob disabled; NAME_TAKEN entity/ann (entity/Ann)
          entity A ann; entity B bob | entity A cy; entity B ann    | entity A cy; entity B ann; entity C bob    | NAME_TAKEN entity/ann (entity/ann); NAME_TAKEN entity/bob (entity/bob)
          entity A ann; entity B bob | entity B ann                 | =                                          | A ann; B bob
          entity A ann; entity B bob | entity B ann                 | entity B ann; entity C bob                 | NAME_TAKEN entity/ann (entity/ann); NAME_TAKEN entity/bob (entity/bob)
          """)
  void namesStayUnique(String from, String to, String now, String result) {
    assertThat(undo(states(from, to, now))).isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # from          | to                         | now                        | options   | result
          entity A ann +a | ''                         | =                          | ''        | A ann +a
          entity A ann +a | ''                         | entity A ann +b            | ''        | ''
          entity A ann    | ''                         | entity B ann               | ''        | CREATED_AGAIN entity/ann
          entity A ann    | entity B ann               | =                          | ''        | A ann; remove B for entity/ann
          entity A ann    | entity B ann               | =                          | refused:B | ''
          entity A ann    | entity B ann               | entity C ann               | ''        | CREATED_AGAIN entity/ann
          entity A ann    | entity B ann               | ''                         | ''        | DELETED_LATER entity/ann
          entity A ann    | entity B ann               | entity B bob               | ''        | A ann
          entity A ann    | entity B ann               | entity B ann +b            | ''        | SUCCESSOR_EDITED entity/ann
          entity A ann    | entity B ann               | entity B ann y=ann         | ''        | SUCCESSOR_EDITED entity/ann
          entity A ann    | entity B ann               | entity B ann; group G g @B | ''        | SUCCESSOR_EDITED entity/ann
          # Deleting the other end of a membership is no edit.
          entity A ann    | entity B ann; group G g @B | entity B ann               | ''        | A ann; remove B for entity/ann
          """)
  void onlyTheIncidentsUneditedSuccessorGivesWay(
      String from, String to, String now, String options, String result) {
    assertThat(undo(states(from, to, now), options)).isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # from               | to                   | now                  | options                    | result
          entity A ann mfa:m:1 | ''                   | =                    | ''                         | A ann old-mfa:m
          entity A ann mfa:m:1 | entity A ann         | =                    | ''                         | KEPT_CREDENTIALS entity/ann (MFA secret)
          entity A ann mfa:m:1 | entity A ann         | entity A ann mfa:m:1 | ''                         | ''
          entity A ann mfa:m:1 | entity A ann mfa:m:1 | entity A ann         | ''                         | ''
          entity A ann mfa:m:1 | entity A ann mfa:m:2 | =                    | old-credentials:entity/ann | A ann old-mfa:m
          entity A ann mfa:m:1 | entity A ann         | entity A ann mfa:n:2 | old-credentials:entity/ann | A ann old-mfa:m old-mfa:n
          """)
  void mfaSecretsAreCredentials(String from, String to, String now, String options, String result) {
    assertThat(undo(states(from, to, now), options)).isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # snapshot      | now             | options                 | result
          entity A ann +a | ''              | ''                      | A ann +a
          entity A ann +a | ''              | path:group/             | ''
          entity A ann +a | entity A ann +b | ''                      | ''
          entity A ann +a | entity A ann +b | old-ids                 | ''
          entity A ann +a | entity A ann +b | overwrite               | A ann +a
          # A namesake gives way only to an original that gets its old ID.
          entity A ann +a | entity B ann +b | ''                      | CREATED_AGAIN entity/ann
          entity A ann +a | entity B ann +b | old-ids                 | CREATED_AGAIN entity/ann
          entity A ann +a | entity B ann +b | overwrite               | CREATED_AGAIN entity/ann
          entity A ann +a | entity B ann +b | overwrite old-ids       | A ann +a; remove B for entity/ann
          # A true copy stands for its original, unless that comes back itself.
          entity A ann +a | entity B ann +a | ''                      | ''
          entity A ann +a | entity B ann +a | overwrite               | ''
          entity A ann +a | entity B ann +a | overwrite old-ids       | A ann +a; remove B for entity/ann
          # Another cluster shares only names with this one.
          entity A ann +a | entity B ann +b | other-cluster           | ''
          entity A ann +a | entity B ann +b | other-cluster overwrite | B ann +a
          """)
  void recoverChangesWhatExistsOnlyIfItOverwrites(
      String snapshot, String now, String options, String result) {
    assertThat(describe(recover(snapshot, now, options).mergeResult())).isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # now                        | result
          entity A ann mfa:m:2         | A ann old-mfa:m
          entity A ann mfa:m:3         | KEPT_CREDENTIALS entity/ann (MFA secret)
          entity A ann mfa:m:2 mfa:n:3 | KEPT_CREDENTIALS entity/ann (MFA secret)
          entity A ann                 | KEPT_CREDENTIALS entity/ann (MFA secret)
          """)
  void revertKeepsMfaSecretsThatChangedAfterTheRun(String now, String result) {
    MergeInputs inputs = states("entity A ann mfa:m:1", "entity A ann mfa:m:2", now);

    assertThat(SampleMerge.revert(inputs, "old-credentials:entity/ann")).isEqualTo(result);
  }

  @Test
  void entityThatWasRenamedToADeletedOneIsNotRemoved() {
    assertThat(undo(states("entity A ann; entity B bob", "entity B ann", "entity B ann +later")))
        .isEqualTo("A ann; B bob +later");
  }
}

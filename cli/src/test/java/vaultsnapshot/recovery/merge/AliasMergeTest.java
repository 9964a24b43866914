package vaultsnapshot.recovery.merge;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.plans.SampleMerge.describe;
import static vaultsnapshot.support.plans.SampleMerge.recover;
import static vaultsnapshot.support.plans.SampleMerge.states;
import static vaultsnapshot.support.plans.SampleMerge.undo;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.IdentityChange;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;
import vaultsnapshot.support.plans.SampleMerge;
import vaultsnapshot.support.plans.SampleState;

/** {@link SampleState} and {@link SampleMerge} explain the tables. */
final class AliasMergeTest {
  private static final String SENSITIVE = "login M m/ config.case_sensitive_alias=true;";
  private static final String INSENSITIVE = "login M m/ config.case_sensitive_alias=false;";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # from               | to and now                       | result
          entity A ann x=M/Kim | entity B bob y=M/kim             | A ann x=M/Kim
          entity A ann x=M/Kim | entity L entity_0123abcd y=M/kim | A ann x=M/Kim
          entity A ann x=M/Kim | entity L entity_0123abcd y=M/Kim | A ann x=M/Kim; remove L for entity/ann
          group G g x=M/Devs   | group H h y=M/devs               | G g x=M/Devs
          # AppRole still ignores case.
          entity A ann x=Kim   | entity L entity_0123abcd y=kim   | A ann x=Kim; remove L for entity/ann
          """)
  void caseSensitiveAuthMethodHasAnAliasForEachSpelling(String from, String to, String result) {
    assertThat(undo(states(SENSITIVE, from, to, "="))).isEqualTo(result);
    assertThat(describe(recover(SENSITIVE + from, SENSITIVE + to, "old-ids").mergeResult()))
        .isEqualTo(result);
  }

  @Test
  void caseIsIgnoredIfAnyStateIgnoresIt() {
    String old = "entity A ann x=M/Kim";
    String now = "entity B bob y=M/kim";

    assertThat(undo(states(SENSITIVE + old, SENSITIVE, INSENSITIVE + now))).contains("ALIAS_TAKEN");
    assertThat(undo(states(INSENSITIVE + old, INSENSITIVE, SENSITIVE + now)))
        .contains("ALIAS_TAKEN");
  }

  @Test
  void pauseAcceptsTwoSpellingsOfACaseSensitiveAlias() {
    String other = "entity B bob y=M/kim";
    MergeInputs inputs = states(SENSITIVE, "entity A ann x=M/Kim;" + other, other, "=");
    String prefix = inputs.now.activeMount("identity").orElseThrow().storagePrefix();
    Optional<Identity> wanted = inputs.before.identitiesIn(prefix).get("A");
    List<IdentityChange> changes =
        List.of(new IdentityChange("", prefix, "A", Optional.empty(), wanted));
    IdentityStore stored = SampleState.of(other).identitiesIn(prefix);

    assertThat(stored.withChanges(changes).duplicateIds()).isEmpty();
  }

  @Test
  void pauseRefusesTwoSpellingsIfTheAuthMethodWasTunedSinceThePlan() {
    MergeInputs inputs = states(SENSITIVE, "entity A ann x=M/Kim", "", "=");
    String prefix = inputs.now.activeMount("identity").orElseThrow().storagePrefix();
    Optional<Identity> wanted = inputs.before.identitiesIn(prefix).get("A");
    List<IdentityChange> changes =
        List.of(new IdentityChange("", prefix, "A", Optional.empty(), wanted));
    ClusterState tuned = SampleState.of(INSENSITIVE + "entity B bob y=M/kim");

    assertThat(tuned.identitiesIn(prefix).withChanges(changes, tuned.aliasCase()).duplicateIds())
        .containsExactlyInAnyOrder("A", "B");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # from               | to                   | now                  | result
          entity A ann x=ann   | entity A ann         | =                    | A ann x=ann
          entity A ann x=ann   | entity A ann         | entity A ann y=M/ann | A ann x=ann y=M/ann
          entity A ann x=ann   | entity A ann x=ann   | entity A ann         | ''
          entity A ann x=ann   | entity A ann x=bob   | =                    | A ann x=ann
          entity A ann x=ann   | entity A ann x=bob   | entity A ann x=ann   | ''
          entity A ann x=ann   | entity A ann x=bob   | entity A ann x=cy    | EDITED_LATER entity/ann (aliases)
          entity A ann x=ann   | entity A ann x=bob   | entity A ann         | EDITED_LATER entity/ann (aliases)
          entity A ann x=ann#1 | entity A ann x=ann#2 | =                    | A ann x=ann#1
          group G g x=devs     | ''                   | =                    | G g x=devs
          # The accident has created the alias again.
          entity A ann x=ann   | entity A ann y=ann   | =                    | A ann x=ann
          entity A ann x=ann   | entity A ann y=ann   | entity A ann         | EDITED_LATER entity/ann (aliases)
          entity A ann x=ann   | entity A ann y=bob   | entity A ann         | A ann x=ann
          # The alias was repaired by hand.
          entity A ann x=ann   | entity A ann         | entity A ann y=ann   | ''
          entity A ann x=ann   | entity A ann x=bob   | entity A ann y=ann   | ''
          entity A ann x=ann   | entity A ann x=bob   | entity A ann y=ann; entity B bob x=bob | ''
          """)
  void eachAliasCountsAlone(String from, String to, String now, String result) {
    assertThat(undo(states("login M m/", from, to, now))).isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # from       | to                               | now                | options                            | result
          entity A ann | entity A ann x=ann               | =                  | ''                                 | A ann
          entity A ann | entity A ann x=ann               | entity A ann       | ''                                 | ''
          entity A ann | entity A ann x=ann               | entity A ann x=bob | ''                                 | EDITED_LATER entity/ann (aliases)
          entity A ann | entity A ann x=ann               | =                  | path:group/                        | ''
          entity A ann | entity A ann x=ann               | =                  | exclude:auth/approle               | LINK_LEFT_OUT entity/ann (auth/approle/)
          entity A ann | entity A ann; entity B bob x=bob | =                  | ''                                 | ''
          entity A ann | entity A ann x=ann local         | =                  | path:identity/entity-alias/id/x    | A ann
          entity A ann | entity A ann x=ann local         | =                  | exclude:identity/entity-alias/id/x | ''
          """)
  void addedAliasGoes(String from, String to, String now, String options, String result) {
    assertThat(undo(states(from, to, now), options)).isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # from                           | to                               | now                | options            | result
          entity A ann x=ann; entity B bob | entity A ann; entity B bob x=ann | =                  | path:entity/ann    | A ann x=ann; B bob
          entity A ann x=ann; entity B bob | entity A ann; entity B bob x=ann | =                  | path:entity/bob    | A ann x=ann; B bob
          entity A ann x=ann; entity B bob | entity A ann; entity B bob x=ann | =                  | path:group/        | ''
          entity A ann x=ann; entity B bob | entity A ann; entity B bob x=ann | =                  | exclude:entity/ann | ''
          entity A ann x=ann; entity B bob | entity A ann; entity B bob x=ann | =                  | exclude:entity/bob | LINK_LEFT_OUT entity/ann (entity/bob)
          # The old owner was deleted later, and the login mustn't keep the new owner's permissions.
          entity A ann x=ann; entity B bob | entity A ann; entity B bob x=ann | entity B bob x=ann | ''                 | B bob
          # The accident has merged two entities.
          entity A ann x=ann; entity B bob | entity B bob <A x=ann            | =                  | ''                 | A ann x=ann; B bob
          entity A ann x=ann; entity B bob | entity B bob <A x=ann            | =                  | path:entity/bob    | LINK_LEFT_OUT entity/bob (entity/ann)
          """)
  void movedAliasBelongsToBothOwners(
      String from, String to, String now, String options, String result) {
    assertThat(undo(states(from, to, now), options)).isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # from             | to                                      | now                                          | options   | result
          entity A ann x=ann | ''                                      | entity L entity_0123abcd y=ann               | ''        | A ann x=ann; remove L for entity/ann
          entity A ann x=ann | ''                                      | entity L entity_0123abcd y=ann               | refused:L | A ann; ALIAS_TAKEN entity/ann (entity/entity_0123abcd auth/approle/)
          entity A ann x=ann | ''                                      | entity L entity_0123abcd y=ann +dev          | ''        | A ann; ALIAS_TAKEN entity/ann (entity/entity_0123abcd auth/approle/)
          entity A ann x=ann | ''                                      | entity L entity_0123abcd y=ann mfa:m:1       | ''        | A ann; ALIAS_TAKEN entity/ann (entity/entity_0123abcd auth/approle/)
          entity A ann x=ann | ''                                      | entity L entity_0123abcd y=ann z=M/ann       | ''        | A ann; ALIAS_TAKEN entity/ann (entity/entity_0123abcd auth/approle/)
          entity A ann x=ann | ''                                      | entity L entity_0123abcd y=ann; group G g @L | ''        | A ann; ALIAS_TAKEN entity/ann (entity/entity_0123abcd auth/approle/)
          entity A ann x=ann | entity L entity_0123abcd y=ann disabled | =                                            | ''        | A ann; ALIAS_TAKEN entity/ann (entity/entity_0123abcd auth/approle/)
          """)
  void onlyAnUntouchedEntityFromALoginGivesWay(
      String from, String to, String now, String options, String result) {
    assertThat(undo(states("login M m/", from, to, now), options)).isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # from                                 | to                                     | now                                                 | result
          entity A ann x=ann                     | entity B bob y=ann                     | =                                                   | A ann x=ann; B bob
          entity A ann x=ann                     | entity B bob y=ann                     | entity B bob +b y=ann                               | A ann; ALIAS_TAKEN entity/ann (entity/bob auth/approle/)
          entity A ann x=ann                     | ''                                     | entity B bob y=ANN                                  | A ann; ALIAS_TAKEN entity/ann (entity/bob auth/approle/)
          entity A ann x=ann                     | entity B ann y=ann                     | =                                                   | A ann x=ann; remove B for entity/ann
          entity A ann x=ann                     | entity A ann                           | entity A ann y=other                                | ALIAS_TAKEN entity/ann (entity/ann auth/approle/)
          entity A ann x=ann; entity B bob y=bob | entity A ann x=bob; entity B bob y=ann | =                                                   | A ann x=ann; B bob y=bob
          # An alias that can't go back blocks the next one.
          entity A ann x=ann; entity B bob y=bob | entity A ann; entity B bob y=ann       | entity A ann; entity B bob y=ann; entity C cy z=bob | ALIAS_TAKEN entity/ann (entity/bob auth/approle/); ALIAS_TAKEN entity/bob (entity/cy auth/approle/)
          """)
  void noLoginGetsTwoOwners(String from, String to, String now, String result) {
    assertThat(undo(states(from, to, now))).isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # from                           | to                       | now | options         | result
          login M m/; entity A ann x=M/ann | entity A ann             | =   | path:auth/m     | A ann x=M/ann; enable auth/m/
          login M m/; entity A ann x=M/ann | entity A ann             | =   | path:group/     | ''
          login M m/; entity A ann x=M/ann | entity A ann             | =   | path:entity/ann | LINK_LEFT_OUT entity/ann (auth/m/)
          login M m/; entity A ann x=M/ann | login M m/; entity A ann | =   | path:auth/m     | ''
          login M m/; entity A ann x=M/ann | login M m/; entity A ann | =   | exclude:auth/m  | LINK_LEFT_OUT entity/ann (auth/m/)
          entity A ann x=gone/ann          | ''                       | =   | ''              | A ann; LINK_LEFT_OUT entity/ann (gone)
          # The user needs the new alias for as long as the old one has no login method.
          login M m/; entity A ann x=M/ann | entity A ann y=ann       | =   | path:entity/ann | LINK_LEFT_OUT entity/ann (auth/m/)
          login M m/; entity A ann x=M/ann | entity A ann y=bob       | =   | path:entity/ann | A ann; LINK_LEFT_OUT entity/ann (auth/m/)
          login M m/; entity A ann x=M/ann | entity A ann y=ann       | =   | ''              | A ann x=M/ann; enable auth/m/
          """)
  void aliasNeedsItsAuthMethod(String from, String to, String now, String options, String result) {
    assertThat(undo(states(from, to, now), options)).isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # snapshot               | now                            | options                 | result
          entity A ann x=ann       | ''                             | ''                      | A ann =ann
          entity A ann x=ann       | ''                             | path:group/             | ''
          entity A ann x=ann       | entity A ann y=bob             | ''                      | ''
          entity A ann x=ann       | entity A ann y=bob             | overwrite               | A ann =ann
          entity A ann x=ann       | entity B ann y=ann             | overwrite               | ''
          entity A ann x=ann       | entity B ann +b                | old-ids                 | CREATED_AGAIN entity/ann
          entity A ann x=ann       | entity B bob y=ann             | ''                      | A ann; ALIAS_TAKEN entity/ann (entity/bob auth/approle/)
          entity A ann x=ann       | entity B bob x=ann             | old-ids                 | A ann; ALIAS_TAKEN entity/ann (entity/bob auth/approle/)
          entity A ann x=ann       | entity B bob x=ann             | overwrite old-ids       | A ann x=ann; B bob
          entity A ann x=ann       | entity L entity_0123abcd y=ann | ''                      | A ann =ann; remove L for entity/ann
          # A local alias is an item of its own.
          entity A ann x=ann local | entity A ann                   | old-ids                 | A ann x=ann
          entity A ann x=ann local | entity A ann                   | old-ids path:entity/ann | ''
          entity A ann x=ann local | entity A ann x=bob local       | old-ids                 | ''
          """)
  void recoverTakesAnAliasAwayOnlyIfItOverwrites(
      String snapshot, String now, String options, String result) {
    assertThat(describe(recover(snapshot, now, options).mergeResult())).isEqualTo(result);
  }
}

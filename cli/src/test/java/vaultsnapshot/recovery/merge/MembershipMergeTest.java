package vaultsnapshot.recovery.merge;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.plans.SampleMerge.describe;
import static vaultsnapshot.support.plans.SampleMerge.recover;
import static vaultsnapshot.support.plans.SampleMerge.states;
import static vaultsnapshot.support.plans.SampleMerge.undo;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.support.plans.SampleMerge;
import vaultsnapshot.support.plans.SampleState;

/** {@link SampleState} and {@link SampleMerge} explain the tables. */
final class MembershipMergeTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # from                  | to                      | now          | result
          group G g @A            | group G g @B            | =            | G g @A
          group G g @A            | group G g               | group G g @B | G g @A @B
          group G g @A            | group G g @B            | group G g @A | ''
          group G g @A            | group G g @A            | group G g    | ''
          group G g @A @B         | ''                      | =            | G g @A @B
          group G g ^H; group H h | group G g; group H h ^G | =            | G g ^H; H h
          # A group that the accident has added keeps its entities, but no place among the old groups.
          group G g               | group G g; group N n @A | =            | ''
          group G g               | group G g; group N n ^G | =            | N n
          group G g               | group G g ^N; group N n | =            | G g
          # A group still names the deleted parent that the accident gave it.
          group G g; group H h    | group G g ^H            | =            | G g; H h
          group G g ^H; group H h | group G g ^H            | =            | H h
          """)
  void eachMembershipCountsAlone(String from, String to, String now, String result) {
    assertThat(undo(states("entity A ann; entity B bob", from, to, now))).isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # from                  | to                   | now                                   | result
          group G g ^H; group H h | group G g; group H h | group G g; group H h ^G               | CYCLE group/g (group/h)
          group G g ^H; group H h | group G g; group H h | group G g; group H h ^I; group I i ^G | CYCLE group/g (group/h)
          """)
  void groupNeverContainsItself(String from, String to, String now, String result) {
    assertThat(undo(states(from, to, now))).isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # from                     | to                                | now                           | result
          entity A ann; group G g @A | group G g                         | =                             | A ann; G g @A
          entity A ann; group G g @A | entity A ann; group G g           | entity A bob; group G h       | G h @A
          entity A ann; group G g @A | entity B ann; group G g @B        | =                             | A ann; G g @A; remove B for entity/ann
          entity A ann; group G g @A | entity A ann; group H g @A        | =                             | G g @A; remove H for group/g
          entity A ann; group G g @A | group G g                         | entity B ann; group G g       | CREATED_AGAIN entity/ann; LINK_LEFT_OUT group/g (entity/ann)
          entity A ann; group G g @A | entity A ann                      | ''                            | G g; LINK_LEFT_OUT group/g (entity/ann)
          entity A ann; group G g @A | group G g                         | ''                            | A ann; LINK_LEFT_OUT entity/ann (group/g)
          entity A ann; group G g @A | entity A ann; group G g           | entity A ann                  | DELETED_LATER group/g
          entity A ann; group G g @A | entity A ann; group G g +admin @A | group G g +admin              | G g
          # The other end was deleted later, and another one has its name.
          entity A ann; group G g @A | entity A ann                      | entity B ann +b               | G g; LINK_TO_NAMESAKE group/g (entity/ann group/g entity/ann)
          entity A ann; group G g @A | group G g                         | group H g +b                  | A ann; LINK_TO_NAMESAKE entity/ann (group/g group/g entity/ann)
          entity A ann; group G g @A | entity A ann; group G g           | entity B ann +b; group G g @B | ''
          entity A ann; group G g @A | entity A ann                      | entity B ann                  | G g @B; LINKED_TO_COPY group/g (entity/ann)
          """)
  void membershipLinksTwoIds(String from, String to, String now, String result) {
    assertThat(undo(states(from, to, now))).isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # from                     | to                         | now                     | options            | result
          entity A ann; group G g    | entity A ann; group G g @A | =                       | path:group/g       | G g
          entity A ann; group G g    | entity A ann; group G g @A | =                       | path:entity/ann    | ''
          entity A ann; group G g    | entity A ann; group G g @A | =                       | exclude:entity/ann | LINK_LEFT_OUT group/g (entity/ann)
          entity A ann; group G g @A | entity A ann; group G g    | =                       | path:entity/ann    | ''
          entity A ann; group G g @A | entity A ann; group G g    | =                       | exclude:entity/ann | LINK_LEFT_OUT group/g (entity/ann)
          group G g; group H h       | group G g ^H; group H h    | =                       | path:group/h       | G g
          group G g; group H h       | group G g ^H; group H h    | =                       | exclude:group/g    | ''
          entity A ann; group G g    | entity B ann; group G g @B | =                       | path:entity/ann    | A ann; G g; remove B for entity/ann
          # Only the group is chosen, so the entity's copy stands for it.
          entity A ann; group G g @A | group G g                  | entity B ann; group G g | path:group/g       | G g @B; LINKED_TO_COPY group/g (entity/ann)
          """)
  void choiceLimitsWhichMembershipsGoBack(
      String from, String to, String now, String options, String result) {
    assertThat(undo(states(from, to, now), options)).isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # snapshot                 | now                                      | options                    | result
          entity A ann; group G g @A | group G g                                | path:entity/ann            | A ann; G g @A
          entity A ann; group G g @A | entity A ann                             | path:group/g               | G g @A
          entity A ann; group G g @A | ''                                       | path:group/g               | G g; LINK_LEFT_OUT group/g (entity/ann)
          entity A ann; group G g @A | entity A ann; entity B bob; group G g @B | ''                         | ''
          entity A ann; group G g @A | entity A ann; entity B bob; group G g @B | overwrite                  | G g @A
          entity A ann; group G g @A | entity B ann +b                          | path:group/g               | G g; LINK_TO_NAMESAKE group/g (entity/ann group/g entity/ann)
          entity A ann; group G g @A | entity B ann +b                          | path:group/g other-cluster | G g @B; LINKED_TO_COPY group/g (entity/ann)
          entity A ann; group G g @A | entity B ann                             | path:group/g               | G g @B; LINKED_TO_COPY group/g (entity/ann)
          entity A ann; group G g @A | entity B ann                             | exclude:entity/ann         | G g; LINK_LEFT_OUT group/g (entity/ann)
          # A group still lists the deleted ID, which links nothing to a new ID.
          group G g ^H; group H h    | group G g ^H                             | path:group/h               | G g ^H; H h
          group G g ^H; group H h    | group G g ^H                             | path:group/h old-ids       | H h
          group G g ^H; group H h    | group G g ^H; group I h                  | path:group/h overwrite     | G g ^H ^I
          entity A ann; group G g @A | group G g @A                             | path:entity/ann            | A ann; G g @A
          entity A ann; group G g    | group G g @A                             | path:entity/ann            | A ann
          # An interrupted run has left a copy without its memberships.
          entity A ann; group G g @A | entity B ann; group G g                  | path:entity/ann            | G g @B
          entity A ann; group G g @A | entity B ann; group G g                  | path:entity/ann overwrite  | G g @B
          """)
  void recoverLinksWhatComesBack(String snapshot, String now, String options, String result) {
    assertThat(describe(recover(snapshot, now, options).mergeResult())).isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # from                     | to                                                       | result
          group G g +No              | group G g +No @A; entity A a                             | KEPT_IN_DENYING_GROUP entity/a (group/g)
          group G g ^H               | group G g ^H @A; entity A a                              | KEPT_IN_DENYING_GROUP entity/a (group/g)
          ''                         | group N n ^H @A; entity A a                              | KEPT_IN_DENYING_GROUP group/n (group/h)
          group G g +comment         | group G g +comment @A; entity A a                        | G g +comment
          group G g +no; entity A a  | group G g +no @A; entity A a                             | G g +no
          # The run created the denying group, which an old subgroup joined.
          group G g                  | group G g ^N @A; group N n +no; entity A a               | KEPT_IN_DENYING_GROUP entity/a (group/g); KEPT_IN_DENYING_GROUP group/g (group/n)
          group G g ^I; group I i    | group G g ^I @A; group I i ^N; group N n +no; entity A a | KEPT_IN_DENYING_GROUP entity/a (group/g); KEPT_IN_DENYING_GROUP group/i (group/n)
          group G g                  | group G g ^N @A; group N n ^H; entity A a                | KEPT_IN_DENYING_GROUP entity/a (group/g); KEPT_IN_DENYING_GROUP group/g (group/n); KEPT_IN_DENYING_GROUP group/n (group/h)
          group G g                  | group G g ^N @A; group N n +yes; entity A a              | G g
          group G g @A; entity A a   | group G g ^N @A; group N n +no; entity A a               | KEPT_IN_DENYING_GROUP group/g (group/n)
          # The subgroup has that denial anyway.
          group G g +no              | group G g +no ^N; group N n +no +yes                     | G g +no
          group G g ^H               | group G g ^H ^N; group N n +yes ^H                       | G g ^H; KEPT_IN_DENYING_GROUP group/n (group/h)
          group G g                  | group G g ^M ^N; group M m +no; group N n +no            | G g ^M; KEPT_IN_DENYING_GROUP group/g (group/m)
          # The denial is reverted too, so staying would only grant access.
          group G g                  | group G g +no @A; entity A a                             | G g
          group G g                  | group G g ^H @A; entity A a                              | G g
          group G g +no; policy no x | group G g +no @A; entity A a                             | G g +no; write sys/policies/acl/no Raw=x
          """)
  void revertKeepsTheDenialsOfWhatTheRunCreated(String from, String to, String result) {
    MergeInputs inputs =
        states(
            "policy no capabilities=[\"deny\"]; policy comment #policy=\"deny\"; group H h +no",
            from,
            to,
            "=");

    assertThat(SampleMerge.revert(inputs, "")).isEqualTo(result);
    assertThat(undo(inputs)).doesNotContain("KEPT");
  }

  @Test
  void subgroupsAreTheNestedMembers() {
    List<Membership> links =
        List.of(new Membership("G", "H", true), new Membership("G", "A", false));

    assertThat(Membership.subgroupIdsIn(links)).containsExactly("H");
  }

  @Test
  void entityThatGetsItsOwnNameBackIsNoNamesake() {
    MergeInputs inputs =
        states("entity A ann; entity B bob; group G g @A @B", "entity B ann; group G g @B", "=");

    assertThat(undo(inputs, "path:group/g path:entity/bob"))
        .isEqualTo("B bob; LINK_LEFT_OUT group/g (entity/ann)");
  }
}

package vaultsnapshot.recovery.merge;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.plans.SampleMerge.recover;
import static vaultsnapshot.support.plans.SampleMerge.states;
import static vaultsnapshot.support.plans.SampleMerge.undo;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.support.plans.SampleMerge;
import vaultsnapshot.support.plans.SampleState;

/** {@link SampleState} and {@link SampleMerge} explain the tables. */
final class RecreatedIdentitiesTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # snapshot                            | now                                      | options            | copies
          entity A ann +a +b #1 x=ann           | entity B ann +b +a #1 y=ann              | ''                 | A=B
          entity A ann                          | entity B bob                             | ''                 | ''
          entity A ann +a                       | entity B ann                             | ''                 | ''
          entity A ann #1                       | entity B ann #2                          | ''                 | ''
          entity A ann disabled                 | entity B ann                             | ''                 | ''
          # An unfinished copy counts only for a run that finishes it.
          entity A ann x=ann                    | entity B ann                             | ''                 | A=B
          entity A ann x=ann                    | entity B ann                             | path:group/        | ''
          entity A ann x=ann                    | entity B ann                             | overwrite old-ids  | ''
          entity A ann                          | entity B ann y=ann                       | ''                 | ''
          entity A ann                          | entity B ann                             | exclude:entity/ann | ''
          # No copy can have an alias whose login method is gone.
          entity A ann x=gone/ann               | entity B ann                             | ''                 | A=B
          # Two that have existed at the same time are two.
          entity A ann                          | entity A bob; entity B ann               | ''                 | ''
          entity A ann; entity B bob            | entity B ann                             | ''                 | ''
          # A copy can lack memberships, but has no further ones.
          entity A ann; group G g @A            | entity B ann; group G g                  | ''                 | A=B
          entity A ann; group G g @A            | entity B ann; group H g @B               | ''                 | A=B G=H
          entity A ann; group G g               | entity B ann; group H g @B               | ''                 | ''
          entity A ann; group G g @A            | entity B ann; group H g +b @B            | ''                 | ''
          entity A ann; group G g @A; group I i | entity B ann; group H g @B; group I i @B | ''                 | ''
          # Another cluster shares only names with this one.
          entity A ann +a                       | entity B ann; group G g @B               | other-cluster      | A=B
          group G g                             | group H g x=devs                         | other-cluster      | ''
          """)
  void onlyATrueCopyStandsForItsOriginal(
      String snapshot, String now, String options, String copies) {
    List<String> found =
        recover(snapshot, now, options).recreatedIdByOriginalId().entrySet().stream()
            .map(copy -> copy.getKey() + "=" + copy.getValue())
            .sorted()
            .toList();

    assertThat(String.join(" ", found)).isEqualTo(copies);
  }

  @Test
  void oneThatExistedBesideTheOriginalAfterTheIncidentIsNoCopy() {
    MergeInputs inputs =
        states("entity A ann; group G g @A", "entity A ann; entity B bob", "entity B ann");

    assertThat(undo(inputs))
        .isEqualTo("G g; LINK_TO_NAMESAKE group/g (entity/ann group/g entity/ann)");
  }

  @Test
  void resultOfAnOriginalIsItsCopy() {
    String snapshot = "entity A ann";
    Identity original =
        SampleState.of(snapshot).identitiesIn("logical/identity/").get("A").orElseThrow();

    assertThat(recover(snapshot, "entity B ann", "").identityAfterMerge(original).map(Identity::id))
        .contains("B");
    assertThat(recover(snapshot, "entity B ann +b", "").identityAfterMerge(original)).isEmpty();
  }

  @Test
  void removalOfACopyBelongsToItsOriginal() {
    MergedIdentities merged = recover("entity A ann", "entity B ann", "overwrite old-ids");

    assertThat(merged.writesById()).containsOnlyKeys("A");
    assertThat(merged.writesById().get("A"))
        .extracting(write -> write.item().id())
        .containsExactlyInAnyOrder("A", "B");
  }

  @Test
  void namesakeThatLosesItsOtherMembershipIsLinkedInTheSameRun() {
    MergedIdentities merged =
        recover(
            "entity A ann; group G g @A; group H h",
            "entity B ann; group G g; group H h @B",
            "overwrite path:group/");

    assertThat(merged.identitiesAfterMerge().get("G").orElseThrow().internalMemberIds())
        .containsExactly("B");
    assertThat(merged.identitiesAfterMerge().get("H").orElseThrow().internalMemberIds()).isEmpty();
  }
}

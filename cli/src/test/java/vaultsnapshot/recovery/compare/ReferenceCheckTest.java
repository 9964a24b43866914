package vaultsnapshot.recovery.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/** The group {@code dev} had the ID {@code old}. Now it has {@code new}, which items may name. */
final class ReferenceCheckTest {
  private static final String GROUP = "identity/group/name/dev";
  private static final IdChanges GETS_OLD_ID =
      IdChanges.NONE.withItemIds(Set.of("new"), Set.of("old"));
  private static final IdChanges NAMES_OLD_ID_AGAIN =
      IdChanges.ofReferences(Set.of("new"), Set.of("old"));

  @Test
  void workingReferenceIsNotReplacedByADeadOne() throws Exception {
    assertThat(check(Map.of("mfa", NAMES_OLD_ID_AGAIN), "mfa").refusals())
        .containsEntry(
            "mfa",
            List.of(
                ItemProblem.BREAKS_REFERENCE.noteAbout(
                    new FullPath(GROUP), IdentifiedItem.Kind.IDENTITY)));
  }

  @Test
  void idStaysWhileAnotherItemNamesIt() throws Exception {
    Map<String, List<Note>> refusals =
        check(Map.of(GROUP, GETS_OLD_ID, "mfa", NAMES_OLD_ID_AGAIN), "mfa", "policy").refusals();

    assertThat(refusals).containsOnlyKeys(GROUP);
    assertThat(refusals.get(GROUP))
        .contains(ItemProblem.ID_IN_USE.noteAbout(new FullPath("policy")));
  }

  @Test
  void idAndItsReferencesGoBackTogether() throws Exception {
    assertThat(check(Map.of(GROUP, GETS_OLD_ID, "mfa", NAMES_OLD_ID_AGAIN), "mfa"))
        .isEqualTo(new ReferenceCheck.Result(Map.of(), Map.of(), Map.of()));
  }

  @Test
  void missingItemComesBackWithItsDeadReferenceNamed() throws Exception {
    ReferenceCheck.Result result =
        check(Map.of("mfa", IdChanges.ofReferences(Set.of(), Set.of("old", "never-an-id"))));

    assertThat(result.refusals()).isEmpty();
    assertThat(result.danglingReferences().get("mfa"))
        .containsExactly(
            ItemProblem.DEAD_REFERENCE.noteAbout(
                new FullPath(GROUP), IdentifiedItem.Kind.IDENTITY));
  }

  private static ReferenceCheck.Result check(Map<String, IdChanges> changes, String... namingNewId)
      throws Exception {
    NamespacedMount identity =
        new NamespacedMount("", new Mount("mounts", Json.of("path", "identity/")));
    IdentifiedItem group =
        new IdentifiedItem(IdentifiedItem.Kind.IDENTITY, GROUP, identity, "group/id/old");
    ItemIdLookup cluster =
        new ItemIdLookup() {
          @Override
          public Optional<Boolean> checkExists(String id, Optional<IdentifiedItem> owner) {
            return Optional.of(id.equals("new"));
          }

          @Override
          public List<Referrer> referrersOf(String id) {
            return Stream.of(namingNewId).map(path -> new Referrer(path, path)).toList();
          }
        };
    return ReferenceCheck.run(
        changes, id -> Optional.of(group).filter(_ -> id.equals("old")), cluster);
  }
}

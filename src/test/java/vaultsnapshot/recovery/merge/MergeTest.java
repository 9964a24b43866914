package vaultsnapshot.recovery.merge;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.items.Alias;

/** {@link SampleState} explains the states. In the column "now", = means no later work. */
final class MergeTest {
  private static final Choice EVERYTHING =
      new Choice("", Set.of(), Set.of(), Set.of(), Set.of(), Set.of());

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # from        | to          | now         | result
          policy p a    | policy p b  | =           | write sys/policies/acl/p
          policy p a    | policy p b  | policy p c  | EDITED_AGAIN sys/policies/acl/p
          policy p a    | policy p b  | ''          | DELETED_LATER sys/policies/acl/p
          policy p a    | ''          | policy p a  | ''
          policy p a    | ''          | policy p c  | CREATED_AGAIN sys/policies/acl/p
          ''            | policy p a  | =           | ''
          role r one 1  | role r two 1 | =          | write auth/approle/role/r
          role r one 1  | role r two 1 | role r two 2 | SUCCESSOR_EDITED auth/approle/role/r
          role r one 1  | role r two 1 | ''         | DELETED_LATER auth/approle/role/r
          role r one 1  | ''          | role r two 1 | CREATED_AGAIN auth/approle/role/r
          role r one 1  | role r one 2 | role r two 2 | CREATED_AGAIN auth/approle/role/r
          # The original is back, and was edited since.
          role r one 1  | ''          | role r one 2 | ''
          """)
  void items(String from, String to, String now, String result) {
    assertThat(merge(from, to, now, EVERYTHING)).isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          engine A a/   | ''          | engine B a/ empty | write a/
          engine A a/   | ''          | engine B a/ | CREATED_AGAIN a/
          engine A a/   | engine B a/ | =           | write a/
          engine A a/   | ''          | engine B a/b/ | NAME_TAKEN a/
          engine A a/   | engine A b/ | =           | write a/
          engine A a/   | engine A b/ | engine A c/ | EDITED_AGAIN a/
          engine A a/   | engine A b/ | engine A a-undo/ | write a/
          engine A a/; engine B b/ | engine A b/; engine B a/ | = | write a/; write b/
          engine A a/; engine B b/ | engine A c/; engine B a/; engine C b/ | = | NAME_TAKEN a/; NAME_TAKEN b/
          # A secret follows its engine, and one in a namesake of the engine is another secret.
          engine A a/; secret A s 1 | engine A a/; secret A s 2 | engine A b/; secret A s 2 | write a/s
          engine A a/; secret A s 1 | engine A a/; secret A s 2 | engine B a/; secret B s 2 | ENGINE_DISABLED a/s
          # The server stores a quota's path from before the move.
          engine A a/; engine B b/; quota q a/ 1 | engine A a/; engine B c/; quota q b/ 1 | = | write b/; write sys/quotas/rate-limit/q
          engine A a/; quota q a/ 1 | engine A a/; quota q a/ 2 | engine A b/; quota q a/ 2 | write sys/quotas/rate-limit/q
          engine A a/; quota q a/ 1 | engine A a/ | '' | LINK_LEFT_OUT sys/quotas/rate-limit/q
          engine A a/; quota q a/ 1 | engine A a/; engine B b/; quota q b/ 1 | engine B b/; quota q b/ 1 | ENGINE_DISABLED sys/quotas/rate-limit/q
          engine A a/; quota q a/ 1 | engine B a/; quota q a/ 1 | '' | write a/; write sys/quotas/rate-limit/q
          """)
  void engines(String from, String to, String now, String result) {
    assertThat(merge(from, to, now, EVERYTHING)).isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          entity A ann; group G g @A | group G g | = | A ann; G g @A
          entity A ann; group G g @A | group G g | entity B ann; group G g | CREATED_AGAIN identity/entity/name/ann; LINK_LEFT_OUT identity/group/name/g
          entity A ann; group G g @A | entity B ann; group G g @B | = | A ann; G g @A; remove B
          entity A ann; group G g | entity B ann; group G g | entity B ann; group G g @B | SUCCESSOR_EDITED identity/entity/name/ann
          entity A ann; entity B bob; group G g @A @B | entity A ann; entity B bob | entity A ann | G g @A; LINK_LEFT_OUT identity/group/name/g
          entity A ann; group G g @A | entity A ann; group G g +admin @A | group G g +admin | G g
          entity A ann; entity B bob | entity A bob; entity B ann | = | A ann; B bob
          entity A ann | entity A bob +admin | entity A bob +admin; entity C ann | A bob; NAME_TAKEN identity/entity/name/ann
          # A login has made an entity with the alias.
          entity A ann x=ann | '' | entity L entity_0123abcd y=ann | A ann x; remove L
          entity A ann x=ann | '' | entity L entity_0123abcd +dev y=ann | A ann; ALIAS_TAKEN identity/entity/name/ann
          entity A ann x=ann | entity A ann y=ann | = | A ann x
          entity A ann x=ann | entity A ann y=ann | entity A ann | EDITED_AGAIN identity/entity/name/ann
          entity A ann x=ann; entity B boss | entity A ann; entity B boss x=ann | entity B boss x=ann | B boss
          entity A ann x=ann | entity A ann | entity A ann y=ann | ''
          group G g ^H; group H h | group G g; group H h | group G g; group H h ^G | CYCLE identity/group/name/g
          # A group still names the deleted parent that the accident gave it.
          group G g; group H h | group G g ^H | = | G g; H h
          """)
  void identities(String from, String to, String now, String result) {
    assertThat(merge(from, to, now, EVERYTHING)).isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # --path                 | --exclude      | result
          a/s                      | ''             | write a/s; write a/s/t
          a/s/                     | ''             | write a/s/t
          a                        | a/s/           | write a/s
          identity/entity/name/ann | ''             | A ann; G g +admin @A
          identity/entity/name/ann | identity/group | A ann; LINK_LEFT_OUT identity/entity/name/ann
          identity/group/          | ''             | G g; LINK_LEFT_OUT identity/group/name/g
          """)
  void choiceLimitsWhatIsImpliedOnlyByExclusion(String path, String excluded, String result) {
    Choice choice = new Choice("", paths(path), Set.of(), paths(excluded), Set.of(), Set.of());

    String merged =
        merge(
            "engine A a/; secret A s 1; secret A s/t 1; entity A ann; group G g @A",
            "engine A a/; group G g +admin",
            "=",
            choice);

    assertThat(merged).isEqualTo(result);
  }

  private static Set<FullPath> paths(String path) {
    return path.isEmpty() ? Set.of() : Set.of(new FullPath(path));
  }

  private static String merge(String from, String to, String now, Choice choice) {
    Merge merge =
        Merge.of(
            new ThreeStates(
                SampleState.of(from),
                SampleState.of(to),
                SampleState.of(now.equals("=") ? to : now)),
            choice);
    return Stream.concat(
            merge.wanted().stream().map(MergeTest::describe).sorted(),
            merge.leftovers().stream()
                .map(left -> left.reason() + " " + left.item().path().text())
                .sorted())
        .collect(Collectors.joining("; "));
  }

  private static String describe(Wanted write) {
    if (!(write instanceof Wanted.EntityOrGroup identity)) {
      return "write " + write.item().path().text();
    }
    return identity
        .wanted()
        .map(after ->
            Stream.of(
                    Stream.of(after.id(), after.name()),
                    after.policies().stream().map("+"::concat),
                    after.members().stream().map("@"::concat),
                    after.parents().stream().map("^"::concat),
                    after.aliases().stream().map(Alias::id))
                .flatMap(words -> words)
                .collect(Collectors.joining(" ")))
        .orElse("remove " + write.item().id());
  }
}

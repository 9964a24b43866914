package vaultsnapshot.recovery.merge;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.plans.SampleMerge.selection;
import static vaultsnapshot.support.plans.SampleMerge.states;
import static vaultsnapshot.support.plans.SampleMerge.undo;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.support.plans.SampleMerge;
import vaultsnapshot.support.plans.SampleState;

/** {@link SampleState} and {@link SampleMerge} explain the tables. */
final class MergeTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # options                              | result
          path:a/s                               | create a/s 1; create a/s/t 1
          path:a/s/                              | create a/s/t 1
          line:a/s                               | create a/s 1
          path:a exclude:a/s/                    | create a/s 1
          namespace:n                            | ''
          path:entity/ann                        | A ann; G g +admin @A
          path:entity/ann exclude:identity/group | A ann; LINK_LEFT_OUT entity/ann (group/g)
          path:identity/group/                   | G g; LINK_LEFT_OUT group/g (entity/ann)
          """)
  void choiceLimitsWhatIsImpliedOnlyByExclusion(String options, String result) {
    MergeInputs inputs =
        states(
            "engine A a/; secret A s 1; secret A s/t 1; entity A ann; group G g @A",
            "engine A a/; group G g +admin",
            "=");

    assertThat(undo(inputs, options)).isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # path | is a part
          a/s    | true
          a/     | false
          b/s    | false
          """)
  void partOfAnEngineLiesInsideIt(String path, boolean isPart) {
    FullPath engine = new FullPath("a/");

    assertThat(selection("path:" + path).selectsInside(engine)).isEqualTo(isPart);
    assertThat(selection("exclude:" + path).excludesInside(engine)).isEqualTo(isPart);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # options       | result
          ''              | NAMESPACE_DELETED sys/namespaces/n (n/)
          path:n/a/s      | NAMESPACE_DELETED n/a/; NAMESPACE_DELETED n/a/s
          path:n/identity | NAMESPACE_DELETED n/entity/ann
          """)
  void deletedNamespaceIsNamedOnceForAllThatItContained(String options, String result) {
    MergeInputs inputs =
        states("namespace n; engine A a/ in:n; secret A s 1; entity A ann in:n", "", "=");

    assertThat(undo(inputs, options)).isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # from                 | to           | now          | done
          secret A s 1           | secret A s 2 | secret A s 1 | true
          secret A s 1           | secret A s 2 | =            | false
          secret A s 1           | secret A s 2 | secret A s 3 | false
          audit file             | ''           | =            | false
          # A note is no failure.
          secret A s - version:1 | ''           | =            | true
          """)
  void mergeIsDoneWithoutWritesAndFailures(String from, String to, String now, boolean done) {
    assertThat(MergeResult.of(states("engine A a/", from, to, now), selection("")).isDone())
        .isEqualTo(done);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # from            | to                             | namespace
          engine B b/ in:n  | ''                             | n
          engine B b/ in:n  | engine B c/ in:n               | n
          engine B b/ in:n  | engine B b/ in:n description=b | n
          item T policy/k   | ''                             | n
          secret A s 1      | ''                             | n
          entity A ann in:n | ''                             | n
          quota q n/a/ 1    | ''                             | ''
          """)
  void writeGoesToTheNamespaceOfItsEngine(String from, String to, String namespace) {
    String common = "namespace n; engine A a/ in:n; engine T t/ type:transit in:n";

    assertThat(MergeResult.of(states(common, from, to, "="), selection("")).wantedWrites())
        .extracting(WantedWrite::namespace)
        .containsExactly(namespace);
  }

  @Test
  void textsContainNoValues() {
    MergeInputs inputs =
        states(
            "engine A a/ description=hunter2; secret A s hunter2 custom_metadata=hunter2; policy p hunter2",
            "engine A a/",
            "=");
    MergeResult merge = MergeResult.of(inputs, selection(""));

    assertThat(merge.wantedWrites()).hasSize(3);
    assertThat(
            List.of(
                    merge,
                    merge.wantedWrites(),
                    inputs.before,
                    inputs.before.mounts(),
                    inputs.before.secrets())
                .toString())
        .doesNotContain("hunter2");
  }
}

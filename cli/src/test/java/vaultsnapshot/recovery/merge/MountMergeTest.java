package vaultsnapshot.recovery.merge;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.plans.SampleMerge.states;
import static vaultsnapshot.support.plans.SampleMerge.undo;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.support.plans.SampleMerge;
import vaultsnapshot.support.plans.SampleState;

/** {@link SampleState} and {@link SampleMerge} explain the tables. */
final class MountMergeTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # from                   | to                       | now                 | result
          engine A a/              | ''                       | =                   | enable a/
          engine A a/              | ''                       | engine A a/         | ''
          engine A a/              | engine A a/              | ''                  | ''
          ''                       | engine A a/              | =                   | ''
          engine A a/              | engine A a/ tainted=true | =                   | enable a/
          engine A a/ tainted=true | ''                       | =                   | INCOMPLETE_ENGINE a/
          # Only an empty engine and the accident's own successor give way.
          engine A a/              | ''                       | engine B a/ empty   | enable a/ replacing B
          engine A a/              | ''                       | engine B a/         | CREATED_AGAIN a/
          engine A a/              | engine B a/              | =                   | enable a/ replacing B
          engine A a/              | engine B b/              | engine B a/         | CREATED_AGAIN a/
          engine A a/              | ''                       | engine B a/b/       | NAME_TAKEN a/ (a/b/)
          engine A a/              | ''                       | engine B a/b/ empty | NAME_TAKEN a/ (a/b/)
          engine A a/              | ''                       | namespace a         | NAME_TAKEN a/ (a/)
          engine A a/              | ''                       | namespace b         | enable a/
          engine A a/; engine B b/ | engine B a/              | =                   | enable a/ after a move; move a/ to b/
          """)
  void deletedEngineComesBack(String from, String to, String now, String result) {
    assertThat(undo(states(from, to, now))).isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # from                   | to                                    | now              | result
          engine A a/              | engine A b/                           | =                | move b/ to a/
          engine A a/              | engine A b/                           | engine A a/      | ''
          engine A a/              | engine A a/                           | engine A b/      | ''
          engine A a/              | engine A b/                           | engine A c/      | EDITED_LATER a/ (path)
          engine A a/              | engine A b/                           | ''               | DELETED_LATER a/
          # An interrupted run has left the engine at the path where it waits.
          engine A a/              | engine A b/                           | engine A a-undo/ | move a-undo/ to a/
          engine A a/              | ''                                    | engine A a-undo/ | move a-undo/ to a/
          engine A a/; engine B b/ | engine A b/; engine B a/              | =                | move a/ to b/; move b/ to a/
          engine A a/; engine B b/ | engine A c/; engine B a/; engine C b/ | =                | NAME_TAKEN a/ (a/ c/); NAME_TAKEN b/ (b/ a/)
          """)
  void movedEngineGoesBack(String from, String to, String now, String result) {
    assertThat(undo(states(from, to, now))).isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # from                        | to                       | now         | options   | result
          namespace n; engine A a/ in:n | namespace n              | =           | ''        | enable n/a/
          namespace n; engine A a/ in:n | ''                       | =           | path:n/a/ | NAMESPACE_DELETED n/a/
          namespace n; engine A a/ in:n | namespace n; engine A a/ | engine A a/ | ''        | NAMESPACE_DELETED n/a/
          """)
  void engineNeedsItsNamespace(String from, String to, String now, String options, String result) {
    assertThat(undo(states(from, to, now), options)).isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # from      | to          | now | options            | result
          engine A a/ | ''          | =   | path:b/            | ''
          engine A a/ | ''          | =   | path:a/s           | enable a/
          engine A a/ | ''          | =   | path:a/s refused:A | ''
          engine A a/ | engine A b/ | =   | path:b/            | move b/ to a/
          engine A a/ | engine A b/ | =   | path:a/s           | ''
          engine A a/ | engine A b/ | =   | exclude:b          | ''
          """)
  void choiceLimitsWhichEnginesGoBack(
      String from, String to, String now, String options, String result) {
    assertThat(undo(states(from, to, now), options)).isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # successor              | later                 | result
          engine B a/              | edited:a/s            | NEW_KV_MOUNT_EDITED a/ (a/s)
          engine B a/ type:transit | edited:a/keys/k       | NEW_MOUNT_EDITED a/ (a/keys/k)
          engine B a/              | edited:a/config empty | enable a/ replacing B
          """)
  void successorWithLaterWorkStays(String successor, String later, String result) {
    assertThat(undo(states("engine A a/", successor, successor + " " + later))).isEqualTo(result);
  }
}

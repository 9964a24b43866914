package vaultsnapshot.recovery.merge;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.plans.SampleMerge.states;
import static vaultsnapshot.support.plans.SampleMerge.undo;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.support.plans.SampleMerge;
import vaultsnapshot.support.plans.SampleState;

/** {@link SampleState} and {@link SampleMerge} explain the tables. */
final class QuotaMergeTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # from                        | to                     | now         | result
          quota q - 1                   | quota q - 2            | =           | write quota/q rate=1
          quota q - 1                   | quota q - 1            | quota q - 2 | ''
          quota q - 1                   | quota q - 2            | quota q - 3 | EDITED_LATER quota/q (rate)
          quota q - 1                   | quota q - 2            | ''          | DELETED_LATER quota/q
          quota q - 1                   | ''                     | =           | write quota/q rate=1
          quota q - 1                   | ''                     | quota q - 1 | ''
          quota q - 1                   | ''                     | quota q - 2 | CREATED_AGAIN quota/q
          quota q a/ 1                  | quota q a/ 2           | ''          | DELETED_LATER quota/q
          quota q a/ 1                  | quota q - 1            | =           | write quota/q rate=1 for A
          quota q - 1                   | quota q a/ 1           | =           | write quota/q rate=1
          # The server stores these in several ways.
          quota q a/ 1 inheritable=true | quota q a/ 1           | =           | ''
          quota q a/ 1 group_by=ip      | quota q a/ 1 group_by= | =           | ''
          """)
  void quotaIsOneField(String from, String to, String now, String result) {
    assertThat(undo(states("engine A a/", from, to, now))).isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # from                    | to                                     | now                       | result
          engine A a/; quota q a/ 1 | ''                                     | =                         | enable a/; write quota/q rate=1 for A
          engine A a/; quota q a/ 1 | engine A a/                            | ''                        | LINK_LEFT_OUT quota/q (a/)
          engine A a/; quota q a/ 1 | engine A a/; engine B b/; quota q b/ 1 | engine B b/; quota q b/ 1 | ENGINE_DISABLED quota/q (a/)
          engine A a/; quota q a/ 1 | engine B a/; quota q a/ 1              | ''                        | enable a/; write quota/q rate=1 for A
          """)
  void quotaBelongsToItsEngine(String from, String to, String now, String result) {
    assertThat(undo(states(from, to, now))).isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # from                                 | to                                     | now                                   | result
          engine A a/; quota q a/ 1              | engine A b/; quota q a/ 1              | =                                     | move b/ to a/
          engine A a/; quota q a/ 1              | engine A a/; quota q a/ 2              | engine A b/; quota q a/ 2             | write quota/q rate=1 for A
          engine A a/; engine B b/; quota q a/ 1 | engine A a/; engine B c/; quota q b/ 1 | =                                     | move c/ to b/; write quota/q rate=1 for A
          engine A a/; engine B b/; quota q a/ 1 | engine A b/; engine B a/; quota q a/ 1 | =                                     | move a/ to b/; move b/ to a/
          engine A a/; quota q a/ 1              | engine A c/; quota q b/ 1              | =                                     | move c/ to a/
          engine A a/; quota q old/ 1            | engine A a/; quota q old/ 1            | engine A a/; quota q old/ 1 limits:a/ | ''
          """)
  void storedPathCanBeFromBeforeAMove(String from, String to, String now, String result) {
    assertThat(undo(states(from, to, now))).isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # from              | to                  | now                           | result
          quota q a/ 1        | quota q c/ 1        | quota q c/ 1 limits:b/        | write quota/q rate=1 for A
          quota q a/ 1        | quota q b/ 1        | quota q b/ 1 limits:a/        | ''
          quota q a/ 1        | quota q a/ 1        | quota q b/ 1 limits:b/        | ''
          quota q a/ 1 id=one | quota q a/ 1 id=one | quota q a/ 1 id=two limits:b/ | ''
          quota q a/ 1 id=one | quota q a/ 1 id=two | quota q a/ 1 id=two limits:b/ | write quota/q rate=1 for A
          """)
  void runningServerKnowsWhatAQuotaLimits(String from, String to, String now, String result) {
    assertThat(undo(states("engine A a/; engine B b/", from, to, now))).isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # from                    | to          | now | options                 | result
          engine A a/; quota q a/ 1 | ''          | =   | path:a/                 | enable a/; write quota/q rate=1 for A
          engine A a/; quota q a/ 1 | ''          | =   | path:a/s                | enable a/; write quota/q rate=1 for A
          engine A a/; quota q a/ 1 | ''          | =   | path:a/ exclude:quota/q | enable a/
          engine A a/; quota q a/ 1 | ''          | =   | path:b/                 | ''
          engine A a/; quota q a/ 1 | ''          | =   | path:quota/q            | LINK_LEFT_OUT quota/q (a/)
          engine A a/; quota q a/ 1 | engine A a/ | =   | path:a/                 | ''
          """)
  void engineThatComesBackImpliesItsQuotas(
      String from, String to, String now, String options, String result) {
    assertThat(undo(states(from, to, now), options)).isEqualTo(result);
  }
}

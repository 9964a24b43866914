package vaultsnapshot.cli.approval;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.cli.approval.PromptPolicy.Question;
import vaultsnapshot.support.plans.Modes;

final class PromptPolicyTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          terminal           | APPLY HOST_NAME EXCLUDE CORRECT_PATH RETAINED_VERSION NEWER_VERSIONS FIELDS_OR_VERSION ASSUME_OVERWRITE PAUSE_TO_KEEP_IDS OTHER_SEAL_KEY SEARCH_FOR_ABSENT SEARCH_FOR_OTHER_PLAN PICK_INCIDENT WIDER_PERIOD
          terminal yes       | HOST_NAME EXCLUDE CORRECT_PATH PAUSE_TO_KEEP_IDS OTHER_SEAL_KEY SEARCH_FOR_ABSENT PICK_INCIDENT WIDER_PERIOD
          terminal confirm   | APPLY EXCLUDE CORRECT_PATH RETAINED_VERSION FIELDS_OR_VERSION ASSUME_OVERWRITE PAUSE_TO_KEEP_IDS OTHER_SEAL_KEY SEARCH_FOR_ABSENT SEARCH_FOR_OTHER_PLAN
          terminal json      | APPLY HOST_NAME EXCLUDE CORRECT_PATH NEWER_VERSIONS FIELDS_OR_VERSION ASSUME_OVERWRITE PAUSE_TO_KEEP_IDS OTHER_SEAL_KEY PICK_INCIDENT WIDER_PERIOD
          terminal saved     | APPLY HOST_NAME OTHER_SEAL_KEY PICK_INCIDENT WIDER_PERIOD
          terminal dryRun    | EXCLUDE CORRECT_PATH PICK_INCIDENT WIDER_PERIOD
          script             | APPLY HOST_NAME OTHER_SEAL_KEY SEARCH_FOR_ABSENT
          script yes confirm | OTHER_SEAL_KEY SEARCH_FOR_ABSENT
          script json        | APPLY HOST_NAME OTHER_SEAL_KEY
          script dryRun      | ''
          script dryRun out  | WIDER_PERIOD
          """)
  void modeAllowsTheseQuestions(String mode, String questions) {
    assertThat(
            Stream.of(Question.values())
                .filter(Modes.of(mode)::mayAsk)
                .map(Question::name)
                .collect(Collectors.joining(" ")))
        .isEqualTo(questions);
  }
}

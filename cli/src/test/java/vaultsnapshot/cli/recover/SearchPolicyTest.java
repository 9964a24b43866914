package vaultsnapshot.cli.recover;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.cli.recover.SearchPolicy.Answered;
import vaultsnapshot.cli.recover.SearchPolicy.Event;
import vaultsnapshot.cli.recover.SearchPolicy.NoPlanFound;
import vaultsnapshot.cli.recover.SearchPolicy.OlderRequested;
import vaultsnapshot.cli.recover.SearchPolicy.PlanEnded;
import vaultsnapshot.cli.recover.SearchPolicy.Planned;
import vaultsnapshot.cli.recover.SearchPolicy.Result;
import vaultsnapshot.cli.recover.SearchPolicy.Search;
import vaultsnapshot.cli.recover.SearchPolicy.State;
import vaultsnapshot.cli.recover.SearchPolicy.Step;
import vaultsnapshot.cli.recover.SearchPolicy.Transition;
import vaultsnapshot.recovery.recover.model.RequestedPath;
import vaultsnapshot.support.plans.Modes;

/**
 * Each row has a mode, events, and the steps and hints that follow. Every snapshot has five older
 * ones, unless the event ends with "oldest".
 */
final class SearchPolicyTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          terminal        | plan, COMPLETE                                                         | REVIEW, success
          terminal        | plan, PARTIAL                                                          | REVIEW, failure
          terminal        | plan, STOPPED absent=a matching=b                                      | REVIEW, EXPLAIN_ABSENT a, failure
          script          | plan, STOPPED absent=a                                                 | REVIEW, EXPLAIN_ABSENT a, failure
          # Absent paths need one question, however many snapshots they take.
          script          | plan, COMPLETE absent=ab, yes, plan, COMPLETE absent=b, plan, COMPLETE | REVIEW, ASK PATHS_ABSENT ab 5, SEARCH PATHS_ABSENT ab 5, REVIEW, SEARCH PATHS_ABSENT b 5, REVIEW, success
          script          | plan, COMPLETE absent=ab, yes, plan, COMPLETE absent=b oldest          | REVIEW, ASK PATHS_ABSENT ab 5, SEARCH PATHS_ABSENT ab 5, REVIEW, EXPLAIN_ABSENT b, failure
          terminal        | plan, COMPLETE absent=a, no                                            | REVIEW, ASK PATHS_ABSENT a 5, EXPLAIN_ABSENT a, failure
          terminal yes    | plan, COMPLETE absent=a, yes, exhausted                                | REVIEW, ASK PATHS_ABSENT a 5, SEARCH PATHS_ABSENT a 5, EXPLAIN_ABSENT a, failure
          terminal        | plan, COMPLETE absent=a oldest                                         | REVIEW, EXPLAIN_ABSENT a, failure
          terminal dryRun | plan, COMPLETE absent=a                                                | REVIEW, EXPLAIN_ABSENT a, NO_SEARCH_IN_DRY_RUN, failure
          script json     | plan, COMPLETE absent=a                                                | REVIEW, EXPLAIN_ABSENT a, failure
          script          | plan, PARTIAL absent=a, yes, plan, COMPLETE                            | REVIEW, ASK PATHS_ABSENT a 5, SEARCH PATHS_ABSENT a 5, REVIEW, failure
          # A search for other damage never changes the exit code by finding nothing.
          terminal        | plan empty=a, no                                                       | ASK EMPTY_PLAN a 5, RESULT_OF_EMPTY_PLAN, success
          terminal        | plan empty=a, yes, exhausted                                           | ASK EMPTY_PLAN a 5, SEARCH EMPTY_PLAN a 5, RESULT_OF_EMPTY_PLAN, success
          terminal        | plan empty=a, yes, plan, STOPPED                                       | ASK EMPTY_PLAN a 5, SEARCH EMPTY_PLAN a 5, REVIEW, EXPLAIN_ABSENT, failure
          terminal        | plan empty=a oldest, NOTHING_TO_DO oldest                              | REVIEW, INCIDENT_MAY_BE_OLDER, success
          script          | plan empty=a, NOTHING_TO_DO                                            | REVIEW, INCIDENT_MAY_BE_OLDER, success
          script saved    | plan empty=a, NOTHING_TO_DO                                            | REVIEW, success
          terminal        | plan, COMPLETE matching=a overwritten=b, no                            | REVIEW, ASK PATHS_UNCHANGED ab 5, success
          script          | plan, COMPLETE matching=a overwritten=b                                | REVIEW, NOTHING_AT_PATHS a, success
          terminal        | plan, COMPLETE absent=a matching=b, no, yes, exhausted                 | REVIEW, ASK PATHS_ABSENT a 5, EXPLAIN_ABSENT a, ASK PATHS_UNCHANGED b 5, SEARCH PATHS_UNCHANGED b 5, failure
          # A path that matched a newer snapshot isn't lost if an older one lacks it.
          terminal        | plan empty=ab, yes, plan, COMPLETE absent=b, no                        | ASK EMPTY_PLAN ab 5, SEARCH EMPTY_PLAN ab 5, REVIEW, ASK PATHS_UNCHANGED b 5, success
          terminal        | plan matching=b, o=ab, plan, COMPLETE absent=b oldest                  | REVIEW, SEARCH OLDER_REQUESTED ab 5, REVIEW, NOTHING_AT_PATHS b, success
          terminal        | plan, o=a, exhausted, plan, COMPLETE                                   | REVIEW, SEARCH OLDER_REQUESTED a 5, REPLAN_SKIPPED, REVIEW, success
          terminal        | plan, PREFIXES_REFILLED                                                | REVIEW, RUN_AGAIN_FOR_DELETIONS, success
          terminal        | plan, PREFIXES_REFILLED oldest                                         | REVIEW, success
          terminal        | plan, PREFIXES_REFILLED matching=a, no                                 | REVIEW, ASK PATHS_UNCHANGED a 5, success
          script          | plan, PREFIXES_REFILLED oldest                                         | REVIEW, CHOOSE_SNAPSHOT_FOR_DELETIONS, success
          """)
  void eventsLeadToSteps(String mode, String events, String expected) {
    List<String> steps = new ArrayList<>();
    State state = State.START;
    for (String event : events.split(", ", -1)) {
      Transition next = SearchPolicy.next(state, event(event), Modes.of(mode));
      next.remarks()
          .forEach(remark -> steps.add((remark.kind() + " " + letters(remark.paths())).strip()));
      state = next.state();
      steps.add(describe(next.step(), state));
    }

    assertThat(String.join(", ", steps)).isEqualTo(expected);
  }

  private static String describe(Step step, State state) {
    return switch (step) {
      case FINISH -> state.isComplete() ? "success" : "failure";
      case REVIEW, REPLAN_SKIPPED -> step.name();
      case ASK, SEARCH -> {
        Search search = state.pendingSearches().getFirst();
        yield "%s %s %s %d"
            .formatted(step, search.reason(), letters(search.paths()), search.startNumber());
      }
    };
  }

  private static Event event(String text) {
    int older = text.endsWith("oldest") ? 0 : 5;
    String name = text.replaceFirst("[ =].*", "");
    return switch (name) {
      case "plan" ->
          new Planned(text.contains("empty"), paths(text, "empty"), paths(text, "matching"), older);
      case "o" -> new OlderRequested(paths(text, "o"), older);
      case "yes", "no" -> new Answered(name.equals("yes"));
      case "exhausted" -> new NoPlanFound();
      default ->
          new PlanEnded(
              Result.valueOf(name),
              paths(text, "absent"),
              paths(text, "matching"),
              paths(text, "overwritten"),
              older);
    };
  }

  /** Each letter after {@code name=} is a path. */
  private static List<RequestedPath> paths(String event, String name) {
    Matcher value = Pattern.compile("\\b" + name + "=(\\w+)").matcher(event);
    return value.find()
        ? value.group(1).chars().mapToObj(Character::toString).map(RequestedPath::of).toList()
        : List.of();
  }

  private static String letters(List<RequestedPath> paths) {
    return paths.stream().map(RequestedPath::path).collect(Collectors.joining());
  }
}

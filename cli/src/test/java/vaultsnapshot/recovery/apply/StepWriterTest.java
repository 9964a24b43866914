package vaultsnapshot.recovery.apply;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.recovery.cluster.PollTimer;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.pause.PauseWriter;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.OmissionReason;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.tasks.IoConsumer;
import vaultsnapshot.support.Parallelism;
import vaultsnapshot.vault.SampleResponse;

/** Checks what a run reports about one item, which it reads from a standby that lags a second. */
final class StepWriterTest {
  private static final FullPath PATH = new FullPath("kv/a");
  private static final FullPath OTHER = new FullPath("kv/b");
  private static final List<PlannedChange> CHANGES =
      List.of(Difference.MISSING.toPlannedChange(PATH, Optional.empty(), false));

  private Instant now = Instant.EPOCH;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # responses       | item afterwards | reasons                                | possibly written
          ACCEPTED          | wanted          | ''                                     | true
          ACCEPTED          | old             | ERROR STATE_UNKNOWN                    | true
          ACCEPTED          | other           | ERROR PARTLY_WRITTEN                   | true
          DENIED            | old             | ERROR UNTOUCHED                        | false
          ACCEPTED DENIED   | old             | ERROR STATE_UNKNOWN                    | true
          ACCEPTED DENIED   | other           | ERROR PARTLY_WRITTEN                   | true
          OUTDATED          | old             | ERROR UNTOUCHED                        | false
          OUTDATED          | other at once   | ERROR STATE_UNKNOWN WRITTEN_MEANWHILE  | false
          ACCEPTED OUTDATED | other           | ERROR PARTLY_WRITTEN WRITTEN_MEANWHILE | true
          STORAGE_ERROR     | wanted          | ''                                     | true
          STORAGE_ERROR     | old             | ERROR UNTOUCHED                        | true
          GATEWAY_TIMEOUT   | wanted          | ''                                     | true
          GATEWAY_TIMEOUT   | old             | ERROR STATE_UNKNOWN MAY_STILL_ARRIVE   | true
          GATEWAY_REFUSAL   | wanted          | ''                                     | true
          GATEWAY_REFUSAL   | old             | ERROR UNTOUCHED                        | false
          GATEWAY_REFUSAL   | other           | ERROR PARTLY_WRITTEN                   | true
          """)
  void resultClaimsOnlyWhatResponsesAndReadsProve(
      String responses, String afterwards, String reasons, boolean possiblyWritten)
      throws Exception {
    PlanRunner runner =
        run(writer ->
            assertThat(writer.tryWrite(PATH, item(responses, afterwards)))
                .isEqualTo(reasons.isEmpty()));

    assertThat(reasons(runner)).isEqualTo(reasons);
    assertThat(runner.possiblyWrittenPaths().contains(PATH)).isEqualTo(possiblyWritten);
    assertThat(runner.hasSentWrites()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void writeOfSomeoneElseIsNotTheRunsToRevert(boolean isAsWanted) throws Exception {
    WriteProbe probe = () -> isAsWanted ? WriteProbe.AS_WANTED : WriteProbe.DRIFTED;

    PlanRunner runner = run(writer -> assertThat(writer.tryWrite(probe)).isEqualTo(isAsWanted));

    assertThat(runner.hasSentWrites()).isFalse();
    assertThat(runner.possiblyWrittenPaths()).isEmpty();
  }

  @Test
  void failureHasTheErrorOfVault() throws Exception {
    PlanRunner runner = run(writer -> writer.tryWrite(item("DENIED", "old")));

    assertThat(runner.result().unresolved().getFirst().reasons().getFirst().valueAt(0))
        .contains("permission denied")
        .doesNotContain("lost its leader");
  }

  @ParameterizedTest
  @CsvSource({"ACCEPTED DENIED, true", "ACCEPTED OUTDATED, false"})
  void remedyNeverDeletesTheWriteOfSomeoneElse(String responses, boolean isShown) throws Exception {
    PlanRunner runner =
        run(writer -> {
          writer.setAdviceEvenIfUntouched(PATH, ItemProblem.RETRY_WITH_OVERWRITE.note());
          writer.tryWrite(item(responses, "other"));
        });

    assertThat(reasons(runner).contains("RETRY_WITH_OVERWRITE")).isEqualTo(isShown);
  }

  @Test
  void withdrawnRemedyIsNotShown() throws Exception {
    PlanRunner runner =
        run(writer -> {
          writer.setAdviceEvenIfUntouched(PATH, ItemProblem.RETRY_WITH_OVERWRITE.note());
          writer.clearAdvice(PATH);
        });

    assertThat(reasons(runner)).isEqualTo("ERROR UNTOUCHED");
  }

  @Test
  void writtenItemNamesWhatItLacks() throws Exception {
    PlanRunner runner =
        run(writer -> {
          writer.tryWrite(item("ACCEPTED", "wanted"));
          writer.reportNotes(PATH, List.of(OmissionReason.MFA_SECRETS.note()));
        });

    assertThat(reasons(runner)).isEqualTo("MFA_SECRETS");
  }

  @Test
  void stepIncludesOnlyItsOwnPaths() throws Exception {
    run(writer ->
        assertThat(Stream.of(PATH, OTHER).filter(writer::isInStep)).containsExactly(PATH));
  }

  @Test
  void prerequisiteWithoutAFailureBlocksNothing() throws Exception {
    run(writer -> assertThat(writer.blockRestIfFailed(OTHER)).isFalse());
  }

  private WriteProbe item(String responses, String afterwards) {
    AtomicBoolean isSent = new AtomicBoolean();
    WriteProbe.ItemState old =
        new WriteProbe.NeedsWrite(() -> {
          isSent.set(true);
          for (String response : responses.split(" ", -1)) {
            SampleResponse.valueOf(response).receive();
          }
        });
    WriteProbe.ItemState after =
        switch (afterwards) {
          case "wanted" -> WriteProbe.AS_WANTED;
          case "old" -> old;
          default -> WriteProbe.DRIFTED;
        };
    Instant visible = now.plusSeconds(afterwards.endsWith("at once") ? 0 : 1);
    return () -> isSent.get() && !now.isBefore(visible) ? after : old;
  }

  private PlanRunner run(IoConsumer<StepWriter> body) throws Exception {
    List<WriteStep> steps = List.of(new WriteStep(Phase.DATA, "", CHANGES, body));
    PlanRunner runner =
        new PlanRunner(
            WritePlan.ofData(steps, List.of(), List.of(), 0, () -> {}),
            new PollTimer(() -> now, time -> now = now.plus(time)),
            Parallelism.chosen(),
            _ -> {});
    runner.run(PauseWriter.NONE);
    return runner;
  }

  private static String reasons(PlanRunner runner) {
    return runner.result().unresolved().stream()
        .flatMap(skip -> skip.reasons().stream())
        .map(note -> note.code().name())
        .collect(Collectors.joining(" "));
  }
}

package vaultsnapshot.recovery.trust;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import picocli.CommandLine;
import vaultsnapshot.cli.HelpTest;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Notice;
import vaultsnapshot.recovery.snapshot.Provenance;
import vaultsnapshot.recovery.snapshot.seal.Seal;
import vaultsnapshot.support.servers.InstalledTools;

/** Holds the code to the table in SECURITY.md. */
final class ReactionTest {
  private static final List<Use> COLUMNS =
      List.of(Use.READ, Use.VERIFY, Use.RECOVER, Use.RECOVER_WHOLE, Use.UNDO, Use.RESTORE);
  private static final Note WARNING = Notice.TWO_SEAL_KEYS.note();

  @TestFactory
  Stream<DynamicTest> eachCellDoesWhatTheManualSays() {
    return Stream.of(Result.values())
        .flatMap(result ->
            Stream.of(Use.values())
                .map(use ->
                    DynamicTest.dynamicTest(use + " " + result, () -> assertCell(use, result))));
  }

  private static void assertCell(Use use, Result result) throws Exception {
    Optional<String> row = lineWith("<!-- " + result + " -->");
    assertThat(
            row.isPresent() || result.status() == Result.Status.PASSED || result == Result.NOT_RUN)
        .as("SECURITY.md needs a row")
        .isTrue();
    String promised =
        row.map(cells ->
                cells
                    .split("\\|", -1)[COLUMNS.indexOf(use) + 2]
                    .replace(", or refuse¹", "")
                    .strip())
            .orElse("go on");
    User user = new User();
    Reactions reactions = new Reactions(use, user);
    SnapshotChecks checks =
        new SnapshotChecks("a.snap", 1, new Neighbors.None(Neighbors.Place.SINGLE_FILE));

    try {
      reactions.apply(checks, Check.CHECKSUMS, new Finding(result, WARNING));
    } catch (ExplainedException refusal) {
      user.seen = "refuse";
    }

    assertThat(Reaction.of(use, result).name().replace('_', ' ')).isEqualToIgnoringCase(promised);
    assertThat(user.seen).isEqualTo(promised.replace("copy or move", "go on"));
    assertThat(reactions.warningsAbout(checks).isEmpty()).isEqualTo(promised.equals("go on"));
  }

  @ParameterizedTest
  @EnumSource
  void footnoteMarksWhatAPauseRefuses(Provenance.Proof proof) throws IOException {
    for (boolean hasClusterId : List.of(true, false)) {
      Provenance keys = new Provenance(proof, /* isAuthentic= */ true, hasClusterId);
      String row = lineWith("<!-- " + ClusterCheck.ofKeys(keys).result() + " -->").orElse("");

      assertThat(row.contains("¹")).isNotEqualTo(keys.allowsPause());
    }
  }

  @Test
  void everyCommandHasItsPlaceInTheTable() throws IOException {
    String named =
        lineWith("| The snapshot |").orElseThrow()
            + lineWith("decrypt no stored snapshot").orElseThrow();

    assertThat(
            Pattern.compile("`([a-z][a-z-]*)").matcher(named).results().map(name -> name.group(1)))
        .hasSameElementsAs(
            HelpTest.commands().getSubcommands().values().stream()
                .filter(command -> !command.getCommandSpec().usageMessage().hidden())
                .map(CommandLine::getCommandName)
                .toList());
  }

  private static Optional<String> lineWith(String text) throws IOException {
    return Files.readAllLines(InstalledTools.projectFolder().resolve("SECURITY.md")).stream()
        .filter(line -> line.contains(text))
        .findFirst();
  }

  private static final class User implements CheckDialog {
    private String seen = "go on";

    @Override
    public void warn(Note warning) {
      seen = "warn";
    }

    @Override
    public void confirm(String location, Note warning) {
      seen = "ask";
    }

    @Override
    public ExplainedException refusal(String location, Result result) {
      return new ExplainedException("Refused");
    }

    @Override
    public void keyIsConfirmed(Seal seal) {}
  }
}

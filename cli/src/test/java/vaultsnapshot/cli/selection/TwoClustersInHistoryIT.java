package vaultsnapshot.cli.selection;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.snapshots.OpenableSnapshots;
import vaultsnapshot.support.snapshots.OtherToolsFiles;

/**
 * Another cluster's fresh snapshots must not hide from {@code --max-age} that a job has stopped.
 */
final class TwoClustersInHistoryIT extends HistoryFixture {

  @ParameterizedTest
  @CsvSource({"S3, prod-, qa-", "DIRECTORY, vault-, vault-qa-"})
  void overlappingSeriesFail(Storage chosen, String stopped, String running) throws IOException {
    storage = chosen;
    storeFromFirstNodes(stopped + "20270101.snap", 60);
    storeFromFirstNodes(stopped + "20270102.snap", 40);
    for (int hoursAgo = 1; hoursAgo < 60; hoursAgo += 3) {
      storeFromOtherNodes(running + (100 - hoursAgo) + ".snap", hoursAgo);
    }

    run(3, "verify", "--all", "--max-age", "26h");
    assertThat(exitCodesOfSuggestions(run(3, "verify", "--max-age", "26h"))).containsExactly(0, 1);
    run(0, "verify");
    run(0, "verify", running + "99.snap", "--max-age", "26h");
  }

  /** No prefix selects all future vault-N.snap without the other cluster's files. */
  @Test
  void nothingIsSuggestedUnlessEachSeriesCanBeSelected() throws IOException {
    storeFromFirstNodes("vault-old-1.snap", 60);
    storeFromOtherNodes("vault-1.snap", 50);
    storeFromFirstNodes("vault-old-2.snap", 40);
    storeFromOtherNodes("vault-2.snap", 1);

    assertThat(exitCodesOfSuggestions(run(3, "verify", "--max-age", "26h"))).isEmpty();
  }

  @Test
  void eachSeriesIsSuggested() throws IOException {
    storeFromOtherNodes("qa-1.snap", 50);
    storeFromFirstNodes("prod-1.snap", 40);
    storeFromFirstNodes("manual-1.snap", 30);
    storeFromOtherNodes("qa-2.snap", 1);

    assertThat(run(3, "verify", "--max-age", "26h").err()).contains("qa-*", "prod-*", "manual-*");
  }

  @Test
  void tierFromOtherNodesFails() throws IOException {
    storeFromFirstNodes("own.snap", 40);
    storeFromOtherNodes("hourly/other.snap", 1);

    assertThat(exitCodesOfSuggestions(run(3, "verify", "--max-age", "26h"))).containsExactly(0, 1);
  }

  @Test
  void rebuiltClusterAndItsOldTiersPass() throws IOException {
    storeFromFirstNodes("monthly/first-of-11.snap", 900);
    storeFromFirstNodes("monthly/first-of-12.snap", 200);
    storeFromFirstNodes("vault-1.snap", 40);
    storeFromOtherNodes("vault-2.snap", 20);
    storeFromOtherNodes("before-upgrade.snap", 10);
    storeFromOtherNodes("vault-3.snap", 1);

    run(0, "verify", "--max-age", "26h");
  }

  private void storeFromFirstNodes(String name, int hoursAgo) throws IOException {
    storeRecorded("vault-1.15.3.snap", name, hoursAgo);
  }

  private void storeFromOtherNodes(String name, int hoursAgo) throws IOException {
    storeRecorded("snapshot.snap", name, hoursAgo);
  }

  private void storeRecorded(String recording, String name, int hoursAgo) throws IOException {
    byte[] snapshot = OpenableSnapshots.read(recording);
    store(name, OtherToolsFiles.dated(snapshot, ago(hoursAgo)), ago(hoursAgo));
  }

  private List<Integer> exitCodesOfSuggestions(Result refused) {
    return refused
        .err()
        .lines()
        .filter(line -> line.startsWith("  vault-snapshot "))
        .map(line -> line.replace("  vault-snapshot ", "").replace("'", "").split(" ", -1))
        .map(words -> runPlain(-1, List.of(), words).exitCode())
        .toList();
  }
}

package vaultsnapshot.cli.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

final class DiffCommandTest {
  private static final List<String> KEYS = OpenableSnapshots.shares().subList(0, 3);

  private final TestCommandLine cli = new TestCommandLine(Map.of());

  @Test
  void changesGoToStandardOutputAndAllElseToStandardError() {
    diff(KEYS, "before-disable.snap", "snapshot.snap");

    assertThat(cli.out())
        .isEqualTo(
            """
            - gone/                engine with 1 entry
            - gone1/               engine with 1 entry
            + old/after-rotate
            + secret/after/rotate  at 06:03:49
            ~ secret/app/db        version 2 -> 3, at 06:03:49
            """);
    assertThat(cli.err())
        .endsWith(
            """
            The cluster's encryption key was rotated.
            2 added, 1 changed, 2 deleted. Not shown: 4 routine changes in storage (internal state, entries saved again unchanged).
            """);
  }

  @Test
  void mountTablesOfBothProductsAreComparedByTheirEntries() {
    diff(KEYS, "snapshot.snap", "vault-form.snap");

    assertThat(cli.out()).isEmpty();
  }

  @Test
  void otherClusterNeedsItsOwnKeys() {
    List<String> others = Json.textList(OpenableSnapshots.json("namespaces-shares.json"), "keys");

    diff(
        Stream.concat(others.stream(), KEYS.stream()).toList(), "snapshot.snap", "namespaces.snap");

    assertThat(cli.err()).contains("different clusters").doesNotContain("rekeyed");
    assertThat(cli.out().replaceAll(" +", " ").lines())
        .contains(
            "+ plain/child/sys/namespaces/grandchild",
            "+ plain/child/grandchild/kv/ engine with 1 entry",
            "~ own/ 23 records in a namespace with its own unseal keys");
  }

  private void diff(List<String> keys, String from, String to) {
    int code =
        cli.run(
            keys,
            "diff",
            OpenableSnapshots.file(from).toString(),
            OpenableSnapshots.file(to).toString());
    assertThat(code).as(cli.err()).isZero();
  }

  @Test
  void damageOfEitherSnapshotEndsTheComparison(@TempDir Path folder) throws IOException {
    Path good = OpenableSnapshots.file("snapshot.snap");
    byte[] bytes = Files.readAllBytes(good);
    String cut =
        Files.write(folder.resolve("cut.snap"), Arrays.copyOf(bytes, bytes.length - 9)).toString();
    TestCommandLine command = new TestCommandLine(Map.of());

    assertThat(command.run(OpenableSnapshots.shares(), "diff", cut, good.toString()))
        .isEqualTo(ExitCode.PROBLEM_FOUND);
    assertThat(command.run(OpenableSnapshots.shares(), "diff", good.toString(), cut))
        .isEqualTo(ExitCode.PROBLEM_FOUND);
    assertThat(command.err()).contains("ended early");
  }
}

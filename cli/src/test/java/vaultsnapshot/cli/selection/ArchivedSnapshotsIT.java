package vaultsnapshot.cli.selection;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.core.sync.RequestBody;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.CommandRunner;
import vaultsnapshot.support.commands.Contexts;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.shell.AwsCli;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

/** Snapshots in Glacier. The engine {@code gone/} was disabled before the newest snapshot. */
final class ArchivedSnapshotsIT {

  private static final String OLDER = "prod/20251224T120000Z.snap";
  private static final String NEWER = "prod/20251224T130000Z.snap";

  private final String bucket = "archived-" + UUID.randomUUID();
  private final CommandRunner cli =
      new CommandRunner(Map.of("SNAPSHOT_BUCKET", bucket, "CLUSTER_NAME", "prod"));

  @BeforeEach
  void storeTheNewerSnapshot() {
    LocalAws.shared().createBucket(bucket);
    put(NEWER, "snapshot.snap", "STANDARD");
  }

  @Test
  void snapshotIsReadAsSoonAsThePrintedCommandHasRestoredIt() throws Exception {
    put(OLDER, "before-disable.snap", "GLACIER");

    assertThat(searched()).isEmpty();
    Matcher command = Pattern.compile("aws s3api restore-object .*").matcher(history().err());
    assertThat(command.find()).isTrue();

    AwsCli.run(command.group());

    assertThat(searched()).containsExactly(OLDER);
    Result history = history();
    history.assertExitCode(ExitCode.SUCCESS);
    assertThat(history.out()).containsPattern("2025-12-24T13:00:00Z +\\d+ +\\d+ +[1-9]");
  }

  @Test
  void historyNamesAnArchivedSnapshotThatItLeavesOut() {
    put(OLDER, "before-disable.snap", "STANDARD");
    String between = "prod/20251224T123000Z.snap";
    put(between, "snapshot.snap", "DEEP_ARCHIVE");
    Result incomplete =
        cli.answer(OpenableSnapshots.shares(), "diff", "--since", "2025-12-24", "--json");
    assertThat(Json.textList(Json.parseObject(incomplete.out()).orElseThrow(), "leftOut"))
        .containsExactly(between);
    assertThat(incomplete.err().lines())
        .last()
        .asString()
        .startsWith("Warning: Some changes may be missing");
  }

  @Test
  void terminalShowsEachUnreadableSnapshotAsAGap() {
    put("prod/20251224T110000Z.snap", "snapshot.snap", "GLACIER");
    put(OLDER, "snapshot.snap", "STANDARD");
    put("prod/20251224T140000Z.snap", "snapshot.snap", "GLACIER");
    put("prod/20251224T150000Z.snap", "snapshot.snap", "STANDARD");
    put("prod/20251224T160000Z.snap", "snapshot.snap", "GLACIER");
    Map<String, String> variables = new HashMap<>(LocalAws.shared().environment());
    variables.putAll(cli.variables());
    TestCommandLine terminal = TestCommandLine.onTerminal(variables);

    terminal.run(OpenableSnapshots.shares(), "diff", "--since", "2025-12-24");

    assertThat(terminal.out())
        .isEqualTo(
"""
FROM                  UNTIL                 CHANGES
2025-12-24T11:00:00Z  2025-12-24T12:00:00Z  ? 1 unreadable snapshot
2025-12-24T13:00:00Z  2025-12-24T15:00:00Z  ? 1 unreadable snapshot
2025-12-24T15:00:00Z  2025-12-24T16:00:00Z  ? 1 unreadable snapshot
1 other interval has no changes.
""");
  }

  private Result history() {
    return cli.answer(OpenableSnapshots.shares(), "diff", "--since", "2025-12-24");
  }

  /** Returns the keys that {@code recover} reads for a path that the newest snapshot lacks. */
  private List<String> searched() throws Exception {
    Map<String, String> variables = new HashMap<>(LocalAws.shared().environment());
    variables.putAll(cli.variables());
    CommandContext context = Contexts.silent(variables);
    List<String> keys = new ArrayList<>();
    try (SnapshotHistory history = SnapshotHistory.open(context)) {
      OlderSnapshots.before(context, history, "s3://" + bucket + "/" + NEWER)
          .orElseThrow()
          .visitUntil(entry -> keys.add(entry.name()));
    }
    return keys;
  }

  private void put(String key, String file, String storageClass) {
    LocalAws.shared()
        .s3()
        .putObject(
            object -> object.bucket(bucket).key(key).storageClass(storageClass),
            RequestBody.fromFile(OpenableSnapshots.file(file)));
  }
}

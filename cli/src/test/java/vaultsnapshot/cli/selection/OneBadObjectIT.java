package vaultsnapshot.cli.selection;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.catalog.RetentionTagger;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.telemetry.Log;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.lambda.audit.Audit;
import vaultsnapshot.lambda.audit.AuditReport;
import vaultsnapshot.support.backup.StoredSnapshots;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.servers.vault.LocalCluster;

/** A problem with one object is reported for that object, and the work on the others goes on. */
final class OneBadObjectIT extends AgedBucketFixture {
  private static final String POLICY = "sys/policies/acl/web";

  /**
   * The exit codes if an old snapshot, or else the newest, is denied, archived, without its KMS
   * key, or gone after the listing. {@code diff --since} needs every snapshot of its period.
   */
  private static final String EXIT_CODES =
      """
      list                                  | 0 0 0 0 | 3 0 3 0
      verify                                | 0 0 0 0 | 3 1 3 1
      verify --all                          | 3 1 3 3 | 3 1 3 3
      verify --since 30d                    | 0 0 0 0 | 3 1 3 3
      verify --decrypt                      | 0 0 0 0 | 3 3 3 0
      usage                                 | 0 0 0 0 | 3 3 3 0
      diff newest                           | 0 0 0 0 | 3 3 3 0
      diff --since 1d                       | 0 0 0 0 | 3 0 3 3
      diff --since 60d                      | 3 0 3 3 | 3 0 3 3
      recover sys/policies/acl/web --dry-run | 0 0 0 0 | 3 3 3 0
      undo newest --dry-run                 | 0 0 0 0 | 3 3 3 0
      restore newest --dry-run              | 0 0 0 0 | 3 3 3 0
      """;

  @AutoClose private static LocalCluster cluster;
  private static byte[] archive;
  private static String clusterId;

  private SnapshotName old;
  private SnapshotName newest;
  private SnapshotName expired;

  enum Fault {
    DENIED("AccessDenied"),
    ARCHIVED("archived"),
    KEYLESS("cancel-key-deletion"),
    GONE("");

    final String cause;

    Fault(String cause) {
      this.cause = cause;
    }
  }

  @BeforeAll
  static void deleteAPolicyAfterASnapshot(@TempDir Path temporary) throws IOException {
    cluster = LocalCluster.start(1);
    cluster.admin().put(POLICY, Json.of("policy", "path \"a\" { capabilities = [\"read\"] }"));
    archive = Files.readAllBytes(cluster.admin().snapshot(temporary.resolve("vault.snap")));
    clusterId = Json.text(cluster.admin().get("sys/health").body(), "cluster_id").orElseThrow();
    cluster.admin().delete(POLICY);
  }

  @Override
  StoredSnapshots snapshots() {
    return new StoredSnapshots(bucket, archive, clusterId);
  }

  @BeforeEach
  void fill() throws Exception {
    variables.putAll(cluster.variables());
    Instant noon = ago(40 * DAY).truncatedTo(ChronoUnit.DAYS).plus(Duration.ofHours(12));
    List<SnapshotName> day = new ArrayList<>();
    for (int hour = 0; hour < 4; hour++) {
      day.add(backUp(new SnapshotName("prod", noon.plusSeconds(3_600L * hour), Optional.empty())));
    }
    old = day.getFirst();
    expired = day.get(2);
    for (int hours : List.of(100, 30, 3, 2, 1)) {
      newest = backUp(hours);
    }
  }

  private void inject(Fault fault, SnapshotName name) {
    String requests = "(HEAD|GET) " + name.key() + " .*";
    switch (fault) {
      case DENIED -> bucket.refusing(Integer.MAX_VALUE, requests, 403, "AccessDenied");
      case ARCHIVED -> bucket.archive(name.key());
      case KEYLESS ->
          bucket.withoutKey("prod/" + name.formatTime() + ".*", "KMS.KMSInvalidStateException");
      case GONE -> bucket.before(requests, () -> bucket.delete(name.key()));
    }
  }

  static Stream<Arguments> commands() {
    List<Arguments> cases = new ArrayList<>();
    for (String row : EXIT_CODES.lines().toList()) {
      List<String> cells = List.of(row.split(" *\\| *", -1));
      for (boolean isNewest : List.of(false, true)) {
        Iterator<String> codes = List.of(cells.get(isNewest ? 2 : 1).split(" ", -1)).iterator();
        for (Fault fault : Fault.values()) {
          cases.add(Arguments.of(cells.getFirst(), fault, isNewest, Integer.valueOf(codes.next())));
        }
      }
    }
    return cases.stream();
  }

  @ParameterizedTest(name = "{0}, {1}, newest: {2}")
  @MethodSource("commands")
  void commandFailsOnlyIfItNeedsTheObject(
      String command, Fault fault, boolean isNewest, int exitCode) {
    SnapshotName bad = isNewest ? newest : old;
    inject(fault, bad);

    Result result = withKeys(exitCode, command);

    if (isNewest && command.equals("list") && fault == Fault.GONE) {
      assertThat(result.out()).doesNotContain(bad.key());
    } else if (isNewest || exitCode != 0) {
      assertThat(result.out() + result.err()).contains(bad.formatTime(), fault.cause);
    }
    if (command.equals("verify --all")) {
      assertThat(result.out().lines().filter(line -> line.startsWith("good"))).hasSize(8);
    }
  }

  private Result withKeys(int exitCode, String command) {
    List<String> keys = cluster.keys().quorum();
    return runPlain(exitCode, keys, command.split(" ", -1));
  }

  static Stream<Arguments> faults() {
    return Stream.of(Fault.values())
        .flatMap(fault -> Stream.of(Arguments.of(fault, false), Arguments.of(fault, true)));
  }

  @ParameterizedTest(name = "tagging, {0}, newest: {1}")
  @MethodSource("faults")
  void backupTagsTheOthers(Fault fault, boolean isNewest) throws Exception {
    inject(fault, isNewest ? newest : old);
    new RetentionTagger(bucket.catalog()).tagExpired();
    assertThat(bucket.tags(expired.key())).containsEntry("retention", "hourly");
  }

  @ParameterizedTest(name = "audit, {0}, newest: {1}")
  @MethodSource("faults")
  void auditReadsTheOthersAndCallsNothingDamaged(Fault fault, boolean isNewest) throws Exception {
    SnapshotName bad = isNewest ? newest : old;
    inject(fault, bad);
    Log log = Log.to(new PrintStream(OutputStream.nullOutputStream()), () -> now);

    AuditReport report =
        new Audit(bucket.catalog(), Optional.empty(), log, () -> now).run(/* storesRecord= */ true);

    assertThat(report.readBack()).contains(expired.key());
    assertThat(report.problems())
        .noneMatch(problem -> problem.message().contains("Don't restore"))
        .filteredOn(problem -> problem.subject().equals(bad.key()))
        .allMatch(problem -> problem.message().contains(fault.cause))
        .matches(problems -> problems.isEmpty() == (fault == Fault.GONE));
  }

  /** An event that arrives late gives newer data an older name. */
  @Test
  void deniedSnapshotThatMayBeNewerStillFails() throws Exception {
    SnapshotName late = backUp(5);
    bucket.storedAt(late.key(), now);
    inject(Fault.DENIED, late);
    assertThat(withKeys(3, "restore newest --dry-run").err()).contains(late.key());
  }

  @ParameterizedTest
  @ValueSource(strings = {"before-upgrade", "newest"})
  void onlyRestoreWarnsOfADeletedNewerMatch(String argument) throws Exception {
    Optional<String> label = Optional.of("before-upgrade");
    SnapshotName older = backUp(new SnapshotName("prod", now.minusSeconds(1_200), label));
    SnapshotName deleted = new SnapshotName("prod", now.minusSeconds(600), label);
    showAsDeleted(Map.of(deleted, now, new SnapshotName("prod", ago(4), label), now));

    assertThat(withKeys(0, "restore " + argument + " --dry-run").err().lines())
        .filteredOn(line -> line.contains("was deleted"))
        .singleElement()
        .asString()
        .contains(older.key(), "expired: " + deleted.key() + ". ", "#undelete-snapshots");
    assertThat(cli(0, "verify", argument).err()).doesNotContain("was deleted");
    assertThat(withKeys(0, "restore " + older.key() + " --dry-run").err())
        .doesNotContain("was deleted");
    assertThat(withKeys(3, "restore " + deleted.key() + " --dry-run").err())
        .contains("was deleted", "#undelete-snapshots");
  }

  @Test
  void restoreIgnoresAnExpiredMatch() {
    bucket.remove(expired.receiptKey());
    showAsDeleted(Map.of(expired, ago(DAY)));
    String time = expired.timestamp().plusSeconds(60).toString();
    assertThat(withKeys(0, "restore " + time + " --dry-run").err()).doesNotContain("deleted");
  }

  @Test
  void listWarnsIfVersionsAreDenied() {
    bucket.refusing(9, "GET .*versions.*", 403, "AccessDenied");
    Result result = withKeys(0, "list --json");
    assertThat(result.err()).contains("early deletions", "s3:ListBucketVersions");
    assertThat(result.out()).doesNotContain("deletedEarly");
  }

  @Test
  void listSaysNothingIfTheStoreHasNoVersions() {
    bucket.refusing(9, "GET .*versions.*", 501, "NotImplemented");
    assertThat(withKeys(0, "list").err()).doesNotContain("Warning");
  }

  @Test
  void restoreSaysNothingIfVersionsAreDenied() {
    bucket.refusing(9, "GET .*versions.*", 403, "AccessDenied");
    assertThat(withKeys(0, "restore newest --dry-run").err()).doesNotContain("deleted", "Denied");
  }
}

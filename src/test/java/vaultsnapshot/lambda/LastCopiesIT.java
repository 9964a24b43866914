package vaultsnapshot.lambda;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.support.backup.Events;
import vaultsnapshot.support.backup.FunctionSetup;
import vaultsnapshot.support.backup.PreparedCluster;
import vaultsnapshot.support.backup.RunningFunction;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.vault.KvStore;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.LocalNode;

/** The function keeps the last snapshot that has data which a real cluster has lost. */
@Tag("both-products-weekly")
final class LastCopiesIT {
  private static final Map<String, String> SECRET = Map.of("password", "correct horse");

  @AutoClose private static PreparedCluster cluster;
  @AutoClose private static RunningFunction function;
  private static FunctionSetup deployment;
  private static KvStore store;

  /** All events are in one hour, so only the first snapshot is a daily, weekly or monthly one. */
  private static Instant eventTime;

  @TempDir private Path folder;

  @BeforeAll
  static void start() {
    cluster = PreparedCluster.start(1);
    store = cluster.setup().kv("kv");
    deployment = FunctionSetup.create(cluster.secret());
    function = deployment.start();
    eventTime = Instant.now().truncatedTo(ChronoUnit.HOURS).minus(Duration.ofHours(1));
    backUp();
  }

  @Test
  void ordinaryWorkKeepsNoSnapshotLonger() {
    String before = backUp();
    cluster.setup().kv("another").write("app/db", SECRET);
    cluster.openBao().admin().post("sys/rotate");
    backUp();

    assertThat(deployment.tags(before)).isEmpty();
  }

  @Test
  void snapshotBeforeADisabledEngineGetsTheWeeklyPeriod() {
    cluster.setup().kv("large").write("app/db", Map.of("certificates", "x".repeat(400_000)));
    String before = backUp();
    cluster.openBao().admin().delete("sys/mounts/large");
    backUp();

    assertKeptFor(60, before);
  }

  @Test
  void snapshotBeforeARestoreGetsTheDailyPeriod() throws IOException {
    Path earlier = download(backUp());
    store.write("discarded-by-restore", SECRET);
    String before = backUp();

    cluster.openBao().admin().restore(earlier, /* force= */ false);
    Waiting.until(
        "the restore",
        Duration.ofSeconds(30),
        () -> store.read("discarded-by-restore").equals(Optional.empty()));
    backUpWithoutAlarm();

    assertKeptFor(14, before);
  }

  @Test
  void snapshotBeforeARebuildGetsTheDailyPeriod() throws IOException {
    Path earlier = download(backUp());
    store.write("discarded-by-rebuild", SECRET);
    String before = backUp();

    LocalCluster servers = cluster.openBao();
    LocalNode node = servers.nodes().getFirst();
    String newToken = servers.startEmpty().rootToken();
    servers.leader().api().withToken(newToken).restore(earlier, /* force= */ true);
    Waiting.until("the restored node to seal", Duration.ofSeconds(30), node::isSealed);
    servers.restart();
    assertThat(store.read("discarded-by-rebuild")).isEmpty();
    // The Raft index catches up, so it doesn't show the rebuild.
    for (int i = 0; i < 30; i++) {
      store.write("new-work", SECRET);
    }
    backUpWithoutAlarm();

    assertKeptFor(14, before);
  }

  private static String backUp() {
    eventTime = eventTime.plus(Duration.ofMinutes(1));
    return function.answer(Events.scheduledAt(eventTime)).get("key").getAsString();
  }

  private static void backUpWithoutAlarm() {
    backUp();
    JsonObject metrics = function.newestMetrics();
    assertThat(metrics.get("ClusterChanged").getAsInt()).isZero();
    assertThat(metrics.get("SizeDropPercent").getAsInt()).isLessThan(30);
  }

  private Path download(String key) throws IOException {
    return Files.write(folder.resolve("earlier.snap"), deployment.bytes(key));
  }

  private static void assertKeptFor(int days, String key) {
    LocalDate stored = LocalDate.ofInstant(deployment.head(key).lastModified(), ZoneOffset.UTC);
    Map<String, String> tags = Map.of("retention", "until-" + stored.plusDays(days));
    assertThat(deployment.tags(key)).isEqualTo(tags);
    assertThat(deployment.tags(key.replace(".snap", ".json"))).isEqualTo(tags);
  }
}

package vaultsnapshot.recovery.snapshot.edit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.OpenableSnapshots;
import vaultsnapshot.recovery.snapshot.edit.SnapshotRewriter.Purpose;

/** What a cluster gets of a recorded snapshot with a database engine, for each purpose. */
final class DataFilterTest {
  private static final String ENGINE = "logical/db/";
  private static final String LEASE = "sys/expire/id/database/creds/app/1";
  private static final String STATIC_ROLE = ENGINE + "static-role/fixed";
  private static final String QUOTA = "sys/quotas/rate-limit/db";

  private final OpenSnapshot target = OpenableSnapshots.openBao();
  private final RewriteReport report = new RewriteReport();
  private final ChangedEntries added = new ChangedEntries(target);
  private ChangedEntries changes;

  DataFilterTest() throws IOException {}

  @Test
  void moveKeepsEverything() throws IOException {
    filter("database", "", Purpose.MOVE, _ -> Set.of(""));
    assertThat(removed()).isEmpty();
    assertThat(List.of(report.leftOut(), report.tasks(), report.needs())).allMatch(List::isEmpty);
  }

  @Test
  void copyCantChangeTheOriginalsDatabaseByItself() throws IOException {
    filter("database", "", Purpose.COPY, _ -> Set.of(""));
    assertThat(removed()).containsExactly(LEASE, STATIC_ROLE);
    assertThat(report.leftOut().toString()).contains("database/creds/", "database/static-roles/");
    assertThat(report.tasks()).singleElement().asString().endsWith(": database/");
  }

  @Test
  void isolatedCopyGetsNoEngineThatConnects() throws IOException {
    filter("database", "", Purpose.ISOLATED, _ -> Set.of(""));
    assertThat(removed()).containsExactly(ENGINE + "role/app", LEASE, STATIC_ROLE, QUOTA);
  }

  @Test
  void engineWithoutPluginIsLeftOutWithWhatDependsOnIt() throws IOException {
    filter("acme", "", Purpose.MOVE, name -> name.equals("secret/acme") ? Set.of() : Set.of(""));
    assertThat(removed()).containsExactly(ENGINE + "role/app", LEASE, STATIC_ROLE, QUOTA);
    assertThat(report.leftOut().toString()).contains("database/ (acme)", QUOTA);
    assertThat(report.tasks()).singleElement().asString().endsWith(": database/creds/app/");
  }

  @Test
  void engineWhosePluginHasAnotherVersionIsKeptAndNamed() throws IOException {
    filter(
        "acme", "v1.0.0", Purpose.MOVE, name -> Set.of(name.equals("secret/acme") ? "v2.0.0" : ""));
    assertThat(removed()).isEmpty();
    assertThat(report.tasks())
        .singleElement()
        .asString()
        .contains("acme v1.0.0", "register it", "database/");
  }

  @Test
  void pinnedVersionOverrulesThatOfTheEngine() throws IOException {
    added.put(Plugin.PINS + "secret/acme", Json.of("version", "v2.0.0"));
    filter(
        "acme", "v1.0.0", Purpose.MOVE, name -> Set.of(name.equals("secret/acme") ? "v1.0.0" : ""));
    assertThat(report.tasks()).singleElement().asString().contains("acme v2.0.0");
  }

  private List<String> removed() {
    return Stream.of(ENGINE + "role/app", LEASE, STATIC_ROLE, QUOTA)
        .filter(changes::isRemoved)
        .toList();
  }

  private void filter(String type, String version, Purpose purpose, Plugin.Catalog plugins)
      throws IOException {
    added.put(
        "core/mounts/db",
        Json.of(
            "table",
            "mounts",
            "path",
            "database/",
            "type",
            type,
            "uuid",
            "db",
            "plugin_version",
            version));
    List.of(ENGINE + "role/app", LEASE, STATIC_ROLE).forEach(key -> added.put(key, Json.of()));
    added.put(QUOTA, Json.of("mount_path", "database/"));
    ByteArrayOutputStream archive = new ByteArrayOutputStream();
    new RewrittenArchive(target, target, added).writeTo(archive);
    OpenSnapshot snapshot = OpenableSnapshots.sealed(archive.toByteArray()).unsealWith(target);
    changes = new ChangedEntries(snapshot);
    new DataFilter(
            snapshot, purpose, plugins, changes, report, new Dependents(snapshot, changes, report))
        .applyFor(target);
  }
}

package vaultsnapshot.recovery.snapshot.edit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.edit.SnapshotRewriter.Purpose;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

/** What a cluster gets of a recorded snapshot with a database engine, for each purpose. */
final class RestoreFilterTest {
  private static final String ROLE = "logical/db/role/app";
  private static final String LEASE = "sys/expire/id/database/creds/app/1";
  private static final String STATIC_ROLE = "logical/db/static-role/fixed";
  private static final String QUOTA = "sys/quotas/rate-limit/db";

  private static final String UNVERSIONED = "";
  private static final String ACME_PLUGIN = "secret/acme";
  private static final Engine BUILT_IN_ENGINE = new Engine("database", UNVERSIONED);
  private static final Plugin.Catalog BUILT_IN_PLUGINS = _ -> Set.of(UNVERSIONED);

  /** What the snapshot has mounted at {@code database/}. */
  private record Engine(String type, String pluginVersion) {}

  private final UnsealedSnapshot target = OpenableSnapshots.openBao();
  private final RewriteReport report = new RewriteReport();
  private final EntryEdits added = new EntryEdits(target);
  private EntryEdits edits;

  RestoreFilterTest() throws IOException {}

  @Test
  void moveKeepsEverything() throws IOException {
    filter(BUILT_IN_ENGINE, Purpose.MOVE, BUILT_IN_PLUGINS);
    assertThat(removed()).isEmpty();
    assertThat(List.of(report.skipped(), report.manualSteps(), report.prerequisites()))
        .allMatch(List::isEmpty);
  }

  @Test
  void copyCantChangeTheOriginalsDatabaseByItself() throws IOException {
    filter(BUILT_IN_ENGINE, Purpose.TEST_COPY, BUILT_IN_PLUGINS);
    assertThat(removed()).containsExactly(LEASE, STATIC_ROLE);
    assertThat(report.skipped().toString()).contains("database/creds/", "database/static-roles/");
    assertThat(report.manualSteps()).singleElement().asString().endsWith(": database/");
  }

  @Test
  void isolatedCopyGetsNoEngineThatConnects() throws IOException {
    filter(BUILT_IN_ENGINE, Purpose.ISOLATED_COPY, BUILT_IN_PLUGINS);
    assertThat(removed()).containsExactly(ROLE, LEASE, STATIC_ROLE, QUOTA);
  }

  @Test
  void engineWithoutPluginIsLeftOutWithWhatDependsOnIt() throws IOException {
    filter(new Engine("acme", UNVERSIONED), Purpose.MOVE, catalogWithAcmeVersions(Set.of()));
    assertThat(removed()).containsExactly(ROLE, LEASE, STATIC_ROLE, QUOTA);
    assertThat(report.skipped().toString()).contains("database/ (acme)", QUOTA);
    assertThat(report.manualSteps()).singleElement().asString().endsWith(": database/creds/app/");
  }

  @Test
  void engineWhosePluginHasAnotherVersionIsKeptAndNamed() throws IOException {
    filter(new Engine("acme", "v1.0.0"), Purpose.MOVE, catalogWithAcmeVersions(Set.of("v2.0.0")));
    assertThat(removed()).isEmpty();
    assertThat(report.manualSteps())
        .singleElement()
        .asString()
        .contains("acme v1.0.0", "register it", "database/");
  }

  @Test
  void pinnedVersionOverrulesThatOfTheEngine() throws IOException {
    added.put(Plugin.PIN_PREFIX + ACME_PLUGIN, Json.of("version", "v2.0.0"));
    filter(new Engine("acme", "v1.0.0"), Purpose.MOVE, catalogWithAcmeVersions(Set.of("v1.0.0")));
    assertThat(report.manualSteps()).singleElement().asString().contains("acme v2.0.0");
  }

  private List<String> removed() {
    return Stream.of(ROLE, LEASE, STATIC_ROLE, QUOTA).filter(edits::isDeletedOrReplaced).toList();
  }

  private static Plugin.Catalog catalogWithAcmeVersions(Set<String> versions) {
    return name -> name.equals(ACME_PLUGIN) ? versions : BUILT_IN_PLUGINS.versions(name);
  }

  private void filter(Engine engine, Purpose purpose, Plugin.Catalog targetPlugins)
      throws IOException {
    added.put(
        "core/mounts/db",
        Json.of(
            "table",
            "mounts",
            "path",
            "database/",
            "type",
            engine.type(),
            "uuid",
            "db",
            "plugin_version",
            engine.pluginVersion()));
    List.of(ROLE, LEASE, STATIC_ROLE).forEach(key -> added.put(key, Json.of()));
    added.put(QUOTA, Json.of("mount_path", "database/"));
    ByteArrayOutputStream archive = new ByteArrayOutputStream();
    new RewrittenArchive(target, target, added).writeTo(archive);
    UnsealedSnapshot snapshot =
        OpenableSnapshots.sealed(archive.toByteArray()).unsealWithKeysOf(target);
    edits = new EntryEdits(snapshot);
    new RestoreFilter(
            snapshot,
            purpose,
            targetPlugins,
            edits,
            report,
            new OrphanedQuotasAndLeases(snapshot, edits, report))
        .addEditsFor(target);
  }
}

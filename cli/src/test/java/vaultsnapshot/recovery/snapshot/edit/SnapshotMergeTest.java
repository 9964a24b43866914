package vaultsnapshot.recovery.snapshot.edit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static vaultsnapshot.support.snapshots.OpenableSnapshots.read;
import static vaultsnapshot.support.snapshots.OpenableSnapshots.sealed;

import com.google.gson.JsonObject;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.archive.ArchiveVerifier;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.recovery.snapshot.PackedArchive;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.kv.KvSecretReader;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.seal.SealCipher;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;
import vaultsnapshot.support.snapshots.AllSecrets;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

/** In the snapshot {@code before-disable.snap}, the cluster still has the engine {@code gone/}. */
final class SnapshotMergeTest {
  private final UnsealedSnapshot current = OpenableSnapshots.openBao();

  SnapshotMergeTest() throws IOException {}

  @Test
  void lostEngineComesBackAndNothingElseChanges() throws Exception {
    UnsealedSnapshot older = older(current);
    Mount gone = mount(older, "gone/");
    byte[] merged = merged(current);

    Set<String> changed = changedKeys(read("snapshot.snap"), merged);
    assertThat(changed).contains("core/mounts/" + gone.uuid());
    assertThat(changed)
        .allMatch(key ->
            key.equals("core/mounts/" + gone.uuid())
                || key.startsWith("logical/" + gone.uuid() + "/"));
    UnsealedSnapshot opened = open(merged);
    assertThat(mount(opened, "gone/")).isEqualTo(gone);
    assertThat(secrets(opened, "gone/")).isNotEmpty().isEqualTo(secrets(older, "gone/"));
  }

  /** HashiCorp Vault keeps all engines in one entry. */
  @Test
  void lostEngineJoinsTheTableOfVault() throws Exception {
    UnsealedSnapshot vault = open(read("vault-form.snap"));
    byte[] merged = merged(vault);
    UnsealedSnapshot opened = open(merged);
    assertThat(opened.rawCoreEntries().keySet()).noneMatch(key -> key.startsWith("core/mounts/"));
    List<String> expected = new ArrayList<>(paths(vault));
    expected.add("gone/");
    assertThat(paths(opened)).containsExactlyInAnyOrderElementsOf(expected);
    assertThat(secrets(opened, "gone/")).isEqualTo(secrets(older(vault), "gone/"));
  }

  /** The quotas stop the cluster's clients while the snapshot is taken. */
  @Test
  void quotasComeFromTheSnapshotBeforeThePause() throws Exception {
    UnsealedSnapshot paused = withEntry(current, "sys/quotas/rate-limit/all", "{}");
    assertThat(keys(merged(paused))).noneMatch(key -> key.startsWith("sys/quotas/rate-limit"));
    ByteArrayOutputStream backup = new ByteArrayOutputStream();
    merge(current, "gone/").writeBackup(paused, backup);
    assertThat(changedKeys(read("snapshot.snap"), backup.toByteArray())).isEmpty();
  }

  /** With this machine's time, a revert could fail, or miss a revived secret ID. */
  @Test
  void backupHasTheServersTime() throws Exception {
    ByteArrayOutputStream backup = new ByteArrayOutputStream();

    merge(current, "gone/").writeBackup(current, backup);

    assertThat(open(backup.toByteArray()).takenAt()).isEqualTo(current.takenAt());
  }

  @Test
  void engineInUseIsNotReplaced() {
    assertThatThrownBy(() -> merge(current, "secret/"))
        .isInstanceOf(ExplainedException.class)
        .hasMessageContaining("vault secrets disable secret/");
  }

  /** Vault leaves the engine in this state if it can't delete the users of a database. */
  @Test
  void halfRemovedEngineIsReplaced() throws Exception {
    JsonObject tainted = mount(older(current), "gone/").json().deepCopy();
    tainted.addProperty("tainted", true);
    UnsealedSnapshot halfRemoved = withMount(tainted);
    byte[] merged = merged(halfRemoved, halfRemoved);
    assertThat(mount(open(merged), "gone/")).isEqualTo(mount(older(current), "gone/"));
  }

  @Test
  void emptyEngineIsReplaced() throws Exception {
    JsonObject enabledAgain = mount(older(current), "gone/").json().deepCopy();
    enabledAgain.addProperty("uuid", "new");
    UnsealedSnapshot withEmpty = withMount(enabledAgain);
    byte[] merged = merged(withEmpty, withEmpty);
    assertThat(paths(open(merged))).containsOnlyOnce("gone/");
    assertThat(mount(open(merged), "gone/")).isEqualTo(mount(older(current), "gone/"));
  }

  /** A cluster with two engines on one path seals itself for good. */
  @Test
  void engineInTheSamePathIsRefused() throws Exception {
    assertThatPathIsRefused(
        "gone/sub/",
        "new",
        "overlaps gone/sub/. Move the existing mount with 'vault secrets move'");
  }

  @Test
  void movedEngineIsNotDoubled() throws Exception {
    String uuid = mount(older(current), "gone/").uuid();
    assertThatPathIsRefused("elsewhere/", uuid, "moved to elsewhere/");
  }

  private void assertThatPathIsRefused(String path, String uuid, String message) throws Exception {
    JsonObject other = mount(older(current), "gone/").json().deepCopy();
    other.addProperty("path", path);
    other.addProperty("uuid", uuid);
    other.addProperty("accessor", "new");
    UnsealedSnapshot changed = withMount(other);
    assertThatThrownBy(() -> merge(changed, "gone/"))
        .isInstanceOf(ExplainedException.class)
        .hasMessageContaining(message);
    assertThatThrownBy(() -> merged(changed))
        .as("enabled after the question")
        .hasMessageContaining(message);
  }

  @Test
  void otherClusterIsRefused() {
    assertThatThrownBy(() -> sealed(read("vault-1.15.3.snap")).unsealWithKeysOf(current))
        .isInstanceOf(ExplainedException.class)
        .hasMessageContaining("another cluster");
    assertThatThrownBy(() -> newMerge(current, OpenableSnapshots.vault(), List.of(), List.of()))
        .hasMessageContaining("another cluster");
  }

  /** In KV v1, users choose the keys, also those that KV v2 has for itself. */
  @Test
  void unversionedEngineWithOneSecretIsNotEmpty() throws Exception {
    JsonObject enabledAgain = mount(older(current), "gone/").json().deepCopy();
    enabledAgain.addProperty("uuid", "new");
    enabledAgain.remove("options");
    UnsealedSnapshot used = withEntry(withMount(enabledAgain), "logical/new/app/config", "{}");

    assertThatThrownBy(() -> merge(used, "gone/")).hasMessageContaining("contains data");
  }

  @Test
  void anyOtherDifferenceInTheWrittenSnapshotIsNoticed() throws Exception {
    UnsealedSnapshot correct = open(merged(current));
    Mount gone = mount(correct, "gone/");
    for (String key :
        List.of("sys/policy/default", "logical/" + gone.uuid() + "/more", "core/mounts/twice")) {
      UnsealedSnapshot wrong = withEntry(correct, key, gone.json().toString());

      assertThatThrownBy(() ->
              merge(current, "gone/")
                  .writeMerged(current, new ByteArrayOutputStream(), wrong.archive()))
          .as(key)
          .hasMessageContaining("failed verification");
    }
  }

  @Test
  void missingEntryInTheWrittenSnapshotIsNoticed() throws Exception {
    byte[] merged = merged(current);
    UnsealedSnapshot correct = open(merged);
    for (String key : List.of("sys/policy/default", keys(merged).getLast())) {
      EntryEdits edits = new EntryEdits(correct);
      edits.deleteKeyOrPrefix(key);
      UnsealedSnapshot wrong = open(write(new RewrittenArchive(correct, correct, edits)));
      assertThatThrownBy(() ->
              merge(current, "gone/")
                  .writeMerged(current, new ByteArrayOutputStream(), wrong.archive()))
          .as(key)
          .hasMessageContaining("failed verification");
    }
  }

  @Test
  void recordsChangeOnlyIfTheyAreStillAsInThePlan() throws Exception {
    String key = "sys/token/roles/app";
    UnsealedSnapshot planned = withEntry(current, key, "planned");
    SnapshotMerge merge =
        newMerge(planned, older(current), List.of(), List.of(change(key, "sys/", "planned")));
    ByteArrayOutputStream out = new ByteArrayOutputStream();

    merge.writeMerged(
        planned, out, new PackedArchive(() -> new ByteArrayInputStream(out.toByteArray())));

    assertThat(changedKeys(read("snapshot.snap"), out.toByteArray())).containsExactly(key);
    assertThatThrownBy(
            () -> merge.writeMerged(withEntry(current, key, "rotated"), out, planned.archive()))
        .hasMessage("item has changed since the plan was made. Run the command again.");
    assertThatThrownBy(() -> merge.writeMerged(planned, out, planned.archive()))
        .hasMessageContaining("failed verification");
    assertThatThrownBy(() ->
            newMerge(planned, older(current), List.of(), List.of(change(key, "gone/", "planned")))
                .writeMerged(planned, out, planned.archive()))
        .as("its engine was disabled")
        .hasMessageContaining("has changed since");
  }

  private RecordChange change(String key, String engine, String before) throws IOException {
    return new RecordChange(
        "item",
        mount(older(current), engine).uuid(),
        key,
        Optional.of(before.getBytes(StandardCharsets.UTF_8)),
        Optional.of(new byte[] {'o'}));
  }

  private static SnapshotMerge merge(UnsealedSnapshot beforePause, String path) throws IOException {
    UnsealedSnapshot older = older(beforePause);
    return newMerge(
        beforePause, older, List.of(new NamespacedMount("", mount(older, path))), List.of());
  }

  private byte[] merged(UnsealedSnapshot paused) throws IOException {
    return merged(current, paused);
  }

  private static byte[] merged(UnsealedSnapshot planned, UnsealedSnapshot paused)
      throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    merge(planned, "gone/")
        .writeMerged(
            paused, out, new PackedArchive(() -> new ByteArrayInputStream(out.toByteArray())));
    return out.toByteArray();
  }

  private static UnsealedSnapshot older(UnsealedSnapshot newer) throws IOException {
    return sealed(read("before-disable.snap")).unsealWithKeysOf(newer);
  }

  private UnsealedSnapshot withMount(JsonObject description) throws IOException {
    return withEntry(
        current, "core/mounts/" + description.get("uuid").getAsString(), description.toString());
  }

  /** Returns the current snapshot with one more entry. */
  private static UnsealedSnapshot withEntry(UnsealedSnapshot current, String key, String content)
      throws IOException {
    EntryEdits edits = new EntryEdits(current);
    edits.put(key, content.getBytes(StandardCharsets.UTF_8));
    return open(write(new RewrittenArchive(current, current, edits)));
  }

  private static UnsealedSnapshot open(byte[] archive) throws IOException {
    ArchiveVerifier.verify(new ByteArrayInputStream(archive), (key, value) -> {});
    return sealed(archive).unseal(SealCipher.forKey(OpenableSnapshots.shamirKey()));
  }

  private static byte[] write(RewrittenArchive archive) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    archive.writeTo(out);
    assertThat(archive.sizeBytes()).isEqualTo(out.size());
    return out.toByteArray();
  }

  private static Mount mount(UnsealedSnapshot snapshot, String path) throws IOException {
    return snapshot.mounts().stream()
        .filter(mount -> mount.path().equals(path))
        .findAny()
        .orElseThrow();
  }

  private static List<String> paths(UnsealedSnapshot snapshot) throws IOException {
    return snapshot.namespace("").mounts().stream().map(Mount::path).toList();
  }

  private static List<String> secrets(UnsealedSnapshot snapshot, String folder) throws Exception {
    List<String> secrets = new ArrayList<>();
    AllSecrets.read(
        new KvSecretReader(snapshot.namespace("")),
        folder,
        (path, secret) -> secrets.add(path + secret.read().data()));
    return secrets;
  }

  private static List<String> keys(byte[] archive) throws IOException {
    return List.copyOf(entries(archive).keySet());
  }

  private static Set<String> changedKeys(byte[] before, byte[] after) throws IOException {
    Map<String, String> old = entries(before);
    Map<String, String> changed = entries(after);
    Set<String> keys = new TreeSet<>(old.keySet());
    keys.addAll(changed.keySet());
    keys.removeIf(
        key -> Optional.ofNullable(old.get(key)).equals(Optional.ofNullable(changed.get(key))));
    return keys;
  }

  private static Map<String, String> entries(byte[] archive) throws IOException {
    Map<String, String> entries = new TreeMap<>();
    byte[] last = {};
    try (EntryReader reader = new EntryReader(new ByteArrayInputStream(archive))) {
      while (reader.nextWithPrefix("")) {
        byte[] key = reader.key().getBytes(StandardCharsets.UTF_8);
        assertThat(Arrays.compareUnsigned(last, key)).as(reader.key()).isNegative();
        last = key;
        entries.put(reader.key(), HexFormat.of().formatHex(reader.value()));
      }
    }
    return entries;
  }

  private static SnapshotMerge newMerge(
      UnsealedSnapshot beforePause,
      UnsealedSnapshot older,
      List<NamespacedMount> engines,
      List<RecordChange> records)
      throws IOException {
    return SnapshotMerge.prepare(
        beforePause,
        older,
        new SnapshotMerge.Changes(engines, Set.of(), Map.of(), records, List.of()));
  }
}

package vaultsnapshot.recovery.snapshot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.recovery.snapshot.kv.KvMetadata;
import vaultsnapshot.recovery.snapshot.kv.KvMount;
import vaultsnapshot.recovery.snapshot.seal.SealCipher;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

/** An entry in an unknown form gets an error that names it, and has nothing of its content. */
final class StoredFormsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          core/mounts/x | {"path":"hunter2/","type":"kv"}
          core/mounts/x | {"path":"hunter2/","type":"kv","uuid":"u","options":{"version":"2"}}
          core/auth/x | {"entries":[{"path":["hunter2"],"type":"ldap","uuid":"u"}]}
          core/mounts/x | Ghunter2
          core/namespaces/x | {"path":"hunter2/"}
          core/namespaces/x | {"path":"a/","uuid":{"hunter2":1}}
          core/versions/9.9.9 | {"TimestampInstalled":"hunter2"}
          core/versions/9.9.9 | {"TimestampInstalled":["hunter2",2]}
          core/versions/9.9.9 | {"TimestampInstalled":null}
          """)
  void unknownJson(String key, String content) throws Exception {
    byte[] value = OpenableSnapshots.openBao().keyring().encrypt(key, content.getBytes(UTF_8));
    UnsealedSnapshot snapshot =
        OpenableSnapshots.sealed(OpenableSnapshots.changed(all -> all.put(key, value), true))
            .unseal(SealCipher.forKey(OpenableSnapshots.shamirKey()));
    assertThatThrownBy(
            () -> {
              snapshot.mounts();
              snapshot.namespacePathPrefixes();
              ServerVersion.lastInstalled(snapshot);
            })
        .isInstanceOf(ExplainedException.class)
        .hasMessageContaining(key + "' is stored in a format")
        .hasMessageNotContaining("hunter2")
        .hasNoCause();
  }

  @Test
  void changedMetadataIsReadOrRefused() throws IOException {
    NamespaceReader root = OpenableSnapshots.openBao().namespace("");
    KvMount mount = KvMount.of(root.mountOf("secret/").orElseThrow(), root).orElseThrow();
    byte[] intact;
    try (EntryReader reader = root.openEntryReader()) {
      assertThat(reader.nextWithPrefix(mount.secretsPrefix())).isTrue();
      intact = root.decrypt(reader);
    }
    Random random = new Random(1);
    int refused = 0;
    for (int i = 0; i < 5_000; i++) {
      byte[] changed = intact.clone();
      changed[random.nextInt(changed.length)] = (byte) random.nextInt();
      try {
        Optional<Instant> deletion = KvMetadata.readDeletionTime(changed);
        KvMetadata metadata = KvMetadata.read("entry", changed);
        assertThat(deletion.isPresent()).isEqualTo(metadata.newestDeletionTime().isPresent());
        metadata.undestroyedVersions().forEach(metadata::apiMetadataOf);
        assertThat(metadata.settings().has("max_versions")).isTrue();
      } catch (ExplainedException unknown) {
        refused++;
      }
    }
    assertThat(refused).isPositive();
  }
}

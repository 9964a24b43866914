package vaultsnapshot.recovery.snapshot.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;
import static vaultsnapshot.support.snapshots.OpenableSnapshots.json;
import static vaultsnapshot.support.snapshots.OpenableSnapshots.read;
import static vaultsnapshot.support.snapshots.OpenableSnapshots.sealed;
import static vaultsnapshot.support.snapshots.OpenableSnapshots.shamirKey;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.NamespaceReader;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.damage.DecryptionScan;
import vaultsnapshot.recovery.snapshot.edit.SnapshotRewriter;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.seal.SealCipher;
import vaultsnapshot.support.snapshots.OpenableSnapshots;
import vaultsnapshot.support.snapshots.Rewrites;

/** Compares the secrets in snapshots with recorded responses of the server's API. */
final class KvSecretReaderTest {
  private static final JsonObject RESPONSES = json("live-answers.json");

  @Test
  void folderIsNotASecret() throws Exception {
    try (UnsealedSnapshot snapshot = open("snapshot.snap", SealCipher.forKey(shamirKey()))) {
      KvSecretReader secrets = new KvSecretReader(snapshot.namespace(""));
      assertThatThrownBy(() -> secrets.read("secret/app/", Optional.empty()))
          .hasMessageContaining("secret/app/ is a path that contains secrets");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "gone,true",
    "app/gone,true",
    "gone/,true",
    "app/db,false",
    "after,false",
    "after/,false",
    "config,false",
    "data/app/db,false",
    "app//db,false"
  })
  void lookupIsOnlyCertainOfPlainNamesWithNothingBelow(String name, boolean isCertain)
      throws Exception {
    try (UnsealedSnapshot snapshot = open("snapshot.snap", SealCipher.forKey(shamirKey()))) {
      NamespaceReader root = snapshot.namespace("");

      assertThat(
              new KvSecretReader(root).certainlyLacks(root.mountOf("secret/").orElseThrow(), name))
          .isEqualTo(isCertain);
    }
  }

  @Test
  void secretsEqualTheServersResponses() throws Exception {
    try (UnsealedSnapshot snapshot = open("snapshot.snap", SealCipher.forKey(shamirKey()))) {
      KvSecretReader secrets = new KvSecretReader(snapshot.namespace(""));
      int compared = 0;
      for (String path : RESPONSES.keySet()) {
        if (path.startsWith("secret/")) {
          JsonObject response = RESPONSES.getAsJsonObject(path);
          KvSecret secret = secrets.read(path, Optional.empty());
          assertThat(secret.data()).as(path).isEqualTo(response.getAsJsonObject("data"));
          assertThat(secret.versionMetadata())
              .as(path)
              .contains(response.getAsJsonObject("metadata"));
          compared++;
        }
      }
      assertThat(compared).isEqualTo(8);
    }
  }

  @Test
  void allVersionsExceptDestroyedCanBeRead() throws Exception {
    try (UnsealedSnapshot snapshot = open("snapshot.snap", SealCipher.forKey(shamirKey()))) {
      KvSecretReader secrets = new KvSecretReader(snapshot.namespace(""));
      for (String name : List.of("app/db", "pruned", "destroyed")) {
        JsonObject versions = RESPONSES.getAsJsonObject("meta " + name).getAsJsonObject("versions");
        for (String number : versions.keySet()) {
          JsonObject expected = versions.getAsJsonObject(number);
          Optional<Long> version = Optional.of(Long.valueOf(number));
          if (expected.get("destroyed").getAsBoolean()) {
            assertThatThrownBy(() -> secrets.read("secret/" + name, version))
                .hasMessageContaining(
                    "doesn't contain version 2 of secret/destroyed. Available versions: [1, 3]. Version 2 was destroyed");
          } else {
            JsonObject metadata =
                secrets.read("secret/" + name, version).versionMetadata().orElseThrow();
            assertThat(metadata.entrySet()).containsAll(expected.entrySet());
          }
        }
      }
      assertThat(secrets.read("secret/deleted", Optional.empty()).data().isEmpty()).isFalse();
    }
  }

  @Test
  void numbersKeepTheirFormat() throws Exception {
    try (UnsealedSnapshot snapshot = open("snapshot.snap", SealCipher.forKey(shamirKey()))) {
      KvSecretReader secrets = new KvSecretReader(snapshot.namespace(""));
      assertThat(secrets.read("secret/numbers", Optional.empty()).data().toString())
          .contains("\"big\":12345678901234567890", "\"money\":1.10", "\"exp\":1e3");
    }
  }

  @Test
  void secretsOfBothKvVersionsAreListed() throws Exception {
    assertThat(list("snapshot.snap", "secret/app"))
        .containsOnly(entry("secret/app", "1"), entry("secret/app/db", "3"));
    assertThat(list("snapshot.snap", ""))
        .contains(entry("old/ключ/ü", "-"), entry("secret/never-written", "-"));
    Set<String> topLevel =
        list("snapshot.snap", "secret").keySet().stream()
            .map(path -> path.replaceFirst("^secret/([^/]+/?).*", "$1"))
            .collect(Collectors.toSet());
    assertThat(RESPONSES.getAsJsonObject("list").getAsJsonArray("keys"))
        .extracting(JsonElement::getAsString)
        .containsExactlyInAnyOrderElementsOf(topLevel);
    assertThat(list("before-disable.snap", "gone")).containsOnlyKeys("gone/x");
  }

  @Test
  void listHasEachEngineAtOrBelowThePath() throws Exception {
    assertThat(list("snapshot.snap", ""))
        .hasSize(23)
        .containsKeys(
            "a/deep/mount/b/c",
            "kv2alias/x",
            "local/x",
            "old/x",
            "plain/p",
            "secret/app",
            "upgraded/k/0");
    assertThat(list("snapshot.snap", "a/deep")).containsOnlyKeys("a/deep/mount/b/c");
    assertThat(list("snapshot.snap", "a/de")).isEmpty();
  }

  /**
   * OpenBao marks the mount, or lists it in both namespaces, while it deletes or moves the secrets.
   */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void listOfAnEngineThatWasBeingRemovedEndsWithAnError(boolean isMoved) throws Exception {
    try (UnsealedSnapshot snapshot = OpenableSnapshots.openBao()) {
      String key = "core/mounts/" + snapshot.namespace("").mountOf("old/").orElseThrow().uuid();
      JsonObject mount = snapshot.readCoreJson(key).orElseThrow();
      mount.addProperty("tainted", !isMoved);
      String changed = (isMoved ? "namespaces/other/" : "") + key;
      snapshot
          .rawCoreEntries()
          .put(
              changed,
              snapshot
                  .keyring()
                  .encrypt(changed, mount.toString().getBytes(StandardCharsets.UTF_8)));
      KvSecretReader secrets = new KvSecretReader(snapshot.namespace(""));

      assertThatThrownBy(() -> secrets.list("", _ -> {}))
          .hasMessageContaining("old/ was being disabled or moved");
      secrets.list("secret", _ -> {});
    }
  }

  @Test
  void snapshotsOfOtherSealsCanBeRead() throws Exception {
    byte[] staticKey =
        OpenableSnapshots.decode(
            json("static-keys.json").getAsJsonObject("static").get("2026-12").getAsString());
    String oneShare = json("namespaces-shares.json").getAsJsonArray("keys").get(0).getAsString();
    Map<String, SealCipher> seals =
        Map.of(
            "static.snap", SealCipher.forKey(staticKey),
            "awskms.snap", OpenableSnapshots::decryptWithKms,
            "namespaces.snap", SealCipher.forKey(OpenableSnapshots.combine(oneShare)));
    for (Map.Entry<String, SealCipher> seal : seals.entrySet()) {
      try (UnsealedSnapshot snapshot = open(seal.getKey(), seal.getValue())) {
        assertThat(DecryptionScan.of(snapshot).decryptedCount())
            .as(seal.getKey())
            .isGreaterThan(20);
      }
    }
    try (UnsealedSnapshot snapshot = open("awskms.snap", OpenableSnapshots::decryptWithKms)) {
      KvSecretReader secrets = new KvSecretReader(snapshot.namespace(""));
      assertThat(secrets.read("secret/a/b", Optional.empty()).data().keySet()).isNotEmpty();
    }
  }

  @Test
  void snapshotOfHashicorpVaultCanBeRead() throws Exception {
    JsonObject recorded = json("vault-1.15.3.json");
    String[] keys =
        recorded.getAsJsonArray("unseal_keys_b64").asList().stream()
            .limit(3)
            .map(JsonElement::getAsString)
            .toArray(String[]::new);
    JsonObject responses = recorded.getAsJsonObject("reads");
    try (UnsealedSnapshot snapshot =
        open("vault-1.15.3.snap", SealCipher.forKey(OpenableSnapshots.combine(keys)))) {
      KvSecretReader secrets = new KvSecretReader(snapshot.namespace(""));
      for (String path : List.of("secret/app/db", "secret/grün/两 b", "team/kv/x")) {
        JsonObject response =
            responses.getAsJsonObject(path.replaceFirst("^(secret|team/kv)/", "$1/data/"));
        KvSecret secret = secrets.read(path, Optional.empty());
        assertThat(secret.data()).as(path).isEqualTo(response.getAsJsonObject("data"));
        assertThat(secret.versionMetadata())
            .as(path)
            .contains(response.getAsJsonObject("metadata"));
      }
      assertThat(secrets.read("old/app/db", Optional.empty()).data())
          .isEqualTo(responses.getAsJsonObject("old/app/db"));
      assertThat(snapshot.clusterInfo().orElseThrow().get("name").getAsString())
          .isEqualTo("vault-cluster-7b1be90a");
    }
  }

  /** HashiCorp Vault has one list of engines. In this one, a namespace has a secret/ too. */
  @Test
  void secretsOfNamespacesAreNotMixedUp() throws Exception {
    assertThat(list("vault-form.snap", "")).isEqualTo(list("snapshot.snap", ""));
    try (UnsealedSnapshot vault = open("vault-form.snap", SealCipher.forKey(shamirKey()));
        UnsealedSnapshot openBao = open("snapshot.snap", SealCipher.forKey(shamirKey()))) {
      assertThat(OpenableSnapshots.secret(vault, "secret/app/db").data())
          .isEqualTo(OpenableSnapshots.secret(openBao, "secret/app/db").data());
    }
  }

  @Test
  void namespacesAreReadWithTheClustersKeys() throws Exception {
    String share = json("namespaces-shares.json").getAsJsonArray("keys").get(0).getAsString();
    try (UnsealedSnapshot snapshot =
        open("namespaces.snap", SealCipher.forKey(OpenableSnapshots.combine(share)))) {
      assertThat(snapshot.namespacePathPrefixes())
          .contains("own/", "plain/", "plain/child/grandchild/");
      for (String path : List.of("plain", "plain/child")) {
        KvSecret secret =
            new KvSecretReader(snapshot.namespace(path)).read("one/a", Optional.empty());
        assertThat(secret.data().get("where").getAsString()).isEqualTo(path + "/");
      }
      assertThatThrownBy(() -> snapshot.namespace("own"))
          .hasMessageContaining("'own' has its own unseal keys");
      assertThatThrownBy(() -> snapshot.namespace("absent"))
          .hasMessageContaining("no namespace 'absent'. Check VAULT_NAMESPACE.");
      assertThat(DecryptionScan.of(snapshot).otherKeyringCount()).isPositive();
      assertThat(DecryptionScan.of(snapshot).decryptedCount()).isGreaterThan(100);
      // Restoring it also reads the engines of the namespaces.
      Rewrites.prepare(snapshot, OpenableSnapshots.openBao(), SnapshotRewriter.Purpose.TEST_COPY);
    }
  }

  @Test
  void enginesFromBeforeVault08AreRead() {
    assertThat(
            Mount.typeLabelOf(
                Json.parseObject("{\"type\": \"generic\", \"options\": null}").orElseThrow()))
        .isEqualTo("KV v1");
    assertThat(
            Mount.typeLabelOf(
                Json.parseObject("{\"type\": \"pki\", \"options\": null}").orElseThrow()))
        .isEqualTo("pki");
  }

  /** Returns the newest version of each secret by its path. */
  private static Map<String, String> list(String snapshot, String path) throws Exception {
    Map<String, String> secrets = new HashMap<>();
    try (UnsealedSnapshot opened = open(snapshot, SealCipher.forKey(shamirKey()))) {
      new KvSecretReader(opened.namespace(""))
          .list(
              path,
              secret ->
                  secrets.put(
                      secret.path(),
                      secret.newest().map(newest -> Long.toString(newest.number())).orElse("-")));
    }
    return secrets;
  }

  private static UnsealedSnapshot open(String snapshot, SealCipher key) throws Exception {
    return sealed(read(snapshot)).unseal(key);
  }
}

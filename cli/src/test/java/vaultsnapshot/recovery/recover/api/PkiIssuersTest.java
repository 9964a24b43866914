package vaultsnapshot.recovery.recover.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.OmissionReason;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.write.api.ApiItem;
import vaultsnapshot.recovery.write.api.MountClient;
import vaultsnapshot.recovery.write.api.ServerProducts;
import vaultsnapshot.support.fakes.SimulatedCluster;
import vaultsnapshot.vault.LogicalApi;

/** Compares and writes stored CAs that no server of today writes, or that Vault refuses. */
final class PkiIssuersTest {
  @AutoClose private final SimulatedCluster vault = new SimulatedCluster(1);
  private final Map<String, JsonObject> entries = new TreeMap<>();
  private final Set<String> selected = new HashSet<>();

  @Test
  void unknownFieldsAndValuesAreNamed() throws Exception {
    issuer("a", "future_limit", 5, "future_default", false, "not_after_behavior", 9, "key_id", "k");
    entries.put("config/key/k", Json.of("private_key", "secret", "future_key_field", "hsm:a"));
    assertThat(compare("issuer/a").omissions())
        .flatMap(Note::values)
        .containsExactly("future_limit", "leaf_not_after_behavior", "future_key_field");
  }

  @Test
  void fieldOfARoleThatVaultIgnoresIsNamed() throws Exception {
    entries.put("role/web", Json.of("allow_any_name", true, "future_limit", 5));
    vault.data().put("pki/roles/web", Json.of("allow_any_name", true));
    assertThat(compare("roles/web"))
        .isEqualTo(
            Difference.SAME.plusOmissions(
                List.of(OmissionReason.UNSUPPORTED_FIELDS.note("future_limit"))));
  }

  @Test
  void chainsComeAfterTheirMembers() throws Exception {
    issuer("a", "manual_chain", List.of("a", "b"));
    issuer("b");
    assertThat(items().keySet()).containsExactly("issuer/b", "issuer/a");
  }

  @Test
  void roleWithoutItsCaIsNotWritten() throws Exception {
    issuer("a");
    entries.put("role/web", Json.of("issuer", "a"));
    assertThatThrownBy(
            () -> items().get("roles/web").comparer().compare("roles/web").writeAction().run())
        .hasMessageContaining("is missing from the cluster");
    assertThat(vault.data()).doesNotContainKey("pki/roles/web");
  }

  @ParameterizedTest
  @ValueSource(strings = {"root", "default"})
  void roleNamesItsMissingCaUnlessThatComesBackToo(String reference) throws Exception {
    issuer("a", "name", "root");
    entries.put("config/issuers", Json.of("default", "a"));
    entries.put("role/web", Json.of("issuer", reference));
    assertThat(compare("roles/web").omissions())
        .containsExactly(
            OmissionReason.ISSUER_NOT_RECOVERED.noteAbout(new FullPath("pki/issuer/root")));
    selected.add("issuer/root");
    assertThat(compare("roles/web").omissions()).isEmpty();
  }

  @Test
  void roleNamesItsDeletedDefaultCaAlthoughThereIsANewOne() throws Exception {
    issuer("a");
    entries.put("config/issuers", Json.of("default", "a"));
    entries.put("role/web", Json.of("issuer", "default"));
    live("issuer_name", "new", "certificate", "other");
    vault.data().put("pki/config/issuers", Json.of("default", "live"));
    assertThat(compare("roles/web").omissions())
        .containsExactly(
            OmissionReason.ISSUER_NOT_RECOVERED.noteAbout(new FullPath("pki/issuer/a")));
  }

  @Test
  void planRefusesWhatNeedsTheIdOfAMissingCa() throws Exception {
    issuer("a", "name", "root");
    entries.put("config/issuers", Json.of("default", "a"));
    entries.put("role/web", Json.of("issuer", "a"));
    assertThat(items().get("roles/web").differenceIfNoMount().read().state())
        .isEqualTo(Difference.State.WONT_WRITE);
    for (String path : List.of("roles/web", "config/issuers")) {
      selected.clear();
      assertThat(compare(path).remarks())
          .containsExactly(ItemProblem.ISSUER_MISSING.noteAbout(new FullPath("pki/issuer/root")));
      selected.add("issuer/root");
      assertThat(compare(path)).isEqualTo(Difference.MISSING);
    }
  }

  @Test
  void roleSaysIfAnotherCaSignsForIt() throws Exception {
    issuer("a", "name", "root");
    selected.add("issuer/root");
    entries.put("role/web", Json.of("issuer", "root"));
    live("issuer_name", "root", "certificate", "other");
    assertThat(compare("roles/web").omissions())
        .containsExactly(OmissionReason.ISSUER_REPLACED.note("root"));
  }

  @Test
  void otherCaWithTheSameNameStays() throws Exception {
    issuer("a");
    live("issuer_name", "a", "certificate", "other");
    assertThat(compare("issuer/a").state()).isEqualTo(Difference.State.WONT_WRITE);
  }

  @Test
  void revocationIsComparedInBothDirections() throws Exception {
    issuer("a", "revoked", true);
    live("issuer_name", "a", "certificate", "certificate a");
    assertThat(compare("issuer/a").fieldDiffs())
        .containsExactly(new FieldDiff.Value("revoked", "false", "true"));

    issuer("a");
    live("issuer_name", "a", "certificate", "certificate a", "revoked", true);
    assertThat(compare("issuer/a").state()).isEqualTo(Difference.State.WONT_WRITE);
  }

  @Test
  void oldAndUnknownFormsAreRefused() {
    entries.put("config/ca_bundle", Json.of());
    assertThatThrownBy(this::items).hasMessageContaining("before Vault 1.11");
    entries.put("config/issuer/a", Json.of("id", "a"));
    assertThatThrownBy(this::items).hasMessageContaining("pki/issuer/a' is stored in a format");
  }

  private void issuer(String name, Object... fields) {
    JsonObject issuer = Json.of("id", name, "name", name, "certificate", "certificate " + name);
    issuer.asMap().putAll(Json.of(fields).asMap());
    entries.put("config/issuer/" + name, issuer);
  }

  private void live(Object... fields) {
    vault.data().put("pki/issuers", Json.of("keys", List.of("live")));
    vault.data().put("pki/issuer/live", Json.of(fields));
  }

  private Difference compare(String path) throws IOException, InterruptedException {
    return items().get(path).comparer().compare(path).difference();
  }

  private Map<String, ApiItem> items() throws IOException, InterruptedException {
    Map<String, ApiItem> items = new LinkedHashMap<>();
    new PkiItems(
            entries,
            new MountClient(
                LogicalApi.of(vault.session(), ""), "pki/", Json.of("type", "pki"), true),
            new ServerProducts(true, true),
            _ -> true,
            selected::contains,
            new FullPath("pki/"),
            _ -> Optional.empty())
        .forEachItem(item -> items.put(item.name(), item));
    return items;
  }
}

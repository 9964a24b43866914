package vaultsnapshot.recovery.snapshot.edit;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.ServerVersion;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.products.MountStorageEntry;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

final class ProductConversionTest {
  private final RewriteReport report = new RewriteReport();
  private final ProductConversion toVault;

  ProductConversionTest() throws IOException {
    toVault =
        new ProductConversion(
            ServerVersion.lastInstalled(OpenableSnapshots.vault()),
            new EntryEdits(OpenableSnapshots.openBao()),
            report);
  }

  @Test
  void commentsNeitherHideNorFakeUnknownWords() throws IOException {
    convert(
        "system",
        "sys/",
        "policy/hidden",
        "{'Raw':'path \"a/*\" { capabilities = [\"scan\" # why\n] } /* end */'}");
    convert(
        "system",
        "sys/",
        "policy/faked",
        "{'Raw':'path \"scan\" { /* expiration = 1 */ } // [\"scan\"]'}");
    assertThat(report.manualSteps())
        .filteredOn(task -> task.contains("sys/policies/"))
        .singleElement()
        .asString()
        .endsWith(": sys/policies/acl/hidden");
  }

  @Test
  void eachSshEngineHasItsOwnDefaultCa() throws IOException {
    for (String path : List.of("a/", "b/")) {
      convert(
          "ssh",
          path,
          "config/issuer/1",
          "{'id':'1','name':'ca','public_key':'a','private_key':'b'}");
      if (path.equals("a/")) {
        convert("ssh", path, "config/issuers", "{'default':'1'}");
      }
      convert("ssh", path, "config/migrationLog", "{}");
      convert("ssh", path, "roles/user", "{'issuer_ref':'ca'}");
    }
    assertThat(report.skipped()).singleElement().asString().endsWith(": b/issuer/ca, b/roles/user");
  }

  @Test
  void workflowsAreLeftOutOfVault() {
    toVault.convertOutsideMounts("workflows/team/nightly");

    assertThat(report.skipped()).singleElement().asString().endsWith(": sys/workflows/");
  }

  private void convert(String type, String path, String name, String json) throws IOException {
    JsonObject description = Json.of("type", type);
    toVault.convert(
        new MountStorageEntry(
            new Mount("core/mounts", description),
            path,
            path,
            name,
            () -> JsonParser.parseString(json).toString().getBytes(StandardCharsets.UTF_8)));
  }
}

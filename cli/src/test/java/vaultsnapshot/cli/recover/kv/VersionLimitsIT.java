package vaultsnapshot.cli.recover.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.OperatedCluster;

/** Without {@code --overwrite}, {@code recover} destroys only what any other write would. */
@Tag("both-products-weekly")
final class VersionLimitsIT {
  @AutoClose private static OperatedCluster vault;

  @BeforeAll
  static void start() {
    vault = new OperatedCluster(1);
    vault.enable("secret", "kv2");
    vault.enable("single", "kv2");
    vault.write("single/config", "{'max_versions':1}");
    vault.enable("roomy", "kv2");
    vault.write("roomy/config", "{'max_versions':20}");
    vault.putPolicy("data", "path \"single/+/*\" { capabilities = [\"read\", \"update\"] }");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 12})
  void raisedLimitStaysUnlessYouOverwrite(int oldLimit) {
    String name = "raised" + oldLimit;
    String metadata = "secret/metadata/" + name;
    vault.write(metadata, "{'max_versions':%d,'cas_required':false}", oldLimit);
    vault.putSecret(name, "old");
    String snapshot = vault.snapshot();
    vault.write(metadata, "{'max_versions':30,'custom_metadata':{'a':'b'}}");
    IntStream.range(1, 12).forEach(_ -> vault.putSecret(name, "new"));

    Result recovered = vault.recover(snapshot, "secret/" + name).assertExitCode(0);

    assertThat(vault.getSecret(name)).isEqualTo("old");
    assertThat(vault.has("secret/data/" + name + "?version=1")).isTrue();
    assertThat(vault.read(metadata, "max_versions")).isEqualTo("30");
    assertThat(vault.read(metadata).get("custom_metadata").toString()).doesNotContain("b");

    vault.follow(recovered.out()).assertExitCode(0);
    assertThat(vault.read(metadata, "max_versions")).isEqualTo(Integer.toString(oldLimit));
  }

  @Test
  void limitWithRoomIsRecovered() {
    vault.putSecret("roomy", "old");
    String snapshot = vault.snapshot();
    vault.write("secret/metadata/roomy", "{'max_versions':30}");
    vault.putSecret("roomy", "new");

    vault.recover(snapshot, "secret/roomy").assertExitCode(0);

    assertThat(vault.read("secret/metadata/roomy", "max_versions")).isEqualTo("0");
  }

  @Test
  void unchangedLimitEvictsTheOldestVersion() {
    vault.write("secret/metadata/full", "{'max_versions':2}");
    vault.putSecret("full", "old");
    String snapshot = vault.snapshot();
    vault.putSecret("full", "new");

    vault.recover(snapshot, "secret/full").assertExitCode(0);

    assertThat(vault.getSecret("full")).isEqualTo("old");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--all", "--field=value"})
  void unreadableLimitOfOneNeedsOverwrite(String option) {
    String name = "unread" + option.length();
    String snapshot = overwriteSingleVersion(name);
    TestCommandLine cli = vault.withToken(vault.logInWithPolicy("data"));

    Result refused = vault.recover(cli, snapshot, "single/" + name, option).assertExitCode(3);

    assertThat(vault.read("single/data/" + name).toString()).contains("new");
    vault.follow(refused.out()).assertExitCode(0);
    assertThat(vault.read("single/data/" + name).toString()).contains("old");
  }

  @Test
  void softDeletedVersionIsOnlyEvictedWithOverwriteAndABackup() {
    String snapshot = overwriteSingleVersion("deleted");
    vault.delete("single/data/deleted");

    Result refused = vault.recover(snapshot, "single/deleted").assertExitCode(3);

    assertThat(vault.read("single/metadata/deleted", "current_version")).isEqualTo("2");
    assertThat(vault.follow(refused.out()).assertExitCode(0).out()).contains("Backup first");
    assertThat(vault.read("single/data/deleted").toString()).contains("old");
  }

  @Test
  void recreatedSecretIsProtectedByTheSnapshotsLimitOfOne() {
    vault.write("single/data/recreated", "{'data':{'value':'old'}}");
    String snapshot = vault.snapshot();
    vault.delete("single/metadata/recreated");
    vault.write("single/data/recreated", "{'data':{'value':'new'}}");
    TestCommandLine cli = vault.withToken(vault.logInWithPolicy("data"));

    Result refused = vault.recover(cli, snapshot, "single/recreated");

    assertThat(vault.read("single/data/recreated").toString()).contains("new");
    vault.follow(refused.assertExitCode(3).out()).assertExitCode(0);
    assertThat(vault.read("single/data/recreated").toString()).contains("old");
  }

  /** Servers differ in which limit applies, and so in whether this needs {@code --overwrite}. */
  @Test
  void secretsLimitOfOneUnderAHigherOneKeepsTheCurrentValue() {
    vault.write("roomy/metadata/one", "{'max_versions':1}");
    vault.write("roomy/data/one", "{'data':{'value':'old'}}");
    String snapshot = vault.snapshot();
    vault.write("roomy/data/one", "{'data':{'value':'new'}}");

    vault.recover(snapshot, "roomy/one");

    assertThat(vault.read("roomy/data/one?version=2").toString()).contains("new");
  }

  @Test
  void secretsOldLimitUnderAHigherOneDestroysNoVersion() {
    vault.write("roomy/metadata/two", "{'max_versions':2}");
    vault.write("roomy/data/two", "{'data':{'value':'old'}}");
    String snapshot = vault.snapshot();
    vault.write("roomy/metadata/two", "{'max_versions':0}");
    IntStream.range(1, 8).forEach(_ -> vault.write("roomy/data/two", "{'data':{'value':'new'}}"));

    vault.recover(snapshot, "roomy/two").assertExitCode(0);

    assertThat(vault.read("roomy/data/two").toString()).contains("old");
    assertThat(vault.read("roomy/metadata/two").getAsJsonObject("versions").size()).isEqualTo(9);
  }

  @Test
  void expiryThatWasTurnedOffStaysOffUnlessYouOverwrite() {
    String metadata = "secret/metadata/expired";
    vault.write(metadata, "{'delete_version_after':'1h'}");
    vault.putSecret("expired", "old");
    String snapshot = vault.snapshot();
    // Like an expiry, this leaves the version with a deletion time in the past.
    vault.delete("secret/data/expired");
    vault.write(metadata, "{'delete_version_after':'0s'}");

    Result recovered = vault.recover(snapshot, "secret/expired").assertExitCode(0);

    assertThat(vault.read(metadata, "delete_version_after")).isEqualTo("0s");
    assertThat(vault.getSecret("expired")).isEqualTo("old");
    assertThat(
            vault
                .read("secret/data/expired")
                .getAsJsonObject("metadata")
                .get("deletion_time")
                .getAsString())
        .isEmpty();

    vault.follow(recovered.out()).assertExitCode(0);
    assertThat(vault.read(metadata, "delete_version_after")).isEqualTo("1h0m0s");
  }

  private static String overwriteSingleVersion(String name) {
    vault.write("single/data/" + name, "{'data':{'value':'old'}}");
    String snapshot = vault.snapshot();
    vault.write("single/data/" + name, "{'data':{'value':'new'}}");
    return snapshot;
  }
}

package vaultsnapshot.cli.recover.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.Skip.Category;
import vaultsnapshot.recovery.snapshot.seal.SealCipher;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.vault.Product;
import vaultsnapshot.support.snapshots.CraftedSnapshot;
import vaultsnapshot.support.snapshots.ExtraMember;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

/**
 * Crafted snapshots of other versions meet a real server. It looks for users only in lower case, so
 * a user's record with a capital is at a place where the server doesn't look.
 */
final class OtherServerVersionIT {
  @AutoClose private static OperatedCluster vault;

  @BeforeAll
  static void start() {
    vault = new OperatedCluster(1);
  }

  @Test
  void recoverOfARecordAtAnOutdatedPlaceIsNoSuccess() throws Exception {
    String older = withOutdatedUser("one");
    vault.delete("auth/one/users/one");

    assertThat(vault.recover(older, "auth/one/users/ONE").assertExitCode(ExitCode.FAILED).output())
        .contains(
            "auth/one/users/ONE was written to Vault's storage, but reading it through the API returns 404")
        .doesNotContain("Recovered");
  }

  @Test
  void itemThatTheServerHasAtAnotherPlaceIsNoSuccess() throws Exception {
    String older = withOutdatedUser("two");

    assertThat(vault.recover(older, "auth/two/users/TWO").assertExitCode(ExitCode.FAILED).output())
        .contains("the API still returns the same item as before");
  }

  @Test
  void wholeEngineWithOutdatedPlacesIsNoSuccess() throws Exception {
    String older = withOutdatedUser("three");
    vault.delete("sys/auth/three");

    Result result = vault.recover(older, "auth/three/", "--json");

    assertThat(JsonPlan.of(result, ExitCode.FAILED).skipped(Category.NEEDS_REPAIR))
        .containsExactly("auth/three/");
    assertThat(result.err()).contains("auth/three/users/THREE was written to Vault's storage");
  }

  @Test
  void undoOfARecordAtAnOutdatedPlaceIsNoSuccess() throws Exception {
    String older = withOutdatedUser("four");
    vault.delete("auth/four/users/four");

    assertThat(vault.undo(older).assertExitCode(ExitCode.FAILED).output())
        .contains(
            "auth/four/users/FOUR was written to Vault's storage, but", "Not everything is undone");
  }

  @Test
  void tokenThatMayNotReadTheItemStillRecoversIt() throws Exception {
    addUser("five");
    String older = vault.snapshot();
    vault.delete("auth/five/users/five");
    vault.putPolicy(
        "blind",
        """
        path "*" { capabilities = ["create", "read", "update", "delete", "list", "sudo"] }
        path "auth/five/*" { capabilities = ["deny"] }
        """);
    JsonObject login = vault.admin().post("auth/token/create", Json.of("policies", "blind")).auth();
    TestCommandLine blind = vault.withToken(login.get("client_token").getAsString());

    assertThat(
            vault
                .recover(blind, older, "auth/five/users/five")
                .assertExitCode(ExitCode.SUCCESS)
                .output())
        .contains("Couldn't verify auth/five/users/five");
  }

  @Test
  void unknownMemberStopsAPause() throws Exception {
    addUser("six");
    String older = file(ExtraMember.addTo(Files.readAllBytes(Path.of(vault.snapshot()))));
    vault.delete("auth/six/users/six");

    assertThat(vault.recover(older, "auth/six/users/six").assertExitCode(ExitCode.FAILED).output())
        .contains("doesn't recognize: member extra.bin");
    assertThat(vault.has("auth/six/users/six")).isFalse();
  }

  @Test
  void unknownMemberDoesNotStopThePlanOfAPlainRestore() throws Exception {
    String own = file(ExtraMember.addTo(Files.readAllBytes(Path.of(vault.snapshot()))));

    assertThat(restore(ExitCode.SUCCESS, List.of(), own, "--dry-run"))
        .doesNotContain("will rewrite");
  }

  @Test
  void movedSealStopsARestoreBeforeAnyQuestion() throws Exception {
    String moved = file(fresh().withMovedSeal().archive());

    assertThat(restore(ExitCode.FAILED, List.of(), moved, "--confirm", "127.0.0.1"))
        .contains("doesn't recognize: seal records in core/seals/");
  }

  @Test
  void restoreOfAnUntestedVersionOnlyWarns() throws Exception {
    // A newer snapshot of the server's own product would be refused for another reason.
    boolean intoVault = Product.chosen() == Product.VAULT;
    CraftedSnapshot other = intoVault ? CraftedSnapshot.ofOpenBao() : CraftedSnapshot.ofVault();
    JsonObject shares = OpenableSnapshots.json(intoVault ? "shares.json" : "vault-1.15.3.json");
    List<String> keys = new ArrayList<>(Json.textList(shares, "unseal_keys_b64").subList(0, 3));
    keys.addAll(vault.keys());
    String newer = file(other.withVersion("9.1.0").archive());

    assertThat(restore(ExitCode.SUCCESS, keys, newer, "--move", "--dry-run"))
        .contains(
            "9.1.0, but this release of the CLI was tested only up to", "on a test cluster first");
  }

  private static String restore(int exitCode, List<String> input, String... arguments) {
    String[] all = Stream.concat(Stream.of("restore"), Stream.of(arguments)).toArray(String[]::new);
    TestCommandLine cli = new TestCommandLine(vault.variables());
    assertThat(cli.run(input, all)).as(() -> cli.out() + cli.err()).isEqualTo(exitCode);
    return cli.out() + cli.err();
  }

  /** Enables an auth method with one user, both with this name. */
  private static void addUser(String name) {
    vault.enable("auth/" + name, "userpass");
    vault.write("auth/%s/users/%s".formatted(name, name), "{'password':'long enough'}");
  }

  private static String withOutdatedUser(String name) throws IOException {
    addUser(name);
    return file(
        fresh().renaming("/user/" + name, "/user/" + name.toUpperCase(Locale.ROOT)).archive());
  }

  private static CraftedSnapshot fresh() throws IOException {
    byte[] key = OpenableSnapshots.combine(vault.keys().toArray(String[]::new));
    byte[] archive = Files.readAllBytes(Path.of(vault.snapshot()));
    return new CraftedSnapshot(OpenableSnapshots.sealed(archive).unseal(SealCipher.forKey(key)));
  }

  private static String file(byte[] archive) throws IOException {
    return Files.write(vault.file(UUID.randomUUID() + ".snap"), archive).toString();
  }
}

package vaultsnapshot.cli.recover;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.cli.recover.OperatedCluster.output;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.cli.CommandLineProcess.Result;

/** People type the paths that the API accepts, and not always those that {@code diff} prints. */
@Tag("both-products")
final class TypedPathsIT {
  @AutoClose private static OperatedCluster vault;
  private static String snapshot;
  private static String entity;

  @BeforeAll
  static void start() {
    vault = new OperatedCluster(1);
    vault.enable("auth/userpass", "userpass");
    vault.enable("auth/approle", "approle");
    vault.enable("secret", "kv2");
    vault.write("secret/data/db", "{'data':{'a':'b'}}");
    List.of("AMiller", "departed")
        .forEach(name -> vault.write("auth/userpass/users/" + name, "{'password':'secret'}"));
    vault.write("auth/approle/role/Web", "{}");
    IntStream.range(0, 12)
        .forEach(number -> vault.write("sys/policies/acl/a" + number, "{'policy':'#'}"));
    vault.write("sys/policies/acl/payments", "{'policy':'#'}");
    entity = vault.identity("entity", "Ann", "{}");
    snapshot = vault.snapshot();
    vault.delete(
        "auth/approle/role/web",
        "identity/entity/name/Ann",
        "sys/auth/userpass",
        "sys/mounts/secret");
  }

  private static String plan(int exitCode, String... arguments) {
    return output(
        vault.recover(
            snapshot,
            Stream.concat(Stream.of(arguments), Stream.of("--dry-run")).toArray(String[]::new)),
        exitCode);
  }

  @Test
  void otherSpellingsOfAnItemAreFound() {
    assertThat(plan(0, "auth/approle/role/WEB")).contains("auth/approle/role/web: comes back");
    assertThat(plan(0, "identity/entity/name/ann"))
        .contains("identity/entity/name/Ann: comes back");
    assertThat(plan(0, "identity/entity/id/" + entity))
        .contains("identity/entity/name/Ann: comes back");
  }

  @ParameterizedTest
  @CsvSource({
    "auth/approle/role/web/role-id, auth/approle/role/web",
    "sys/auth/userpass, auth/userpass/",
    "sys/mounts/secret, secret/"
  })
  @Test
  void partOfAnItemNamesTheItem() {
    assertThat(plan(3, "auth/approle/role/web/role-id"))
        .contains("as a part of auth/approle/role/web.")
        .doesNotContain("isn't in this snapshot");
  }

  @Test
  void listBeginsWithTheNearestNameAndSaysThatItIsCut() {
    assertThat(plan(3, "sys/policies/acl/paymnets"))
        .containsPattern("The snapshot has: sys/policies/acl/payments, .*, and \\d+ more");
  }

  @Test
  void nothingOfADisabledEngineIsTheSame() {
    assertThat(plan(0, "secret/")).contains("Already as in the snapshot: 0");
  }

  @Test
  void wholeLoginMethodComesBackWithoutAnExcludedUser() {
    assertThat(plan(2, "auth/userpass/", "--whole", "--exclude", "auth/userpass/users/nobody"))
        .contains("--exclude");

    Result result =
        vault.recover(
            snapshot, "auth/userpass/", "--whole", "--exclude", "auth/userpass/users/Departed");

    assertThat(output(result, 0)).contains("without auth/userpass/users/departed");

    assertThat(vault.admin().list("auth/userpass/users")).containsExactly("amiller");
    vault.logIn("auth/userpass/login/AMiller", "{'password':'secret'}");
  }
}

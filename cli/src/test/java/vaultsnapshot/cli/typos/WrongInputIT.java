package vaultsnapshot.cli.typos;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.OperatedCluster;

/** Files and unset variables that give a command other paths than the user meant. */
@Tag("both-products-weekly")
final class WrongInputIT {
  private static final String KEY = "q7Zr/Xk2mP9vLw4TbN8yHc3/JdF6sGa1UeR5oKi0WxYz";
  private static final String TOKEN = "hvs.CAESIJ3x9Qm4Lk8Zt7Vw2Rb6Nc5Yd1";
  private static final String[] SECRET_PARTS = {"q7Zr", "Xk2mP9", "JdF6sG", "CAESIJ"};

  /** A real secret whose name looks like a key. */
  private static final String HASH = "0123456789abcdef".repeat(4);

  private static final List<String> NAMES = List.of("app/key", "app/key%232", HASH);

  @AutoClose private static OperatedCluster vault;
  private static String snapshot;

  @TempDir private Path folder;

  @BeforeAll
  static void start() {
    vault = new OperatedCluster(1);
    vault.enable("secret", "kv2");
    NAMES.forEach(name -> vault.putSecret(name, "old"));
    vault.write("identity/group", "{'name':'team/a','policies':'old'}");
    vault.write("identity/group", "{'name':'odd//','policies':'old'}");
    snapshot = vault.snapshot();
  }

  @BeforeEach
  void overwriteSecrets() {
    NAMES.forEach(name -> vault.putSecret(name, "new"));
  }

  private String file(String... lines) throws IOException {
    return Files.write(folder.resolve("input"), List.of(lines)).toString();
  }

  @ParameterizedTest
  @ValueSource(strings = {"--paths=%s", "--paths=%s --json", "--paths=%s --overwrite", "@%s"})
  void secretsInAFileAreNotPrinted(String arguments) throws IOException {
    String file = file(KEY, "secret/" + TOKEN, "secret/app/key");

    Result result = vault.recover(snapshot, arguments.formatted(file).split(" "));

    assertThat(result.exitCode()).isNotZero();
    assertThat(result.output()).contains("looks like a secret").doesNotContain(SECRET_PARTS);
  }

  @ParameterizedTest
  @CsvSource({
    "/q7ZrXk2mP9vLw4TbN8yHc3JdF6sGa1UeR5oKi0WxYz=, true",
    "/q7Zr//Xk2mP9vLw4TbN8yHc3//JdF6sGa1UeR5oKi0W, true",
    "q7Zr//Xk2mP9vLw4TbN8yHc3JdF6sGa1UeR5oKi0WxY=, false"
  })
  void keyThatLosesSlashesAsAPathIsNeitherPrintedNorSaved(String key, boolean isInFile)
      throws IOException {
    String input = isInFile ? "--paths=" + file(key) : key;
    Path plan = folder.resolve("plan.json");

    Result saved = vault.recover(snapshot, input, "secret/app/key", "--overwrite", "--out=" + plan);
    Result json = vault.recover(snapshot, input, "--json");

    assertThat(List.of(saved.assertExitCode(3).output(), Files.readString(plan), json.output()))
        .allSatisfy(
            text -> assertThat(text).contains("looks like a secret").doesNotContain(SECRET_PARTS));
  }

  @Test
  void undoPrintsNoSecretFromAFile() throws IOException {
    assertThat(vault.undo(snapshot, "--paths", file(KEY), "--json").output())
        .contains("looks like a secret")
        .doesNotContain(SECRET_PARTS);
  }

  @Test
  void savedPlanHasNoSecretAndStillRecoversTheRealItems() throws IOException {
    String file = file(KEY, TOKEN, "secret/" + TOKEN, "secret/" + HASH);
    Path plan = folder.resolve("plan.json");

    vault.recover(snapshot, "--paths", file, "--overwrite", "--out=" + plan).assertExitCode(3);

    assertThat(Files.readString(plan)).contains("secret/" + HASH).doesNotContain(SECRET_PARTS);
    TestCommandLine cli = new TestCommandLine(vault.variables());
    Result applied = vault.run(cli, List.of(), "recover", "--plan=" + plan, "--yes");
    assertThat(vault.getSecret(HASH)).as(applied.output()).isEqualTo("old");
    applied.assertExitCode(3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"--paths=", "@"})
  void realItemThatLooksLikeAKeyIsShown(String option) throws IOException {
    String file = file("secret/" + HASH);

    Result result = vault.recover(snapshot, option + file, "--overwrite", "--json");

    assertThat(result.assertExitCode(0).err()).contains(HASH).doesNotContain("(hidden");
  }

  @Test
  void hashSignInAWordIsNoComment() throws IOException {
    vault.recover(snapshot, "--overwrite", "@" + file("secret/app/key#2 --dry-run # a remark"));
    assertThat(NAMES).map(vault::getSecret).containsOnly("new");

    vault.recover(snapshot, "--overwrite", "@" + file("secret/app/key#2")).assertExitCode(0);
    assertThat(NAMES).map(vault::getSecret).containsExactly("new", "old", "new");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "recover secret//",
        "recover secret///",
        "recover secret/app/key --to secret//",
        "recover identity/group/name//",
        "recover --paths FILE",
        "undo --path secret//",
        "undo --paths FILE"
      })
  void pathWithAnUnsetVariableIsRefused(String line) throws IOException {
    String[] words = line.replace("FILE", file("secret//")).split(" ", 2);
    Result result =
        words[0].equals("undo")
            ? vault.undo((snapshot + " " + words[1]).split(" "))
            : vault.recover(snapshot, (words[1] + " --overwrite").split(" "));

    assertThat(result.assertExitCode(2).err()).contains("two slashes");
    assertThat(NAMES).map(vault::getSecret).containsOnly("new");
  }

  @Test
  void twoSlashesSelectOnlyAGroupWithThatName() {
    vault.admin().list("identity/group/id").forEach(id -> vault.delete("identity/group/id/" + id));

    vault.recover(snapshot, "identity/group/name/team//");
    assertThat(vault.has("identity/group/id?list=true")).isFalse();

    vault.recover(snapshot, "identity/group/name/odd//").assertExitCode(0);
    assertThat(vault.admin().list("identity/group/id")).hasSize(1);
  }
}

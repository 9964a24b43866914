package vaultsnapshot.cli.recover.late;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.cli.recover.OperatedCluster;
import vaultsnapshot.support.SampleSamConfig;
import vaultsnapshot.support.servers.BaoSetup;

/**
 * Checks what a terminal of 24 rows still shows at each prompt, after the rest has scrolled off.
 */
final class PromptsIT {
  private static final int ROWS = 24;
  private static final int HOURS = 40 * 24;
  private static final String ADDRESS = "https://127.0.0.1:";
  private static final String ROLE = "auth/approle/role/web";
  private static final String GROUP = "identity/group/name/ops";

  @AutoClose private static BackedUpCluster cluster;

  private int columns;
  private String term = "";
  private String variables = "";

  /** The backups stopped 40 days ago. */
  @BeforeAll
  static void causeIncident() throws IOException {
    cluster = new BackedUpCluster(HOURS + 1);
    OperatedCluster vault = cluster.vault;
    vault.enable("kv", "kv1");
    vault.enable("auth/approle", "approle");
    vault.write(ROLE, "{'token_policies':'web'}");
    vault.write(GROUP, "{}");
    writeAll("right");
    cluster.backUpUntil(HOURS);
    vault.delete(ROLE, GROUP);
    writeAll("wrong");
  }

  private static void writeAll(String value) {
    IntStream.range(0, 6).forEach(i -> cluster.vault.write("kv/" + i, "{'value':'%s'}", value));
    StringBuilder rules = new StringBuilder();
    for (int i = 0; i < 6; i++) {
      rules.append("path \"%s/%d\" { capabilities = [\"read\"] }\n".formatted(value, i));
    }
    new BaoSetup(cluster.vault.admin()).policy("web", rules.toString());
  }

  @ParameterizedTest
  @CsvSource({"80, xterm", "60, xterm", "80, dumb"})
  void eachPromptShowsWhatItIsAbout(int columns, String term) throws Exception {
    this.columns = columns;
    this.term = term;
    String date = cluster.time(HOURS).atOffset(ZoneOffset.UTC).toLocalDate().toString();

    List<String> search = screensOf("recover kv/absent", "n");
    assertThat(search).hasSize(3);
    assertThat(search.subList(0, 2)).allSatisfy(this::namesSnapshot);
    assertThat(search.getLast()).contains(packed(date, "40 days ago", "Search"));

    // The plan, the first page of its details, and the menu after leaving them.
    List<String> recover = screensOf("recover kv/ sys/policies/acl/web --overwrite", "d", "q", "q");
    assertThat(recover).hasSize(5);
    assertThat(recover.get(3)).contains(packed(ADDRESS, date));
    assertThat(List.of(recover.get(2), recover.get(4)))
        .allSatisfy(screen ->
            assertThat(screen)
                .contains(packed(ADDRESS, date, "No downtime", "Apply?"))
                .contains(packed("Access changes (1): sys/policies/acl/web", "(6): kv/0, kv/1")));

    List<String> undo = screensOf("undo newest --exact", "q");
    assertThat(undo).hasSize(3).allSatisfy(screen -> assertThat(screen).contains(ADDRESS));
    assertThat(undo.getLast())
        .contains(packed(date, "Downtime: about", "Access changes (3)", ROLE, "(6): kv/0"));

    List<String> restore = screensOf("restore newest", "wrong");
    assertThat(restore).hasSize(3);
    assertThat(restore.getLast()).contains(packed(ADDRESS, "40 days ago", "Lost"));
  }

  @ParameterizedTest
  @CsvSource({"80, xterm", "60, xterm", "80, dumb"})
  void sideQuestionsShowWhatTheyAreAbout(int columns, String term) throws Exception {
    this.columns = columns;
    this.term = term;

    assertThat(screensOf("undo", "q").getLast())
        .contains(packed(cluster.time(HOURS).toString(), "Plan an undo"));

    String pauseOffer = screensOf("recover " + GROUP, "n", "q").get(2);
    assertThat(pauseOffer).contains(packed("Plan with a pause?"));
    namesSnapshot(pauseOffer);

    // Nobody can create the backup's directory in a file.
    variables = "XDG_STATE_HOME=$VAULT_CACERT";
    assertThat(screensOf("recover kv/ sys/policies/acl/web --overwrite", "y", "n").getLast())
        .contains(packed(ADDRESS, "Apply without a backup?"));
    variables = "";

    Files.copy(SampleSamConfig.FILE, cluster.vault.file("samconfig.toml"), REPLACE_EXISTING);
    assertThat(screensOf("setup --cluster-name production --email ops@example.com", "n").getLast())
        .contains(packed(ADDRESS, "Apply these changes?"));
    Files.delete(cluster.vault.file("samconfig.toml"));

    cluster.vault.leavePause();
    assertThat(screensOf("end-pause", "y").getLast()).contains(packed(ADDRESS, "End the pause?"));
  }

  /** KV v2 dates its versions, so this needs a backup that isn't backdated. */
  @Test
  void offerOfAHeldVersionShowsTheCluster() throws Exception {
    try (BackedUpCluster recent = new BackedUpCluster(0)) {
      recent.vault.enable("secret", "kv2");
      recent.put("app", "right");
      // The offer only trusts a version that is a second older than the snapshot.
      Thread.sleep(1_100);
      assertThat(recent.script("snapshot").exitCode()).isZero();
      Thread.sleep(1_100);
      recent.put("app", "wrong");

      for (var terminal :
          List.of(Map.entry(80, "xterm"), Map.entry(60, "xterm"), Map.entry(80, "dumb"))) {
        columns = terminal.getKey();
        term = terminal.getValue();
        assertThat(screensOf(recent, "recover secret/app", "n", "q").getFirst())
            .contains(packed(ADDRESS, "No downtime", "roll back to this version"));
      }
    }
  }

  private void namesSnapshot(String screen) {
    assertThat(screen).contains(packed("Keys for s3://", cluster.key(HOURS) + ", taken"));
  }

  /**
   * Returns what is visible at each prompt, without whitespace, so that wrapping doesn't matter.
   */
  private List<String> screensOf(String command, String... answers) throws Exception {
    return screensOf(cluster, command, answers);
  }

  private List<String> screensOf(BackedUpCluster target, String command, String... answers)
      throws Exception {
    List<String> screens = new ArrayList<>();
    target.type(
        "stty cols %d rows %d; TERM=%s %s vault-snapshot %s"
            .formatted(columns, ROWS, term, variables, command),
        output -> screens.add(packed(lastRows(output))[0]),
        answers);
    return screens;
  }

  private String lastRows(String output) {
    List<String> rows = new ArrayList<>();
    for (String line : output.lines().toList()) {
      rows.addAll(List.of(line.split("(?<=\\G.{%d})(?=.)".formatted(columns), -1)));
    }
    return String.join("\n", rows.subList(Math.max(0, rows.size() - ROWS), rows.size()));
  }

  private static String[] packed(String... texts) {
    return List.of(texts).stream().map(text -> text.replaceAll("\\s", "")).toArray(String[]::new);
  }
}

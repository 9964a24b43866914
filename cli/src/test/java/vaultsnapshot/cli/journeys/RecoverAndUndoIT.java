package vaultsnapshot.cli.journeys;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.commands.CommandLineProcess;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.KvStore;
import vaultsnapshot.support.servers.vault.LocalCluster;

/** One recovery through the API and one undo with a pause. Keep it short: ./test runs it. */
@Tag("both-products")
final class RecoverAndUndoIT {
  private static final Map<String, String> SECRET = Map.of("password", "correct horse");

  @AutoClose private static LocalCluster cluster;

  @TempDir private Path folder;

  @BeforeAll
  static void start() {
    cluster = LocalCluster.start(1);
  }

  @Test
  void recoverRecreatesADeletedSecret() {
    KvStore store = new BaoSetup(cluster.admin()).kv("lost");
    store.write("db", SECRET);
    String before = snapshot("before.snap");
    store.delete("db");

    run("recover", "lost/db", "--snapshot", before, "--yes");

    assertThat(store.read("db")).contains(SECRET);
  }

  @Test
  void undoRecreatesADeletedUserAndKeepsLaterWork() {
    BaoApi api = cluster.admin();
    BaoSetup setup = new BaoSetup(api);
    KvStore store = setup.kv("later");
    setup.enableAuth("userpass", "userpass");
    api.post("auth/userpass/users/ann", Json.of("password", "old"));
    String before = snapshot("before.snap");
    api.delete("auth/userpass/users/ann");
    String after = snapshot("after.snap");
    store.write("db", SECRET);

    run("undo", before, after, "--confirm", cluster.leader().address().getHost());

    // This throws unless the old password works.
    api.post("auth/userpass/login/ann", Json.of("password", "old"));
    assertThat(store.read("db")).contains(SECRET);
  }

  private String snapshot(String name) {
    return cluster.admin().snapshot(folder.resolve(name)).toString();
  }

  /** Uses a process, because a pause writes its backup to the working directory. */
  private void run(String... arguments) {
    CommandLineProcess.Result result =
        new CommandLineProcess(folder, cluster.variables())
            .answer(cluster.keys().quorum(), arguments);
    result.assertExitCode(0);
  }
}

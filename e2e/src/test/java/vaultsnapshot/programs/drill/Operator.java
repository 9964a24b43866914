package vaultsnapshot.programs.drill;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.LocalNode;
import vaultsnapshot.support.shell.Terminal;

/** Types the runbooks' commands as if in one shell, and saves the keys that they print. */
final class Operator {
  /** The number of keys that unseal a node after the runbooks' {@code vault operator init}. */
  static final int THRESHOLD_OF_INIT = 3;

  private static final Pattern PRINTED_KEY = Pattern.compile("Key \\d: ([\\w+/=]+)");
  private static final Pattern PRINTED_TOKEN = Pattern.compile("Initial Root Token: ([\\w.-]+)");
  private static final Pattern KEY_QUESTION =
      Pattern.compile("(own )?(?:unseal|recovery) key (\\d) of \\d \\(hidden\\): \\z");
  private static final Pattern STATIC_KEY_QUESTION =
      Pattern.compile("'([\\w-]+)' \\(hidden\\): \\z");

  private final RecoveryHost host;
  private final LocalCluster cluster;
  private List<String> keys;
  private List<String> snapshotKeys;
  private String variables = "";
  private int typedKeys;
  private int quorumsForCli;

  Operator(RecoveryHost host, LocalCluster cluster) throws IOException {
    this.host = host;
    this.cluster = cluster;
    this.keys =
        cluster.keys().recoveryKeys().isEmpty()
            ? cluster.keys().unsealKeys()
            : cluster.keys().recoveryKeys();
    this.snapshotKeys = keys;
    useToken(cluster.keys().rootToken());
  }

  /** Returns the cluster's current unseal or recovery keys. */
  List<String> keys() {
    return keys;
  }

  /** Returns how often the key holders have entered a quorum of unseal keys. */
  int unsealQuorums() {
    return quorumsForCli + typedKeys / THRESHOLD_OF_INIT;
  }

  void useKeys(List<String> current) {
    keys = current;
  }

  /** From now on, enters the current keys when the CLI asks for those of a snapshot. */
  void openSnapshotsWithCurrentKeys() {
    snapshotKeys = keys;
  }

  /** From now on, enters these keys when the CLI asks for those of a snapshot. */
  void openSnapshotsWith(List<String> older) {
    snapshotKeys = older;
  }

  /** Types a command that opens a snapshot that was taken with the current keys. */
  String typeWithCurrentKeys(String block) throws IOException, InterruptedException {
    List<String> older = snapshotKeys;
    snapshotKeys = keys;
    try {
      return type(block);
    } finally {
      snapshotKeys = older;
    }
  }

  String token() throws IOException {
    return Files.readString(host.file(".vault-token")).strip();
  }

  void useToken(String token) throws IOException {
    Files.writeString(host.file(".vault-token"), token);
  }

  BaoApi api() throws IOException {
    return cluster.leader().api().withToken(token());
  }

  /** Returns the screen. */
  String type(String block) throws IOException, InterruptedException {
    String commands = host.withLocalNodes(block);
    String token = token();
    if (block.contains("vault login")) {
      // An unsealed node responds with 500 until the election is over.
      BaoApi first = cluster.nodes().getFirst().api().withToken(token);
      first.awaitStatus("auth/token/lookup-self", 200);
    }
    System.out.println("$ " + commands);
    String screen =
        Terminal.screenOf(host.run(variables + commands, shown -> answer(shown, token)));
    System.out.println(screen);
    variables +=
        commands
            .lines()
            .filter(line -> line.matches("(export |unset |cd |STACK=).*"))
            .collect(Collectors.joining("\n", "", "\n"));

    Matcher printedToken = PRINTED_TOKEN.matcher(screen);
    if (printedToken.find()) {
      useToken(printedToken.group(1));
    }
    List<String> printed = PRINTED_KEY.matcher(screen).results().map(key -> key.group(1)).toList();
    if (!printed.isEmpty()) {
      keys = printed;
    }
    return screen;
  }

  private String answer(String shown, String token) {
    String line = shown.substring(shown.lastIndexOf('\n') + 1);
    Matcher key = KEY_QUESTION.matcher(line);
    if (key.find()) {
      if (line.contains("unseal key 1 of")) {
        quorumsForCli++;
      }
      return (key.group(1) == null ? snapshotKeys : keys).get(Integer.parseInt(key.group(2)) - 1);
    }
    Matcher staticKey = STATIC_KEY_QUESTION.matcher(line);
    if (staticKey.find()) {
      return LocalNode.sealKey(staticKey.group(1));
    }
    if (line.endsWith("(will be hidden): ")) {
      return line.contains("Token") ? token : keys.get(typedKeys++ % keys.size());
    }
    if (line.endsWith("Database password: ")) {
      return Applications.PASSWORD;
    }
    if (line.endsWith("[y/N] ")) {
      return "y";
    }
    if (line.endsWith("still running? (y/n): ")) {
      return "n";
    }
    if (line.endsWith("(hidden): ")) {
      return Terminal.CTRL_C;
    }
    return line.endsWith("type its host name (127.0.0.1): ") ? "127.0.0.1" : "";
  }
}

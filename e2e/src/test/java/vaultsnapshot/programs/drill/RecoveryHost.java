package vaultsnapshot.programs.drill;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import vaultsnapshot.support.commands.CommandLineProcess;
import vaultsnapshot.support.servers.InstalledTools;
import vaultsnapshot.support.servers.WorkFolder;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.LocalNode;
import vaultsnapshot.support.servers.vault.Product;
import vaultsnapshot.support.shell.Terminal;

/** A home directory and a terminal, with the programs that the runbooks call. */
final class RecoveryHost implements AutoCloseable {
  private final WorkFolder home = WorkFolder.temporary("drill");
  private final LocalCluster cluster;
  private final FakeSsh ssh;
  private final Terminal terminal;

  RecoveryHost(Product product, LocalCluster cluster, LocalAws aws) throws IOException {
    this.cluster = cluster;
    this.ssh = new FakeSsh(cluster.nodes());
    cluster.ca().writePem(file("vault-ca.pem"));
    install("vault", "exec '%s' \"$@\"".formatted(product.program()));
    // Some commands, such as sqs purge-queue, can ignore the variable and would contact AWS.
    install(
        "aws",
        "exec '%s' -m awscli --endpoint-url \"${AWS_ENDPOINT_URL:-$AWS_ENDPOINT_URL_S3}\" \"$@\""
            .formatted(InstalledTools.localstackPython()));
    install("sleep", "exec /bin/sleep 1");
    install("vault-snapshot", "exec %s \"$@\"".formatted(CommandLineProcess.inShell(aws)));
    install("ssh", ssh.ssh());
    install(
        "address",
        "addresses=(%s)\necho ${addresses[$(tr abc 012 <<<${1#vault-})]}"
            .formatted(cluster.vaultAddress().replace(',', ' ')));
    this.terminal = new Terminal(home.path(), environment(aws));
  }

  Path file(String name) {
    return home.resolve(name);
  }

  /** Runs commands in a new shell, which first reads {@code .bashrc}. */
  String run(String commands, Function<String, String> answers)
      throws IOException, InterruptedException {
    return terminal.run(commands, answers);
  }

  /** Replaces the pages' example nodes with the local ones. */
  String withLocalNodes(String block) {
    String text = block.replace("https://$node.example.com:8200", "$(address $node)");
    for (int i = 0; i < cluster.nodes().size(); i++) {
      LocalNode node = cluster.nodes().get(i);
      String name = "vault-" + (char) ('a' + i);
      text =
          text.replace("https://" + name + ".example.com:8200", node.address().toString())
              .replace(name + ".example.com:8201", node.clusterAddress())
              .replace("\"" + name + "\"", "\"" + node.id() + "\"")
              .replace("remove-peer " + name, "remove-peer " + node.id());
    }
    return text;
  }

  void install(String program, String text) throws IOException {
    String script = text.startsWith("#!") ? text : "#!/bin/bash\n" + text + "\n";
    Path file = Files.writeString(home.folder("bin").resolve(program), script);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }

  private Map<String, String> environment(LocalAws aws) {
    Map<String, String> variables = new HashMap<>(aws.environment());
    variables.put("HOME", home.path().toString());
    variables.put("BASH_ENV", file(".bashrc").toString());
    variables.put("PATH", file("bin") + ":" + System.getenv("PATH"));
    variables.put("AWS_CA_BUNDLE", aws.caFile().toString());
    variables.put("TERM", "dumb");
    return variables;
  }

  @Override
  public void close() {
    ssh.close();
    home.close();
  }
}

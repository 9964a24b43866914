package vaultsnapshot.cli.typos;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.CommandRunner;
import vaultsnapshot.support.operator.Buckets;
import vaultsnapshot.support.operator.OperatedCluster;

/**
 * A cluster with the paths, and a bucket with the times and labels, of the manual's examples. On
 * each of their days, the secrets are "right" at 13:00 and "wrong" from 13:42 on. The cluster's
 * secrets are "current".
 */
final class ManualCluster implements AutoCloseable {
  static final List<String> SECRETS =
      List.of("app/db", "app/a", "app/b", "payments/db", "old%20db");
  private static final List<String> DAYS = List.of("20261122", "20261217", "20261224");

  final OperatedCluster vault = new OperatedCluster(1);

  /** A file in which the secrets are right. */
  final String snapshotFile;

  private final Map<String, String> variables = new HashMap<>(Buckets.newBucket("production"));

  ManualCluster() {
    variables.putAll(vault.variables());
    vault.enable("secret", "kv2");
    vault.enable("backups", "kv1");
    vault.enable("retired", "kv1");
    vault.write("retired/key", "{'value':'right'}");
    vault.enable("auth/retired", "approle");
    vault.write("auth/retired/role/web", "{}");
    vault.write("backups/vault.snap", "{'value':'right'}");
    vault.enable("auth/approle", "approle");
    vault.write("auth/approle/role/web", "{}");
    vault.write("auth/approle/role/other", "{}");
    vault.putPolicy("payments", "path \"secret/*\" { capabilities = [\"read\"] }");
    vault.identity("entity", "ann", "{}");
    putSecrets("right");
    snapshotFile = vault.snapshot();
    DAYS.forEach(day -> store(day + "T130000Z", snapshotFile));
    store("20261217T060000Z", snapshotFile);
    Stream.of("before-apply", "before-rollback", "before-upgrade")
        .forEach(label -> store("20261122T120000Z-" + label, snapshotFile));

    vault.delete("sys/mounts/retired", "sys/auth/retired");
    putSecrets("wrong");
    String damaged = vault.snapshot();
    DAYS.forEach(day -> store(day + "T134200Z", damaged));
    store("20261122T140000Z-after-apply", damaged);

    vault.delete("sys/policies/acl/payments", "identity/entity/name/ann");
    vault.delete("auth/approle/role/web", "auth/approle/role/other");
    putSecrets("current");
  }

  private void store(String name, String file) {
    Buckets.put(variables, "production/" + name + ".snap", Path.of(file), vault.clusterId());
  }

  void putSecrets(String value) {
    String body = "{'data':{'value':'%1$s','host':'%1$s','username':'%1$s'}}";
    SECRETS.forEach(name -> vault.write("secret/data/" + name, body, value));
  }

  List<String> readSecrets() {
    return SECRETS.stream().map(vault::getSecret).distinct().toList();
  }

  String bucket() {
    return variables.get("SNAPSHOT_BUCKET");
  }

  CommandRunner runnerWith(Map<String, String> more) {
    Map<String, String> all = new HashMap<>(variables);
    all.putAll(more);
    return new CommandRunner(all);
  }

  /** Runs a command with the keys and these answers on standard input. */
  Result run(List<String> words, String... answers) {
    List<String> input = Stream.concat(vault.keys().stream(), Stream.of(answers)).toList();
    return runnerWith(Map.of()).answer(input, words.toArray(String[]::new));
  }

  @Override
  public void close() {
    vault.close();
  }
}

package vaultsnapshot.cli.recover.kv;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.commands.CommandRunner;
import vaultsnapshot.support.operator.KvEngines;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.LocalCluster;

/** A single node, with what the tests of KV secrets need to run the CLI against it. */
final class KvCluster implements AutoCloseable {
  private final LocalCluster server = LocalCluster.start(1);
  private final BaoApi api = server.admin();
  private final Path folder;

  KvCluster(Path folder) {
    this.folder = folder;
  }

  BaoApi admin() {
    return api;
  }

  Map<String, String> variables() {
    return server.variables();
  }

  List<String> keys() {
    return server.keys().quorum();
  }

  /** Returns the unseal keys, followed by the answer to the question. */
  List<String> answers(String answer) {
    List<String> answers = new ArrayList<>(keys());
    answers.add(answer);
    return answers;
  }

  String snapshot(String name) {
    return api.snapshot(folder.resolve(name + ".snap")).toString();
  }

  /** In a new engine of KV v1, the secret "app" is "old" in the snapshot, and "new" afterwards. */
  String snapshotBeforeAChange(String engine) {
    KvEngines.mount(api, engine, "1");
    api.post(engine + "/app", nested("old"));
    String file = snapshot(engine);
    api.post(engine + "/app", nested("new"));
    return file;
  }

  static CommandRunner commandLine(Map<String, String> bucket, Map<String, String> vault) {
    Map<String, String> variables = new HashMap<>(bucket);
    variables.putAll(vault);
    return new CommandRunner(variables);
  }

  static JsonObject nested(String password) {
    String text = "{\"password\": \"" + password + "\", \"deep\": ";
    return json(text + "[".repeat(290) + "]".repeat(290) + "}");
  }

  static JsonObject json(String text) {
    return Json.parseObject(text).orElseThrow();
  }

  static void write(BaoApi api, String path, String password) {
    api.post(
        path,
        JsonParser.parseString("{\"data\": {\"password\": \"" + password + "\"}}")
            .getAsJsonObject());
  }

  static String password(BaoApi cluster, String path) {
    return cluster.get(path).data().getAsJsonObject("data").get("password").getAsString();
  }

  @Override
  public void close() {
    server.close();
  }
}

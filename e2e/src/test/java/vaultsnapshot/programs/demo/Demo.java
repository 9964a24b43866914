package vaultsnapshot.programs.demo;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.Repository;
import vaultsnapshot.support.backup.Events;
import vaultsnapshot.support.commands.CommandLineProcess;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.StartUpCache;
import vaultsnapshot.support.servers.WorkFolder;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.function.SamCli;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.ClusterKeys;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.shell.Terminal;

/**
 * Backs up a real server, recovers a destroyed secret, and undoes an accident. {@code ./demo}
 * builds and runs it.
 */
public final class Demo {

  private static final String SECRET = "secret/app/db";
  private static final List<String> POLICIES = List.of("mailer", "web");
  private static final String VARIABLES_FILE = "target/demo-env.json";

  private final LocalCluster vault;
  private final BaoApi admin;
  private final DemoCluster cluster;
  private final CommandLineProcess command;

  private Demo(LocalCluster vault, WorkFolder folder) {
    this.vault = vault;
    this.admin = vault.admin();
    this.cluster = new DemoCluster(vault);
    this.command =
        new CommandLineProcess(folder.resolve(""), cluster.userVariables(), StartUpCache.SMALL);
  }

  /** Runs the demo. With {@code --sam-local}, SAM CLI runs the function in Docker. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    Instant start = Instant.now();
    say("Starting the server and a local S3 ...");
    try (LocalCluster vault = LocalCluster.start(1);
        WorkFolder folder = WorkFolder.temporary("demo")) {
      Demo demo = new Demo(vault, folder);
      demo.writePolicies();
      demo.writeSecret();
      Map<String, String> environment = demo.cluster.install();
      show(
          List.of(arguments).contains("--sam-local")
              ? demo.backUpWithSam(environment)
              : backUp(environment));
      demo.destroySecret();
      demo.recover();
      demo.undoAccident();
      say("");
      say("Done in " + Duration.between(start, Instant.now()).toSeconds() + " seconds.");
    }
    // LocalStack ends with the JVM.
    System.exit(0);
  }

  private void writePolicies() {
    JsonObject policy = new JsonObject();
    policy.addProperty("policy", "path \"secret/data/app/*\" { capabilities = [\"read\"] }");
    POLICIES.forEach(name -> admin.post("sys/policies/acl/" + name, policy));
  }

  private void writeSecret() {
    cluster.enableKv();
    admin.post("secret/data/app/db", json("{\"data\": {\"password\": \"correct horse\"}}"));
    say("");
    say("$ vault kv put " + SECRET + " password='correct horse'");
  }

  private static JsonObject backUp(Map<String, String> environment) {
    say("");
    say("EventBridge invokes the function. It downloads, verifies and stores a snapshot:");
    return DemoCluster.backUp(environment, Events.scheduledAt(Instant.now()));
  }

  private JsonObject backUpWithSam(Map<String, String> environment)
      throws IOException, InterruptedException {
    Map<String, String> variables = new TreeMap<>(environment);
    variables.putAll(SamCli.serverVariables(vault.leader().address(), LocalAws.shared()));
    String text =
        new GsonBuilder().setPrettyPrinting().create().toJson(Map.of("Parameters", variables));
    Path project = Repository.ROOT;
    Files.writeString(project.resolve(VARIABLES_FILE), text);
    String command = "sam local invoke SnapshotFunction --env-vars " + VARIABLES_FILE;
    say("");
    say("$ cat " + VARIABLES_FILE);
    say(text);
    say("$ " + command);
    return SamCli.invoke(command, project);
  }

  private static void show(JsonObject receipt) {
    // SAM's exit code is 0 also if the function fails.
    if (!text(receipt, "status").equals("stored")) {
      throw new IllegalStateException("The backup failed: " + receipt);
    }
    say("  stored   s3://" + DemoCluster.BUCKET + "/" + text(receipt, "key"));
    say("  SHA-256  " + text(receipt, "sha256"));
  }

  private void destroySecret() {
    admin.delete("secret/metadata/app/db");
    say("");
    say("$ vault kv metadata delete " + SECRET);
    say("Vault can't undelete this secret. Find it in the snapshot and recover it:");
  }

  private void recover() throws IOException, InterruptedException {
    Result changes = type("diff", "newest");
    if (!changes.out().equals("- " + SECRET + "\n")) {
      throw new IllegalStateException("diff failed: " + changes.out() + changes.err());
    }
    print(changes.out() + changes.err().lines().toList().getLast());
    repair(List.of(), "recover", SECRET);
    say("");
    say("$ vault kv get -field=password " + SECRET);
    JsonObject data = admin.get("secret/data/app/db").data().getAsJsonObject("data");
    say(text(data, "password"));
  }

  private void undoAccident() throws IOException, InterruptedException {
    POLICIES.forEach(name -> admin.delete("sys/policies/acl/" + name));
    say("");
    say("A bad 'terraform apply' deletes two policies. One command reverts it:");
    repair(List.of("--confirm", host()), "undo", "newest");
    // This fails if one of them is still missing.
    POLICIES.forEach(name -> admin.get("sys/policies/acl/" + name));
  }

  private String host() {
    return vault.leader().address().getHost();
  }

  /** Shows a repair as a person sees it, or as a script does if no terminal can be simulated. */
  private void repair(List<String> scriptOptions, String... arguments)
      throws IOException, InterruptedException {
    if (!Terminal.isAvailable()) {
      Result result =
          type(Stream.concat(Stream.of(arguments), scriptOptions.stream()).toArray(String[]::new));
      print(result.err() + result.out());
      return;
    }
    showCommand(arguments);
    Iterator<String> keys = vault.keys().unsealKeys().iterator();
    print(command.onTerminal(screen -> answer(screen, keys), arguments));
  }

  private String answer(String screen, Iterator<String> keys) {
    if (screen.endsWith("(hidden): ")) {
      return keys.next();
    }
    if (screen.endsWith("(" + host() + "): ")) {
      return host();
    }
    return screen.endsWith("[y/N] ") ? "y" : "";
  }

  /** Shows and runs a command. It gets the unseal keys, and then a yes. */
  private Result type(String... arguments) {
    ClusterKeys keys = vault.keys();
    List<String> answers = new ArrayList<>(keys.quorum());
    answers.add("yes");
    showCommand(arguments);
    return command.answer(answers, arguments);
  }

  private static void showCommand(String... arguments) {
    say("");
    say("$ vault-snapshot " + String.join(" ", arguments));
  }

  private static void print(String output) {
    say(output.strip().indent(2).stripTrailing());
  }

  private static JsonObject json(String text) {
    return Json.parseObject(text).orElseThrow(() -> new IllegalStateException("not JSON: " + text));
  }

  private static String text(JsonObject object, String name) {
    return Json.text(object, name).orElse("");
  }

  private static void say(String line) {
    System.out.println(line);
  }
}

package vaultsnapshot.programs.demo;

import com.google.gson.Gson;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.support.backup.Events;
import vaultsnapshot.support.servers.InstalledTools;
import vaultsnapshot.support.servers.WorkFolder;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.Product;

/**
 * Runs the servers of {@code ./demo --shell} until standard input ends. When they are ready, it
 * prints the shell's variables as JSON, for {@code tools/local/playground.py}.
 */
public final class Playground {
  /** The user's own directories could have wrappers that log in to a real account. */
  private static final String SYSTEM_PATH = "/usr/bin:/bin";

  /** Each line fits in 80 columns, so that the terminal breaks no command. */
  private static final String BANNER =
      """

      This is a throwaway cluster with two backups.
      docs/tutorial.md has three incidents to rehearse.
        Lose a secret:      vault kv metadata delete secret/payments/db
        Recover it:         vault-snapshot recover secret/payments/db
        Make a bad change:  ./bad-apply
        Undo it:            vault-snapshot undo
        Back up again:      vault-snapshot snapshot
        List the backups:   vault-snapshot list
        Verify the newest:  vault-snapshot verify
        Delete it all:      exit
      'status', 'check' and 'backup' need a stack in AWS.
      Here, use 'list', 'verify' and 'snapshot' instead.
      The unseal keys, also in ~/unseal-keys:
      """;

  private Playground() {}

  public static void main(String[] arguments) {
    // Each WorkFolder stops its processes and deletes its files when the JVM exits.
    Thread.ofPlatform().start(Playground::exitAtEndOfInput);
    try {
      System.out.println(new Gson().toJson(start()));
    } catch (IOException | RuntimeException | Error failure) {
      failure.printStackTrace();
      System.exit(1);
    }
  }

  private static void exitAtEndOfInput() {
    try {
      System.in.transferTo(OutputStream.nullOutputStream());
    } catch (IOException broken) {
      // This also means that the shell is gone.
    }
    // A start that is still running would report its killed servers as failures.
    System.err.close();
    System.exit(0);
  }

  private static Map<String, String> start() throws IOException {
    System.err.println("Starting the server and a local S3 ...");
    LocalCluster vault = LocalCluster.builder().withAutopilot().start();
    DemoCluster cluster = new DemoCluster(vault);
    cluster.enableKv();
    Map<String, String> function = cluster.install();
    Company company = new Company(vault.admin());
    BaoSetup.AppRole web = company.create();

    System.err.println("Taking two backups with the function ...");
    DemoCluster.backUp(function, Events.labelled("first"));
    company.rotatePassword();
    DemoCluster.backUp(function, Events.scheduledAt(Instant.now()));

    WorkFolder folder = WorkFolder.temporary("playground");
    Path home = folder.folder("home");
    String keys = String.join("\n", vault.keys().quorum());
    Files.writeString(home.resolve("unseal-keys"), keys + "\n");
    Files.writeString(
        home.resolve("web-login.json"),
        Json.of("role_id", web.roleId(), "secret_id", web.secretId()) + "\n");
    writeScript(home.resolve("bad-apply"), Company.BAD_APPLY);

    LocalAws aws = LocalAws.shared();
    Map<String, String> variables = new HashMap<>(aws.environment());
    variables.putAll(cluster.userVariables());
    variables.put("AWS_ENDPOINT_URL", aws.endpoint().toString());
    variables.put("AWS_CA_BUNDLE", aws.caFile().toString());
    variables.put("HOME", home.toString());
    variables.put("TMPDIR", folder.folder("tmp").toString());
    variables.put("PATH", installPrograms(folder, home) + ":" + SYSTEM_PATH);
    variables.put("PS1", "(playground) \\w $ ");
    System.err.println(BANNER + keys.indent(2));
    return variables;
  }

  private static Path installPrograms(WorkFolder folder, Path home) throws IOException {
    Path bin = folder.folder("bin");
    for (String name : List.of("vault", "bao")) {
      Files.createSymbolicLink(bin.resolve(name), Product.chosen().program().toAbsolutePath());
    }
    // Java ignores HOME, and would find the user's real home directory.
    writeScript(
        bin.resolve("vault-snapshot"),
        "LC_ALL=C.UTF-8 exec %s -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Duser.home=%s -jar %s \"$@\"\n"
            .formatted(
                TerminalText.shellQuote(System.getProperty("java.home") + "/bin/java"),
                TerminalText.shellQuote(home.toString()),
                TerminalText.shellQuote(InstalledTools.commandLineJar().toString())));
    return bin;
  }

  private static void writeScript(Path file, String commands) throws IOException {
    Files.writeString(file, "#!/bin/sh\n" + commands);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }
}
